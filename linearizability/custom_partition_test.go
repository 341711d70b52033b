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
			assert.Equal(t, isValid && name != "a removal", r.Verdict == lin.Linearizable, name)
			if !isValid {
				assert.Contains(t, r.Explanation(), "-> 3 (id 2)")
			} else if name == "a removal" {
				assert.Contains(t, r.Explanation(), "has left out 1 operation that did not time out")
			}
			require.NoError(t, r.WriteHTML(io.Discard))
		}
	}
}

func TestAPartitionThatReturnsNothingDecidesNothing(t *testing.T) {
	t.Parallel()
	model := register.model()
	model.Partition = func([]porcupine.Operation) [][]porcupine.Operation { return nil }
	assert.Equal(t, lin.Undecided, checkModel(t, model, oneAtATime(write(1), read(2))).Verdict)
}

func TestTheRecordedTimesStayIfPartitionReturnsNoInterval(t *testing.T) {
	t.Parallel()
	model := register.model()
	model.Partition = func(all []porcupine.Operation) [][]porcupine.Operation {
		all[1].Return = -1
		return [][]porcupine.Operation{all}
	}
	assert.Equal(t, lin.Linearizable, checkModel(t, model, oneAtATime(write(1), read(1))).Verdict)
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

// The clock is coarse. The read of 0 is valid only because it belongs to another client than the
// write whose return it touches.
func TestAPartitionThatOmitsClientIdsAddsNoOrderOfAClient(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		history []porcupine.Operation
		copies  int
	}{
		"two calls at one time": {copies: 1, history: []porcupine.Operation{
			by(0, write(1), 0, 5), by(1, read(0), 5, 9), by(0, read(1), 5, 9),
		}},
		"an added operation": {copies: 2, history: []porcupine.Operation{
			by(1, read(0), 5, 9), by(0, write(1), 0, 5),
		}},
	} {
		model := register.model()
		model.Partition = func(all []porcupine.Operation) [][]porcupine.Operation {
			all = append(slices.Repeat(all[:1], test.copies), all[1:]...)
			for i, o := range all {
				all[i] = porcupine.Operation{Input: o.Input, Output: o.Output, Call: o.Call, Return: o.Return}
			}
			return [][]porcupine.Operation{all}
		}
		require.True(t, porcupine.CheckOperations(model, test.history), name)
		r, err := lin.CheckModel(t.Context(), model, test.history)
		require.NoError(t, err, name)
		assert.Equal(t, lin.Linearizable, r.Verdict, name)
	}
}

func TestTheOrderOfAClientStaysIfPartitionChangesOnlyOutputs(t *testing.T) {
	t.Parallel()
	for _, metadata := range []any{nil, "the caller's"} {
		history := oneAtATime(read(1), write(1), read(1))
		history[0].Call, history[0].Return, history[0].Metadata = 15, 30, metadata
		history[2].ClientId, history[2].Call = 1, 15
		model := register.model()
		model.Partition = func(all []porcupine.Operation) [][]porcupine.Operation {
			all[2].Output = 0
			return [][]porcupine.Operation{all}
		}
		assert.Equal(t, lin.Violation, checkModel(t, model, history).Verdict)
	}
}

func TestPartitionMayLeaveOutOnlyOperationsWithoutAResult(t *testing.T) {
	t.Parallel()
	type parts = [][]porcupine.Operation
	for name, c := range map[string]struct {
		partition func([]porcupine.Operation) parts
		want      lin.StopReason
	}{
		"a timeout": {func(all []porcupine.Operation) parts { return parts{all[:2]} }, lin.StopNone},
		"a read":    {func(all []porcupine.Operation) parts { return parts{all[:1]} }, lin.StopLeftOut},
		"a read, beside a copy of a write": {
			func(all []porcupine.Operation) parts { return parts{all[:1], all[:1]} }, lin.StopLeftOut,
		},
		"nothing, with other times": {func(all []porcupine.Operation) parts {
			all[0].Call, all[0].Return, all[1].Call, all[1].Return = -4, -3, -2, -1
			return parts{all}
		}, lin.StopNone},
	} {
		model := register.model()
		model.Partition = func(all []porcupine.Operation) parts {
			for _, o := range all {
				assert.Nil(t, o.Metadata, "the caller has set none")
			}
			return c.partition(all)
		}
		r := checkModel(t, model, oneAtATime(write(1), read(1), lost(read(1))))
		assert.Equal(t, c.want, r.Stop, name)
		assert.Equal(t, c.want == lin.StopNone, r.Verdict == lin.Linearizable, name)
	}
}
