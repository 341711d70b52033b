package wal

import (
	"fmt"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// All groups of a node share one log, so recovery must learn from each record to which group, op
// and log view it belongs. This file defines the records, and refuses those whose fields contradict
// their kind.

// Sequence numbers batches, from 1. Zero is "before the first".
type Sequence uint64

// Kind is the type of a record.
type Kind uint8

// The kinds.
const (
	// KindPrepare is an op's body.
	KindPrepare Kind = iota + 1
	// KindState is a group's state record. It has the group's log view, which is the last view in
	// which the replica had normal status, and the headers of its log (R2).
	KindState
)

var kindNames = [...]string{KindPrepare: "prepare", KindState: "state"}

// String returns the name.
func (k Kind) String() string { return lists.Name(kindNames[:], k, "kind") }

// Record is a prepare or state record of one group. A batch stores the Head in both its indexes,
// and the body once.
type Record struct {
	Head
	// Body is the record's content, or its first part.
	Body []byte
	// Rest is stored directly after Body, so a caller with two parts need not join them. A read
	// returns both as one body.
	Rest []byte
	// ChecksumBody is wire.ChecksumOf of the whole body, or zero to let Append compute it. A wrong
	// value makes the body count as damaged. If the body is the prepare's network encoding with valid
	// checksums (wire.Sealed), set it to Head.Checksum. The body's own checksums then guard the
	// record, and Append does not hash it.
	ChecksumBody wire.Checksum
}

// Bytes returns the size of the body that is stored.
func (r *Record) Bytes() int { return len(r.Body) + len(r.Rest) }

// Head describes a record in the index of its batch.
type Head struct {
	// Kind says whether this is a prepare or a state record.
	Kind Kind
	// Group is the group that wrote the record.
	Group wire.GroupID
	// Op is a prepare's op, or, in a state record, the highest op of the group's log.
	Op wire.Op
	// Checksum is the prepare's identity (R3); zero in a state record.
	Checksum wire.Checksum
	// LogView is the group's log view at the write. Replay appends a prepare only to a log of that
	// view (R2).
	LogView wire.View
	// Fill marks a prepare that only supplies the body of an op that another record put in the log.
	Fill bool
	// InDoubt marks a state record whose log is untrusted: it may lack ops that the replica has
	// acknowledged (R15).
	InDoubt bool
}

// ID returns the identity of a prepare.
func (h Head) ID() wire.PrepareID { return wire.PrepareID{Op: h.Op, Checksum: h.Checksum} }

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
