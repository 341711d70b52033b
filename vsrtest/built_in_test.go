package vsrtest

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/models/paper"
)

func TestEveryMutantOfThePaperHasADirectedSchedule(t *testing.T) {
	t.Parallel()
	for _, bug := range paper.Bugs() {
		require.True(t, slices.ContainsFunc(builtIn(seedFolder), func(s Scenario) bool {
			return s.Name == string(bug)
		}), bug)
	}
}

func TestTheDefaultSeedsPlayEveryScript(t *testing.T) {
	t.Parallel()
	c := cluster{schedule: Schedule{Recovery: Durable}, disks: newDisks(3)}
	require.Less(t, len(c.scripts()), scriptSeeds/runKinds)
}

func TestEachSeedIsPlayedOnce(t *testing.T) {
	t.Parallel()
	require.Equal(t, []uint64{2, 3, 4, 8, 5, 6, 7, 9},
		slices.Collect(Options{FirstSeed: 2, Seeds: 8}.seeds))
	require.Equal(t, []uint64{200, 199, 201, 202, 203, 204},
		slices.Collect(Options{FirstSeed: 199, Seeds: 6}.seeds))
}
