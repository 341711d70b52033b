package prove

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/tla/prove/logic"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// This file has the rule that proves Safety, which is induction over the steps of a behaviour. With
// Inductive == Shapes /\ Counted, and one action Finish, the solver must prove:
//
//	Init/Shapes, Init/Counted        each initial state satisfies the conjunct
//	Finish/Shapes, Finish/Counted    it holds after a step from a state with Inductive
//	Inductive/NeverTooMany           a state with Inductive has this conjunct of Safety
//	defined/Finish, defined/Counted  their expressions have values; likewise for the others
//
// The first two lines show that Inductive holds in each reachable state, and the third that Safety
// does. The last line justifies reading each expression as its term (translate.go).
//
// A proof may state more on the way. A lemma follows from the invariant in one state, and a step
// lemma from the invariant and the guard of a step. A conjunct may also use that an earlier
// conjunct holds after the step. Each of these is proved before it may be used, so no argument is
// circular. Only an axiom is used without an obligation; axioms.go examines it.
//
// A Uses list gives the solver fewer hypotheses. That can lose a proof, but it cannot prove
// anything false.

// defined is the goal of an obligation that an action's expressions have values.
const defined = "defined"

// Obligation is one formula that the solver must prove.
type Obligation struct {
	// Goal is a conjunct of the invariant, a lemma or a property; or an action, if Defined is true.
	Goal string
	// Action is Init or the action that must keep Goal. It is empty if Goal must follow in a state,
	// and Axioms if Goal is assumed.
	Action string
	// Defined is true if the obligation is that Goal's expressions have values.
	Defined bool

	// place is the expression that an error points to.
	place *expr
	// formula is what must follow.
	formula smt
	// given has the hypotheses that the solver gets.
	given []smt
	// known has all hypotheses about the state before the step, whether or not a Uses list selects
	// them.
	known []smt
	// premises are those in known that a counterexample must satisfy: all but axioms and lemmas.
	premises []smt
	// unfolded has the Named definitions whose bodies the solver gets.
	unfolded []string
	// step is nil if the obligation is about one state.
	step *step
	// hasList reports whether a Uses list selects the hypotheses.
	hasList bool
	// variables are the unknown variables of a counterexample.
	variables []string
	// choices are its unknown choices.
	choices []choice
	// rule is not nil if Goal is a theorem.
	rule *ruleClaim
}

// Name returns Action/Goal, with "defined" for the action of a [Obligation.Defined] one. For a
// theorem, a colon and the part of the rule follow.
func (o *Obligation) Name() string {
	switch {
	case o.Defined:
		return defined + "/" + o.Goal
	case o.rule != nil:
		return cmp.Or(o.Action, defInductive) + "/" + o.Goal + ":" + o.rule.part
	}
	return cmp.Or(o.Action, defInductive) + "/" + o.Goal
}

// usesList returns the name of the definition that lists the obligation's hypotheses.
func (o *Obligation) usesList() string {
	if o.Defined {
		return o.Goal + "DefinedUses"
	}
	return o.Goal + "Uses"
}

// isTrivial reports whether the goal is among the hypotheses, as after a step that does not
// change its variables.
func (o *Obligation) isTrivial() bool {
	return logic.And(append(slices.Clone(o.given), logic.Not(o.formula))...) == logic.False ||
		slices.Contains(o.given, o.formula)
}

// script returns the solver's input. The function write is [logic.Script] or one like it.
//
// The script asserts the hypotheses and the negated goal. The answer "unsat" says that no state has
// both, so the goal follows.
func (o *Obligation) script(write func([]smt, []string) string) (text string, err error) {
	defer catch(&err)
	defer o.place.locate()
	return write(append(slices.Clone(o.given), logic.Not(o.formula)), o.unfolded), nil
}

