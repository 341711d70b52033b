package prove

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/viewstamp/viewstamp/internal/tla/prove/logic"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// This file looks for proofs that succeed for the wrong reason. With Scope == N \in Nat /\ N < 0,
// the solver proves every obligation, because anything follows from a contradiction. A mistyped
// guard that disables all actions has a similar effect.
//
// There are two tests. The solver tries to derive FALSE from the hypotheses, and success fails the
// proof. The solver may miss a contradiction, so a search must also find real constants and an
// initial state that enables an action. Without those the proof is undecided.

// vacuityLimit is the limit for an attempt to derive FALSE from hypotheses.
const vacuityLimit = 100_000

// checkPremises examines what the obligations assume. Anything follows from a false axiom or from
// a Scope that cannot hold, so the proof counts only if this finds nothing.
func (y *system) checkPremises(
	ctx context.Context, solver *Solver, all []*Obligation, o Options, r *Result,
) error {
	if err := y.findVacuity(ctx, solver, all, o, r); err != nil {
		return err
	}
	if r.Contradiction != "" { // A false axiom could only explain it, which is worth little work.
		o.Size = min(o.Size, smallSize)
	}
	for _, x := range y.listed(defAxioms) {
		if err := y.testAxiom(ctx, solver, x, o.Size, r); err != nil || len(r.Open) > 0 {
			return err
		}
	}
	if r.Contradiction != "" {
		return nil
	}
	if err := y.findWitness(ctx, solver, o.Size, r); err != nil || r.Doubt != "" {
		return err
	}
	for _, ob := range all {
		if ob.isSomeDue() && r.Doubt == "" {
			if err := y.findWaiting(ctx, solver, ob, o.Size, r); err != nil {
				return err
			}
		}
	}
	for _, axiom := range r.Axioms {
		r.Doubt = cmp.Or(r.Doubt, axiom.doubt())
	}
	return nil
}

// findVacuity tries to derive FALSE from the hypotheses of each step.
func (y *system) findVacuity(
	ctx context.Context, solver *Solver, all []*Obligation, o Options, r *Result,
) error {
	var attempts []*Obligation
	for _, ob := range all {
		if ob.Goal == defShapes && !ob.Defined || ob.Goal == r.Properties[0] && ob.step == nil ||
			ob.isSomeDue() {
			attempt := *ob
			attempt.given, attempt.formula, attempt.unfolded = ob.known, logic.False, nil
			attempts = append(attempts, &attempt)
		}
	}
	o.Limit, o.Dump = vacuityLimit, ""
	answers, err := solver.decide(ctx, attempts, o)
	possible := map[string]bool{}
	for i, attempt := range attempts {
		if attempt.isSomeDue() && answers[i].verdict == unsat {
			r.Contradiction = attempt.Goal + " never waits: its premise cannot hold, or implies its goal"
		}
		possible[attempt.Action] = possible[attempt.Action] || answers[i].verdict != unsat
	}
	r.Disabled = lists.Filter(y.actions, func(action string) bool { return !possible[action] })
	switch {
	case !possible[defInit]:
		r.Contradiction = "no state satisfies both Scope and Init"
	case !possible[""]:
		r.Contradiction = "Axioms contradicts Scope or the invariant"
	case len(r.Disabled) == len(y.actions):
		r.Contradiction = "no action is ever enabled; check Scope, Axioms and the guards"
	}
	return err
}

// isSomeDue selects one obligation of each theorem. Its hypotheses describe a waiting state.
func (o *Obligation) isSomeDue() bool { return o.rule != nil && o.rule.part == partSomeDue }

// findWaiting looks for a state in which a theorem has something to promise. It sets r.Doubt if it
// finds none.
func (y *system) findWaiting(
	ctx context.Context, solver *Solver, someDue *Obligation, sizeMax int, r *Result,
) error {
	q, size := y.askWhere(someDue, logic.True), 0
	for tooLarge := false; size < sizeMax && !tooLarge; {
		size++
		found, err := y.search(ctx, solver, q, bound{size: size})
		if err != nil || found.example != nil {
			return err
		}
		tooLarge = found.tooLarge
	}
	r.Doubt = fmt.Sprintf("%s may be vacuous: a search among sets of up to %s found no state that "+
		"satisfies the invariant and its premise, but not its goal; if there is one, let Scope allow "+
		"smaller constants too, or raise --size", someDue.Goal, count(size, "element"))
	return nil
}

// findWitness looks for constants in Scope and an initial state that satisfies the axioms and
// enables an action. It sets r.Doubt if it finds none.
func (y *system) findWitness(ctx context.Context, solver *Solver, sizeMax int, r *Result) error {
	axioms := logic.True
	for _, x := range y.listed(defAxioms) {
		axioms = logic.And(axioms, y.formula(x, scope{}).expr)
	}
	missing := "no constants and initial state that satisfy Scope, Init and the axioms"
	size, tooLarge := 0, false
	for size < sizeMax && !tooLarge {
		size++
		for _, initial := range y.initial {
			found, err := y.start(ctx, solver, initial, step{guard: axioms}, size)
			if err != nil {
				return err
			}
			tooLarge = tooLarge || found.tooLarge
			if found.example == nil {
				continue
			}
			missing = "no initial state that enables an action"
			for _, st := range y.steps {
				st.guard = logic.And(st.guard, axioms)
				found, err := y.start(ctx, solver, initial, st, size)
				if err != nil || found.example != nil {
					return err
				}
			}
		}
	}
	r.Doubt = fmt.Sprintf("the proof may be vacuous: a search among sets of up to %s found %s; "+
		"if there is one, let Scope allow smaller constants too", count(size, "element"), missing)
	if !tooLarge {
		r.Doubt += ", or raise --size"
	}
	return nil
}

// start looks for an initial state in Scope that satisfies the guard of a step.
func (y *system) start(
	ctx context.Context, solver *Solver, initial, st step, size int,
) (finding, error) {
	start := logic.And(y.scope.expr, initial.guard)
	q := y.ask(logic.And(start, st.guard), nil, slices.Concat(initial.choices, st.choices))
	q.state = initial.next
	found, err := y.search(ctx, solver, q, bound{size: size})
	if found.example != nil {
		if _, exact := found.example.evaluate(start, nil); !exact {
			found.example = nil
		}
	}
	return found, err
}
