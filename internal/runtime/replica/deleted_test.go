package replica_test

import (
	"path"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/replica"
	"github.com/viewstamp/viewstamp/internal/storage"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
	"github.com/viewstamp/viewstamp/internal/storage/superblock"
)

// leaves gives group 1 up on all processes, as group 0 says from its present op on.
func (c *cluster) leaves() {
	c.groups, c.sent = 1, nil
	for _, p := range c.processes {
		require.NoError(c.t, p.hosts[1].Close())
		delete(p.hosts, 1)
		p.storage.Forget(1, 0, p.hosts[0].Sessions().Op())
	}
}

// knowsGone says that the superblock still has group 1.
func (p *process) knowsGone() bool {
	return slices.ContainsFunc(p.storage.Groups(), func(g superblock.GroupState) bool {
		return g.Group == 1
	})
}

// A group that is gone keeps nothing: neither files of the log, of which the other group needs all,
// nor files of its own, nor a place in the superblock.
func TestAGroupThatIsGoneKeepsNothing(t *testing.T) {
	t.Parallel()
	c := checkpointing(t, 2)
	session, other := c.start(), c.register(1)
	for i := 1; i <= 3*every; i++ {
		require.Zero(t, c.request(write(1, other, i, 1, uint64(i))).Status)
	}
	c.writes(session, 1, 3)
	c.ticks(20)
	require.NotEmpty(t, must(c.processes[0].disk.List(datadir.Snapshots(1))))
	c.leaves()
	const ops = 1000 // of some 500 bytes, in files of 96 KiB
	c.writes(session, 4, ops)
	c.ticks(50)
	c.has(ops)
	for _, p := range c.processes {
		assert.Greater(t, p.storage.Released(), ringFiles)
		assert.False(t, p.knowsGone())
		assert.Zero(t, p.storage.Deletions())
		assert.Empty(t, must(p.disk.List(datadir.Snapshots(1))))
	}
	c.reboot()
	for _, p := range c.processes {
		assert.Empty(t, p.storage.Unclaimed())
	}
	c.primary(0)
	c.ticks(100)
	c.has(ops)
}

// R15: a mark of doubt stands for groups too that only the superblock knows, before their hosts
// are there. The log goes on without them until it is full.
func TestAMarkOfDoubtWaitsForGroupsWithoutAHost(t *testing.T) {
	t.Parallel()
	c := checkpointing(t, 2)
	session := c.start()
	require.Zero(t, c.request(pad(write(0, session, 1, 1, 1), rotLong)).Status)
	c.writes(session, 2, 3)
	p := c.processes[2]
	rotten := p.newestLongBatch()
	for at := range rotten.Bytes {
		require.NoError(t, p.disk.FlipBits(rotten.Path, rotten.Offset+at, 0x55))
	}
	p.kill(true)
	c.groups, c.sent = 1, nil
	for _, other := range c.processes[:2] {
		require.NoError(t, other.hosts[1].Close())
		delete(other.hosts, 1)
	}
	p.boot()
	require.True(t, p.storage.Report().Damaged)
	require.Equal(t, []wire.GroupID{1}, p.storage.Unclaimed())
	c.ticks(200)
	c.writes(session, 4, 700)
	c.ticks(50)
	assert.Positive(t, c.processes[0].storage.Released())
	assert.Zero(t, p.storage.Released(), "nothing newer says that group 1 is in doubt")
	p.kill(true)
	c.groups, c.sent = 2, nil
	p.boot()
	assert.True(t, p.hosts[1].Standing().Untrusted)
}

// R17: group 1 keeps the oldest file, and gets a host only when group 0 is in a view again. The
// state records of boots go beyond the log's bound for that. Spec mutant unhosted_asks_nobody.
func TestTheFirstGroupFindsRoomWhileAnotherHasNoHost(t *testing.T) {
	t.Parallel()
	c := checkpointing(t, 2)
	c.processes = c.processes[:1]
	c.config = func(config *replica.Config) { config.ReplicaCount = 1 }
	c.start()
	c.register(1)
	c.groups = 1
	for range ringFiles * ringFileBytes / (2 * memdisk.SectorBytes) {
		c.reboot()
		c.primary(0)
		c.ticks(2)
	}
	p := c.processes[0]
	require.Zero(t, p.storage.Released())
	c.groups = 2
	c.reboot()
	c.ticks(200)
	assert.Positive(t, p.storage.Released())
}

// Until the keeper's checkpoint covers the removal a boot begins where the group still exists: all
// of it is there then. What such a boot finds and nobody asks for is a stranger, and may go.
func TestAGroupThatIsGoneIsBackAfterABootBelowItsRemoval(t *testing.T) {
	t.Parallel()
	c := checkpointing(t, 2)
	c.config = func(config *replica.Config) { config.CheckpointOps = -1 }
	session, other := c.start(), c.register(1)
	for i := 1; i <= every; i++ {
		require.Zero(t, c.request(write(1, other, i, 1, uint64(i))).Status)
	}
	c.writes(session, 1, 3)
	c.ticks(20)
	c.leaves()
	c.ticks(20)
	for _, p := range c.processes {
		require.True(t, p.knowsGone())
		p.kill(true)
	}
	c.groups, c.sent = 2, nil
	c.boot()
	c.primary(1)
	c.ticks(50)
	for _, p := range c.processes {
		assert.Equal(t, uint64(every), p.valueOf(1, 1), "process %d", p.id)
		p.kill(true)
	}
	c.groups, c.sent = 1, nil
	c.boot()
	for _, p := range c.processes {
		assert.Equal(t, []wire.GroupID{1}, p.storage.Unclaimed())
		p.storage.Forget(1, 0, p.hosts[0].Sessions().Op())
		assert.Empty(t, p.storage.Unclaimed())
	}
}

// R17: a death comes between the keeper's snapshot and its reference. The boot finds no space for
// the reference, so the next one need not go on from that snapshot.
func TestAGroupThatIsGoneStaysUntilTheSnapshotIsPaired(t *testing.T) {
	t.Parallel()
	c := checkpointing(t, 2)
	c.boot()
	c.register(1)
	c.register(0)
	c.ticks(100)
	p := c.processes[2]
	removal := p.hosts[0].Sessions().Op()
	p.dieAfterSnapshot()
	c.groups = 1
	c.drop = func(m wire.Message) bool { return m.GroupID() == 1 }
	c.configure(func(*replica.Config) {
		p.fail(storage.ErrFull, func(op memdisk.Operation) bool {
			return op.Kind == memdisk.OperationCreate && path.Dir(op.Path) == datadir.Snapshots(0)
		})
	})
	p.boot()
	require.Equal(t, removal, p.hosts[0].Checkpoint().Op)
	p.storage.Forget(1, 0, removal)
	p.work()
	assert.True(t, p.knowsGone())
	p.disk.Inject(nil)
	c.ticks(100)
	assert.False(t, p.knowsGone())
}
