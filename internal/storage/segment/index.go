package segment

import (
	"cmp"
	"encoding/binary"
	"slices"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/util/u128"
)

// To find an offset or a timestamp without reading a whole segment, each segment has a sparse
// index. These constants are the layout of its file, as drawn in doc.go.
const (
	magicIndex       = "VSX1"
	indexHeaderBytes = 112
	indexEntryBytes  = 24

	atIndexEntries   = 20
	atIndexGroup     = 24
	atIndexStart     = 32
	atIndexSize      = 40
	atIndexNext      = 48
	atIndexOp        = 56
	atIndexTimestamp = 64
	atIndexLast      = 72
	atIndexBefore    = 80
	atIndexAfter     = 96
)

// indexEntry locates one batch in its segment.
type indexEntry struct {
	// offset is the offset of the batch's first message.
	offset uint64
	// timestamp is the batch's timestamp.
	timestamp uint64
	// position is where the batch begins in the file, in bytes.
	position int64
}

// extent summarizes the batches of a segment, and is what an index file stores. It depends only on
// those batches, so a scan can rebuild it.
type extent struct {
	// start is the offset of the first message, and gives the files their names.
	start uint64
	// size is the total size of the batches in bytes. The file may be longer.
	size int64
	// next is the offset after the last message.
	next uint64
	// op is the op of the last batch.
	op wire.Op
	// timestamp is the timestamp of the last batch.
	timestamp uint64
	// lastPosition is where the last batch begins in the file.
	lastPosition int64
	// chainBefore is the checksum of the batch before this segment, or zero if there was none.
	chainBefore wire.Checksum
	// chainAfter is the checksum of the last batch.
	chainAfter wire.Checksum
	// entries is the sparse index, in file order. It always includes the first batch.
	entries []indexEntry
}

// add extends the extent by one batch. The batch gets an index entry if it begins at least
// strideBytes after the last indexed batch.
func (e *extent) add(b Batch, l chainLink, strideBytes int64) {
	if e.size == 0 {
		e.chainBefore = l.previous
	}
	if n := len(e.entries); n == 0 || e.size-e.entries[n-1].position >= strideBytes {
		e.entries = append(e.entries, indexEntry{b.Offset, b.Timestamp, e.size})
	}
	e.lastPosition = e.size
	e.size += b.diskBytes()
	e.next, e.op, e.timestamp, e.chainAfter = b.nextOffset(), b.Op, b.Timestamp, l.checksum
}

// seekOffset returns the file position from which to scan for an offset.
func (e *extent) seekOffset(offset uint64) int64 {
	i, found := slices.BinarySearchFunc(e.entries, offset, func(p indexEntry, o uint64) int {
		return cmp.Compare(p.offset, o)
	})
	return e.positionAtOrBefore(i, found)
}

// seekTime returns the file position from which to scan for the first batch at or after a
// timestamp.
//
// Several batches can share a timestamp, so the scan must begin at an entry with an earlier one.
// For example, with entries for times 10, 20 and 30, a search for 20 begins at the entry for 10: a
// batch between the first two entries may have time 20 too.
func (e *extent) seekTime(timestamp uint64) int64 {
	i, _ := slices.BinarySearchFunc(e.entries, timestamp, func(p indexEntry, t uint64) int {
		return cmp.Compare(p.timestamp, t)
	})
	return e.positionAtOrBefore(i, false)
}

// positionAtOrBefore takes the result of a binary search. It returns the position of entry i if
// found is set. Otherwise it returns the position of the previous entry, or 0 if there is none.
func (e *extent) positionAtOrBefore(i int, found bool) int64 {
	if !found {
		i--
	}
	if i < 0 {
		return 0
	}
	return e.entries[i].position
}

