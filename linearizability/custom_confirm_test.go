package linearizability_test

import (
	"math"
	"math/rand/v2"
	"runtime"
	"slices"
	"testing"

	"github.com/anishathalye/porcupine"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	lin "github.com/viewstamp/viewstamp/linearizability"
)

type boxed struct{ n int }

// Four keys have one operation each, so Porcupine passes, although Step changes its state. If the
// search across keys gave all keys one initial state, the write of key 0 would reach key 1.
func TestKeysDoNotShareTheirInitialState(t *testing.T) {
	t.Parallel()
	type request struct{ key, put int }
	model := porcupine.Model{
		Init: func() any { return &boxed{} },
		Step: func(state, input, output any) (bool, any) {
			if put := input.(request).put; put != 0 {
				state.(*boxed).n = put
				return true, state
			}
			return output == state.(*boxed).n, state
		},
		Partition: func(all []porcupine.Operation) [][]porcupine.Operation {
			parts := make([][]porcupine.Operation, 4)
			for _, o := range all {
				parts[o.Input.(request).key] = append(parts[o.Input.(request).key], o)
			}
			return parts
		},
	}
	history := []porcupine.Operation{
		{ClientId: 1, Input: request{0, 1}, Call: 0, Return: 5},
		{ClientId: 1, Input: request{1, 0}, Output: 0, Call: 5, Return: 9},
		{ClientId: 2, Input: request{2, 2}, Call: 0, Return: 5},
		{ClientId: 2, Input: request{3, 0}, Output: 0, Call: 5, Return: 9},
	}
	require.True(t, porcupine.CheckOperations(model, history))
	assert.Equal(t, lin.Linearizable, checkModel(t, model, history).Verdict)
}

// Seven increments and a wrong read. The confirmation by address must not put all states with equal
// contents into one bucket. The test counts allocations, which do not depend on the machine's
// speed.
func TestASmallViolationAmongFreshPointersIsCheap(t *testing.T) {
	model := porcupine.Model{
		Init: func() any { return &boxed{} },
		Step: func(state, input, output any) (bool, any) {
			if input == "increment" {
				return true, &boxed{state.(*boxed).n + 1}
			}
			return output == state.(*boxed).n, state
		},
	}
	history := []porcupine.Operation{{Input: "read", Output: 6, Call: 20, Return: 21}}
	for client := range 7 {
		history = append(history,
			porcupine.Operation{ClientId: client + 1, Input: "increment", Return: 10})
	}
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	assert.Equal(t, lin.Violation, checkModel(t, model, history).Verdict)
	runtime.ReadMemStats(&after)
	assert.LessOrEqual(t, after.Mallocs-before.Mallocs, uint64(400_000))
}

// Equal ignores a version, so a write of the present value seems to change nothing. Only
// Porcupine's confirmation then finds the order.
func TestTheConfirmationSavesALooseEqual(t *testing.T) {
	t.Parallel()
	type cell struct{ value, version int }
	model := porcupine.Model{
		Init: func() any { return cell{} },
		Step: func(state, input, output any) (bool, any) {
			switch c := state.(cell); input {
			case "value":
				return output == c.value, c
			case "version":
				return output == c.version, c
			default:
				return true, cell{input.(int), c.version + 1}
			}
		},
		Equal: func(a, b any) bool { return a.(cell).value == b.(cell).value },
	}
	for seed := range uint64(300) {
		random := rand.New(rand.NewPCG(seed, 1)) //nolint:forbidigo // The seed is fixed.
		var history []porcupine.Operation
		var c cell
		for i := range 120 {
			at := int64(100 + 10*i)
			o := porcupine.Operation{
				ClientId: i, Input: "value", Output: c.value,
				Call: at - random.Int64N(60), Return: at + random.Int64N(60),
			}
			if kind := random.IntN(40); kind < 20 {
				c = cell{1 + random.IntN(3), c.version + 1}
				o.Input, o.Output = c.value, nil
			} else if kind == 20 {
				o.Input, o.Output = "version", c.version
			}
			history = append(history, o)
		}
		assert.Equal(t, lin.Linearizable, checkModel(t, model, history).Verdict, "seed %d", seed)
	}
}

func TestPartitionMayDropOnlyATimeout(t *testing.T) {
	t.Parallel()
	model := porcupine.Model{
		Init: func() any { return nil },
		Step: func(state, input, output any) (bool, any) {
			if input == "get" {
				return output == state, state
			}
			return true, input
		},
		Partition: func(all []porcupine.Operation) [][]porcupine.Operation {
			isUnknown := func(o porcupine.Operation) bool { return o.Input == "evict" }
			return [][]porcupine.Operation{slices.DeleteFunc(all, isUnknown)}
		},
	}
	put := porcupine.Operation{ClientId: 1, Input: "v", Return: 1}
	get := porcupine.Operation{ClientId: 1, Input: "get", Output: "v", Call: 4, Return: 5}
	for evict, want := range map[porcupine.Operation]lin.Verdict{
		{ClientId: 2, Return: 3}:                  lin.Undecided,
		{ClientId: 1, Return: 4}:                  lin.Undecided,
		{ClientId: 2, Return: 1000, Output: true}: lin.Undecided,
		{ClientId: 2, Return: 4}:                  lin.Linearizable,
		{ClientId: 2, Return: 1000}:               lin.Linearizable,
		{ClientId: 2, Return: math.MaxInt64}:      lin.Linearizable,
	} {
		evict.Input, evict.Call = "evict", 2
		r := checkModel(t, model, []porcupine.Operation{put, evict, get})
		assert.Equal(t, want, r.Verdict, "%+v", evict)
	}
}
