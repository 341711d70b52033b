package verify

import (
	"testing"

	"github.com/stretchr/testify/require"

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
	var all []string
	for _, c := range checks {
		all = append(all, c.Name)
	}
	return all
}