// knowledge is what has been stated so far, in order. An obligation may use nothing else, so no
// proof is circular.
type knowledge struct {
	// order has the names of the facts, oldest first. That of a fact after a step ends in a prime.
	order []string
	// formulas has each fact by its name.
	formulas map[string]smt
}

// with returns a copy that has one more fact, so that what is proved in one step stays out of the
// others.
func (k knowledge) with(name string, formula smt) knowledge {
	k.order = append(slices.Clone(k.order), name)
	k.formulas = maps.Clone(k.formulas)
	k.formulas[name] = formula
	return k
}

// listed returns the conjuncts of a definition, which must be names of definitions.
func (y *system) listed(list string) []*expr {
	all := y.module.conjuncts(list)
	if list == defSafety {
		all = y.safety
	}
	for i, x := range all {
		if !x.isName() {
			x.refuse("each conjunct of %s must be the name of a definition", list)
		}
		if slices.ContainsFunc(all[:i], func(other *expr) bool { return other.name == x.name }) {
			x.refuse("%s lists %s twice", list, x.name)
		}
	}
	return all
}

// formula translates a predicate in the current state, or an action formula in a step.
func (y *system) formula(x *expr, s scope) value {
	defer x.locate()
	v := y.translate(x, s)
	return value{logic.And(v.expr), v.defined}
}

// obligations returns what proves Safety: Init implies Inductive, each step keeps it, it implies
// Safety, and each expression has a value wherever it is evaluated. Those of the theorems follow.
func (y *system) obligations() []*Obligation {
	inductive := y.listed(defInductive)
	if inductive[0].name != defShapes {
		inductive[0].refuse("the first conjunct of Inductive must be Shapes")
	}
	y.checkUses()
	var all []*Obligation
	known := knowledge{formulas: map[string]smt{}}
	isDefined := func(x *expr, goal string, formula smt, k knowledge) {
		o := &Obligation{Goal: goal, Defined: true, place: x, formula: logic.Prune(formula)}
		o.choices = y.choicesOf(goal)
		all = append(all, y.assume(o, k))
	}
	isDefined(inductive[0], defScope, y.scope.defined, known)
	all[0].given, all[0].known = nil, nil
	isDefined(inductive[0], defInit, logic.And(y.defined[defInit]...), known)
	for _, st := range y.initial {
		all = append(all, y.keeps(&st, known)...)
	}
	for _, list := range []string{defInductive, defAxioms, defLemmas, defSafety} {
		for _, x := range y.listed(list) {
			v := y.formula(x, scope{})
			isDefined(x, x.name, v.defined, known)
			if list == defLemmas || list == defSafety {
				all = append(all, y.assume(&Obligation{Goal: x.name, place: x, formula: v.expr}, known))
			}
			if list != defSafety {
				known = known.with(x.name, v.expr)
			}
		}
	}
	y.known = known
	for _, action := range slices.Sorted(maps.Keys(y.defined)) {
		if action != defInit {
			isDefined(y.module.definitions[defNext].body, action, logic.And(y.defined[action]...), known)
		}
	}
	for _, st := range y.steps {
		all = append(all, y.keeps(&st, known)...)
	}
	for _, t := range y.theorems {
		all = append(all, y.eventually(t, known)...)
	}
	return all
}

// choicesOf returns the choices of all steps of an action. It returns nil if two with one key
// differ in their types, because a search cannot tell those apart.
func (y *system) choicesOf(action string) (all []choice) {
	for _, st := range slices.Concat(y.initial, y.steps) {
		if st.action == action {
			all = append(all, st.choices...)
		}
	}
	all = lists.Distinct(all, func(c choice) smt { return c.symbol })
	if len(lists.Distinct(all, func(c choice) string { return c.key })) < len(all) {
		return nil
	}
	return all
}

