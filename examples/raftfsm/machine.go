package raftfsm

import (
	"errors"
	"fmt"
	"io"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
	"github.com/viewstamp/viewstamp/replicate"
)

// Machine makes a [replicate.Freezer] of an FSM.
//
// A node asks for a new machine before it restores a peer's snapshot. Your constructor for
// [replicate.Open] may wrap the same FSM each time, because an FSM's Restore discards the old
// state. The constructor for [replicate.Recover] must make a new FSM.
type Machine[F raft.FSM] struct {
	FSM F
	// Encode turns a response of the FSM's Apply into the result of Submit, which may have to travel
	// to another node.
	Encode func(response any) []byte
}

// Apply implements [replicate.Machine].
func (m Machine[F]) Apply(c replicate.Command) []byte {
	return m.Encode(m.FSM.Apply(&raft.Log{
		Index: c.Index, Term: 1, Type: raft.LogCommand, Data: c.Data, AppendedAt: c.Time,
	}))
}

// Freeze implements [replicate.Freezer]. The node calls its result while commands go on.
func (m Machine[F]) Freeze() func(io.Writer) error {
	snapshot, err := m.FSM.Snapshot()
	if err != nil {
		return func(io.Writer) error { return err }
	}
	return func(w io.Writer) error {
		defer snapshot.Release()
		to := &sink{Writer: w, id: newID()}
		if err := snapshot.Persist(to); err != nil {
			return err
		}
		return to.cancelled
	}
}

// Snapshot implements [replicate.Machine].
func (m Machine[F]) Snapshot(w io.Writer) error { return m.Freeze()(w) }

// Restore implements [replicate.Machine].
func (m Machine[F]) Restore(r io.Reader) error { return m.FSM.Restore(io.NopCloser(r)) }

// StateDigest turns the comparison of the nodes' states off. Raft makes none, so an FSM may write
// different snapshots for equal states, and its nodes would then stop as diverged. If you can
// compute a checksum of the state, return it here.
func (Machine[F]) StateDigest() []byte { return nil }

// sink passes a snapshot to the node, which stores it.
type sink struct {
	io.Writer
	// id names the snapshot.
	id string
	// closed is set by Close. As in Raft, the first of Close and Cancel decides, so that an FSM may
	// defer the other.
	closed bool
	// cancelled is set by Cancel, after which Persist may still return nil.
	cancelled error
}

// snapshots counts the sinks of this process.
var snapshots atomic.Uint64

// newID returns a name of Raft's form TERM-INDEX-MILLISECONDS. The adapter does not know the index
// of a state that was restored, so the number of the sink takes its place.
func newID() string {
	now := time.Now() //nolint:forbidigo // Raft's IDs have the time of the wall clock.
	return fmt.Sprintf("1-%d-%d", snapshots.Add(1), now.UnixMilli())
}

func (s *sink) ID() string { return s.id }

func (s *sink) Close() error {
	s.closed = true
	return nil
}

func (s *sink) Cancel() error {
	if !s.closed {
		s.cancelled = errors.New("the FSM has cancelled its snapshot")
	}
	return nil
}
