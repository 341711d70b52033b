package replica_test

import (
	"path"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/replica"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
	"github.com/viewstamp/viewstamp/internal/storage/wal"
)

// R17, Progress of LogSpace: a group that has executed one op and is idle keeps the oldest file
// until the log asks it. The log does, whichever bound it comes to.
func TestAnIdleGroupIsAskedWhateverBoundsTheLog(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		records   int
		diskFiles int64
	}{
		"its index":                        {records: 100},
		"an index that one file overflows": {records: 12},
		"a disk that is smaller than it":   {diskFiles: 12},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := checkpointing(t, 2)
			c.options = func(o *replica.Options) {
				o.Log = wal.Config{FileBytes: ringFileBytes, FilesMax: 64, RecordsMax: tc.records}
			}
			c.boot()
			for _, p := range c.processes {
				p.disk.Limit(tc.diskFiles * ringFileBytes)
			}
			c.register(1)
			c.writes(c.register(0), 1, 400)
			c.ticks(500)
			c.has(400)
		})
	}
}

// R17, mutant moves_only_in_reserve of LogSpace: a view change has cut an op, and its group is idle
// from then on. No checkpoint will ever cover that record, whole or not.
func TestAnOpThatWasCutDoesNotKeepItsFile(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct{ torn, smallDisk bool }{
		"whole": {}, "torn": {torn: true}, "on a disk that is smaller than the log": {smallDisk: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := checkpointing(t, 2)
			c.boot()
			session, old := c.register(1), c.primary(1)
			c.drop = func(wire.Message) bool { return true }
			old.hosts[1].Request(write(1, session, 1, 1, 1))
			c.settle()
			old.kill(false)
			if tc.torn {
				const body = 2*2*wal.SectorBytes + 300 // of the third batch
				require.NoError(t, old.disk.FlipBits(path.Join(datadir.Log, "0000000000000001.wal"), body, 1))
			}
			c.drop = nil
			c.primary(1)
			if tc.smallDisk {
				c.options = small
				old.disk.Limit(12 * ringFileBytes)
			}
			old.boot()
			require.Equal(t, tc.torn, len(old.storage.Report().Discarded) > 0)
			session = c.register(0)
			for n := 1; n <= 300; n++ {
				c.writes(session, n, n)
				c.ticks(2)
				require.False(t, old.storage.Full() && !tc.smallDisk, "at request %d", n)
			}
			c.ticks(200)
			c.has(300)
		})
	}
}

// R17, mutant asks_oldest_only of LogSpace: an op does not commit, and behind it the index fills
// with ops of a group that has none in its file, and no checkpoint due.
func TestALogThatIsTooFullToMoveAsksAllGroups(t *testing.T) {
	t.Parallel()
	c := newCluster(t, vsr.PolicyPersisted, 2)
	c.options = func(o *replica.Options) { o.Log.RecordsMax, o.Log.FilesMax = 400, 64 }
	c.boot()
	c.drop = func(m wire.Message) bool {
		return m.GroupID() == 1 && m.Command() == wire.CommandPrepareOK
	}
	c.primary(1).hosts[1].Request(registration(1, 1))
	c.settle()
	for _, p := range c.processes {
		for range 100 { // The rest of the first file's share of the index.
			p.hosts[1].RepeatState()
			p.work()
		}
	}
	c.writes(c.register(0), 1, 500)
}

// R17, mutant awaited_state_refused of LogSpace: the state records that the oldest file waits for
// are more than the log holds behind it.
func TestMoreGroupsThanTheReserveHoldsDoNotFillTheLog(t *testing.T) {
	t.Parallel()
	const groups = 24
	c := checkpointing(t, groups)
	c.boot()
	for g := wire.GroupID(1); g < groups; g++ {
		c.primary(g).hosts[g].Request(registration(g, 1))
	}
	c.settle()
	session := c.register(0)
	for _, p := range c.processes {
		for range (ringFiles + 1) * ringFileBytes / wal.SectorBytes {
			p.hosts[0].RepeatState()
			p.work()
		}
		require.True(t, p.storage.Full())
	}
	c.writes(session, 1, 20)
	c.ticks(500)
	c.has(20)
}

// withALackingBackup returns a cluster with a backup that lacks two ops, and gets neither repair
// nor a state transfer.
func withALackingBackup(t *testing.T) (*cluster, wire.SessionNumber, *process) {
	t.Helper()
	c := checkpointing(t, 1)
	session, behind := c.start(), c.processes[2]
	behind.kill(false)
	c.writes(session, 1, 2)
	c.drop = func(m wire.Message) bool {
		return m.Command() == wire.CommandRepairPrepare || m.Command() == wire.CommandCheckpointChunk
	}
	behind.boot()
	c.ticks(20)
	return c, session, behind
}

