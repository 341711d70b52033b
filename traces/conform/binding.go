package conform

import (
	"hash/maphash"
	"maps"
	"slices"

	"github.com/viewstamp/viewstamp/model/vsr"
)

// binding maps the trace's checksums to the model's log entries, one to one. A trace names a
// prepare by an opaque checksum, and the model by a vsr.Entry. It is immutable, because several
// explanations (candidate states of the model) share it. The newest pairs are in the slice latest,
// so that adding a pair does not copy the maps.
type binding struct {
	entries   map[string]vsr.Entry
	checksums map[vsr.Entry]string
	latest    []pair
	// past has the checksums of the old ops that the checker has removed from its model states (see
	// history). They cannot be bound again.
	past *settledOps
}

type pair struct {
	checksum string
	entry    vsr.Entry
}

// latestMax is the number of pairs that binding.latest holds before they are moved to the maps.
// Copying that many costs about as much as one look-up in a map.
const latestMax = 64

func newBinding() *binding {
	return &binding{entries: map[string]vsr.Entry{}, checksums: map[vsr.Entry]string{}}
}

// with returns the binding with checksum bound to entry e. It returns false if either is already
// bound to something else. An empty checksum binds nothing.
func (b *binding) with(checksum string, e vsr.Entry) (*binding, bool) {
	if checksum == "" {
		return b, true
	}
	for i := len(b.latest) - 1; i >= 0; i-- {
		if p := &b.latest[i]; p.entry == e || p.checksum == checksum {
			return b, p.entry == e && p.checksum == checksum
		}
	}
	if bound, known := b.entries[checksum]; known {
		return b, bound == e
	}
	if _, taken := b.checksums[e]; taken {
		return b, false
	}
	if _, taken := b.past.entry(checksum); taken {
		return b, false
	}
	c := *b
	if len(c.latest) == latestMax {
		c = b.flattened()
	}
	c.latest = append(slices.Clip(c.latest), pair{checksum, e})
	return &c, true
}

func (b *binding) flattened() binding {
	c := binding{
		entries: maps.Clone(b.entries), checksums: maps.Clone(b.checksums), past: b.past,
	}
	for _, p := range b.latest {
		c.entries[p.checksum], c.checksums[p.entry] = p.entry, p.checksum
	}
	return c
}

var pairSeed = maphash.MakeSeed()

// digest returns a hash of the pairs that does not depend on their order. It omits past, which all
// explanations share.
func (b *binding) digest() (digest uint64) {
	for checksum, e := range b.entries { //nolint:maporder // A sum has no order.
		digest += maphash.Comparable(pairSeed, pair{checksum, e})
	}
	for _, p := range b.latest {
		digest += maphash.Comparable(pairSeed, p)
	}
	return digest
}

// name returns the checksum that the trace has for e, or e's own text if none is bound yet.
func (b *binding) name(e vsr.Entry) string {
	for i := len(b.latest) - 1; i >= 0; i-- {
		if b.latest[i].entry == e {
			return b.latest[i].checksum
		}
	}
	if checksum, known := b.checksums[e]; known {
		return checksum
	}
	return "(" + e.String() + ")"
}
