package prove

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/viewstamp/viewstamp/internal/tla/prove/logic"
	"github.com/viewstamp/viewstamp/internal/tla/tlc"
	"github.com/viewstamp/viewstamp/internal/tla/tlcdefects"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// This file shows that a liveness theorem promises something. "Each waiting client is served" holds
// trivially if a mistake in a guard lets no client ever wait.
//
// A theorem Assumptions => P ~> Q is true, and worthless, if no behaviour satisfies the assumptions
// and reaches P. So a pass needs such a behaviour. There are two ways to get one.
//
// The first is a reachable state with P, and a proof that any finite behaviour can go on so that it
// satisfies the assumptions. That holds if each step of a fair action is a step of Next, and is no
// step of an action that stops. A scheduler can then give the fair actions their turns, and take no
// other step. This is Abadi and Lamport's machine closure. It also serves a system whose fair
// behaviours never repeat a state, of which TLC cannot find any.
//
// The second is TLC's counterexample to the theorem with FALSE in the place of Q.

// premise is the P of a theorem, with a symbol for each variable that the theorem binds.
type premise struct {
	*theorem
	// formula is P in the current state.
	formula smt
}

// premises returns the premise of each theorem. That of <>Q is TRUE.
func (y *system) premises() []premise {
	return lists.Map(y.theorems, func(t *theorem) premise {
		if t.premise == nil {
			return premise{t, logic.True}
		}
		return premise{t, y.formula(t.premise, t.scope).expr}
	})
}

// holdsIn reports whether a state satisfies the premise for some values of the bound variables.
func (p premise) holdsIn(state valuation) bool {
	var tooLarge error // The state then does not count.
	defer logic.Catch(&tooLarge)
	known := maps.Clone(state)
	var holds func(bound []choice) bool
	holds = func(bound []choice) bool {
		if len(bound) == 0 {
			return known.evaluator().Expand(p.formula) == logic.True
		}
		return slices.ContainsFunc(known.evaluator().Members(bound[0].set), func(member smt) bool {
			known[bound[0].key] = member
			return holds(bound[1:])
		})
	}
	return holds(p.bound)
}

// machineClosure returns the obligations under which each finite behaviour can go on so that it
// satisfies the assumptions of a theorem.
func (y *system) machineClosure(t *theorem) []*Obligation {
	r := &rule{system: y, theorem: t, name: t.place.name, known: y.known}
	for _, a := range y.assumptionsOf(t, symbolFor("fair")) {
		if a.stops {
			continue
		}
		for _, st := range y.newSplitter().split(a.action.expr, a.action.scope, newStep(a.name)) {
			y.requireComplete(a.action.expr, "the fair action "+a.name, st)
			st.action = a.name
			if !y.hasHint(t, hintDue+a.name) { // Otherwise the rule has shown it.
				r.add(logic.True, y.isStepOfNext(st, slices.Concat(t.bound, a.bound)), &st, ruleClaim{
					part: partInNext, bound: a.bound, holds: "each step of " + a.name + " is one of Next",
				})
			}
			r.addNotStopped(a, st)
		}
	}
	return r.all
}

// addNotStopped states that a step of a fair action changes nothing, or is no step that stops.
func (r *rule) addNotStopped(fair assumption, st step) {
	for _, a := range r.assumptionsOf(r.theorem, variableFor) {
		if !a.stops {
			continue
		}
		p, stopped := r.newSplitter(), logic.False
		p.quantified = true
		for _, other := range p.split(a.action.expr, a.action.scope, newStep(a.name)) {
			same := logic.And(other.guard, r.sameState(st.next, other.next))
			stopped = logic.Or(stopped, forSome(slices.Concat(a.bound, other.choices), same))
		}
		r.add(logic.True, logic.Implies(stopped, r.sameState(st.next, r.now)), &st, ruleClaim{
			part: partInNext, bound: fair.bound,
			holds: "the fair action " + fair.name + " has no step of " + a.name + ", which stops",
		})
	}
}

// accountForVacuity looks for a behaviour that gives each theorem something to promise. reached has
// the theorems whose premises hold in a state that a search has reached. If tools is nil, TLC must
// not run.
func (a auditor) accountForVacuity(
	ctx context.Context, tools *tlc.Tools, instances []*harness, reached map[*theorem]bool,
) error {
	for _, t := range a.theorems {
		part := a.ledger.Enter("the reachability of the premise of", t.place.name, "")
		obstacle, err := a.attempt(ctx, func() []*Obligation { return a.machineClosure(t) })
		isFound := obstacle == "" && reached[t]
		for i := 0; err == nil && tools != nil && !isFound && i < len(instances); i++ {
			isFound, err = instances[i].findBehaviour(ctx, tools, t, obstacle == "")
		}
		switch {
		case err != nil:
			return err
		case isFound:
			part.Check()
		case obstacle == "":
			part.Leave("the theorem may be vacuous, because no state that was reached on a small instance " +
				"satisfies its premise; correct the premise, or raise --confirm")
		default:
			part.Leave("the theorem may be vacuous, because TLC found no behaviour that satisfies its " +
				"assumptions and its premise, and " + obstacle + "; correct them, or raise --confirm")
		}
	}
	return nil
}

// findBehaviour reports whether TLC finds a behaviour that reaches the premise of a theorem. Unless
// isClosed is set, the behaviour must also satisfy the assumptions.
func (h *harness) findBehaviour(
	ctx context.Context, tools *tlc.Tools, t *theorem, isClosed bool,
) (isFound bool, _ error) {
	var beyond error // TLC cannot be given this instance.
	defer logic.Catch(&beyond)
	edits := []edit{{t.goal, "(ENABLED FALSE)"}} // TLC mishandles a constant in a temporal formula.
	for _, x := range t.assumptions {
		if isClosed {
			edits = append(edits, edit{x.expr, "(~ENABLED FALSE)"})
		}
	}
	job := h.job([]string{"SPECIFICATION ViewstampSpec", "PROPERTY " + t.place.name})
	if !applyEdits(job.Files, edits) {
		return false, nil
	}
	bounded, cancel := context.WithTimeout(ctx, h.searchTime()+graceTime)
	defer cancel()
	outcome, err := tools.Check(bounded, withoutAlwaysNext(job))
	_, isFailure := errors.AsType[*tlc.RunError](err)
	if ctx.Err() == nil && (isFailure || bounded.Err() != nil) {
		return false, nil
	} else if err != nil {
		return false, err
	}
	isSuspect := tlcdefects.Has(outcome.Version) && h.rangesOverNothing()
	return outcome.Status == tlc.Violated && !isSuspect, nil
}
