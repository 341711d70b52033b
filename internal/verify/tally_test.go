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
	c := runner.Check{Figures: runner.Figures{}}
	sum := newTally()
	sum.add(runner.Check{Status: runner.Skipped, Figures: runner.Figures{runner.FigureTraces: 1}})
	sum.into(&c, "traces")
	require.Equal(t, runner.Failed, c.Status)
	require.Equal(t, "no traces, expected some", c.Reason)
	require.Empty(t, c.Figures, "what was skipped counts for nothing")
}

func TestATallyNamesTheFirstFailure(t *testing.T) {
	t.Parallel()
	c := runner.Check{Figures: runner.Figures{}}
	sum := newTally()
	sum.add(
		runner.Check{Name: "a", Status: runner.Passed, Figures: runner.Figures{runner.FigureTraces: 1}},
	)
	sum.add(
		runner.Check{
			Name:    "b",
			Status:  runner.Failed,
			Reason:  "broken",
			Figures: runner.Figures{runner.FigureTraces: 1},
		},
	)
	sum.into(&c, "traces")
	require.Equal(t, runner.Failed, c.Status)
	require.Equal(t, "1 of 2 traces failed; b: broken", c.Reason)
	require.InDelta(t, 2, c.Figures[runner.FigureTraces], 0)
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
	c := summed(
		runner.Check{Name: "a", Status: runner.Undecided, Reason: "no fault", Reproduce: "run a"},
		runner.Check{Name: "b", Status: runner.Failed, Reason: "stalls", Reproduce: "run b"},
		runner.Check{Name: "c", Status: runner.Passed, Reproduce: "run c"},
	)
	assert.Equal(t, runner.Failed, c.Status)
	assert.Equal(t, "1 of 3 scenarios failed; b: stalls", c.Reason)
	assert.Equal(t, "run b", c.Reproduce)
}
