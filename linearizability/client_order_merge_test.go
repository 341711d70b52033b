package linearizability_test

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/anishathalye/porcupine"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	lin "github.com/viewstamp/viewstamp/linearizability"
)

// access is a write of a value to a key, or with the value 0 a read.
type access struct{ key, value int }

func registersOf(keys int) porcupine.Model {
	return porcupine.Model{
		Init: func() any { return 0 },
		Step: func(state, input, output any) (bool, any) {
			if value := input.(access).value; value != 0 {
				return true, value
			}
			return output == state, state
		},
		Partition: func(all []porcupine.Operation) [][]porcupine.Operation {
			parts := make([][]porcupine.Operation, keys)
			for _, o := range all {
				parts[o.Input.(access).key] = append(parts[o.Input.(access).key], o)
			}
			return parts
		},
	}
}

// coarseHistory returns a valid history of registers with timeouts. A tick of its clock is about as
// long as an operation.
func coarseHistory(keys, clients, operations int) (history []porcupine.Operation) {
	const tick = 1000
	random := rand.New(rand.NewPCG(1, 2)) //nolint:forbidigo // The seed is fixed.
	clock := make([]int64, clients)
	for range operations {
		client := slices.Index(clock, slices.Min(clock))
		call := clock[client] + 1 + random.Int64N(tick/5)
		effect := call + 1 + random.Int64N(tick)
		clock[client] = effect + 1 + random.Int64N(tick)
		history = append(history, porcupine.Operation{
			ClientId: client, Call: call / tick, Return: clock[client] / tick, Metadata: effect,
		})
	}
	slices.SortFunc(history, func(a, b porcupine.Operation) int {
		return int(a.Metadata.(int64) - b.Metadata.(int64))
	})
	held := make([]int, keys)
	for i := range history {
		o, key := &history[i], random.IntN(keys)
		if random.IntN(2) == 0 {
			o.Input, o.Output = access{key, 0}, held[key]
			continue
		}
		o.Input, held[key] = access{key, i + 1}, i+1
		if random.IntN(25) == 0 {
			o.Return = math.MaxInt64
		}
	}
	return history
}

func TestTheTiesOfManyKeysCostFewSteps(t *testing.T) {
	t.Parallel()
	model, steps := counted(registersOf(10))
	result := checkModel(t, model, coarseHistory(10, 10, 1000))
	assert.Equal(t, lin.Linearizable, result.Verdict)
	assert.Less(t, steps.Load(), int64(20*1000))
}

// Each client writes a key, and at the same tick reads one. Each key alone nearly always passes.
// The whole history passes only if some interleaving of the clients explains all reads.
func TestMergedOrdersAgreeWithAllInterleavings(t *testing.T) {
	t.Parallel()
	const keys, clients = 3, 4
	random, seen := rand.New(rand.NewPCG(3, 4)), map[bool]int{} //nolint:forbidigo // It is fixed.
	for range 500 {
		var history []porcupine.Operation
		for client := range clients {
			history = append(history,
				porcupine.Operation{ClientId: client, Input: access{client % keys, client + 1}, Return: 5})
		}
		for client := range clients {
			writer := random.IntN(clients)
			history = append(history, porcupine.Operation{
				ClientId: client, Input: access{writer % keys, 0}, Output: (writer + 1) * random.IntN(2),
				Call: 5, Return: 9,
			})
		}
		want := hasInterleaving(history, [clients]int{}, [keys]int{})
		seen[want]++
		got := checkModel(t, registersOf(keys), history).Verdict
		require.Equal(t, want, got == lin.Linearizable, "%v", history)
	}
	assert.Greater(t, min(seen[true], seen[false]), 50)
}

// hasInterleaving reports whether the clients can finish. done counts the operations of each.
func hasInterleaving(history []porcupine.Operation, done [4]int, held [3]int) bool {
	for client, n := range done {
		if n == 2 {
			continue
		}
		o, next, after := history[n*len(done)+client], done, held
		next[client]++
		if a := o.Input.(access); a.value != 0 {
			after[a.key] = a.value
		} else if o.Output != held[a.key] {
			continue
		}
		if hasInterleaving(history, next, after) {
			return true
		}
	}
	return done == [4]int{2, 2, 2, 2}
}

// BenchmarkCoarseClock races Porcupine, which ignores the ties, on ten keys and ten clients.
func BenchmarkCoarseClock(b *testing.B) {
	model, history := registersOf(10), coarseHistory(10, 10, 1000)
	b.Run("porcupine", func(b *testing.B) {
		for b.Loop() {
			require.True(b, porcupine.CheckOperations(model, history))
		}
	})
	b.Run("viewstamp", func(b *testing.B) {
		for b.Loop() {
			result, err := lin.CheckModel(b.Context(), model, history)
			require.NoError(b, err)
			require.Equal(b, lin.Linearizable, result.Verdict)
		}
	})
}
