package verify

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

func TestATallyWithoutAnythingFails(t *testing.T) {
	t.Parallel()
	c := summed(runner.Check{Status: runner.Skipped, Figures: runner.Figures{runner.FigureTraces: 1}})
	require.Equal(t, runner.Failed, c.Status)
	require.Equal(t, "no scenarios, expected some", c.Reason)
	require.Empty(t, c.Figures, "what was skipped counts for nothing")
}

func names(checks []runner.Check) []string {
	return lists.Map(checks, func(c runner.Check) string { return c.Name })
}

func summed(checks ...runner.Check) runner.Check {
	sum, c := newTally(), runner.Job{Reproduce: "all"}.Empty()
	for _, one := range checks {
		sum.add(one)
	}
	sum.into(&c, "scenarios")
	return c
}

func TestOneUndecidedCheckLeavesTheSumUndecided(t *testing.T) {
	t.Parallel()
	c := summed(
		runner.Check{Status: runner.Passed},
		runner.Check{Name: "b", Status: runner.Undecided, Reason: "no fault", Reproduce: "run b"},
	)
	assert.Equal(t, runner.Undecided, c.Status)
	assert.Equal(t, "1 of 2 scenarios are undecided; b: no fault", c.Reason)
	assert.Equal(t, "run b", c.Reproduce)
}

func TestASumNamesItsFirstFailure(t *testing.T) {
	t.Parallel()
	one := runner.Figures{runner.FigureTraces: 1}
	c := summed(
		runner.Check{Name: "a", Status: runner.Undecided, Reproduce: "run a", Figures: one},
		runner.Check{Name: "b", Status: runner.Failed, Reason: "hangs", Reproduce: "run b", Figures: one},
		runner.Check{Name: "c", Status: runner.Passed, Reproduce: "run c", Figures: one},
	)
	assert.Equal(t, runner.Failed, c.Status)
	assert.Equal(t, "1 of 3 scenarios failed; b: hangs", c.Reason)
	assert.InDelta(t, 3, c.Figures[runner.FigureTraces], 0)
	assert.Equal(t, "run b", c.Reproduce)
}
