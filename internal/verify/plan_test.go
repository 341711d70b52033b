package verify

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

func TestTheShardsOfTheFullPlanContainEachJobOnce(t *testing.T) {
	t.Parallel()
	plan, err := Plan(Full(), NoTLC("not in this test"))
	require.NoError(t, err)
	count := func(sections []runner.Section, into map[string]int) (cost float64) {
		for _, s := range sections {
			cost += runner.Cost(s.Jobs)
			if len(s.Jobs) == 0 {
				into[s.Name]++
			}
			for _, job := range s.Jobs {
				into[s.Name+" "+job.Name]++
			}
		}
		return cost
	}
	const shards = 16
	whole, parts := map[string]int{}, map[string]int{}
	total := count(plan, whole)
	for index := 1; index <= shards; index++ {
		cost := count(runner.Shard(plan, index, shards), parts)
		t.Logf("shard %d: %.0f of %.0f estimated CPU seconds", index, cost, total)
		require.Less(t, cost, 3*total/shards)
	}
	require.Equal(t, whole, parts)
}
