package verify

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestATallyWithoutAnythingFails(t *testing.T) {
	t.Parallel()
	c := Check{Figures: Figures{}}
	sum := newTally()
	sum.add(Check{Status: Skipped, Figures: Figures{FigureTraces: 1}})
	sum.into(&c, "traces")
	require.Equal(t, Failed, c.Status)
	require.Equal(t, "no traces, expected some", c.Reason)
	require.Empty(t, c.Figures, "what was skipped counts for nothing")
}

func TestATallyNamesTheFirstFailure(t *testing.T) {
	t.Parallel()
	c := Check{Figures: Figures{}}
	sum := newTally()
	sum.add(Check{Name: "a", Status: Passed, Figures: Figures{FigureTraces: 1}})
	sum.add(Check{Name: "b", Status: Failed, Reason: "broken", Figures: Figures{FigureTraces: 1}})
	sum.into(&c, "traces")
	require.Equal(t, Failed, c.Status)
	require.Equal(t, "1 of 2 traces failed; b: broken", c.Reason)
	require.InDelta(t, 2, c.Figures[FigureTraces], 0)
}

func names(checks []Check) []string {
	var all []string
	for _, c := range checks {
		all = append(all, c.Name)
	}
	return all
}
