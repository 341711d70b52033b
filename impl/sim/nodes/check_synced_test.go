package nodes

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// Each case claims more for an op that the primary has not synced, and is named by what the failure
// has to say.
func TestEachCheckOfASyncFails(t *testing.T) {
	t.Parallel()
	for want, claim := range map[string]func(*checker, *process, wire.PrepareID){
		"which its WAL has not synced": func(c *checker, p *process, id wire.PrepareID) {
			c.checkCoveredOpSynced(p, 1, id.Op)
		},
		"starts a view at a peer": func(c *checker, p *process, id wire.PrepareID) {
			c.checkLogSynced(p, 1, []wire.PrepareHeader{{Op: id.Op, Checksum: id.Checksum}})
		},
		"which changes the voters": func(c *checker, p *process, id wire.PrepareID) {
			c.groups[1].changes = append(c.groups[1].changes, id)
			c.checkSyncedEnough(p, 1, id)
		},
		"of which no batch is synced": func(c *checker, p *process, id wire.PrepareID) {
			write(t, p, p.unsyncedCopy(id.Checksum).At.Path, 0, []byte("not synced"))
			c.checkSyncedEnough(p, 1, id)
		},
	} {
		t.Run(want, func(t *testing.T) {
			t.Parallel()
			s := withUnsyncedOps(t, vsr.PolicyReplicated)
			p, log := s.computers[s.processes[0].state(1).Primary], s.check.groups[1].log
			id := wire.PrepareID{Op: wire.Op(len(log)), Checksum: log[len(log)-1].checksum}
			s.check.checkSyncedEnough(p, 1, id)
			require.Nil(t, s.result.Failure)
			claim(&s.check, p, id)
			require.NotNil(t, s.result.Failure)
			require.Contains(t, s.result.Failure.Text, want)
		})
	}
}
