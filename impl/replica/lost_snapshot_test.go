package replica_test

import (
	"errors"
	"path"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/datadir"
	"github.com/viewstamp/viewstamp/impl/replica"
	"github.com/viewstamp/viewstamp/impl/storage/memdisk"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// A crash separates a checkpoint from its state record, so the newest record still lists the ops
// that the WAL then releases. If the snapshot is lost too, the replica must not nack those ops.
func TestOpsThatALostSnapshotCoveredCountAsPossiblyAcknowledged(t *testing.T) {
	t.Parallel()
	c := newPartitions(t, -1, nil)
	c.config = func(config *replica.Config) { config.CheckpointOps = -1 }
	for _, p := range c.processes {
		p.kill(false)
	}
	c.boot()
	c.send(5)
	p, session := c.processes[2], c.register(0)
	c.writes(session, 1, 200) // The next state record lies in another file than the five ops.
	c.primary(1).hosts[1].LeaveView()
	p.hosts[0].Cover()
	c.ticks(2 * replica.RestTicks)

	p.disk.Inject(func(op memdisk.Operation) *memdisk.Fault {
		if op.Kind == memdisk.OperationWrite && path.Dir(op.Path) == datadir.Log {
			return &memdisk.Fault{Err: errors.New("crash")}
		}
		return nil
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

	require.NoError(t, p.disk.Rot(p.file(datadir.Snapshots(1), ".snapshot", 0), 150, 1))
	p.kill(false)
	p.boot()
	hollow := p.hosts[1].State().Hollow
	require.NotEmpty(t, hollow)
	require.Len(t, hollow, p.hosts[1].Standing().Doubtful)
	c.drop = nil
	c.ticks(600)
	c.agree()
}
