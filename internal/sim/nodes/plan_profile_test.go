package nodes_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/sim/nodes"
	"github.com/viewstamp/viewstamp/internal/util/longtest"
)

// Shrinking stays in the profile of its failure by this.
func TestAProfileLeavesWhatWasAskedFor(t *testing.T) {
	t.Parallel()
	groupCounts := longtest.Size([]int{1, 2, 3, 4}, []int{1, 4})
	for _, profile := range []nodes.Season{
		nodes.SeasonRush, nodes.SeasonCramped, nodes.SeasonFlooded,
	} {
		for _, groups := range groupCounts {
			r := run(t, nodes.Options{
				Seed: uint64(groups), Ticks: 200, Season: profile, Groups: groups, Clients: 2,
				Only: []string{"kill"}, Scripted: true,
			})
			require.True(t, r.Passed, r.String())
			assert.Equal(t, []int{groups, 2}, []int{r.Chosen.Groups, r.Chosen.Clients})
			assert.Subset(t, []string{"kill"}, r.Chosen.Faults)
			again, err := nodes.ParseScenario("it", r.Scenario())
			require.NoError(t, err)
			assert.Equal(t, r.Digest, run(t, again).Digest)
		}
	}
}

func TestWhatIsSeldomIsDemandedOfManySeeds(t *testing.T) {
	t.Parallel()
	const rare = "discard/misdirected"
	assert.NotContains(t, nodes.NewCoverage(true, nodes.SeldomSeeds-1).Missing(), rare)
	assert.Contains(t, nodes.NewCoverage(true, nodes.SeldomSeeds).Missing(), rare)
	// One seed in 30 has this profile, so one range of 100 seeds in 20 lacks it.
	assert.NotContains(t, nodes.NewCoverage(true, 100).Missing(), "season/rush")
	assert.Contains(t, nodes.NewCoverage(true, 500).Missing(), "season/rush")
}

// iggy#4063: an op that no replica knows is refused by all alike, also when boots execute it again.
func TestAnOperationOfALaterReleaseEndsNoProcess(t *testing.T) {
	t.Parallel()
	r := run(t, nodes.Options{
		Seed: 1, Replicas: 3, Groups: 2, Clients: 8, Scripted: true,
		Faults: []nodes.Fault{{Tick: 1400, Kind: "kill_all"}},
		Only:   []string{"kill_all"}, // The lasting phase would add kills of its own.
	})
	require.True(t, r.Passed, r.String())
	assert.Positive(t, r.Chores["unknown"])
	assert.Equal(t, 3, r.Crashes)
}
