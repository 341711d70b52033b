package clienttable

import (
	"encoding/binary"
	"slices"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/util/u128"
)

// ChecksumBytes is the size of the checksum at the end of a snapshot, which covers all earlier
// bytes.
const ChecksumBytes = 16

// The format is drawn in the package comment. These constants are part of it, and must not change.
const (
	snapshotMagic = "VCT1"
	// largeMagic marks version 2, which may have bodies above Config.ReplyBytes.
	largeMagic = "VCT2"

	snapshotHeaderBytes = 32
	snapshotRowBytes    = 72
	snapshotReplyBytes  = 44

	// omittedSize in place of a body's size stands for a body that was too large to be kept.
	omittedSize = 1<<32 - 1
)

// AppendSnapshot appends the snapshot of the table at [Table.Op] to dst. The snapshot has the
// slots, replies, order of eviction and capacity, but not a request that is still being executed.
// Equal tables have byte-identical snapshots.
//
// Source: R17, R21; Sessions!CheckpointTable.
func (t *Table) AppendSnapshot(dst []byte) []byte {
	start := len(dst)
	dst = slices.Grow(dst, t.snapshotBytes())
	dst = append(dst, t.magic()...)
	dst = append(dst, byte(t.config.Shape), 0, 0, 0)
	dst = appendU32(dst, uint32(t.capacity))
	dst = appendU32(dst, uint32(t.config.Ring))
	dst = appendU32(dst, uint32(t.config.ReplyBytes))
	dst = appendU32(dst, uint32(len(t.rows)))
	dst = appendU64(dst, uint64(t.op))
	for slot := range t.capacity {
		used := byte(0)
		if slot < len(t.slots) && t.slots[slot] != nil {
			used = 1
		}
		dst = append(dst, used)
	}
	for _, w := range t.slots {
		if w != nil {
			dst = appendRow(dst, w)
		}
	}
	return u128.Append(dst, wire.ChecksumOf(dst[start:]))
}

func (t *Table) snapshotBytes() int {
	size := snapshotHeaderBytes + t.capacity + ChecksumBytes
	for _, w := range t.slots {
		if w == nil {
			continue
		}
		size += snapshotRowBytes
		for i := range w.Replies {
			size += snapshotReplyBytes + len(w.Replies[i].Body)
		}
	}
	return size
}

func appendRow(dst []byte, w *row) []byte {
	dst = u128.Append(dst, w.Client)
	dst = appendU32(dst, uint32(w.Owner))
	dst = appendU16(appendU16(dst, uint16(len(w.Replies))), w.Place)
	dst = appendU64(dst, uint64(w.Registration))
	dst = appendU64(dst, uint64(w.Session))
	dst = appendU64(dst, uint64(w.Born))
	dst = appendU64(dst, uint64(w.Watermark))
	dst = appendU64(dst, uint64(w.BoundWatermark))
	dst = appendU64(dst, uint64(w.Newest))
	for i := range w.Replies {
		r := w.reply(i)
		dst = appendU64(dst, uint64(r.Session))
		dst = appendU64(dst, uint64(r.Number))
		dst = u128.Append(dst, r.Checksum)
		dst = appendU64(dst, uint64(r.Op))
		if r.Omitted {
			dst = appendU32(dst, omittedSize)
			continue
		}
		dst = appendU32(dst, uint32(len(r.Body)))
		dst = append(dst, r.Body...)
	}
	return dst
}

func appendU16(dst []byte, v uint16) []byte { return binary.LittleEndian.AppendUint16(dst, v) }
func appendU32(dst []byte, v uint32) []byte { return binary.LittleEndian.AppendUint32(dst, v) }
func appendU64(dst []byte, v uint64) []byte { return binary.LittleEndian.AppendUint64(dst, v) }
