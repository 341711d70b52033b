package nodes

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
)

func TestAnOldClusterPassesTheLimitsOf32BitsAndReplacesADisk(t *testing.T) {
	t.Parallel()
	const limit = 1 << 32
	s := unstarted(t, Options{
		Seed: 1, Ticks: 500, Replicas: 3, Groups: 2, Clients: 4, Only: []string{"member"},
		Judge: validator,
	})
	s.plan.age = age{op: limit - 2, offset: limit - 1, request: limit - 1, epoch: 60_000}
	s.plan.shape.workloads[1], s.plan.space = partitionLog{}, space{}
	s.operator.Redirect(0, 3, 3)
	require.NoError(t, s.start())
	s.runEras()
	p := s.processes[2]
	p.Crash(false)
	p.newDisk()
	s.healAndWait()
	require.NoError(t, s.finish())
	require.Nil(t, s.result.Failure)

	assert.GreaterOrEqual(t, s.result.Hosts[hostOldInstall], 2)
	assert.Greater(t, p.state(1).CommitMin, wire.Op(limit))
	assert.EqualValues(t, 60_000, members.EpochOf(p.state(1).View))
	highest := wire.RequestNumber(0)
	for _, c := range s.clients { // A client that has lost its session counts from 1 again.
		highest = max(highest, c.number)
	}
	assert.Greater(t, highest, wire.RequestNumber(limit))
	partition, isPartition := p.sessions(1).Machine().(*partitionMachine)
	require.True(t, isPartition)
	assert.Greater(t, partition.Stats().Next, uint64(limit))
}
