package linearizability

import (
	"context"
	"testing"

	"github.com/anishathalye/porcupine"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/util/longtest"
)

// countingSource returns overlapping increments, and a last one that returns a wrong count. onCall
// runs in each call of the model.
func countingSource(t *testing.T, onCall func()) *Source {
	t.Helper()
	const count = 12
	var operations []porcupine.Operation
	for i := range count {
		operations = append(operations, porcupine.Operation{
			ClientId: i, Output: i % (count - 1), Call: int64(2 * i), Return: int64(2*i + 5),
		})
	}
	source, err := NewSource(porcupine.Model{
		Init: func() any { return 0 },
		Step: func(state, _, output any) (bool, any) {
			onCall()
			return state == output, state.(int) + 1
		},
		Equal: func(a, b any) bool {
			onCall()
			return a == b
		},
	}, operations)
	require.NoError(t, err)
	return source
}

// A caller's Step may take a second. The time ends during each call in turn, from the search to
// the shrinking of the witness, and the checker may then only finish the step that it has begun.
func TestAModelIsNotCalledLongAfterTheTimeIsUp(t *testing.T) {
	t.Parallel()
	stride := longtest.Size(1, 7)
	for last := 1; ; last += stride {
		ctx, cancel := context.WithCancel(t.Context())
		calls := 0
		result, err := countingSource(t, func() {
			if calls++; calls == last {
				cancel()
			}
		}).Check(ctx, CheckOptions{})
		cancel()
		require.NoError(t, err)
		require.LessOrEqual(t, calls, last+2)
		require.NotEqual(t, Linearizable, result.Verdict)
		if calls < last {
			require.True(t, result.Witness.Minimal)
			return
		}
	}
}

func TestAPanicOfAModelReachesTheCaller(t *testing.T) {
	t.Parallel()
	source := countingSource(t, func() { panic("defect") })
	require.Panics(t, func() { _, _ = source.Check(t.Context(), CheckOptions{}) })
}
