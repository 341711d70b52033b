package engine

import (
	"fmt"
	"slices"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/members"
)

// A machine on disk with index 0 has applied no command, but need not be empty: it may be a
// database that is older than its cluster. No log has those rows. So index 0 identifies no state,
// and a node that builds its state from op 1 is right only if it began with the same rows
// (spec/Durable.tla):
//
//   - A node that was added later never gets op 1. It must fetch a checkpoint.
//   - A node takes its first checkpoint as soon as it has a command or such a peer. From then on a
//     replaced disk fetches that checkpoint too, and a boot notices lost files by their index.
//   - The founders compare the digests of their first states, if their machines have any.
//   - A checkpoint has a copy of a restored state until that state has an index.

// addedLater reports whether a member is no founder of its cluster.
func addedLater(m members.Member) bool { return m.Since > 0 }

// withholds reports whether a message would let a later member begin without the first state.
func (e *Engine) withholds(to wire.ReplicaID, m wire.Message) bool {
	var op wire.Op
	switch m := m.(type) { //nolint:gochecksumtype // No other message has the body of an op.
	case *wire.Relay:
		return e.withholds(m.To, m.Message)
	case *wire.Prepare:
		op = m.Header.Op
	case *wire.RepairPrepare:
		op = m.Prepare.Header.Op
	}
	if op != 1 || !e.state.durable.Load() {
		return false
	}
	member := e.node.Members().Member(to)
	return member != nil && addedLater(*member)
}

// coverFirstState runs at each tick, and begins the first checkpoint when that is due.
func (e *Engine) coverFirstState() {
	host := e.group.Host()
	if !e.state.durable.Load() || host.Checkpoint().Op > 0 {
		return
	}
	if e.counters.applied.Load() > 0 || slices.ContainsFunc(e.node.Members().Members, addedLater) {
		host.Cover()
	}
}

// reportFirstState gives the peers the digest of a founder's state before op 1.
func (s *state) reportFirstState() error {
	e, a := s.engine, s.applier
	if !a.machine.Durable() || a.last.Op > 0 || a.index > 0 || e.node.Rejoining() {
		return nil
	}
	sum, err := a.digest()
	if sum != nil {
		e.digests.add(digest{0, wire.ChecksumOf(sum)})
	}
	return err
}

func errOtherFirstState(peers []int) error {
	return fmt.Errorf("%w: its machine began with another state than those of nodes %v; keep the "+
		"machine's files, and start a new cluster from one database with Import and Restore",
		ErrDiverged, peers)
}
