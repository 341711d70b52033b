package nodes

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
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
			s.requireFailure(t, want)
		})
	}
}

// A move syncs within the WAL, so the storage's count of syncs does not show that.
func TestAWriteThatTheDiskLosesInAMoveCountsAsSynced(t *testing.T) {
	t.Parallel()
	s := withUnsyncedOps(t, vsr.PolicyReplicated)
	p, log := s.computers[s.processes[0].state(1).Primary], s.check.groups[1].log
	prepare := log[len(log)-1].checksum
	b := p.unsyncedCopy(prepare)
	f, err := p.Disk.Open(b.At.Path)
	require.NoError(t, err)
	p.Disk.Inject(func(op memdisk.Operation) *memdisk.Fault {
		if op.Kind == memdisk.OperationWrite {
			return &memdisk.Fault{Lost: true}
		}
		return nil
	})
	_, err = f.WriteAt([]byte("lost"), b.At.Offset)
	require.NoError(t, err)
	p.Disk.Inject(nil)
	require.NoError(t, f.Sync())
	require.NoError(t, f.Close())
	require.False(t, p.isStable(b.At))
	require.Nil(t, p.unsyncedCopy(prepare), "the file is synced")

	write(t, p, b.At.Path, p.wal.next.Offset, []byte("the next batch"))
	require.NotNil(t, p.unsyncedCopy(prepare), "nothing shows the sync")
	p.wal.newest.Synced = b.Sequence
	require.Nil(t, p.unsyncedCopy(prepare), "a later batch records it")
}
