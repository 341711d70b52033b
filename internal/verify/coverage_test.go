package verify

import (
	"os"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/sim"
	"github.com/viewstamp/viewstamp/internal/sim/nodes"
	"github.com/viewstamp/viewstamp/internal/sim/seeds"
	"github.com/viewstamp/viewstamp/internal/verdict/coverage"
)

// A range of seeds fails if it lacks an expected event. An event that 2 % of the seeds have is
// missing from one in eight ranges of 100 seeds, although the server is correct. So a range may
// only be required to contain what it contains hitsMin times on average. It then lacks a given
// event with a probability below e^-hitsMin.
const hitsMin = 8

// measuredSeeds is the size of the sample that gives the rate of each event.
const measuredSeeds = 2000

// rates returns the share of the seeds that has each event, by group and name.
func rates(t *testing.T, run func(seed uint64) (seeds.Outcome, error)) map[[2]string]float64 {
	t.Helper()
	if os.Getenv("VIEWSTAMP_COVERAGE") == "" {
		t.Skip("long; make test-coverage runs it")
	}
	defer seeds.CollectSeldom()()
	shares := map[[2]string]float64{}
	for outcome, err := range seeds.InOrder(t.Context(), 1, measuredSeeds, run) {
		require.NoError(t, err)
		assert.Empty(t, outcome.Failure, outcome.Reproduce)
		for group, counts := range outcome.Seen {
			for name, count := range counts {
				shares[[2]string{group, name}] += float64(min(count, 1)) / measuredSeeds
			}
		}
	}
	return shares
}

func assertCommonEnough(t *testing.T, shares map[[2]string]float64, table coverage.Table, in int) {
	t.Helper()
	for _, row := range table {
		if share := shares[[2]string{row.Group, row.Name}]; row.Expected {
			assert.GreaterOrEqual(t, share*float64(in), float64(hitsMin),
				"%s/%s is in %.2f %% of the seeds, and is required of %d", row.Group, row.Name,
				100*share, in)
		}
	}
}

func TestEachEventRequiredOfWholeNodesIsCommonEnough(t *testing.T) {
	t.Parallel()
	shares := rates(t, func(seed uint64) (seeds.Outcome, error) {
		result, err := nodes.Run(nodes.Options{Seed: seed, Judge: JudgeNodes})
		if err != nil {
			return seeds.Outcome{}, err
		}
		return result.Outcome(), nil
	})
	for _, length := range []int{100, 500, nodes.SeldomSeeds} {
		assertCommonEnough(t, shares, nodes.NewCoverage(true, uint64(length)), length)
	}
}

func TestEachEventRequiredOfCoresIsCommonEnough(t *testing.T) {
	t.Parallel()
	shares := rates(t, func(seed uint64) (seeds.Outcome, error) {
		result, err := sim.Run(sim.Options{Seed: seed, Faults: sim.FaultsSwarm})
		if err != nil {
			return seeds.Outcome{}, err
		}
		return result.Outcome(), nil
	})
	for _, length := range []int{100, sim.UncommonSeeds} {
		assertCommonEnough(t, shares, sim.RequiredOf(sim.NewCoverage(), uint64(length)), length)
	}
}
