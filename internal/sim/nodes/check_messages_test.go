package nodes

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// Below feature level 2 a node reports low space as a Commit of op 1.
func TestANodesHeartbeatCommitsNothing(t *testing.T) {
	t.Parallel()
	s := withUnsyncedOps(t, vsr.PolicyPersisted)
	p, w := s.computers[s.processes[0].state(1).Primary], s.check.groups[1]
	absent := &wire.Prepare{Header: wire.PrepareHeader{
		View: p.state(1).View, Op: 1000, Checksum: wire.Checksum{Lo: 1},
	}}
	w.notePrepare(absent)
	w.prepared[viewOp{absent.Header.View, absent.Header.Op}] = absent.Header.Checksum
	commit := wire.Commit{View: absent.Header.View, Commit: absent.Header.Op}
	for _, commit.Kind = range []wire.CommitKind{wire.CommitAlive, wire.CommitLeaving} {
		s.check.onSend(p, 1, &commit)
		require.Nil(t, s.result.Failure)
	}
	commit.Kind = wire.CommitPlain
	s.check.onSend(p, 1, &commit)
	s.requireFailure(t, "op 1000")
}
