package prove

import (
	"maps"
	"slices"
	"strconv"

	"github.com/viewstamp/viewstamp/internal/tla/prove/logic"
)

// This file splits Init and Next into steps. A step has a guard, and a term for the next value of
// each variable. For example, this action has two steps:
//
//	Send(n) == \E m \in Msgs : \/ up[n] /\ net' = net \cup {m}
//	                           \/ UNCHANGED net
//
//	guard: m \in Msgs /\ up[n]    net: net \cup {m}
//	guard: m \in Msgs             net: net
//
// Each rule replaces a formula by an equivalent one, so the steps together allow exactly what the
// action allows:
//
//   - A \/ B has the steps of both. IF c THEN A ELSE B is (c /\ A) \/ (~c /\ B), and CASE is a
//     chain of those.
//   - A /\ B continues each step of A with B, because /\ distributes over \/.
//   - \E m \in S : A makes m an unknown constant, and adds m \in S to the guard. An obligation
//     holds for all values of its constants, and so covers every choice.
//   - The first x' = e assigns x, and x' \in S assigns it a choice from S. Once x has a value, such
//     a formula is a guard.
//   - A formula that assigns nothing is a guard.
//
// Any other form is refused, such as \A n \in Nodes : x'[n] = 0.

// step is one way to take an action: one disjunct of it, with a constant for each \E.
type step struct {
	// action names the definition that Next calls, or is Init.
	action string
	// call is the call of that action. It is nil for Init, and for a step that Next spells out itself.
	call *expr
	// scope is that of call.
	scope scope
	// choices has one entry for each \E on the way to the step.
	choices []choice
	// guard is the condition under which the step can be taken. It includes that each choice is in its
	// set.
	guard smt
	// next has the term of each variable after the step.
	next *state
}

// choice is a bound variable that has become an unknown.
type choice struct {
	// name is the bound variable's text, for counterexamples. key is the name of its symbol.
	name, key string
	// symbol is the unknown, and set is what it ranges over.
	symbol, set smt
}

// splitter splits Init or Next into steps. It reads from left to right, as TLC does.
type splitter struct {
	*translator
	// initial is set for Init, where x = e assigns x without a prime.
	initial bool
	// quantified makes each choice a variable instead of a symbol. The caller must bind it.
	quantified bool
	// witnesses has values for some choices, by the names of their bound variables.
	witnesses map[string]smt
	// actions has the name of each action, even if the scope disables it.
	actions []string
	// entered has the actions, and the definitions through which Next chooses among them.
	entered map[string]*definition
	// defined has, for each action, the formulas which say that its expressions are defined.
	defined map[string][]smt
}

func (t *translator) newSplitter() *splitter {
	return &splitter{translator: t, entered: map[string]*definition{}, defined: map[string][]smt{}}
}

// newStep returns a step that has no guard and has assigned nothing yet.
func newStep(action string) step {
	return step{action: action, guard: logic.True, next: &state{map[string]smt{}}}
}

// require records that an expression must have a value whenever the guard so far holds. In i \in
// DOMAIN f /\ x' = f[i], the first conjunct thus protects the second.
func (p *splitter) require(st step, defined smt) {
	fails := logic.And(st.guard, logic.Not(defined))
	if p.quantified {
		fails = forSome(st.choices, fails)
	}
	p.defined[st.action] = append(p.defined[st.action], logic.Not(fails))
}

// value translates an expression within a step, and requires that it has a value there.
func (p *splitter) value(x *expr, s scope, st step) smt {
	s.next, s.primed = st.next, p.initial
	v := p.translate(x, s)
	p.require(st, v.defined)
	return v.expr
}

// given returns the step with a further guard, or no step if that cannot hold.
func given(st step, guard smt) []step {
	st.guard = logic.And(st.guard, guard)
	if st.guard == logic.False {
		return nil
	}
	return []step{st}
}

// each continues each of some steps with the formula x.
func (p *splitter) each(steps []step, x *expr, s scope) (after []step) {
	for _, st := range steps {
		after = append(after, p.split(x, s, st)...)
	}
	return after
}

