package linearizability_test

import (
	"io"
	"math"
	"slices"
	"testing"

	"github.com/anishathalye/porcupine"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	lin "github.com/viewstamp/viewstamp/linearizability"
)

func TestTheCheckCoversWhatPartitionReturns(t *testing.T) {
	t.Parallel()
	type parts = [][]porcupine.Operation
	// As recorded, the last read is stale. Each change but the last repairs that.
	for name, partition := range map[string]func([]porcupine.Operation) parts{
		"an output": func(all []porcupine.Operation) parts { all[2].Output = 2; return parts{all} },
		"an input": func(all []porcupine.Operation) parts {
			all[1].Input = all[0].Input
			return parts{all}
		},
		"a return": func(all []porcupine.Operation) parts { all[1].Return = 30; return parts{all} },
		"a timeout": func(all []porcupine.Operation) parts {
			all[1].Return = math.MaxInt64
			return parts{all}
		},
		"a call":     func(all []porcupine.Operation) parts { all[2].Call = 12; return parts{all} },
		"a removal":  func(all []porcupine.Operation) parts { return parts{{all[0], all[2]}} },
		"two copies": func(all []porcupine.Operation) parts { return parts{{all[0], all[2]}, all[:2]} },
		"new operations": func([]porcupine.Operation) parts {
			return parts{oneAtATime(write(1), write(2), read(2), read(2))}
		},
		"a wrong output": func(all []porcupine.Operation) parts { all[2].Output = 3; return parts{all} },
	} {
		for _, metadata := range []any{nil, "the caller's"} {
			history := oneAtATime(write(1), write(2), read(1))
			history[0].Metadata = metadata
			model := register.model()
			model.Partition = partition
			r, err := lin.CheckModel(t.Context(), model, history)
			require.NoError(t, err, name)
			assert.Equal(t, oneAtATime(write(1), write(2), read(1))[1:], history[1:], name)
			isValid := porcupine.CheckOperations(model, history)
			require.Equal(t, name != "a wrong output", isValid, name)
			assert.Equal(t, isValid, r.Verdict == lin.Linearizable, name)
			if !isValid {
				assert.Contains(t, r.Explanation(), "-> 3 (id 2)")
			} else if name == "a removal" {
				assert.Contains(t, r.Details(), "left out or replaced 1 operation")
			}
			require.NoError(t, r.WriteHTML(io.Discard))
		}
	}
}

func TestAPartitionThatReturnsNothingDecidesNothing(t *testing.T) {
	t.Parallel()
	model := register.model()
	model.Partition = func([]porcupine.Operation) [][]porcupine.Operation { return nil }
	r, err := lin.CheckModel(t.Context(), model, oneAtATime(write(1), read(2)))
	require.NoError(t, err)
	assert.Equal(t, lin.Undecided, r.Verdict)
}

func TestTheRecordedTimesStayIfPartitionReturnsNoInterval(t *testing.T) {
	t.Parallel()
	model := register.model()
	model.Partition = func(all []porcupine.Operation) [][]porcupine.Operation {
		all[1].Return = -1
		return [][]porcupine.Operation{all}
	}
	r, err := lin.CheckModel(t.Context(), model, oneAtATime(write(1), read(1)))
	require.NoError(t, err)
	assert.Equal(t, lin.Linearizable, r.Verdict)
}

func TestTheCheckCoversWhatPartitionEventReturns(t *testing.T) {
	t.Parallel()
	for name, change := range map[string]func([]porcupine.Event) []porcupine.Event{
		"nothing": func(all []porcupine.Event) []porcupine.Event { return all },
		"a value": func(all []porcupine.Event) []porcupine.Event { all[5].Value = 2; return all },
		"the order": func(all []porcupine.Event) []porcupine.Event {
			return slices.Concat(all[:3], all[4:], all[3:4])
		},
		"the ids": func(all []porcupine.Event) []porcupine.Event {
			for i := range all {
				all[i].Id += 2
			}
			return all
		},
	} {
		events := eventsOf(oneAtATime(write(1), write(2), read(1)))
		model := register.model()
		model.PartitionEvent = func(all []porcupine.Event) [][]porcupine.Event {
			return [][]porcupine.Event{change(all)}
		}
		r, err := lin.CheckModel(t.Context(), model, events)
		require.NoError(t, err, name)
		assert.Equal(t, porcupine.CheckEvents(model, events), r.Verdict == lin.Linearizable, name)
	}
}
