package nodes

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/internal/judge/planecheck"
	"github.com/viewstamp/viewstamp/internal/util/longtest"
)

func TestHistoriesOfBothPlanesAreLinearizable(t *testing.T) {
	t.Parallel()
	succeeded := map[string]int{}
	for seed := range uint64(24) {
		result := mustPass(t, Options{Seed: seed, Ticks: 500, Workload: workloadPlanes, Calm: seed >= 4})
		require.Empty(t, result.Undecided)
		for name, count := range result.Chores { //nolint:maporder // A sum.
			succeeded[name] += count
		}
	}
	for _, kind := range planecheck.Kinds() {
		require.Positive(t, succeeded[planesPrefix+string(kind)], kind)
	}
}

// Each reconnect costs a Register. The log here takes longer for all that the clients send than
// they wait, so they are answered only if abandoned Registers cannot pile up.
func TestRegistersDoNotSwampASlowLog(t *testing.T) {
	t.Parallel()
	s := unstarted(t, Options{Seed: 1, Replicas: 2, Groups: 2, Clients: 96, Calm: true})
	s.plan.shape.workloads[1], s.plan.shape.PacketMin = partitionLog{}, 10
	s.plan.shape.capacity, s.plan.clients.connections = 1000, 24
	s.plan.limits = vsr.Limits{Pipeline: 1, Queue: 64, BatchRequests: 4}
	require.NoError(t, s.start())
	s.pass(1000)
	s.healAndWait()
	require.Nil(t, s.result.Failure)
}

func TestHandoversWaitForTheCommit(t *testing.T) {
	t.Parallel()
	longtest.Skip(t)
	ended, skipped := 0, 0
	for seed := range uint64(30) {
		result := mustPass(t, Options{Seed: seed, Workload: workloadPlanes})
		ended, skipped = ended+result.Brokers[brokerHandover], skipped+result.Brokers[brokerGap]
	}
	require.Positive(t, ended)
	require.Positive(t, skipped)
}
