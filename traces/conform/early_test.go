package conform_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/runtime/record"
	"github.com/viewstamp/viewstamp/internal/sim"
	"github.com/viewstamp/viewstamp/traces"
)

// R23: the header decides which of the two orders of sending and storing the model accepts.
func TestEarlyPreparesConformOnlyUnderTheirHeader(t *testing.T) {
	t.Parallel()
	for _, early := range []bool{true, false} {
		path := t.TempDir() + "/run.jsonl"
		header := record.Header(4, 3, "none")
		header.EarlyPrepare = early
		w, err := traces.Create(path, header)
		require.NoError(t, err)
		result, err := sim.Run(sim.Options{
			Seed: 4, Ticks: 1000, Faults: sim.FaultsHeavy, Trace: record.New(w, record.Options{}),
		})
		require.NoError(t, err)
		require.True(t, result.Passed, result.String())
		require.NoError(t, w.Close())
		trace, err := traces.ReadFile(t.Context(), path)
		require.NoError(t, err)
		assert.Equal(t, early, first(trace, traces.ActionPrimaryStore) >= 0)
		report := reportOf(t, trace)
		assert.True(t, report.Passed(), "%v", report.Mismatch)

		trace.Header.EarlyPrepare = !early
		report = reportOf(t, trace)
		require.NotNil(t, report.Mismatch)
		assert.Equal(t, traces.ActionClientRequest, trace.Events[report.Mismatch.Step-1].Action)
	}
}
