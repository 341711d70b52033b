package linearizability_test

import (
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"github.com/anishathalye/porcupine"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	lin "github.com/viewstamp/viewstamp/linearizability"
)

// randomModel is a random automaton for each of two keys. An operation with the input i leads from
// the state s to each next[s][i], and returns result[s][i].
type randomModel struct {
	next   [4][3][]int
	result [4][3]int
	// form chooses the type of the states.
	form int
	// tokens are pointers to equal values. They stand for the states of the form asTokens.
	tokens [4]*int
	// A strict model compares the output of a timeout like any other.
	isStrict, isPartitioned bool
}

const (
	asArray = iota
	asMap
	asFreshPointer
	asTokens
	asSets
	forms
)

// keyed is the input of a randomModel. It has the tokens, so that they occur in the history.
type keyed struct {
	key, input int
	tokens     [4]*int
}

func newRandomModel(r *rand.Rand) *randomModel {
	m := &randomModel{form: r.IntN(forms), isStrict: r.IntN(3) == 0, isPartitioned: r.IntN(2) == 0}
	for s := range m.next {
		m.tokens[s] = new(int)
		for i := range m.next[s] {
			m.next[s][i], m.result[s][i] = []int{[]int{s, i, r.IntN(4)}[r.IntN(3)]}, r.IntN(3)
			if m.form == asSets && r.IntN(3) == 0 {
				m.next[s][i] = append(m.next[s][i], r.IntN(4))
			}
		}
	}
	return m
}

func (m *randomModel) encode(s [2]int) any {
	switch m.form {
	case asMap:
		return map[int]int{0: s[0], 1: s[1]}
	case asFreshPointer:
		return &struct{ inner *[2]int }{&s}
	case asTokens:
		return [2]*int{m.tokens[s[0]], m.tokens[s[1]]}
	}
	return s
}

func (m *randomModel) decode(state any) [2]int {
	switch s := state.(type) {
	case map[int]int:
		return [2]int{s[0], s[1]}
	case *struct{ inner *[2]int }:
		return *s.inner
	case [2]*int:
		return [2]int{slices.Index(m.tokens[:], s[0]), slices.Index(m.tokens[:], s[1])}
	}
	return state.([2]int)
}

func (m *randomModel) step(state, input, output any) (states []any) {
	s, in := m.decode(state), input.(keyed)
	if output != m.result[s[in.key]][in.input] && output != nil {
		return nil
	}
	for _, next := range m.next[s[in.key]][in.input] {
		s[in.key] = next
		states = append(states, m.encode(s))
	}
	return states
}

func (m *randomModel) porcupine() (model porcupine.Model) {
	if m.form == asSets {
		model = (&porcupine.NondeterministicModel{
			Init: func() []any { return []any{[2]int{}} }, Step: m.step,
		}).ToModel()
	} else {
		model.Init = func() any { return m.encode([2]int{}) }
		model.Step = func(state, input, output any) (bool, any) {
			states := append(m.step(state, input, output), state)
			return len(states) > 1, states[0]
		}
	}
	if m.form == asMap {
		model.Equal = func(a, b any) bool { return maps.Equal(a.(map[int]int), b.(map[int]int)) }
	}
	if m.isPartitioned {
		model.Partition = func(all []porcupine.Operation) [][]porcupine.Operation {
			parts := make([][]porcupine.Operation, 2)
			for _, o := range all {
				parts[o.Input.(keyed).key] = append(parts[o.Input.(keyed).key], o)
			}
			return parts
		}
	}
	return model
}

// history returns a run in which some operations time out, are lost, or have a wrong output. Each
// has its own client, because only the order of a client may reverse Porcupine's verdict.
func (m *randomModel) history(r *rand.Rand) (history []porcupine.Operation) {
	var state [2]int
	n, timeouts := 2+r.IntN(11), 2+r.IntN(8)
	for i := range n {
		in, at := keyed{r.IntN(2), r.IntN(3), m.tokens}, int64(4*i)
		o := porcupine.Operation{
			ClientId: i, Input: in, Output: m.result[state[in.key]][in.input],
			Call: at - r.Int64N(9), Return: at + r.Int64N(9),
		}
		isTimeout := i > 0 && r.IntN(timeouts+1) == 0
		if isTimeout {
			o.Return = []int64{math.MaxInt64, 1000}[r.IntN(2)]
		}
		if isTimeout && !m.isStrict {
			o.Output = nil
		} else if r.IntN(n) == 0 {
			o.Output = r.IntN(3)
		}
		if next := m.next[state[in.key]][in.input]; !isTimeout || r.IntN(2) == 0 {
			state[in.key] = next[r.IntN(len(next))]
		}
		history = append(history, o)
	}
	return history
}

// passesWithoutSome asks Porcupine about each subset of the pending operations from an index on.
func passesWithoutSome(model porcupine.Model, history []porcupine.Operation, from int) bool {
	for i := from; i < len(history); i++ {
		if history[i].Return == math.MaxInt64 &&
			passesWithoutSome(model, slices.Delete(slices.Clone(history), i, i+1), i) {
			return true
		}
	}
	return porcupine.CheckOperations(model, history)
}

func TestRandomModelsGetPorcupinesVerdict(t *testing.T) {
	t.Parallel()
	seen := map[string]int{}
	for seed := range uint64(4000) {
		r := rand.New(rand.NewPCG(seed, 158)) //nolint:forbidigo // The seed is fixed.
		m := newRandomModel(r)
		model, history := m.porcupine(), m.history(r)
		oracle := model
		if m.form == asFreshPointer { // Porcupine would merge no states, and try each permutation.
			oracle.Equal = reflect.DeepEqual
		}
		want, stop := lin.Violation, lin.StopNone
		if porcupine.CheckOperations(oracle, history) {
			want = lin.Linearizable
		} else if passesWithoutSome(oracle, history, 0) {
			want, stop = lin.Undecided, lin.StopOmitted
		}
		options := lin.CheckOptions{SkipWitness: seed%8 > 0, Order: true}
		got, err := lin.CheckModelWith(t.Context(), model, history, options)
		require.NoError(t, err)
		require.Equal(t, want, got.Verdict, "seed %d: %v", seed, got)
		require.Equal(t, stop, got.Stop, "seed %d", seed)
		seen[fmt.Sprint(m.form, want)]++

		options.PendingOptional = true
		got, err = lin.CheckModelWith(t.Context(), model, history, options)
		require.NoError(t, err)
		require.Equal(t, want == lin.Violation, got.Verdict == lin.Violation, "seed %d", seed)

		model.Partition = nil // CheckEvents does not use it.
		events := eventsOf(history)
		got, err = lin.CheckModelWith(t.Context(), model, events, options)
		require.NoError(t, err)
		require.Equal(t, porcupine.CheckEvents(oracle, events), got.Verdict == lin.Linearizable,
			"seed %d, as events", seed)
	}
	assert.Len(t, seen, 3*forms, "each form has each verdict: %v", seen)
}
