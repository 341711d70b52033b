package prove

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"maps"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/tla/prove/logic"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

const (
	// walkSteps times one more than the size of a world is the length of a random walk.
	walkSteps = 10
	// triesMax bounds the choices that are tried for one step, before it counts as disabled.
	triesMax = 200
	// successorTries is what a choice costs that passes the guard, but changes nothing.
	successorTries = 20
	// spaceDraws is the number of random members that are tried of a set such as SUBSET Node.
	spaceDraws = 24
	// weightBits makes the likeliest step of a walk up to 32 times as likely as the rarest one.
	weightBits = 6
)

// sampled is a state that every inferred conjunct must allow.
type sampled struct {
	world *world
	// values has the constants and the variables.
	values valuation
	// before is the previous state of the shortest known behaviour that leads here. It is nil for an
	// initial state, and for a counterexample to induction that no clause excludes.
	before *sampled
	// label names the step from that state.
	label string
	// depth counts the steps of that behaviour.
	depth int
	// isReachable says that the behaviour begins in an initial state.
	isReachable bool
}

// violationError reports a sample in which one of the user's conjuncts is false.
type violationError struct {
	sample   *sampled
	conjunct string
}

func (e *violationError) Error() string { return e.conjunct + " is false in a sampled state" }

// record adds a state to the samples, and drops the inferred conjuncts that are false in it. If the
// state is known, it returns the known sample. Its error is a *[violationError].
func (f *inference) record(s *sampled) (*sampled, error) {
	key := s.values.key(f.variables)
	if known := s.world.visited[key]; known != nil {
		if s.isReachable && (!known.isReachable || s.depth < known.depth) {
			*known = *s
		}
		return known, nil
	}
	e := logic.NewEvaluator(s.world.size, s.values)
	for _, c := range f.conjuncts {
		if c.clause == nil && e.Value(c.term) != logic.True {
			return nil, &violationError{s, c.name}
		}
	}
	s.world.visited[key] = s
	if s.world.isOnlyWalked {
		return s, nil
	}
	seen := f.observe(s.world, s.values)
	f.learner.Add(seen)
	f.samples++
	f.drop(func(c *conjunct) bool { return c.clause != nil && !c.clause.HoldsIn(seen) })
	return s, nil
}

// explore takes random walks from a state, or from initial states if that is nil.
//
// Each walk weighs the steps differently. With equal weights, a step that is always enabled, such
// as a crash, would keep all walks away from the states that take many other steps to reach.
func (f *inference) explore(ctx context.Context, w *world, from *sampled, walks int) (err error) {
	for range walks {
		f.show()
		weights := lists.Map(f.steps, func(step) float64 {
			return float64(int(1) << f.random.IntN(weightBits))
		})
		s := from
		if s == nil {
			s = f.randomStep(&sampled{world: w, values: w.constants}, f.initial, nil)
		}
		for i := 0; s != nil && i < walkSteps*(w.size+1); i++ {
			if s, err = f.record(s); err != nil || ctx.Err() != nil {
				return err
			}
			s = f.randomStep(s, f.steps, weights)
		}
	}
	return nil
}

// randomStep returns another state that one of some steps leads to, or nil. weights may be nil.
func (f *inference) randomStep(from *sampled, steps []step, weights []float64) *sampled {
	// Each step draws a waiting time at its own rate, and they are tried in that order.
	order, waits := make([]int, len(steps)), make([]float64, len(steps))
	for i := range steps {
		order[i], waits[i] = i, f.random.ExpFloat64()
		if weights != nil {
			waits[i] /= weights[i]
		}
	}
	slices.SortFunc(order, func(a, b int) int { return cmp.Compare(waits[a], waits[b]) })
	for _, i := range order {
		a := attempt{inference: f, from: from, step: &steps[i], known: maps.Clone(from.values)}
		if next := a.choose(0); next != nil {
			return next
		}
	}
	return nil
}

