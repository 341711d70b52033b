package check

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

func TestSpeedIsJudgedByTheRatio(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		byGo, byTLC float64
		want        runner.Status
		reason      string
	}{
		"ten times is enough":        {100_000, 10_000, runner.Passed, ""},
		"a little less is a failure": {99_000, 10_000, runner.Failed, "9.9 times TLC's"},
		"slower than TLC":            {5_000, 10_000, runner.Failed, "0.5 times TLC's"},
		"no CPU time of the search":  {0, 10_000, runner.Undecided, "not report"},
		"no CPU time of the process": {100_000, 0, runner.Undecided, "not report"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			o := Outcome{Check: runner.Check{Figures: runner.Figures{}}}
			o.compareSpeed(tc.byGo, tc.byTLC)
			assert.Equal(t, tc.want, o.Status)
			assert.Contains(t, o.Reason, tc.reason)
			assert.InDelta(t, tc.byGo, o.Figures[FigureGoPerCPUSecond], 0)
			assert.InDelta(t, tc.byTLC, o.Figures[FigureTLCPerCPUSecond], 0)
		})
	}
}

func TestNoSpeedWithoutTLC(t *testing.T) {
	t.Parallel()
	o, err := Bench(t.Context(), nil, lookup(t, "ci-110"), Options{NoTLC: "no Java"})
	require.NoError(t, err)
	assert.Equal(t, runner.Skipped, o.Status)
	assert.Equal(t, "no Java", o.Reason)
}
