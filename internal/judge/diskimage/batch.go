package diskimage

import (
	"bytes"
	"slices"

	"github.com/viewstamp/viewstamp/impl/wire"
)

// The sizes in a batch of the WAL, and in a state record.
const (
	batchHeaderBytes = 128
	indexEntryBytes  = 64
	stateHeaderBytes = 32
	markBytes        = 24
)

// Sealed stands for the page cache in the batch that records a clean shutdown.
const Sealed = ^uint64(0)

// span is a range of bytes within a batch.
type span struct{ from, to int }

// Kind is the kind of a record, by its name in Disk.tla.
type Kind string

// The kinds of record.
const (
	Prepare Kind = "prepare"
	Fill    Kind = "fill"
	State   Kind = "state"
)

// Record is one record of a batch.
type Record struct {
	// Kind says what it is.
	Kind Kind
	// Group is the group that it belongs to.
	Group wire.GroupID
	// Head identifies the prepare, or the last op of a state record's log.
	Head wire.Checksum
	// LogView is the log view under which it was written.
	LogView wire.View
	// Base is the op below the headers of a state record.
	Base wire.Op
	// Untrusted is set if a state record calls its log untrusted.
	Untrusted bool
	// Doubtful are the ops that a state record marks as possibly acknowledged.
	Doubtful []wire.Checksum
	// Bodiless is set for a fill that a move has written in place of a corrupt body.
	Bodiless bool

	body span
}

// Batch is a batch of the WAL, as it was written.
type Batch struct {
	// File is the path of its file.
	File string
	// Sequence is its number.
	Sequence int
	// Through is the newest batch that was synced when it was written.
	Through int
	// Boot identifies the boot that wrote it.
	Boot string
	// Cache identifies the page cache of that boot, or is [Sealed].
	Cache uint64
	// Untrusted is set in the mark of a boot that has found damage.
	Untrusted bool
	// Records are its records, in order.
	Records []Record

	offset int
	bytes  []byte
}

// parseBatch reads the batch that has just been written at an offset, or returns nil if there is
// none.
func parseBatch(name string, file []byte, offset int) *Batch {
	h := file[min(offset, len(file)):]
	if !hasMagic(h) {
		return nil
	}
	b := &Batch{
		File: name, Sequence: int(le.Uint64(h[8:])), Through: int(le.Uint64(h[16:])),
		Boot: string(h[48:64]), Cache: le.Uint64(h[64:]), Untrusted: h[28]&1 != 0,
		offset: offset, bytes: slices.Clone(h[:le.Uint32(h[24:])]),
	}
	at := batchHeaderBytes + indexEntryBytes*int(le.Uint32(h[4:]))
	for entry := range slices.Chunk(h[batchHeaderBytes:at], indexEntryBytes) {
		body := span{at, at + int(le.Uint32(entry[52:]))}
		b.Records, at = append(b.Records, parseRecord(entry, h, body)), body.to
	}
	return b
}

func parseRecord(entry, batch []byte, body span) Record {
	const kindState, flagFill, flagUntrusted = 2, 1, 2
	r := Record{
		Kind: Prepare, Group: wire.GroupID(le.Uint64(entry)), Head: checksumAt(entry[16:]),
		LogView: wire.View(le.Uint32(entry[48:])), body: body, Bodiless: body.from == body.to,
	}
	if entry[57]&flagFill != 0 {
		r.Kind = Fill
	}
	if entry[56] != kindState {
		return r
	}
	s := batch[body.from:body.to]
	r.Kind, r.Untrusted = State, entry[57]&flagUntrusted != 0
	r.Base, r.Head = wire.Op(le.Uint64(s)), checksumAt(s[8:])
	marks := stateHeaderBytes + wire.HeaderBytes*int(le.Uint32(s[24:]))
	if marks > stateHeaderBytes {
		r.Head = checksumAt(s[marks-wire.HeaderBytes:])
	}
	for i := range int(le.Uint32(s[28:])) {
		r.Doubtful = append(r.Doubtful, checksumAt(s[marks+markBytes*i+8:]))
	}
	return r
}

// Health is what is left of a batch or a record, by its name in Disk.tla.
type Health string

// The values of Health.
const (
	// Whole is intact.
	Whole Health = "whole"
	// Hurt is a prepare that has lost its body.
	Hurt Health = "hurt"
	// Headless is a prepare that has lost its header too.
	Headless Health = "headless"
	// Dark is an unreadable batch.
	Dark Health = "dark"
	// Empty is an unreadable batch that is gone, or begins with zeros or released data.
	Empty Health = "empty"
)

// Legible reports whether a boot can tell what the batch held.
func (h Health) Legible() bool { return h != Dark && h != Empty }

// Fate is what is left of a batch.
type Fate struct {
	*Batch
	// Health is Whole if one index and all state records are intact, and otherwise Dark or Empty.
	Health Health
	// Of has the health of each record.
	Of []Health
}

// FateIn compares the batch with the bytes at its place in an image.
func (b *Batch) FateIn(m Image) Fate {
	file := m[b.File]
	now := file[min(b.offset, len(file)):]
	same := func(s span) bool {
		return len(now) >= len(b.bytes) && bytes.Equal(b.bytes[s.from:s.to], now[s.from:s.to])
	}
	index, size := batchHeaderBytes+indexEntryBytes*len(b.Records), len(b.bytes)
	legible := same(span{0, index}) || same(span{size - index, size})
	f := Fate{Batch: b, Health: Whole, Of: make([]Health, len(b.Records))}
	for i, r := range b.Records {
		switch {
		case r.Bodiless:
			f.Of[i] = Headless
		case same(r.body):
			f.Of[i] = Whole
		case r.Kind == State:
			legible = false
		case same(span{r.body.from, r.body.from + wire.HeaderBytes}):
			f.Of[i] = Hurt
		default:
			f.Of[i] = Headless
		}
	}
	if !legible {
		f.Health = b.healthOfUnreadable(now)
		for i := range f.Of {
			f.Of[i] = f.Health
		}
	}
	return f
}

// healthOfUnreadable judges a place in the batch's file by its first sector. A recycled file may
// have a batch of its earlier use there, which is no more than zeros: the place was never written.
func (b *Batch) healthOfUnreadable(rest []byte) Health {
	const file = 80 // The offset of the field that names a batch's file.
	sector := rest[:min(SectorBytes, len(rest))]
	if IsZero(sector) || hasMagic(sector) && le.Uint64(sector[file:]) < le.Uint64(b.bytes[file:]) {
		return Empty
	}
	return Dark
}

func hasMagic(b []byte) bool { return len(b) >= batchHeaderBytes && string(b[:3]) == "VSJ" }

// behind returns the rest of the batch's file in an image.
func (b *Batch) behind(m Image) []byte {
	file := m[b.File]
	return file[min(b.offset+len(b.bytes), len(file)):]
}

// Overwritten returns the batch's file from an image, with ones in the place of the batch.
func (b *Batch) Overwritten(m Image) []byte {
	return slices.Concat(m[b.File][:b.offset], bytes.Repeat([]byte{0xff}, len(b.bytes)), b.behind(m))
}

// HealthBehind returns that of the place after the newest batch.
func (b *Batch) HealthBehind(m Image) Health { return b.healthOfUnreadable(b.behind(m)) }

// IsZero reports whether all bytes are zero.
func IsZero(b []byte) bool { return len(bytes.TrimLeft(b, "\x00")) == 0 }