// attempt is a random search for choices that enable one step.
type attempt struct {
	*inference
	from *sampled
	step *step
	// known has the state, and the choices so far.
	known valuation
	tries int
}

// choose makes the choices from index i on, and returns the state after the step, or nil.
func (a *attempt) choose(i int) *sampled {
	w := a.from.world
	e := logic.NewEvaluator(w.size, a.known)
	a.tries++
	if a.tries > triesMax || e.Value(a.stagesOf(a.step)[i]) != logic.True {
		return nil
	}
	if i == len(a.step.choices) {
		a.tries += successorTries
		next := a.successor(a.from, a.step, a.known)
		if a.step.action != defInit && maps.Equal(next.values, a.from.values) {
			return nil
		}
		return next
	}
	for member := range a.candidates(e, a.step.choices[i].set) {
		a.known[a.step.choices[i].key] = member
		if next := a.choose(i + 1); next != nil || a.tries > triesMax {
			return next
		}
	}
	return nil
}

// candidates yields the members of a set in a random order, or some random ones of a large set.
func (a *attempt) candidates(e *logic.Evaluator, set smt) iter.Seq[smt] {
	if !logic.IsSpace(set) {
		all := logic.Elements(e.Value(set))
		a.random.Shuffle(len(all), func(i, k int) { all[i], all[k] = all[k], all[i] })
		return slices.Values(all)
	}
	return func(yield func(smt) bool) {
		finite := logic.NewFinite(a.from.world.size, a.known)
		for range spaceDraws {
			density := a.random.Float64() // So nearly empty and nearly full subsets occur too.
			member := finite.Any(set, func(odds int) smt {
				if odds == 0 {
					return logic.Bool(a.random.Float64() < density)
				}
				return logic.Bool(a.random.IntN(odds) == 0)
			})
			if !yield(logic.Canonical(member)) {
				return
			}
		}
	}
}

// stagesOf divides the guard of a step. Stage i has the conjuncts that the first i choices decide.
// In \E a, b \in Node : ready[a] /\ ..., an a that is not ready thus saves the loop over b.
func (f *inference) stagesOf(st *step) []smt {
	if f.stages[st] == nil {
		stages := slices.Repeat([]smt{logic.True}, len(st.choices)+1)
		for _, c := range logic.Conjuncts(st.guard) {
			symbols, stage := logic.Symbols(c), 0
			for i, choice := range st.choices {
				if symbols[choice.key] {
					stage = i + 1
				}
			}
			stages[stage] = logic.And(stages[stage], c)
		}
		f.stages[st] = stages
	}
	return f.stages[st]
}

// successor returns the state after a step. known has the state before it, and the choices.
func (f *inference) successor(from *sampled, st *step, known valuation) *sampled {
	next := &sampled{
		world: from.world, values: maps.Clone(from.world.constants), label: st.action,
		isReachable: true,
	}
	if st.action != defInit {
		next.before, next.depth, next.isReachable = from, from.depth+1, from.isReachable
	}
	for _, c := range st.choices {
		next.label += ", " + c.name + " = " + logic.Format(known[c.key])
	}
	e := logic.NewEvaluator(from.world.size, known)
	for _, name := range f.variables {
		if value := st.next.values[name]; value == f.now.values[name] {
			next.values[name] = known[name]
		} else {
			next.values[name] = e.Value(value)
		}
	}
	return next
}

// describeBehaviour returns the steps that lead to a sample, and its state.
func (y *system) describeBehaviour(s *sampled) string {
	var lines []string
	for at := s; at != nil; at = at.before {
		lines = append(lines, `\*   `+at.label)
	}
	lines = append(lines, `\* With `+y.describeConstants(s.values)+", these steps lead to it:")
	slices.Reverse(lines)
	for _, name := range y.variables {
		lines = append(lines, fmt.Sprintf(`/\ %s = %s`, name, logic.Format(s.values[name])))
	}
	return strings.Join(lines, "\n") + "\n"
}