// split returns the ways in which a step can go on so that it satisfies the formula x.
func (p *splitter) split(x *expr, s scope, st step) []step {
	defer x.locate()
	if name := p.assigned(x, s, st); name != "" {
		to := p.value(x.args[1], s, st)
		if x.is("=") {
			return []step{p.assign(st, name, to)}
		}
		steps, member := p.choose(st, name, to)
		for i := range steps {
			steps[i] = p.assign(steps[i], name, member)
		}
		return steps
	}
	if !x.isConjunction() && !p.assigns(x, s, st, nil) {
		return given(st, p.value(x, s, st))
	}
	if body, inner := p.open(x, s); body != nil {
		return p.split(body, inner, p.enter(x, s, st))
	}
	return p.splitBuiltIn(x, s, st)
}

// open is [translator.unfold] for a part of an action that assigns variables.
func (p *splitter) open(x *expr, s scope) (*expr, scope) {
	if d := p.callee(x, s); d != nil && d.recursive {
		x.refuse("%s is recursive and assigns variables, which the prover cannot follow; "+
			"use \\E or a function instead", d.name)
	}
	return p.unfold(x, s)
}

// enter names the step after the first definition that is more than a choice among others.
func (p *splitter) enter(x *expr, s scope, st step) step {
	if st.call != nil || x.kind != kindDefined || p.initial {
		return st
	}
	body := x.def.body
	for body.is("$BoundedExists") {
		body = body.args[0]
	}
	st.action = x.name
	p.entered[x.name] = x.def
	if !body.isDisjunction() || !offersActions(body) {
		st.call, st.scope = x, s
		if !slices.Contains(p.actions, x.name) {
			p.actions = append(p.actions, x.name)
		}
	}
	return st
}

// offersActions reports whether x only chooses among calls of definitions.
func offersActions(x *expr) bool {
	if x.isDisjunction() || x.is("$BoundedExists") {
		return !slices.ContainsFunc(x.args, func(arg *expr) bool { return !offersActions(arg) })
	}
	return x.kind == kindDefined
}

// splitBuiltIn has the rules for the operators that may contain assignments.
func (p *splitter) splitBuiltIn(x *expr, s scope, st step) (steps []step) {
	switch {
	case x.isConjunction():
		steps = []step{st}
		for _, arg := range x.args {
			steps = p.each(steps, arg, s)
		}
	case x.isDisjunction():
		for _, arg := range x.args {
			steps = append(steps, p.split(arg, s, st)...)
		}
	case x.is("$IfThenElse"):
		c := p.value(x.args[0], s, st)
		steps = slices.Concat(
			p.each(given(st, c), x.args[1], s), p.each(given(st, logic.Not(c)), x.args[2], s))
	case x.is("$Case"):
		steps = p.cases(x, x.args, s, st)
	case x.is("$BoundedExists"):
		for _, b := range x.bindings {
			chosen, member := p.choose(st, b.name, p.value(b.to, s, st))
			if len(chosen) == 0 {
				return nil
			}
			st, s = chosen[0], s.bindMember(b, member)
		}
		steps = p.split(x.args[0], s, st)
	case x.is("UNCHANGED") && !p.initial:
		steps = p.unchanged(x.args[0], s, st)
	default:
		x.refuse("cannot tell what this assigns; use x' = e, x' \\in S or UNCHANGED, " +
			"combined by /\\, \\/, \\E, IF and CASE")
	}
	return steps
}

// cases takes the first arm that applies, as TLC does.
func (p *splitter) cases(x *expr, arms []*expr, s scope, st step) []step {
	if len(arms) == 0 {
		p.require(st, p.needs(x, logic.False))
		return nil
	}
	test, then := arms[0].args[0], arms[0].args[1]
	if test.isOther() {
		return p.split(then, s, st)
	}
	c := p.value(test, s, st)
	steps := p.each(given(st, c), then, s)
	for _, rest := range given(st, logic.Not(c)) {
		steps = append(steps, p.cases(x, arms[1:], s, rest)...)
	}
	return steps
}

