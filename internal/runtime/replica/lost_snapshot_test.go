package replica_test

import (
	"bytes"
	"errors"
	"path"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/groups"
	"github.com/viewstamp/viewstamp/internal/runtime/recovery"
	"github.com/viewstamp/viewstamp/internal/runtime/replica"
	"github.com/viewstamp/viewstamp/internal/runtime/statemachine"
	"github.com/viewstamp/viewstamp/internal/storage"
	"github.com/viewstamp/viewstamp/internal/storage/checkpoint"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
	"github.com/viewstamp/viewstamp/internal/storage/superblock"
	"github.com/viewstamp/viewstamp/internal/storage/wal"
)

// A crash separates a checkpoint from its state record, so the newest record still lists the ops
// that the WAL then releases. If the snapshot is lost too, the replica must not nack those ops.
func TestOpsThatALostSnapshotCoveredCountAsPossiblyAcknowledged(t *testing.T) {
	t.Parallel()
	c := newPartitions(t, -1, nil)
	c.config = func(config *replica.Config) { config.CheckpointOps = -1 }
	c.kill(false)
	c.boot()
	c.send(5)
	p, session := c.processes[2], c.register(0)
	c.writes(session, 1, 200) // The next state record lies in another file than the five ops.
	c.primary(1).hosts[1].LeaveView()
	p.hosts[0].Cover()
	c.ticks(2 * replica.RestTicks)

	p.fail(errors.New("crash"), func(op memdisk.Operation) bool {
		return op.Kind == memdisk.OperationWrite && path.Dir(op.Path) == datadir.Log
	})
	c.fatal = func(p *process, _ error) { p.kill(false) }
	p.hosts[1].Cover()
	c.ticks(5)
	require.Nil(t, p.hosts)
	p.disk.Inject(nil)
	// An adopted log would bring a new state record.
	c.drop = func(m wire.Message) bool { return m.GroupID() == 1 }
	p.boot()
	p.hosts[1].LeaveView() // The superblock now refers to the checkpoint.
	c.ticks(2 * replica.RestTicks)
	c.writes(session, 201, 400) // Each new file starts a release.

	require.NoError(t, p.disk.FlipBits(p.file(datadir.Snapshots(1), ".snapshot", 0), 150, 1))
	p.kill(false)
	p.boot()
	hollow := p.hosts[1].State().Hollow
	require.NotEmpty(t, hollow)
	require.Len(t, hollow, p.hosts[1].Standing().Doubtful)
	c.drop = nil
	c.ticks(600)
	c.agree()
}

// A restore writes a snapshot and an empty WAL. If that snapshot is lost before the first view, the
// WAL alone looks like the log of a new group.
func TestARestoredReplicaThatLosesItsSnapshotIsNotNew(t *testing.T) {
	t.Parallel()
	for _, replicas := range []int{1, 3} {
		disk, id := memdisk.New(1), groups.Identity{Cluster: "restored", Replicas: replicas}
		part := recovery.Part{Snapshot: checkpoint.Snapshot{
			Group: 1, Prepare: wire.PrepareID{Op: 7, Checksum: wire.Checksum{Lo: 1}},
		}}
		fill := func(disk storage.Disk, cluster wire.ClusterID) ([]superblock.GroupState, error) {
			state, err := part.WriteSnapshot(disk, cluster)
			return []superblock.GroupState{state}, err
		}
		require.NoError(t, recovery.WriteDisk(disk, id, fill))
		name := path.Join(datadir.Snapshots(1), "00000000000000000007.snapshot")
		require.NoError(t, disk.FlipBits(name, 40, 1))

		s, err := replica.Open(disk, replica.Options{
			Cluster: id.State().Cluster, Incarnation: wire.Incarnation{Lo: 2},
			Log: wal.Config{FileBytes: 128 << 10, FilesMax: 8},
		})
		require.NoError(t, err)
		config := replica.Config{GroupConfig: replica.GroupConfig{Group: 1, ReplicaCount: replicas}}
		h, err := replica.NewHost(config, s, statemachine.NewRegister(), &cluster{}, nil)
		require.NoError(t, err)
		assert.True(t, h.Standing().Untrusted, "its vote must not nack the ops of the snapshot")
		for i := 0; replicas == 1 && i < 1000; i++ {
			h.Tick()
		}
		assert.False(t, s.Ready(replica.StateQueue), "it must not begin a view with an empty log")
	}
}

// R15: a snapshot covers the whole log, and has no state record yet. The header of the last prepare
// is then destroyed. The boot must notice that although it has the op, as Disk does.
func TestALostHeaderIsNoticedBelowASnapshotToo(t *testing.T) {
	t.Parallel()
	c := newCluster(t, vsr.PolicyPersisted, 1)
	c.writes(c.start(), 1, 7)
	c.ticks(2 * replica.RestTicks)
	p := c.processes[2]
	head := p.hosts[0].State()
	last := must(p.storage.Read(0, wire.PrepareID{Op: head.OpHead, Checksum: head.HeadChecksum}))
	p.dieAfterSnapshot()

	file := p.file(datadir.Log, ".wal", -1)
	at := bytes.Index(p.disk.Contents(file, false), wire.AppendPrepareHeader(nil, &last.Header))
	require.Positive(t, at)
	require.NoError(t, p.disk.FlipBits(file, int64(at)+wire.HeaderBytes/2, 1))
	p.boot()
	require.Equal(t, head.OpHead, p.hosts[0].Checkpoint().Op)
	assert.True(t, p.hosts[0].Standing().Untrusted)

	c.ticks(600)
	assert.False(t, p.hosts[0].Standing().Untrusted)
	c.has(7)
}