func (e *extent) encode(group wire.GroupID) []byte {
	p := make([]byte, indexHeaderBytes, indexHeaderBytes+indexEntryBytes*len(e.entries))
	copy(p[offsetMagic:], magicIndex)
	binary.LittleEndian.PutUint32(p[atIndexEntries:], uint32(len(e.entries)))
	binary.LittleEndian.PutUint64(p[atIndexGroup:], uint64(group))
	binary.LittleEndian.PutUint64(p[atIndexStart:], e.start)
	binary.LittleEndian.PutUint64(p[atIndexSize:], uint64(e.size))
	binary.LittleEndian.PutUint64(p[atIndexNext:], e.next)
	binary.LittleEndian.PutUint64(p[atIndexOp:], uint64(e.op))
	binary.LittleEndian.PutUint64(p[atIndexTimestamp:], e.timestamp)
	binary.LittleEndian.PutUint64(p[atIndexLast:], uint64(e.lastPosition))
	u128.Put(p[atIndexBefore:], e.chainBefore)
	u128.Put(p[atIndexAfter:], e.chainAfter)
	for _, at := range e.entries {
		p = binary.LittleEndian.AppendUint64(p, at.offset)
		p = binary.LittleEndian.AppendUint64(p, at.timestamp)
		p = binary.LittleEndian.AppendUint64(p, uint64(at.position))
	}
	u128.Put(p, wire.ChecksumOf(p[offsetMagic:]))
	return p
}

// decodeIndex verifies and decodes an index file. Whether the index describes its segment is
// checked by opener.loadFromIndex.
func decodeIndex(p []byte) (e extent, group wire.GroupID, reason Reason) {
	if len(p) < indexHeaderBytes || string(p[offsetMagic:atIndexEntries]) != magicIndex ||
		wire.ChecksumOf(p[offsetMagic:]) != u128.Get[wire.Checksum](p) {
		return extent{}, 0, IndexDamaged
	}
	count := int64(binary.LittleEndian.Uint32(p[atIndexEntries:]))
	if int64(len(p)) != indexHeaderBytes+indexEntryBytes*count {
		return extent{}, 0, IndexDamaged
	}
	e = extent{
		start:        binary.LittleEndian.Uint64(p[atIndexStart:]),
		size:         int64(binary.LittleEndian.Uint64(p[atIndexSize:])),
		next:         binary.LittleEndian.Uint64(p[atIndexNext:]),
		op:           wire.Op(binary.LittleEndian.Uint64(p[atIndexOp:])),
		timestamp:    binary.LittleEndian.Uint64(p[atIndexTimestamp:]),
		lastPosition: int64(binary.LittleEndian.Uint64(p[atIndexLast:])),
		chainBefore:  u128.Get[wire.Checksum](p[atIndexBefore:]),
		chainAfter:   u128.Get[wire.Checksum](p[atIndexAfter:]),
	}
	for at := indexHeaderBytes; at < len(p); at += indexEntryBytes {
		e.entries = append(e.entries, indexEntry{
			offset:    binary.LittleEndian.Uint64(p[at:]),
			timestamp: binary.LittleEndian.Uint64(p[at+8:]),
			position:  int64(binary.LittleEndian.Uint64(p[at+16:])),
		})
	}
	if !e.consistent() {
		return extent{}, 0, IndexDamaged
	}
	return e, wire.GroupID(binary.LittleEndian.Uint64(p[atIndexGroup:])), 0
}

// consistent reports whether the entries of an index are in order and lie within its extent.
func (e *extent) consistent() bool {
	if len(e.entries) == 0 || e.entries[0].position != 0 || e.entries[0].offset != e.start ||
		e.lastPosition < e.entries[len(e.entries)-1].position ||
		e.lastPosition > e.size-BatchHeaderBytes || e.next <= e.start {
		return false
	}
	for i, p := range e.entries[1:] {
		q := e.entries[i]
		if p.offset <= q.offset || p.timestamp < q.timestamp || p.position <= q.position {
			return false
		}
	}
	last := e.entries[len(e.entries)-1]
	return last.offset < e.next && last.timestamp <= e.timestamp
}