// choose adds a constant for a member of the set to the step.
func (p *splitter) choose(st step, name string, set smt) ([]step, smt) {
	if logic.IsUntyped(set) {
		return nil, nil
	}
	logic.RequireFiniteMembers(set)
	p.unbounded = p.unbounded || p.quantified && !logic.IsFinite(set)
	if witness := p.witnesses[name]; witness != nil {
		return given(st, logic.Member(witness, set)), witness
	}
	key := name + " " + strconv.Itoa(len(st.choices))
	if st.action == defInit { // A witness has the choices of Init and of a step at once.
		key += " " + defInit
	}
	member := logic.Symbol(key, logic.ElementSort(set))
	if p.quantified {
		member = logic.Variable(logic.ElementSort(set))
	}
	st.choices = append(slices.Clone(st.choices), choice{name, key, member, set})
	return given(st, logic.Member(member, set)), member
}

// assign returns the step with a next value for a variable. The value must have the variable's
// type, and only finite sets, so that the unknown current state can stand for it at the next step.
func (p *splitter) assign(st step, name string, to smt) step {
	st.next = &state{maps.Clone(st.next.values)}
	st.next.values[name] = logic.Stored(to, p.shapes[name])
	return st
}

// unchanged reads UNCHANGED <<a, b>> as a' = a /\ b' = b.
func (p *splitter) unchanged(x *expr, s scope, st step) []step {
	if body, inner := p.open(x, s); body != nil {
		return p.unchanged(body, inner, st)
	}
	name := p.variable(x, s)
	switch {
	case name != "" && st.next.values[name] == nil:
		return []step{p.assign(st, name, p.now.values[name])}
	case name != "":
		return given(st, logic.Equal(st.next.values[name], p.now.values[name]))
	case !x.is("$Tuple"):
		x.refuse("UNCHANGED needs a variable or a tuple of variables")
	}
	steps := []step{st}
	for _, arg := range x.args {
		if len(steps) > 0 {
			steps = p.unchanged(arg, s, steps[0])
		}
	}
	return steps
}

// argument returns what x stands for, if it is a parameter or an INSTANCE replaces it, and else x.
func (p *splitter) argument(x *expr, s scope) (*expr, scope) {
	for x.kind == kindParameter || x.kind == kindDeclared {
		body, inner := p.unfold(x, s)
		if body == nil || len(x.args) > 0 {
			break
		}
		x, s = body, inner
	}
	return x, s
}

// variable returns the variable that x stands for, or "".
func (p *splitter) variable(x *expr, s scope) string {
	x, _ = p.argument(x, s)
	if !p.module.isVariable(x) {
		return ""
	}
	return x.name
}

// assigned returns the variable to which x gives its next value, or "".
func (p *splitter) assigned(x *expr, s scope, st step) string {
	if !x.is("=", `\in`) {
		return ""
	}
	left, s := p.argument(x.args[0], s)
	if !p.initial {
		if !left.is("'") {
			return ""
		}
		left = left.args[0]
	}
	if name := p.variable(left, s); st.next.values[name] == nil {
		return name
	}
	return ""
}

// assigns reports whether x may contain an assignment. If it errs, the translation refuses x.
func (p *splitter) assigns(x *expr, s scope, st step, calls []*definition) bool {
	if x.is("UNCHANGED") || p.assigned(x, s, st) != "" {
		return true
	}
	if d := p.callee(x, s); d != nil && d.recursive {
		if slices.Contains(calls, d) {
			return false
		}
		calls = append(calls, d)
	}
	if body, inner := p.unfold(x, s); body != nil {
		return p.assigns(body, inner, st, calls)
	}
	if x.isConjunction() || x.isDisjunction() ||
		x.is("$IfThenElse", "$Case", "$Pair", "$BoundedExists") {
		return slices.ContainsFunc(x.args, func(arg *expr) bool { return p.assigns(arg, s, st, calls) })
	}
	return false
}
