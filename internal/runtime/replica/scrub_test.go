package replica_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/internal/runtime/replica"
	"github.com/viewstamp/viewstamp/internal/runtime/statemachine"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
)

func TestTheScrubDoesNotFillTheQueueOfASlowDisk(t *testing.T) {
	t.Parallel()
	c := newPartitions(t, 10, func(o *replica.Options) { o.ScrubTicks = 100 })
	storage := c.processes[0].storage
	for range 10_000 {
		storage.Tick()
	}
	jobs := 0
	for ; storage.Ready(replica.SegmentQueue); jobs++ {
		must(storage.Work(replica.SegmentQueue))
	}
	require.Equal(t, 1, jobs)
}

// varying is a register whose snapshots of one state differ, as those of a map in random order do.
type varying struct {
	*statemachine.Register
	snapshots byte
}

func (m *varying) AppendSnapshot(dst []byte) []byte {
	m.snapshots++
	return append(m.Register.AppendSnapshot(dst), m.snapshots)
}

func (m *varying) Restore(snapshot []byte) error {
	return m.Register.Restore(snapshot[:len(snapshot)-1])
}

// The superblock has the checksum of the corrupt snapshot, and refuses another one for the same op.
func TestASnapshotThatCannotBeReproducedIsReplacedAtTheNextOp(t *testing.T) {
	t.Parallel()
	c := newCluster(t, vsr.PolicyPersisted, 1)
	c.options = func(o *replica.Options) { o.ScrubTicks = 20 }
	var machines [3]*varying
	c.machine = func(p *process) statemachine.Machine {
		machines[p.id] = &varying{Register: statemachine.NewRegister().(*statemachine.Register)}
		return machines[p.id]
	}
	session := c.start()
	c.writes(session, 1, 3)
	p := c.primary(0)
	p.hosts[0].Cover()
	c.ticks(5)
	covered := p.hosts[0].Checkpoint().Op
	require.NoError(t, p.disk.FlipBits(p.file(datadir.Snapshots(0), ".snapshot", 0), 150, 1))

	c.ticks(1000)
	require.EqualValues(t, 2, machines[p.id].snapshots, "one attempt shows that it is no use")

	c.writes(session, 4, 4)
	c.ticks(200)
	require.Equal(t, covered+1, p.hosts[0].Checkpoint().Op)
	p.kill(true)
	p.boot()
	require.Equal(t, covered+1, p.hosts[0].Checkpoint().Op)
}