// keeps returns the obligations that the invariant holds after a step.
func (y *system) keeps(st *step, known knowledge) (all []*Obligation) {
	add := func(x *expr, formula smt) {
		o := &Obligation{Goal: x.name, Action: st.action, place: x, formula: formula, step: st}
		all = append(all, y.assume(o, known))
	}
	if st.action != defInit {
		for _, x := range y.listed(defStepLemmas) {
			v := y.formula(x, scope{next: st.next})
			add(x, logic.And(v.defined, v.expr))
			known = known.with(x.name, v.expr)
		}
	}
	for _, x := range y.listed(defInductive) {
		after := y.formula(x, scope{next: st.next, primed: true}).expr
		add(x, after)
		known = known.with(x.name+"'", after)
	}
	return all
}

// assume gives an obligation its hypotheses. They are Scope, the step's guard, Shapes, the goal
// before the step, and the definitions that GoalUses and GoalUsesInAction list. Without such a
// list they are all that is known of the state before the step.
func (y *system) assume(o *Obligation, known knowledge) *Obligation {
	o.given = []smt{y.scope.expr}
	if o.step != nil {
		o.given, o.choices = append(o.given, o.step.guard), o.step.choices
	}
	o.known, o.premises = slices.Clone(o.given), slices.Clone(o.given)
	inductive := lists.Map(y.listed(defInductive), func(x *expr) string { return x.name })
	if o.Action != defInit && len(known.order) > 0 {
		o.variables = y.variables
	}
	list := o.usesList()
	listed := slices.Concat(y.module.conjuncts(list), y.module.conjuncts(list+"In"+o.Action))
	o.hasList = y.module.definitions[list] != nil
	if o.Defined && y.module.definitions[defDefinedUses] != nil {
		o.hasList, listed = true, append(listed, y.sharedUses(known)...)
	}
	wanted := []string{defShapes, o.Goal}
	for _, x := range listed {
		name := y.used(x)
		switch {
		case x.kind == kindString:
			o.unfolded = append(o.unfolded, name)
		case name == defInductive:
			wanted = append(wanted, inductive...)
		case known.formulas[name] == nil && o.Action != defInit:
			x.refuse("%s cannot use %s, which is not stated before it", o.Goal, name)
		}
		wanted = append(wanted, name)
	}
	if o.Action == defInit {
		o.unfolded = y.named
	}
	for _, name := range known.order {
		before := !strings.HasSuffix(name, "'")
		if before {
			o.known = append(o.known, known.formulas[name])
		}
		if slices.Contains(inductive, name) {
			o.premises = append(o.premises, known.formulas[name])
		}
		if slices.Contains(wanted, name) || before && !o.hasList {
			o.given = append(o.given, known.formulas[name])
		}
	}
	return o
}

// sharedUses returns the conjuncts of DefinedUses, without the facts that are not stated yet.
func (y *system) sharedUses(known knowledge) []*expr {
	return lists.Filter(y.module.conjuncts(defDefinedUses), func(x *expr) bool {
		return x.kind == kindString || known.formulas[y.used(x)] != nil
	})
}

// used returns the name that a conjunct of a Uses list has in [knowledge].
func (y *system) used(x *expr) string {
	switch {
	case x.kind == kindString && slices.Contains(y.named, x.name), x.kind == kindDefined:
		return x.name
	case x.is("'") && x.args[0].kind == kindDefined:
		return x.args[0].name + "'"
	}
	x.refuse("expected the name of a definition, or a string that Named lists")
	return ""
}

// checkUses refuses a list that no obligation would read, such as one with a misspelt name.
func (y *system) checkUses() {
	actions := slices.Clone(y.actions)
	for _, t := range y.theorems {
		actions = append(actions, y.hints(t.place.name, hintDue)...)
	}
	for _, name := range slices.Sorted(maps.Keys(y.module.definitions)) {
		goal, action, isList := strings.Cut(name, "UsesIn")
		if isList && y.module.definitions[goal] != nil && !slices.Contains(actions, action) {
			y.module.definitions[name].body.refuse("%s: Next has no action %s", name, action)
		}
	}
}
