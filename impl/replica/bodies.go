package replica

import (
	"slices"

	"github.com/viewstamp/viewstamp/impl/wire"
)

// Bounds of what a host keeps of the newest prepares, to execute and serve them without a
// read.
const (
	bodiesMax      = 64
	bodiesBytesMax = 4 << 20
	bodyKeptBytes  = 8 << 10
)

// bodies are the prepares that were given to the storage last, oldest first in a ring. One that
// is in it may not be stored yet: the core asks for none before it is.
type bodies struct {
	ring  [bodiesMax]*wire.Prepare
	next  int
	bytes int
	// storage has the total and the limit for all hosts.
	storage *Storage
}

func (b *bodies) add(p *wire.Prepare) {
	b.drop(b.next)
	b.ring[b.next] = p
	b.bytes += len(p.Body)
	b.storage.cachedBytes.Add(int64(len(p.Body)))
	b.next = (b.next + 1) % bodiesMax
	for i := range bodiesMax {
		if b.bytes <= bodiesBytesMax && !b.exceed(2) {
			return
		}
		b.drop((b.next + i) % bodiesMax)
	}
}

// exceed reports whether all hosts together cache more than a part of Options.PrepareBytes.
func (b *bodies) exceed(parts int64) bool {
	return b.storage.cachedBytes.Load() > b.storage.options.PrepareBytes/parts
}

// executed drops a large body. Small ones stay for repairs, in at most half of the cache.
func (b *bodies) executed(p *wire.Prepare) {
	if i := slices.Index(b.ring[:], p); i >= 0 && (len(p.Body) > bodyKeptBytes || b.exceed(4)) {
		b.drop(i)
	}
}

func (b *bodies) drop(i int) {
	if b.ring[i] != nil {
		b.bytes -= len(b.ring[i].Body)
		b.storage.cachedBytes.Add(-int64(len(b.ring[i].Body)))
		b.ring[i] = nil
	}
}

// get returns the prepare of an identity, nil if it is not among the newest.
func (b *bodies) get(id wire.PrepareID) *wire.Prepare {
	for age := range bodiesMax { // the newest first
		p := b.ring[(b.next+bodiesMax-1-age)%bodiesMax]
		if p != nil && p.Header.Op == id.Op && p.Header.Checksum == id.Checksum {
			return p
		}
	}
	return nil
}

// trimStash keeps the out-of-order prepares of all hosts within a limit.
func (h *Host) trimStash(limitBytes int64) {
	total := &h.storage.stashedBytes
	kept := int64(h.core.TrimStash(int(limitBytes - total.Load() + h.stashed)))
	total.Add(kept - h.stashed)
	h.stashed = kept
}
