package linearizability_test

import (
	"bytes"
	"context"
	"io"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/anishathalye/porcupine"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	lin "github.com/viewstamp/viewstamp/linearizability"
)

func TestTheStepsForAValidHistoryGrowWithItsLength(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		object
		workload
	}{
		{register, workload{clients: 5, operations: 50_000}},
		{document, workload{clients: 24, operations: 2000, timeouts: 5}},
	} {
		history, _ := c.run(c.workload)
		n := uint64(len(history))
		r := checkWith(t.Context(), t, c.model(), history,
			lin.CheckOptions{StepsMax: 20 * n, MemoryMaxBytes: 1000 * n})
		assert.Equal(t, lin.Linearizable, r.Verdict, r.Explanation())
		assert.Equal(t, r.Searched(), r.Linearized())
	}
}

// A nondeterministic model rejects each step once its context has ended, and returns no state.
func TestTheEndOfTheTimeNeitherInventsNorLosesAViolation(t *testing.T) {
	t.Parallel()
	for stale, want := range map[bool]lin.Verdict{false: lin.Linearizable, true: lin.Violation} {
		history, _ := document.run(workload{clients: 2, operations: 100, stale: stale})
		checkFor := func(last int64, options lin.CheckOptions) (*lin.Result, int64) {
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			m, steps := counted(document.model())
			own := porcupine.NondeterministicModel{
				Init: func() []any { return []any{document.first} },
				Step: func(state, input, output any) []any {
					if steps.Load() == last {
						cancel()
					}
					if possible, next := m.Step(state, input, output); possible {
						return []any{next}
					}
					return nil
				},
			}
			r := checkWith(ctx, t, own.ToModel(), history, options)
			return r, steps.Load()
		}
		_, forVerdict := checkFor(-1, lin.CheckOptions{SkipWitness: true})
		_, forAll := checkFor(-1, lin.CheckOptions{})
		for last := int64(0); last <= forAll; last += 1 + last/25 {
			r, _ := checkFor(last, lin.CheckOptions{})
			if last >= forVerdict || r.Verdict != lin.Undecided {
				require.Equal(t, want, r.Verdict, "after %d steps", last)
			}
			require.NoError(t, r.WriteHTML(io.Discard))
		}
	}
}

func TestALongWitnessHasAShortForm(t *testing.T) {
	t.Parallel()
	for name, o := range map[string]object{"version": document, "sum": account, "store": store} {
		history, stale := o.run(workload{clients: 5, operations: 2000, stale: true})
		model, described := o.model(), any(nil)
		model.DescribeState = func(state any) string {
			if described == nil {
				described = state
			}
			return `<p style="` + strings.Repeat("margin: 0;", 20) + `">a &amp; b</p>`
		}
		r := checkModel(t, model, history)
		w := r.Witness
		require.EqualValues(t, stale, w.First.ID, name)
		require.NotEmpty(t, w.Short, name)
		assert.LessOrEqual(t, len(w.Short), 20, name)
		isValid := func(operations []lin.Operation) bool {
			var part []porcupine.Operation
			for _, member := range operations {
				part = append(part, history[member.ID])
			}
			return porcupine.CheckOperations(model, part)
		}
		isFirst := func(member lin.Operation) bool { return member.ID == w.First.ID }
		assert.False(t, isValid(w.Operations), name)
		assert.True(t, isValid(slices.DeleteFunc(slices.Clone(w.Operations), isFirst)), name)
		model.Init = func() any { return described }
		assert.False(t, isValid(w.Short), name)
		assert.True(t, isValid(slices.DeleteFunc(slices.Clone(w.Short), isFirst)), name)

		var page bytes.Buffer
		require.NoError(t, r.WriteHTML(&page))
		assert.Contains(t, r.Details(), "from the state a & b:")
		for _, text := range []string{r.String(), page.String()} {
			assert.Contains(t, text, "other orders may lead to other states")
			assert.NotContains(t, text, "smallest witness")
		}
	}
}

func TestOnlyAViolationThatPorcupineHasNotConfirmedNamesTheAssumption(t *testing.T) {
	t.Parallel()
	for clients, want := range map[int]bool{2: false, 24: true} {
		history, _ := document.run(workload{clients: clients, operations: 500, stale: true})
		r := checkWith(t.Context(), t, document.model(), history, lin.CheckOptions{SkipWitness: true})
		require.Equal(t, lin.Violation, r.Verdict)
		assert.Equal(t, want, strings.Contains(r.Details(), "the verdict assumes"))
	}
}

func TestAnEqualThatIgnoresTheVersionGetsPorcupinesVerdict(t *testing.T) {
	t.Parallel()
	type state struct{ value, version int }
	model := porcupine.Model{
		Init: func() any { return state{} },
		Step: func(s, input, output any) (bool, any) {
			next := state{input.(int), s.(state).version + 1}
			return output == nil || output == next.version, next
		},
		Equal: func(a, b any) bool { return a.(state).value == b.(state).value },
	}
	for lastVersion, want := range map[int]lin.Verdict{3: lin.Linearizable, 2: lin.Violation} {
		r := checkModel(t, model, []porcupine.Operation{
			{Input: 7, Output: 1, Call: 0, Return: 1},
			{Input: 7, Output: 2, Call: 2, Return: 3},
			{Input: 8, Output: lastVersion, Call: 4, Return: 5},
		})
		assert.Equal(t, want, r.Verdict)
	}
	// Porcupine's search would need more memory than this history gets.
	var long []porcupine.Operation
	for i := range 20_000 {
		at := int64(2 * i)
		long = append(long, porcupine.Operation{Input: 7, Output: i + 1, Call: at, Return: at + 1})
	}
	r := checkWith(t.Context(), t, model, long, lin.CheckOptions{MemoryMaxBytes: 20 << 20})
	assert.Equal(t, lin.Linearizable, r.Verdict)
	// The pending write changes only the version.
	for lastVersion, want := range map[int]lin.Verdict{3: lin.Linearizable, 4: lin.Violation} {
		r := checkModel(t, model, []porcupine.Operation{
			{Input: 7, Output: 1, Call: 0, Return: 1},
			{ClientId: 1, Input: 7, Call: 2, Return: math.MaxInt64},
			{Input: 8, Output: lastVersion, Call: 4, Return: 5},
		})
		assert.Equal(t, want, r.Verdict)
	}
}

func TestAStepThatAppendsToItsStatePassesWherePorcupineDoes(t *testing.T) {
	t.Parallel()
	random := rand.New(rand.NewPCG(1, 1)) //nolint:forbidigo // The seed is fixed.
	for range 2000 {
		var history []porcupine.Operation
		var list []int
		for i := range 9 {
			at, input := int64(100+10*i), 0
			if random.IntN(3) > 0 {
				input, list = i+1, append(list, i+1)
			}
			history = append(history, porcupine.Operation{
				ClientId: i, Input: input, Output: slices.Clone(list),
				Call: at - random.Int64N(15), Return: at + random.Int64N(15),
			})
		}
		if porcupine.CheckOperations(appendsInPlace, history) {
			r := checkWith(t.Context(), t, appendsInPlace, history, lin.CheckOptions{})
			require.Equal(t, lin.Linearizable, r.Verdict)
		}
	}
}