// R17: the lane takes 4 MiB at a time, so it holds the first prepares while later ones are still in
// its queue. If the host dropped the first, the lane could write the later ones above a gap.
func TestNoPrepareIsDroppedWhileALaterOneIsQueued(t *testing.T) {
	t.Parallel()
	c, session, behind := withALackingBackup(t)
	behind.still = replica.WALQueue
	for n := 3; n*ringFileBytes/4 < 6<<20; n++ {
		large := write(0, session, n, 0, 0)
		large.Body = make([]byte, ringFileBytes/4)
		require.Zero(t, c.request(large).Status)
	}
	host := behind.hosts[0]
	for !behind.storage.Full() || host.Standing().Head < 4 {
		require.True(t, behind.storage.Ready(replica.WALQueue))
		for _, done := range must(behind.storage.Work(replica.WALQueue)) {
			host.Complete(done)
		}
	}
	host.Tick()
	require.Positive(t, host.Unprepared())

	behind.still = 0
	c.settle()
	host.Tick()
	require.Zero(t, host.Unprepared(), "the lane holds them all now")
}

// R17: a backup lacks an op, and neither repair nor a transfer gets through while large ops go on
// coming. It leaves room for what it lacks.
func TestABackupThatCannotExecuteDoesNotFillItsLog(t *testing.T) {
	t.Parallel()
	c, session, behind := withALackingBackup(t)
	for n := 3; n <= 60; n++ {
		large := write(0, session, n, 0, 0)
		large.Body = make([]byte, ringFileBytes/4)
		require.Zero(t, c.request(large).Status)
		require.False(t, behind.storage.Full(), "op %d", n)
		c.ticks(10)
	}
	c.drop = nil
	c.writes(session, 61, 70)
	c.ticks(1000)
	c.has(70)
}

// R17, mutant append_blocks_repair of Host: a backup lacks an op, and a burst of later ops fills
// its WAL before the host sees that space is short. The last ones wait for space, which only a
// state transfer can free.
func TestAPrepareWithoutSpaceDoesNotBlockAStateTransfer(t *testing.T) {
	t.Parallel()
	c, session, behind := withALackingBackup(t)
	behind.still = replica.WALQueue
	for n := 3; n <= 60; n++ {
		large := write(0, session, n, 0, 0)
		large.Body = make([]byte, ringFileBytes/4)
		require.Zero(t, c.request(large).Status)
		c.ticks(1)
	}
	behind.still = 0
	c.settle()
	require.True(t, behind.storage.Full())

	c.drop = nil
	c.writes(session, 61, 70)
	c.ticks(1000)
	c.has(70)
}

// R17, R23, mutant append_blocks_view of Host: a replica changes its view although its last prepare
// finds no space. The others have stored that op, so the new view keeps it.
func TestAPrepareWithoutSpaceDoesNotBlockAViewChange(t *testing.T) {
	t.Parallel()
	for name, full := range map[string]int{"the primary": 0, "a backup": 2} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := newCluster(t, vsr.PolicyPersisted, 1)
			c.options = small
			session, p := c.start(), c.processes[full]
			c.limit(full)
			n := 0
			for !p.storage.Full() {
				n++
				require.Less(t, n, 200)
				c.processes[0].hosts[0].Request(write(0, session, n, uint64(n), uint64(1000+n)))
				c.settle()
			}
			p.hosts[0].LeaveView()
			c.ticks(5)
			now := p.hosts[0].Standing()
			require.Equal(t, vsr.StatusNormal, now.Status)
			require.EqualValues(t, 1, now.View)

			c.limit()
			c.ticks(500)
			c.kill(true)
			c.boot()
			c.ticks(500)
			for _, p := range c.processes {
				require.EqualValues(t, 1000+n, p.value(uint64(n)), "process %d", p.id)
			}
		})
	}
}

// R2: a backup whose checkpoints do not end has more headers above the last one than a file of the
// log holds. It stores its state all the same, and boots from that with all of its log.
func TestAStateRecordFitsIntoAFileHoweverLongTheLogIs(t *testing.T) {
	t.Parallel()
	const ops = 2 * ringFileBytes / wire.HeaderBytes
	c := checkpointing(t, 1)
	c.config = func(config *replica.Config) { config.CheckpointOps = -1 }
	c.options = func(o *replica.Options) {
		if o.Incarnation.Hi == 3 { // The others have large files, and release nothing.
			small(o)
		}
	}
	session, behind := c.start(), c.processes[2]
	behind.still = replica.StateQueue
	c.writes(session, 1, ops)
	c.ticks(200)
	c.has(ops)
	behind.kill(true)
	behind.boot()
	c.ticks(20) // It adopts the log, as far as the superblock.
	behind.kill(true)
	behind.still = 0
	c.drop = func(m wire.Message) bool { return m.Command() == wire.CommandRepairPrepare }
	behind.boot()
	require.False(t, behind.hosts[0].Standing().Untrusted)
	require.Empty(t, behind.hosts[0].State().Hollow, "before any repair")
	require.EqualValues(t, ops+1, behind.hosts[0].Standing().Head)
	c.ticks(200)
	c.has(ops)
}
