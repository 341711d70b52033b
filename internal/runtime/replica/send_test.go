package replica_test

import (
	"path"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/replica"
	"github.com/viewstamp/viewstamp/internal/storage"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
	"github.com/viewstamp/viewstamp/internal/storage/wal"
)

// Replica 2 adopts a log whose newest ops the others have only in their page caches. They lose
// power before it has repaired any of those ops.
func TestAGroupGoesOnAfterAPowerLossThatFollowsAnAdoption(t *testing.T) {
	t.Parallel()
	c := newCluster(t, vsr.PolicyReplicated, 1)
	c.config = func(config *replica.Config) { config.Suffix = 2 }
	kernel := wire.Uint128{Lo: 1}
	c.options = func(o *replica.Options) {
		o.Kernel = kernel
		o.Bounds = wal.Bounds{UnflushedTicks: 1000, UnflushedBytes: 1 << 20}
	}
	session := c.start()
	c.processes[2].kill(false)
	c.writes(session, 1, 6)
	c.drop = func(m wire.Message) bool { return m.Command() == wire.CommandRepairPrepare }
	c.processes[2].boot()
	c.ticks(20)
	require.Equal(t, c.processes[0].hosts[0].Standing().Head, c.processes[2].hosts[0].Standing().Head)

	c.drop, kernel = nil, wire.Uint128{Lo: 2}
	for _, p := range c.processes[:2] {
		p.kill(true)
	}
	for _, p := range c.processes[:2] {
		p.boot()
	}
	c.ticks(3000)
	for _, p := range c.processes {
		require.Equal(t, vsr.StatusNormal, p.hosts[0].Standing().Status, "replica %d", p.id)
	}
}

// A prepare waits for disk space, and the sync for one StartView overtakes it. The next StartView
// includes that prepare, and needs a sync of its own.
func TestALogIsSyncedAlthoughItsLastOpWaitedForSpace(t *testing.T) {
	t.Parallel()
	c := newCluster(t, vsr.PolicyReplicated, 1)
	c.options = func(o *replica.Options) {
		o.Bounds = wal.Bounds{UnflushedTicks: 1000, UnflushedBytes: 1 << 20}
	}
	session, p := c.start(), c.processes[0]
	h := p.hosts[0]
	askForLog := func() {
		h.Receive(&wire.RequestStartView{Cluster: p.storageOptions().Cluster, Replica: 2, Head: 1})
		c.settle()
	}
	head, full := h.Standing().Head, true
	var file string
	p.disk.Inject(func(op memdisk.Operation) *memdisk.Fault {
		if !full || op.Kind != memdisk.OperationWrite || path.Dir(op.Path) != datadir.Log {
			return nil
		}
		file = op.Path
		return &memdisk.Fault{Err: storage.ErrFull}
	})
	h.Request(write(0, session, 1, 1, 1))
	c.settle()
	askForLog()
	require.Equal(t, head, h.Standing().Head)
	full = false
	for tick := 0; tick < 100 && h.Standing().Head == head; tick++ {
		c.ticks(1)
	}
	require.False(t, p.disk.Flushed(file))

	var synced []bool
	c.drop = func(m wire.Message) bool {
		if m.Command() == wire.CommandStartView {
			synced = append(synced, p.disk.Flushed(file))
		}
		return false
	}
	askForLog()
	require.Equal(t, []bool{true}, synced)
}

// If one sync covered both, a power loss could keep the new log view and tear an op of its log.
func TestASoloReplicaSyncsItsOpsBeforeItStoresANewView(t *testing.T) {
	t.Parallel()
	c := soloCluster(t, 1)
	c.policy = vsr.PolicyReplicated
	c.options = func(o *replica.Options) {
		o.Bounds = wal.Bounds{UnflushedTicks: 1000, UnflushedBytes: 1 << 20}
	}
	c.writes(c.start(), 1, 2)
	p := c.processes[0]
	before, view := len(p.disk.Operations()), p.hosts[0].Standing().LogView
	p.hosts[0].LeaveView()
	c.ticks(20)
	require.Greater(t, p.hosts[0].Standing().LogView, view)
	var kinds []memdisk.OperationKind
	for _, op := range p.disk.Operations()[before:] {
		changes := op.Kind == memdisk.OperationWrite || op.Kind == memdisk.OperationSync
		if changes && path.Dir(op.Path) == datadir.Log {
			kinds = append(kinds, op.Kind)
		}
	}
	require.Contains(t, kinds, memdisk.OperationWrite)
	require.Equal(t, memdisk.OperationSync, kinds[0])
}
