package prove

import (
	"slices"

	"github.com/viewstamp/viewstamp/internal/tla/prove/logic"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// This file proves that something good eventually happens. Take a counter that a fair action Tick
// lowers:
//
//	Stops        == Spec => count > 0 ~> count = 0
//	StopsRank    == count
//	StopsDueTick == TRUE
//
// No step may raise the count, and Tick must stay enabled and lower it. A positive number cannot
// fall forever, so the count reaches 0.

// The general rule proves a theorem T of the form Assumptions => P ~> Q.
//
// The proof module gives a rank TRank and, for some fair actions F, a predicate TDueF. It may give
// a predicate TWhile, which is P by default. A state is waiting if it satisfies the invariant,
// TWhile and ~Q. The parts of the rule are the constants below.
//
// Suppose that a fair behaviour reaches P and never Q. Then it waits forever (starts, stays). Once
// the actions that are assumed to stop have stopped, its rank never rises (rank), so from some
// state on the rank is constant. In that state an action is due (some-due), and it stays due (due).
// It is enabled forever (enabled) and each of its steps changes the state (lowers), so fairness
// has it taken. That step lowers the rank, which is a contradiction.
//
// The argument does not need in-next. Without it, fairness could demand a step that Next forbids,
// and the theorem would hold only because no behaviour is fair.
//
// This is Lamport's rule WF1 with a well-founded order. Finite sets and pointwise functions as
// ranks let a proof avoid counting, which the solver cannot do.
const (
	partStarts  = "starts"   // P implies TWhile or Q.
	partStays   = "stays"    // A step from a waiting state leads to TWhile or Q.
	partRank    = "rank"     // A step between waiting states does not raise the rank.
	partSomeDue = "some-due" // In a waiting state, some fair action is due.
	partEnabled = "enabled"  // An action that is due is enabled.
	partLowers  = "lowers"   // Its step between waiting states lowers the rank.
	partDue     = "due-"     // It stays due in each such step that does not lower the rank.
	partInNext  = "in-next"  // Each step of a fair action is a step of Next.
)

// ruleClaim is what an obligation of a theorem has besides the usual fields.
type ruleClaim struct {
	// part is one of the constants above. It is empty if the claim is that expressions have values.
	part string
	// holds and fails say in words that the claim is true, and that it is false.
	holds, fails string
	// bound has the variables that the theorem and the fair action bind.
	bound []choice
	// rank is the rank in a waiting state, or nil if the obligation is about any state. rankAfter is
	// the rank after the step, or nil if it has no meaning there.
	rank, rankAfter smt
}

// effect is what a step from a waiting state does.
type effect struct {
	*step
	// stays says that TWhile or Q holds after the step.
	stays smt
	// waits says that the state after the step is waiting too.
	waits smt
	// rank is the rank after the step. For kept and lowered see [logic.Compare].
	rank, kept, lowered smt
}

// rule collects the obligations of one theorem.
type rule struct {
	*system
	// theorem is what the rule proves.
	theorem *theorem
	// name is the theorem's name, which begins the names of its hints.
	name string
	// known has the invariant, the axioms and the lemmas.
	known knowledge

	// while is TWhile, goal is Q, and rank is TRank.
	while, goal, rank scoped
	// waiting says that the current state is waiting.
	waiting smt
	// effects has those of the steps of Next. Their field waits excludes the steps that stop.
	effects []effect
	// all has the obligations so far.
	all []*Obligation
}

// eventually returns the obligations of a theorem.
func (y *system) eventually(t *theorem, known knowledge) []*Obligation {
	defer t.place.locate()
	r := &rule{system: y, theorem: t, name: t.place.name, known: known}
	r.readHints()
	for _, st := range y.steps {
		e := r.effectOf(st)
		r.add(r.waiting, e.stays, e.step, ruleClaim{
			part:  partStays,
			holds: st.action + " keeps " + r.name + " waiting or reaches its goal",
			fails: st.action + " leaves " + r.waitsIn() + " without reaching the goal",
		})
		e.waits = logic.And(e.waits, logic.Not(r.isStopped(st)))
		r.add(logic.And(r.waiting, e.waits), e.kept, e.step, ruleClaim{
			part: partRank, rankAfter: e.rank,
			holds: st.action + " never raises " + r.name + hintRank,
			fails: st.action + " raises " + r.name + hintRank,
		})
		r.effects = append(r.effects, e)
	}
	someDue := logic.False
	quantified := y.assumptionsOf(t, variableFor)
	for i, a := range y.assumptionsOf(t, symbolFor("fair")) {
		if !a.stops && y.hasHint(t, hintDue+a.name) {
			r.addFair(a)
			someDue = logic.Or(someDue, forSome(quantified[i].bound, r.before(r.due(quantified[i])).expr))
		}
	}
	r.add(r.waiting, someDue, nil, ruleClaim{
		part:  partSomeDue,
		holds: "some fair action is due while " + r.name + " waits",
		fails: "no fair action is due while " + r.name + " waits",
	})
	return r.all
}

// readHints finds the waiting states and the rank, and adds the obligations about P.
func (r *rule) readHints() {
	t := r.theorem
	always := &expr{kind: kindBuiltIn, name: "TRUE", where: t.place.where}
	r.while, r.goal = scoped{always, t.scope}, scoped{t.goal, t.scope}
	if t.premise != nil {
		r.while.expr = t.premise
	}
	premise := r.before(r.while)
	if r.hasHint(t, hintWhile) {
		r.while = r.hint(t, hintWhile, t.bound)
	}
	r.rank = r.hint(t, hintRank, t.bound)
	while, goal, rank := r.before(r.while), r.before(r.goal), r.translate(r.rank.expr, r.rank.scope)
	for _, term := range []smt{premise.expr, while.expr, goal.expr, rank.expr} {
		if r.reads(term, r.history) {
			t.place.refuse("%s, %[1]s%s and %[1]s%[3]s cannot read a history variable",
				r.name, hintWhile, hintRank)
		}
	}
	r.waiting = logic.And(while.expr, logic.Not(goal.expr))
	r.addDefined("", nil, logic.And(
		premise.defined, while.defined, goal.defined, logic.Implies(r.waiting, rank.defined)))
	r.add(logic.True, logic.Implies(premise.expr, logic.Or(while.expr, goal.expr)), nil, ruleClaim{
		part:  partStarts,
		holds: "the premise of " + r.name + " implies " + r.name + hintWhile + " or the goal",
		fails: "the premise of " + r.name + " implies neither " + r.name + hintWhile + " nor the goal",
	})
}

// waitsIn names the predicate that must hold until the goal does.
func (r *rule) waitsIn() string {
	if r.hasHint(r.theorem, hintWhile) {
		return r.name + hintWhile
	}
	return "the premise of " + r.name
}

// before translates a predicate in the current state.
func (r *rule) before(x scoped) value { return r.formula(x.expr, x.scope) }

// after translates an expression in the state after a step.
func (r *rule) after(x scoped, st *step) smt {
	x.scope.next, x.scope.primed = st.next, true
	return r.translate(x.expr, x.scope).expr
}

// due returns the predicate TDueF of a fair action F.
func (r *rule) due(a assumption) scoped {
	return r.hint(r.theorem, hintDue+a.name, slices.Concat(r.theorem.bound, a.bound))
}

// effectOf translates the goal, TWhile and the rank in the state after a step. If the step leaves
// the term of TWhile as it is, a waiting state keeps it without a proof.
func (r *rule) effectOf(st step) effect {
	defer r.rank.locate()
	while, goal := r.after(r.while, &st), r.after(r.goal, &st)
	e := effect{step: &st, stays: logic.Or(while, goal), waits: logic.And(while, logic.Not(goal))}
	if while == r.before(r.while).expr {
		e.stays = logic.True
	}
	e.rank = r.after(r.rank, &st)
	e.kept, e.lowered = logic.Compare(r.translate(r.rank.expr, r.rank.scope).expr, e.rank)
	return e
}

// isStopped says that a step of Next is one of those that the theorem assumes to stop.
func (r *rule) isStopped(st step) smt {
	stopped := logic.False
	for _, a := range r.assumptionsOf(r.theorem, variableFor) {
		if !a.stops || st.call == nil || st.call.def != a.action.def || st.scope.instance != nil {
			continue
		}
		same := logic.True
		for i, arg := range a.action.args {
			ours, theirs := r.translate(arg, a.action.scope), r.translate(st.call.args[i], st.scope)
			same = logic.And(same, ours.defined, logic.Equal(ours.expr, theirs.expr))
		}
		for _, c := range a.bound { // Infinitely many actions may each stop, and yet never all.
			logic.RequireFinite(c.set)
		}
		stopped = logic.Or(stopped, forSome(a.bound, same))
	}
	return stopped
}

// addFair adds the obligations of one fair action.
func (r *rule) addFair(a assumption) {
	hint := r.due(a)
	due, p := r.before(hint), r.newSplitter()
	steps := p.split(a.action.expr, a.action.scope, newStep(a.name))
	r.addDefined(a.name, a.bound, logic.And(logic.Implies(r.waiting, due.defined), p.allDefined()))
	isDue := logic.And(r.waiting, due.expr)
	r.addFor(a.name, isDue, r.enabled(a.action.expr, a.action.scope, r.witnesses(a)).expr, nil,
		ruleClaim{
			part: partEnabled, bound: a.bound,
			holds: a.name + " is enabled whenever it is due for " + r.name,
			fails: a.name + " is due for " + r.name + ", but not enabled",
		})
	for _, st := range steps {
		r.requireComplete(a.action.expr, "the fair action "+a.name, st)
		st.action = a.name
		r.add(logic.True, r.isStepOfNext(st, slices.Concat(r.theorem.bound, a.bound)), &st, ruleClaim{
			part: partInNext, bound: a.bound,
			holds: "each step of " + a.name + " is a step of Next",
			fails: "the fair action " + a.name + " has a step that Next lacks",
		})
		e := r.effectOf(st)
		r.add(logic.And(isDue, e.waits), e.lowered, e.step, ruleClaim{
			part: partLowers, bound: a.bound, rankAfter: e.rank,
			holds: a.name + " lowers " + r.name + hintRank + " when it is due",
			fails: a.name + " is due, but does not lower " + r.name + hintRank,
		})
	}
	for _, e := range r.effects {
		if later := r.after(hint, e.step); later != due.expr {
			r.add(logic.And(isDue, e.waits), logic.Or(later, e.lowered), e.step, ruleClaim{
				part: partDue + a.name, bound: a.bound, rankAfter: e.rank,
				holds: e.action + " leaves " + a.name + " due or lowers " + r.name + hintRank,
				fails: a.name + " is no longer due after " + e.action + ", which does not lower " +
					r.name + hintRank,
			})
		}
	}
}

// requireComplete refuses a step that leaves a variable of the specification open.
func (y *system) requireComplete(place *expr, action string, st step) {
	for _, name := range y.ownVariables() {
		if st.next.values[name] == nil {
			place.refuse("%s gives %s no value", action, name)
		}
	}
}

// witnesses reads TWitnessF, a record with values for some variables that F binds with \E.
func (r *rule) witnesses(a assumption) map[string]smt {
	found := map[string]smt{}
	if !r.hasHint(r.theorem, hintWitness+a.name) {
		return found
	}
	x := r.hint(r.theorem, hintWitness+a.name, slices.Concat(r.theorem.bound, a.bound))
	if !x.is("$RcdConstructor") {
		x.refuse("a witness must be a record, like [k |-> 1]")
	}
	for _, pair := range x.args { // Any value will do, so it need not be defined.
		found[pair.args[0].name] = r.translate(pair.args[1], x.scope).expr
	}
	return found
}

// add states that a formula follows from given, in a step or, if st is nil, in a state.
func (r *rule) add(given, formula smt, st *step, claim ruleClaim) {
	action := ""
	if st != nil {
		action = st.action
	}
	r.addFor(action, given, formula, st, claim)
}

// addDefined states that the expressions of the theorem, or of one fair action, have values.
func (r *rule) addDefined(action string, bound []choice, formula smt) {
	r.addFor(action, logic.True, logic.Prune(formula), nil, ruleClaim{bound: bound})
}

// addFor makes an obligation of the theorem. Its hypotheses are those of a safety obligation,
// given, and that each bound variable is in its set.
func (r *rule) addFor(action string, given, formula smt, st *step, claim ruleClaim) {
	claim.bound = slices.Concat(r.theorem.bound, claim.bound)
	if given != logic.True {
		claim.rank = r.translate(r.rank.expr, r.rank.scope).expr
	}
	o := r.assume(&Obligation{
		Goal: r.name, Action: action, Defined: claim.part == "",
		place: r.theorem.place, formula: formula, step: st, rule: &claim,
	}, r.known)
	inSets := lists.Map(claim.bound, func(c choice) smt { return logic.Member(c.symbol, c.set) })
	given = logic.And(append(inSets, given)...)
	o.given, o.known = append(o.given, given), append(o.known, given)
	o.premises = append(o.premises, given)
	o.choices = slices.Concat(claim.bound, o.choices)
	r.all = append(r.all, o)
}
