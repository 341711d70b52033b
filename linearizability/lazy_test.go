package linearizability

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/anishathalye/porcupine"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/util/longtest"
)

// randomModel has three states and four inputs, each with up to fanOut successors in a state. So an
// input often changes one state, and leaves another as it is. A nil output allows no effect too.
func randomModel(r *rand.Rand, fanOut int) porcupine.Model {
	var table [3][4][]any
	for state := range table {
		for input := range table[state] {
			for range fanOut {
				if r.IntN(5) >= fanOut {
					table[state][input] = append(table[state][input], []int{state, r.IntN(3)}[r.IntN(2)])
				}
			}
		}
	}
	model := porcupine.NondeterministicModel{
		Init: func() []any { return []any{0} },
		Step: func(state, input, output any) []any {
			next := table[state.(int)][input.(int)]
			if output == nil && len(next) == 0 {
				return []any{state}
			}
			return next
		},
	}
	if r.IntN(2) == 0 {
		model.Hash = func(state any) uint64 { return uint64(state.(int)) }
	}
	return model.ToModel()
}

// randomOperations leaves at least gap between two operations of a client.
func randomOperations(r *rand.Rand, gap int64) (history []porcupine.Operation) {
	for client := range 1 + r.IntN(4) {
		at := int64(0)
		for range 1 + r.IntN(4) {
			call := at + gap + r.Int64N(2)
			at = call + r.Int64N(4)
			history = append(history, porcupine.Operation{
				ClientId: client, Input: r.IntN(4), Output: true, Call: call, Return: at,
			})
		}
		if last := &history[len(history)-1]; r.IntN(4) == 0 {
			last.Output, last.Return = nil, math.MaxInt64
		}
	}
	return history
}

// The search runs without its guards here, which would hide a false violation.
func TestTheLazySearchAgreesWithPorcupine(t *testing.T) {
	t.Parallel()
	runs, verdicts := longtest.Size[uint64](300_000, 6000), map[Verdict]uint64{}
	for seed := range runs {
		r := rand.New(rand.NewPCG(seed, 1)) //nolint:forbidigo // The seed is fixed.
		model, history := randomModel(r, 1+r.IntN(2)), randomOperations(r, r.Int64N(2))
		source, err := NewSource(model, history)
		require.NoError(t, err)
		ties := clientOrderOf(source.History)
		spec := source.custom.specification(t.Context()).withTies(ties, CheckOptions{})
		candidates := recorded(partitionsOf(source.History)[0].operations)
		want := Violation
		if ties != nil { // Porcupine alone does not keep the order within a client.
			want = search(unlimited, spec, candidates, limits{porcupineOnly: true}).verdict
		} else if porcupine.CheckOperations(model, history) {
			want = Linearizable
		}
		found := searchLazily(unlimited, spec, candidates, limits{})
		require.Equal(t, want, found.verdict, "seed %d", seed)
		require.True(t, want == Violation || int(found.deepest.length) == len(history))
		ordered := found.deepest.effective()
		for i, o := range ordered {
			isEarlier := func(later *Operation) bool { return ties.precedes(later, o) }
			require.False(t, slices.ContainsFunc(ordered[i+1:], isEarlier), "seed %d", seed)
		}
		verdicts[want]++
	}
	assert.Greater(t, min(verdicts[Linearizable], verdicts[Violation]), runs/5)
}
