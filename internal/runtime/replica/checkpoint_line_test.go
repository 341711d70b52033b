package replica_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/replica"
)

func TestGroupsTakeTurnsWhenTheWALAsksForCheckpoints(t *testing.T) {
	t.Parallel()
	const groups = 10
	c := soloCluster(t, groups)
	c.options = func(o *replica.Options) { o.LiveFiles = 1 }
	c.boot()
	p := c.processes[0]
	var session wire.SessionNumber
	for group := range wire.GroupID(groups) {
		session = c.register(group)
	}
	for n := 1; n <= 3; n++ { // These begin a second file.
		c.request(pad(write(groups-1, session, n, 1, 0), 400<<10))
	}
	covered := func() (count int) {
		for group := range wire.GroupID(groups - 1) {
			count += int(min(p.hosts[group].Checkpoint().Op, 1))
		}
		return count
	}
	require.Zero(t, covered())
	p.still = replica.StateQueue
	c.ticks(10)
	p.still = 0
	c.settle()
	require.Equal(t, 2, covered(), "only two checkpoints were in flight")

	require.NoError(t, p.hosts[2].Close())
	p.hosts[2] = p.hosts[0] // The cluster ticks every group.
	c.ticks(1)
	require.NotZero(t, p.hosts[4].Checkpoint().Op, "a closed host gives up its place")
	require.Zero(t, p.hosts[5].Checkpoint().Op)
	c.ticks(groups)
	require.Equal(t, groups-1, covered())
}

func TestNoGroupWaitsForItsTurnInAFullWAL(t *testing.T) {
	t.Parallel()
	const groups = 10
	c := soloCluster(t, groups)
	c.options = func(o *replica.Options) { o.Log.FileBytes, o.Log.FilesMax = 256<<10, 4 }
	c.boot()
	p := c.processes[0]
	var session wire.SessionNumber
	for group := range wire.GroupID(groups) {
		session = c.register(group)
	}
	p.still = replica.StateQueue
	for n := 1; !p.storage.Full(); n++ {
		require.Less(t, n, 20)
		p.hosts[groups-1].Request(pad(write(groups-1, session, n, 1, 0), 200<<10))
		c.settle()
	}
	c.ticks(10)
	p.still = 0
	c.settle()
	for group := range wire.GroupID(groups - 1) {
		require.NotZero(t, p.hosts[group].Checkpoint().Op, "group %d", group)
	}
}
