package runner

import (
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestShardsPartitionThePlanEvenly(t *testing.T) {
	t.Parallel()
	plan := []Section{{Name: "producer", Group: "g"}, {Name: "free"}, {Name: "consumer", Group: "g"}}
	plan[0].Jobs = []Job{passing("g1", 20), passing("g2", 20)}
	all := []string{"g1", "g2"}
	for i := range 100 {
		all = append(all, fmt.Sprint(i))
		plan[1].Jobs = append(plan[1].Jobs, passing(fmt.Sprint(i), float64(i%7)))
	}
	for _, count := range []int{1, 2, 5} {
		var ran []string
		var loads []float64
		for index := 1; index <= count; index++ {
			load, grouped := 0.0, 0
			for _, s := range Shard(plan, index, count) {
				load += Cost(s.Jobs)
				if s.Group == "g" {
					grouped++
				}
			}
			require.Contains(t, []int{0, 2}, grouped, "a group is never split")
			loads = append(loads, load)
			ran = append(ran, names(Run(t.Context(), Shard(plan, index, count), 1, Observer{}))...)
		}
		require.ElementsMatch(t, all, ran)
		require.InDelta(t, slices.Min(loads), slices.Max(loads), 1)
	}
	require.Empty(t, Shard(plan, 200, 200), "more parts than jobs")
}

func TestProgressIsWeightedByCost(t *testing.T) {
	t.Parallel()
	var shares []float64
	var finished []string
	checks := Run(t.Context(), []Section{{Name: "s", Jobs: []Job{passing("a", 3), passing("b", 0)}}},
		1, Observer{
			Progress: func(share float64) { shares = append(shares, share) },
			Finished: func(s Section, checks []Check) { finished = append(names(checks), s.Name) },
		})
	require.Equal(t, []float64{0.75, 1}, shares)
	require.Equal(t, []string{"a", "b", "s"}, finished)
	require.Equal(t, "s", checks[0].Section)
}
