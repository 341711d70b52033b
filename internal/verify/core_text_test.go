package verify

import (
	"maps"
	"os"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/judge/coreeval"
	"github.com/viewstamp/viewstamp/internal/sim/seeds"
	"github.com/viewstamp/viewstamp/internal/tla/tlc"
	"github.com/viewstamp/viewstamp/internal/util/units"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

// This is the program behind make seeds-text. It logs how many runs the proof covers.
func TestTheTextAcceptsARangeOfSeeds(t *testing.T) {
	wanted := os.Getenv("VIEWSTAMP_TEXT_SEEDS")
	if wanted == "" {
		t.Skip("long; make seeds-text runs it")
	}
	first, last, err := units.ParseSeeds(wanted)
	require.NoError(t, err)
	tools, err := tlc.Locate(t.Context())
	require.NoError(t, err)
	judge, err := coreeval.Load(t.Context(), tools)
	require.NoError(t, err)

	total := runner.Figures{}
	run := func(seed uint64) (runner.Figures, error) {
		found, err := judgeByText(judge, seed)
		assert.NoError(t, err) // The other seeds still run.
		return found.figures, nil
	}
	for figures, err := range seeds.InOrder(t.Context(), first, last-first+1, run) {
		require.NoError(t, err)
		total.Add(figures)
	}
	for _, name := range slices.Sorted(maps.Keys(total)) {
		t.Logf("%9.0f %s", total[name], name)
	}
	assert.Positive(t, total["steps"])
}
