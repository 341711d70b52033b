package replica_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/replica"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
	"github.com/viewstamp/viewstamp/internal/storage/superblock"
	"github.com/viewstamp/viewstamp/internal/storage/wal"
)

// A process gets a new disk. It is not new to the group, and stays out of its quorums until it
// holds the log of a current view, however often it restarts before; then it counts again (R16).
func TestAReplicaOnANewDiskStaysOutUntilItHoldsTheLog(t *testing.T) {
	t.Parallel()
	c, session := started(t)
	for i := 1; i <= 5; i++ {
		require.Zero(t, c.request(write(0, session, i, uint64(i), uint64(100+i))).Status)
	}
	lost := c.processes[2]
	lost.replaceDisk(99)
	c.sent = nil
	for range 2 {
		lost.boot()
		standing := lost.hosts[0].Standing()
		require.True(t, standing.Wiped)
		require.True(t, standing.Untrusted)
		require.Equal(t, vsr.StatusRecovering, standing.Status)
		lost.kill(true)
		c.sent = nil
	}
	lost.boot()
	c.ticks(300)
	require.False(t, lost.hosts[0].Standing().Wiped)
	require.Equal(t, uint64(105), lost.value(5))

	lost.kill(true)
	lost.boot()
	require.False(t, lost.hosts[0].Standing().Wiped)
	require.False(t, lost.hosts[0].Standing().Untrusted)
}

// R15, R16: a group that never had an op is in doubt after a power loss, and the log asks for its
// state record. Were that taken for the mark of a new disk, nobody would ever vote again.
func TestAnEmptyLogInDoubtIsNoNewDisk(t *testing.T) {
	t.Parallel()
	c := newCluster(t, vsr.PolicyReplicated, 1)
	c.options = func(o *replica.Options) { o.Kernel = wire.Uint128(o.Incarnation) }
	c.boot()
	c.reboot()
	for _, p := range c.processes {
		require.True(t, p.hosts[0].Standing().Untrusted)
		p.hosts[0].RepeatState()
		p.work()
	}
	c.reboot()
	for _, p := range c.processes {
		require.True(t, p.hosts[0].Standing().Untrusted)
		require.False(t, p.hosts[0].Wiped())
	}
	c.register(0)
}

// withEmptyDisk gives the last process of a cluster with one op an empty disk, and does not boot
// it.
func withEmptyDisk(t *testing.T) (*cluster, *process) {
	t.Helper()
	c := newCluster(t, vsr.PolicyPersisted, 1)
	c.start()
	p := c.processes[2]
	p.replaceDisk(99)
	return c, p
}

// rotStateRecords corrupts every state record with an empty log in the first file of a WAL.
func (p *process) rotStateRecords() {
	const name, body = datadir.Log + "/0000000000000001.wal", 128 + 64
	content, found := p.disk.Contents(name, false), false
	for at := 0; at+body < len(content); at += wal.SectorBytes {
		if string(content[at:at+3]) == "VSJ" && wal.Kind(content[at+128+56]) == wal.KindState {
			require.NoError(p.c.t, p.disk.FlipBits(name, int64(at+body), 1))
			found = true
		}
	}
	require.True(p.c.t, found)
}

// R16: corruption of its new WAL does not let a replica vote that has forgotten its promises.
func TestAReplicaOnANewDiskStaysOutWhenItsLogIsCorrupt(t *testing.T) {
	t.Parallel()
	c, p := withEmptyDisk(t)
	p.boot()
	p.kill(false)
	p.rotStateRecords()
	p.boot()
	require.True(t, p.storage.Report().Damaged)
	require.True(t, p.hosts[0].Wiped())
	c.ticks(300)
	require.False(t, p.hosts[0].Wiped())
}

// R15, R16: a replica that has rejoined in view 0 and loses that state record is only untrusted,
// also if it has repeated its state record while it was wiped.
func TestAReplicaThatHasRejoinedInViewZeroIsNotWipedAgain(t *testing.T) {
	t.Parallel()
	c, p := withEmptyDisk(t)
	p.boot()
	p.hosts[0].RepeatState()
	p.work()
	booted := len(p.disk.Operations())
	c.ticks(300)
	require.Equal(t, vsr.StatusNormal, p.hosts[0].Standing().Status)
	require.Zero(t, p.hosts[0].Standing().View)
	p.kill(false)
	p.rotIn(p.logWrites(booted)[0], []int64{128 + 64})
	p.boot()
	require.True(t, p.hosts[0].Standing().Untrusted)
	require.False(t, p.hosts[0].Wiped())
}

// R16: release 42e5bda listed a wiped replica in the superblock, and marked it in the WAL. The mark
// counts, and survives corruption after one boot, unless the superblock shows a rejoin.
func TestTheWipedMarkOfTheFirstReleaseCounts(t *testing.T) {
	t.Parallel()
	for view, wiped := range []bool{true, false} {
		_, p := withEmptyDisk(t)
		store, err := superblock.Open(p.disk, datadir.Superblock, clusterID, datadir.Log)
		require.NoError(t, err)
		require.NoError(t, store.Write(superblock.GroupState{VsrState: superblock.VsrState{
			Cluster: clusterID, Replica: 2, ReplicaCount: 3, View: wire.View(view),
		}}))
		config := wal.DefaultConfig(datadir.Log)
		config.FileBytes, config.Incarnation.Lo = p.storageOptions().Log.FileBytes, 1
		log, _, err := wal.Open(p.disk, config)
		require.NoError(t, err)
		_, err = log.Append(wal.Record{
			Head: wal.Head{Kind: wal.KindState, InDoubt: true}, Body: make([]byte, 32),
		})
		require.NoError(t, err)
		require.NoError(t, log.Close())

		p.boot()
		require.Equal(t, wiped, p.hosts[0].Wiped())
		p.kill(false)
		p.rotStateRecords()
		p.boot()
		require.Equal(t, wiped, p.hosts[0].Wiped())
	}
}
