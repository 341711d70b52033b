package linearizability_test

import (
	"cmp"
	"context"
	"math"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"testing"

	"github.com/anishathalye/porcupine"
	"github.com/stretchr/testify/require"

	lin "github.com/viewstamp/viewstamp/linearizability"
)

// request is the input of every object here.
type request struct {
	verb string
	a, b int
}

// object is a sequential system. Its states and results are comparable.
type object struct {
	first any
	// choose makes a request. seen is the state after the client's last one, and n is unique.
	choose func(r *rand.Rand, seen any, n int) request
	apply  func(state any, q request) (next, result any)
}

// model is what a user of Porcupine writes for the object. A nil output is a timeout.
func (o object) model() porcupine.Model {
	return porcupine.Model{
		Init: func() any { return o.first },
		Step: func(state, input, output any) (bool, any) {
			next, result := o.apply(state, input.(request))
			return output == nil || output == result, next
		},
		Equal: func(a, b any) bool { return a == b },
	}
}

// nondeterministic is the model that keeps both outcomes of a timeout.
func (o object) nondeterministic() *porcupine.NondeterministicModel {
	return &porcupine.NondeterministicModel{
		Init: func() []any { return []any{o.first} },
		Step: func(state, input, output any) []any {
			switch next, result := o.apply(state, input.(request)); output {
			case nil:
				return []any{state, next}
			case result:
				return []any{next}
			}
			return nil
		},
	}
}

// workload describes a run. With stale, one read after nine tenths of it sees an outdated state.
type workload struct {
	clients, operations, timeouts int
	stale                         bool
	seed                          uint64
}

// run returns a history, and the position of its stale read.
func (o object) run(w workload) (history []porcupine.Operation, stale int) {
	r := rand.New(rand.NewPCG(w.seed, 9)) //nolint:forbidigo // The seed is fixed.
	type timed struct {
		porcupine.Operation
		effect int64
	}
	var all []timed
	clock := make([]int64, w.clients)
	for range w.operations {
		c := slices.Index(clock, slices.Min(clock))
		call := clock[c] + 1 + r.Int64N(200_000)
		effect := call + 1 + r.Int64N(1_000_000)
		clock[c] = effect + 1 + r.Int64N(1_000_000)
		all = append(all, timed{porcupine.Operation{ClientId: c, Call: call, Return: clock[c]}, effect})
	}
	slices.SortFunc(all, func(a, b timed) int { return cmp.Compare(a.effect, b.effect) })
	states, seen := []any{o.first}, slices.Repeat([]any{o.first}, w.clients)
	stale, timeouts := -1, 0
	for i, t := range all {
		q := o.choose(r, seen[t.ClientId], i+1)
		next, result := o.apply(states[i], q)
		seen[t.ClientId] = next
		if w.stale && stale < 0 && i > len(all)*9/10 && q.verb == "read" {
			for j := i - 1; j >= 0 && stale < 0; j-- {
				_, before := o.apply(states[j], q)
				_, after := o.apply(states[j+1], q)
				if before != after && all[j].Return+2_000_000 < t.Call {
					result, stale = before, i
				}
			}
		}
		t.Input, t.Output = q, result
		if q.verb != "read" && timeouts < w.timeouts && i > (timeouts+1)*len(all)*8/10/w.timeouts {
			t.Output, t.Return, t.ClientId = nil, math.MaxInt64, w.clients+timeouts
			if timeouts++; r.IntN(2) == 0 {
				next = states[i]
			}
		}
		states, history = append(states, next), append(history, t.Operation)
	}
	return history, stale
}

// counted returns the model with a counter of its steps.
func counted(m porcupine.Model) (porcupine.Model, *atomic.Int64) {
	steps, step := new(atomic.Int64), m.Step
	m.Step = func(state, input, output any) (bool, any) {
		steps.Add(1)
		return step(state, input, output)
	}
	return m, steps
}

// document has a version and a value. An update names the version that it has seen.
var document = object{
	first: [2]int{},
	choose: func(r *rand.Rand, seen any, n int) request {
		if r.IntN(2) == 0 {
			return request{verb: "read"}
		}
		return request{"update", seen.([2]int)[0], n}
	},
	apply: func(state any, q request) (any, any) {
		switch {
		case q.verb == "read":
			return state, state
		case q.a != state.([2]int)[0]:
			return state, false
		}
		return [2]int{q.a + 1, q.b}, true
	},
}

var register = object{
	first: 0,
	choose: func(r *rand.Rand, _ any, n int) request {
		if r.IntN(2) > 0 {
			return request{verb: "read"}
		}
		return request{verb: "write", a: n}
	},
	apply: func(s any, q request) (any, any) {
		if q.verb == "read" {
			return s, s
		}
		return q.a, true
	},
}

// account has a balance that never falls below zero.
var account = object{
	first: 0,
	choose: func(r *rand.Rand, _ any, _ int) request {
		if r.IntN(4) > 0 {
			return request{verb: "read"}
		}
		return request{verb: "add", a: r.IntN(2000) - 1000}
	},
	apply: func(s any, q request) (any, any) {
		switch {
		case q.verb == "read":
			return s, s
		case s.(int)+q.a < 0:
			return s, false
		}
		return s.(int) + q.a, true
	},
}

// lease holds its owner's token, or the negated token of the last owner. Most requests fail.
var lease = object{
	first: 0,
	choose: func(r *rand.Rand, seen any, n int) request {
		return []request{{verb: "read"}, {"take", n, 0}, {"release", seen.(int), 0}}[r.IntN(3)]
	},
	apply: func(s any, q request) (any, any) {
		switch isHeld := s.(int) > 0; {
		case q.verb == "read":
			return s, s
		case q.verb == "take" && !isHeld:
			return q.a, true
		case q.verb == "release" && isHeld && s == q.a:
			return -q.a, true
		}
		return s, false
	},
}

// store has four keys and one revision, which each result shows.
var store = object{
	first: [5]int{},
	choose: func(r *rand.Rand, _ any, n int) request {
		return request{[]string{"put", "read", "read"}[r.IntN(3)], 1 + r.IntN(4), n}
	},
	apply: func(s any, q request) (any, any) {
		next := s.([5]int)
		if q.verb == "put" {
			next[0], next[q.a] = next[0]+1, q.b
		}
		return next, [2]int{next[0], next[q.a]}
	},
}

// queue holds up to four elements. A read takes the oldest, so nearly each operation changes it.
var queue = object{
	first:  [4]int{},
	choose: register.choose,
	apply: func(s any, q request) (any, any) {
		held := s.([4]int)
		if q.verb == "read" {
			return [4]int{held[1], held[2], held[3]}, held[0]
		}
		free := slices.Index(held[:], 0)
		if free >= 0 {
			held[free] = q.a
		}
		return held, free >= 0
	},
}

func checkModel(t *testing.T, model porcupine.Model, history []porcupine.Operation) *lin.Result {
	t.Helper()
	r, err := lin.CheckModel(t.Context(), model, history)
	require.NoError(t, err)
	return r
}

func checkWith(
	ctx context.Context, t require.TestingT, m porcupine.Model, history []porcupine.Operation,
	options lin.CheckOptions,
) *lin.Result {
	source, err := lin.NewSource(m, history)
	require.NoError(t, err)
	result, err := source.Check(ctx, options)
	require.NoError(t, err)
	return result
}
