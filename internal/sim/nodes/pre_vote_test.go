package nodes

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// Node 4 reaches all nodes but node 1. It is the first to leave view 0, and at once asks to leave
// view 1 too. Its StartViewChange is delayed, so the request finds the others still in view 0, and
// they grant any request from a later view. Node 1 is healthy, so view 1 must last all the same.
// Spec Failover ViewStaysPut; mutant counts_any_grant.
func TestAnUnannouncedViewIsNotSkipped(t *testing.T) {
	t.Parallel()
	const delayTicks = 80
	links := [][2]int{{0, 1}, {0, 2}, {1, 2}, {0, 3}, {2, 3}, {3, 4}}
	for seed := range uint64(5) {
		s := unstarted(t, Options{Seed: seed, Replicas: 5, Groups: 1, Clients: 1, Calm: true})
		s.plan.upgrade = upgradeDone
		require.NoError(t, s.start())
		s.healAndWait()
		for a := range 5 {
			for b := range 5 {
				s.network.Blocked[a][b] = a != b && !slices.Contains(links, [2]int{min(a, b), max(a, b)})
			}
		}
		for range s.ticks(steadyTicks) {
			require.Zero(t, s.processes[2].hosts[0].Standing().View, "seed %d", seed)
		}

		first := s.processes[4].hosts[0]
		s.network.Latency[4][3] = delayTicks
		first.LeaveView()
		for range s.ticks(steadyTicks) {
			if first.Standing().View > 0 {
				s.network.Latency[4][3] = 0
			}
		}
		require.Nil(t, s.result.Failure)
		assert.EqualValues(t, 1, s.processes[2].hosts[0].Standing().View, "seed %d", seed)
	}
}
