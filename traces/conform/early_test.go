package conform_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/viewstamp/viewstamp/internal/runtime/record"
	"github.com/viewstamp/viewstamp/internal/sim"
	"github.com/viewstamp/viewstamp/traces"
)

// R23: the header decides which of the two orders of sending and storing the model accepts.
func TestEarlyPreparesConformOnlyUnderTheirHeader(t *testing.T) {
	t.Parallel()
	for _, early := range []bool{true, false} {
		header := record.Header(4, 3, "none")
		header.EarlyPrepare = early
		options := sim.Options{Seed: 4, Ticks: 1000, Faults: sim.FaultsHeavy}
		trace := read(t, recordedUnder(t, header, options))
		assert.Equal(t, early, first(trace, traces.ActionPrimaryStore) >= 0)
		accepted(t, trace)

		trace.Header.EarlyPrepare = !early
		assert.Equal(t, traces.ActionClientRequest, trace.Events[rejected(t, trace).Step-1].Action)
	}
}
