package prove

import (
	"context"
	"maps"
	"slices"
	"strconv"

	"github.com/viewstamp/viewstamp/internal/tla/prove/logic"
)

// Inference asks hundreds of times for a step that breaks a conjunct. The prover's own search
// (search.go) leaves the constants unknown, which makes each such question slow. Here the constants
// are those of one world. A set of nodes is then three truth values, one for each node, and one
// small SAT problem covers all actions.

// unknownState is an arbitrary state of a world, together with each step from it.
type unknownState struct {
	// values has an explicit value with unknown parts for each variable.
	values []smt
	// finite expands formulas in this state.
	finite *logic.Finite
	moves  []unknownStep
}

// unknownStep is a step from the unknown state, or a way to satisfy Init.
type unknownStep struct {
	step *step
	// choices has an explicit value with unknown parts for each choice.
	choices []smt
	guard   smt
	// after expands formulas in the state after the step.
	after *logic.Finite
}

// newUnknownState returns nil if the world is too large to be expanded.
func (y *system) newUnknownState(w *world) *unknownState {
	var tooLarge error
	defer logic.Catch(&tooLarge)
	coins := 0
	coin := func(int) smt {
		coins++
		return logic.Symbol("coin "+strconv.Itoa(coins), logic.True.Sort())
	}
	known := maps.Clone(w.constants)
	u := &unknownState{finite: logic.NewFinite(w.size, known)}
	for _, name := range y.variables {
		known[name] = u.finite.Any(y.shapes[name], coin)
		u.values = append(u.values, known[name])
	}
	for _, steps := range [][]step{y.initial, y.steps} {
		for i := range steps {
			m, during, next := unknownStep{step: &steps[i]}, maps.Clone(known), maps.Clone(w.constants)
			finite := logic.NewFinite(w.size, during)
			for _, c := range m.step.choices {
				during[c.key] = finite.Any(c.set, coin)
				m.choices = append(m.choices, during[c.key])
			}
			for _, name := range y.variables {
				next[name] = known[name]
				if value := m.step.next.values[name]; value != y.now.values[name] {
					next[name] = finite.Expand(value)
				}
			}
			m.guard = logic.And(finite.Expand(m.step.guard), finite.Bounds())
			m.after = logic.NewFinite(w.size, next)
			u.moves = append(u.moves, m)
		}
	}
	return u
}

// ask prepares the search for a move that breaks a goal. Unless it is Init, the move begins in a
// state with all premises. The search's values are the state, and then for each move whether it
// breaks the goal, and its choices. ask returns nil if the formulas are too large.
func (u *unknownState) ask(premises, goals []*conjunct) *logic.Search {
	var tooLarge error
	defer logic.Catch(&tooLarge)
	u.finite.Renew()
	var before []smt
	for _, c := range premises {
		before = append(before, u.finite.Expand(c.term))
	}
	values := slices.Clone(u.values)
	var starts, steps []smt
	for _, m := range u.moves {
		m.after.Renew()
		var broken []smt
		for _, goal := range goals {
			// Most steps leave the variables of most conjuncts alone.
			after := m.after.Expand(goal.term)
			if m.step.action == defInit || !slices.Contains(before, after) {
				broken = append(broken, logic.Not(after))
			}
		}
		breaks := logic.And(m.guard, logic.Or(broken...), m.after.Bounds())
		values = append(append(values, breaks), m.choices...)
		if m.step.action == defInit {
			starts = append(starts, breaks)
		} else {
			steps = append(steps, breaks)
		}
	}
	later := logic.And(logic.And(before...), u.finite.Bounds(), logic.Or(steps...))
	return logic.NewSearch(logic.Or(append(starts, later)...), values)
}

// counterexample returns the state after a step that breaks a goal, or nil. Its field before is the
// state with all premises from which the step leads, or nil if the step is Init.
//
// A world that is too large for the solver is given up. That is safe, like any other miss here,
// because the invariant counts only once it is proved.
func (f *inference) counterexample(
	ctx context.Context, w *world, premises, goals []*conjunct,
) (after *sampled, err error) {
	if w.unknown == nil {
		return nil, nil
	}
	f.show()
	a, search := answer{verdict: unknown}, w.unknown.ask(premises, goals)
	if search != nil {
		q := query{script: search.Script, limit: searchLimit, check: searchCheck, after: search.Request}
		a, err = f.solver.run(ctx, q)
	}
	if a.verdict == unknown {
		w.unknown = nil
	}
	if err != nil || a.verdict != sat {
		return nil, err
	}
	found, err := search.Read(a.output)
	if err != nil {
		return nil, err
	}
	before := &sampled{world: w, values: maps.Clone(w.constants)}
	for _, name := range f.variables {
		before.values[name], found = logic.Canonical(found[0]), found[1:]
	}
	for _, m := range w.unknown.moves {
		breaks, choices := found[0], found[1:1+len(m.choices)]
		found = found[1+len(m.choices):]
		if breaks != logic.True {
			continue
		}
		known := maps.Clone(before.values)
		for i, c := range m.step.choices {
			known[c.key] = logic.Canonical(choices[i])
		}
		// The solver's numbers can overflow, so its answer must be checked.
		after = f.successor(before, m.step, known)
		if logic.NewEvaluator(w.size, known).Value(m.step.guard) == logic.True &&
			!after.satisfies(goals) && (after.before == nil || before.satisfies(premises)) {
			return after, nil
		}
	}
	return nil, nil
}

func (s *sampled) satisfies(all []*conjunct) bool {
	e := logic.NewEvaluator(s.world.size, s.values)
	return !slices.ContainsFunc(all, func(c *conjunct) bool { return e.Value(c.term) != logic.True })
}
