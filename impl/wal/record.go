package wal

import (
	"fmt"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/lists"
)

// Sequence numbers batches, from 1. Zero is "before the first".
type Sequence uint64

// Kind says what a record is.
type Kind uint8

// The kinds.
const (
	// KindPrepare is an op's body.
	KindPrepare Kind = iota + 1
	// KindState is a group's state record: log view and headers (R2).
	KindState
)

var kindNames = [...]string{KindPrepare: "prepare", KindState: "state"}

// String returns the name.
func (k Kind) String() string { return lists.Name(kindNames[:], k, "kind") }

// Record is what a group stores. Its head is in both indexes of its batch, its body once.
type Record struct {
	Head
	// Body and Rest are stored as one body, and read as one: whoever has it in two parts need not join
	// them.
	Body, Rest []byte
	// ChecksumBody is wire.ChecksumOf of that if the caller knows it. Zero: Append computes it. A
	// wrong one makes the body count as damaged. If the body is the sealed frame of the prepare, pass
	// Checksum: the frame's own checksums then guard the record, and Append does not hash it.
	ChecksumBody wire.Checksum
}

// Bytes returns the size of the body that is stored.
func (r *Record) Bytes() int { return len(r.Body) + len(r.Rest) }

// Head is what the index says of a record.
type Head struct {
	Kind  Kind
	Group wire.GroupID
	// Op is the prepare's; of a state record, the head of its log.
	Op wire.Op
	// Checksum is the prepare's identity (R3); zero in a state record.
	Checksum wire.Checksum
	// LogView is the one in force: replay takes a prepare under no other (R2).
	LogView wire.View
	// Fill marks a prepare whose place in the log another record gives.
	Fill bool
	// InDoubt is a state record's: the group's log is in doubt (R15).
	InDoubt bool
}

// ID returns the identity of a prepare.
func (h Head) ID() wire.PrepareID { return wire.PrepareID{Op: h.Op, Checksum: h.Checksum} }

// check refuses what a caller must not store.
func (r Record) check() error {
	switch {
	case r.Kind != KindPrepare && r.Kind != KindState:
		return fmt.Errorf("record of group %d: %s, expected prepare or state", r.Group, r.Kind)
	case r.Kind == KindPrepare && (r.Op == 0 || r.Checksum.IsZero()):
		return fmt.Errorf("prepare of group %d: expected an op and a checksum", r.Group)
	case r.Kind == KindState && !r.Checksum.IsZero():
		return fmt.Errorf("state record of group %d: expected no checksum", r.Group)
	case r.Kind == KindPrepare && r.InDoubt, r.Kind == KindState && r.Fill:
		return fmt.Errorf("%s record of group %d: has a flag of the other record kind",
			r.Kind, r.Group)
	}
	return nil
}
