package replica_test

import (
	"path"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/replica"
	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
)

// withPowerLosses returns a process with one replicated group, and a function that ends it.
func withPowerLosses(t *testing.T) (p *process, losePower func()) {
	c, kernel := newCluster(t, vsr.PolicyReplicated, 1), wire.Uint128{Lo: 1}
	c.options = func(o *replica.Options) { o.Kernel = kernel }
	p = c.processes[0]
	p.boot()
	return p, func() { p.kill(true); kernel.Lo++ }
}

// R15: a power loss takes nothing from a group that does not exist yet.
func TestANewGroupInheritsNoPowerLoss(t *testing.T) {
	t.Parallel()
	for bootsBetween := range 3 {
		p, losePower := withPowerLosses(t)
		losePower()
		for range bootsBetween {
			p.boot()
			p.kill(false)
		}
		p.c.groups++
		p.boot()
		p.kill(false)
		p.boot()
		assert.True(t, p.hosts[0].Doubts(), "the older group")
		assert.False(t, p.hosts[1].Doubts())
		losePower()
		p.boot()
		assert.True(t, p.hosts[1].Doubts(), "after a power loss of its own")
	}
}

func TestManyNewGroupsCostOneMoreSyncAfterAPowerLoss(t *testing.T) {
	t.Parallel()
	p, losePower := withPowerLosses(t)
	walSyncs := func(first wire.GroupID) (syncs int) {
		var groups []replica.GroupConfig
		for i := range wire.GroupID(100) {
			groups = append(groups, replica.GroupConfig{
				Group: first + i, ReplicaCount: 3, Policy: vsr.PolicyReplicated, Fresh: true,
			})
		}
		p.disk.Inject(func(op memdisk.Operation) *memdisk.Fault {
			if op.Kind == memdisk.OperationSync && path.Ext(op.Path) == ".wal" {
				syncs++
			}
			return nil
		})
		require.NoError(t, p.storage.Register(groups...))
		return syncs
	}
	assert.Zero(t, walSyncs(100))
	losePower()
	p.boot()
	assert.Equal(t, 1, walSyncs(200))
}
