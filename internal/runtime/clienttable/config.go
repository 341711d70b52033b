package clienttable

import (
	"fmt"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// Shape says how the clients of a group number their messages (Sessions!Shape). It must be the same
// on all replicas and must never change, because replicas with different shapes would build
// different tables from the same log.
type Shape uint8

const (
	// Numbered clients number their Registers and leave no gaps between requests. They get all the
	// guarantees of R18.
	Numbered Shape = iota + 1
	// Upstream is for Apache Iggy's clients, which do not number their Registers and may leave gaps.
	// Their guarantees are weaker; see the package comment.
	Upstream
)

var shapeNames = [...]string{
	Numbered: "numbered",
	Upstream: "upstream",
}

// String is the shape as the spec writes it.
func (s Shape) String() string { return lists.Name(shapeNames[:], s, "shape") }

// Unnumbered is a special number for a Register, the request that opens a session. It lets that one
// client skip request numbers, even in a table of shape [Numbered]. The other clients still must
// not. Only a Register with a higher number can replace a session, and no higher number exists. So
// a repeated Register changes nothing. Source: Sessions!Gaps.
const Unnumbered wire.RequestNumber = 1<<64 - 1

// gaps reports whether the row's client may skip request numbers.
func (t *Table) gaps(w *Row) bool {
	return t.config.Shape == Upstream || w.Registration == Unnumbered
}

// IsUnnumbered reports whether a client's session was opened by an [Unnumbered] Register.
func (t *Table) IsUnnumbered(client wire.ClientID) bool {
	w := t.rows[client]
	return w != nil && w.Registration == Unnumbered
}

// Limits of a [Config].
const (
	// SlotsMax is the largest capacity, in rows.
	SlotsMax = 1 << 16
	// BatchMax is how many requests can share one op.
	BatchMax = 1 << 16
	// RingMax is the largest ring, in replies.
	RingMax = 64
	// ReplyBytesMax is the largest body of a reply that a table can be told to keep.
	ReplyBytesMax = wire.MaxBodyBytes
)

// The memory that the parts of a table take without the bodies of replies, in bytes on a 64-bit
// machine. A test compares these constants with the compiler's sizes.
const (
	slotBytes  = 8   // the pointer to the row
	indexBytes = 80  // client and pointer in the index, with the room that a map leaves
	rowBytes   = 144 // without its replies
	replyBytes = 80  // without its body
)

// Config holds the parameters of a table. Every replica of a group must use the same values. Each
// snapshot records Ring, ReplyBytes and Shape, and [Restore] refuses a snapshot with other values.
type Config struct {
	Shape Shape
	// Capacity is the initial number of slots, each of which holds one client's row: 1 to [SlotsMax].
	// A Resize op in the log can change it.
	Capacity int
	// Ring is the number of replies that a row keeps, and so the most requests that a client may have
	// in flight: 1 to [RingMax].
	Ring int
	// ReplyBytes is the size of the largest reply body that the table always keeps: 0 to
	// [ReplyBytesMax]. A larger body is sent once. Unless it is kept under LargeReplyBytes, a retry is
	// answered with [Gone].
	ReplyBytes int
	// LargeReplyBytes is a budget for bodies above ReplyBytes, which all rows share: 0 to
	// [ReplyBytesMax]. The table keeps the newest such bodies that fit into it.
	LargeReplyBytes int
}

// Validate returns a one-line error if a field is out of range.
func (c Config) Validate() error {
	if c.Shape != Numbered && c.Shape != Upstream {
		return fmt.Errorf("client table: shape is %d, expected %d (%v) or %d (%v)",
			uint8(c.Shape), uint8(Numbered), Numbered, uint8(Upstream), Upstream)
	}
	for _, bound := range []struct {
		name            string
		value, from, to int
	}{
		{"capacity", c.Capacity, 1, SlotsMax},
		{"ring", c.Ring, 1, RingMax},
		{"reply bytes", c.ReplyBytes, 0, ReplyBytesMax},
		{"large reply bytes", c.LargeReplyBytes, 0, ReplyBytesMax},
	} {
		if bound.value < bound.from || bound.value > bound.to {
			return fmt.Errorf("client table: %s is %d, expected %d to %d",
				bound.name, bound.value, bound.from, bound.to)
		}
	}
	return nil
}

// MemoryBytes returns an upper bound on the memory of a full table of this capacity. It assumes
// that each row has a full ring of the largest replies, and adds an eighth for the allocator's
// rounding. A Resize changes the capacity, and the bound with it.
func (c Config) MemoryBytes() int64 {
	row := int64(slotBytes + indexBytes + rowBytes)
	asked := int64(c.Capacity) * (row + int64(c.Ring)*int64(replyBytes+c.ReplyBytes))
	asked += int64(c.LargeReplyBytes)
	return asked + asked/8
}

// SnapshotBytes is the size of the largest snapshot of a table of this capacity.
func (c Config) SnapshotBytes() int64 {
	row := snapshotRowBytes + int64(c.Ring)*int64(snapshotReplyBytes+c.ReplyBytes)
	rows := int64(c.Capacity)*(1+row) + int64(c.LargeReplyBytes)
	return snapshotHeaderBytes + rows + ChecksumBytes
}
