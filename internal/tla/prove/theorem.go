package prove

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/viewstamp/viewstamp/internal/tla/prove/logic"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// This file reads the theorems that Liveness lists. liveness.go has the rule that proves them. For
// example:
//
//	Served == Spec => \A c \in Clients : Waiting(c) ~> Done(c)
//	Spec   == Init /\ [][Next]_vars /\ \A c \in Clients : WF_vars(Serve(c))
//
// The theorem has the premise Waiting(c) and the goal Done(c). Its c becomes an unknown constant,
// so one proof covers each client. That needs a constant set of clients. The only assumption
// besides Init and Next is the fairness of Serve, which gives that name to the hint ServedDueServe.
//
// The forms <>Q and []<>Q are read as TRUE ~> Q, which implies both. An assumption of any other
// form than those of [assumption] is refused.

// A hint is a definition whose name is that of a theorem, followed by one of these suffixes.
const (
	hintRank    = "Rank"
	hintWhile   = "While"
	hintDue     = "Due"     // The name of a fair action follows.
	hintWitness = "Witness" // Likewise.
)

// theorem is a formula \A x \in S : Assumptions => \A y \in T : P ~> Q.
type theorem struct {
	// place is the theorem's name, as Liveness lists it.
	place *expr
	// bound has a symbol for each of x and y.
	bound []choice
	// premise is P, or nil if the theorem has the form <>Q or []<>Q. goal is Q.
	premise, goal *expr
	// scope gives the variables in bound their symbols.
	scope scope
	// assumptions has the left side of each =>.
	assumptions []scoped
}

// scoped is an expression with the meaning of its names.
type scoped struct {
	*expr
	// scope gives the names of the expression their meaning.
	scope scope
}

// assumption is a conjunct \A r \in S : WF_vars(A), or \A r \in S : <>[][~A]_vars.
type assumption struct {
	// name is that of the first action that A calls.
	name string
	// action is A.
	action scoped
	// bound has a term for each variable such as r.
	bound []choice
	// stops is true for the second form: from some state on, no step is an A step.
	stops bool
}

// readTheorems reads Liveness. A specification may define that name without a proof of it, so a
// Liveness without any hint is left to [auditor.accountForDefinitions]. The hints may also have the
// name that a theorem had earlier, and the error then names those that it needs.
func (y *system) readTheorems() {
	d := y.module.definitions[defLiveness]
	if d == nil {
		return
	}
	hasHint := func(x *expr) bool {
		return x.kind == kindDefined && len(y.hints(x.name, hintRank))+len(y.hints(x.name, hintDue)) > 0
	}
	if d.name == defLiveness && !slices.ContainsFunc(y.module.conjuncts(defLiveness), hasHint) &&
		!slices.ContainsFunc(y.module.all(), isHint) {
		return
	}
	if y.module.definitions[defConstraint] != nil {
		d.body.refuse("a proof with %s cannot have theorems, because the constraint may forbid the "+
			"steps that fairness demands", defConstraint)
	}
	y.theorems = lists.Map(y.listed(defLiveness), y.readTheorem)
}

// hints returns the rest of each name that begins with that of a theorem and a suffix, sorted.
func (y *system) hints(theorem, suffix string) (rests []string) {
	for _, name := range slices.Sorted(maps.Keys(y.module.definitions)) {
		if rest, is := strings.CutPrefix(name, theorem+suffix); is {
			rests = append(rests, rest)
		}
	}
	return rests
}

// opened returns what x stands for, or nil if x is built in or recursive.
func (y *system) opened(x *expr, s scope) (*expr, scope) {
	if d := y.callee(x, s); d != nil && d.recursive {
		return nil, s
	}
	return y.unfold(x, s)
}

// readTheorem takes the quantifiers and implications off a theorem, until it reaches the temporal
// operator.
func (y *system) readTheorem(place *expr) *theorem {
	t, x := &theorem{place: place}, place
	for t.goal == nil {
		body, inner := y.opened(x, t.scope)
		switch {
		case body != nil:
			x, t.scope = body, inner
		case x.is("$BoundedForall"):
			t.scope, t.bound = y.bindAll(x, t.scope, t.bound, symbolFor("theorem"))
			x = x.args[0]
		case x.is("=>"):
			t.assumptions, x = append(t.assumptions, scoped{x.args[0], t.scope}), x.args[1]
		case x.is("~>"):
			t.premise, t.goal = x.args[0], x.args[1]
		case x.is("[]") && x.args[0].is("<>"):
			x = x.args[0]
		case x.is("<>"):
			t.goal = x.args[0]
		default:
			x.refuse(`%s needs the form Spec => P ~> Q or Spec => <>Q, with any \A before either side; `+
				"state a conjunction as several theorems", place.name)
		}
	}
	y.checkHints(t)
	return t
}

// checkHints refuses a theorem without a usable fair action, and a hint that nothing would read.
func (y *system) checkHints(t *theorem) {
	var fair []string
	for _, a := range y.assumptionsOf(t, variableFor) {
		if !a.stops {
			fair = append(fair, a.name)
		}
	}
	name := t.place.name
	if len(fair) == 0 {
		t.place.def.body.refuse("%s assumes no fairness, so any behaviour may stop; write "+
			"%[1]s == Spec => Property, where Spec has conjuncts WF_vars(Action)", name)
	}
	choices := strings.Join(lists.Unique(fair), ", ")
	for _, suffix := range []string{hintDue, hintWitness} {
		for _, action := range y.hints(name, suffix) {
			hint := y.module.definitions[name+suffix+action]
			switch lists.Count(fair, func(other string) bool { return other == action }) {
			case 0:
				hint.body.refuse("%s: %s has no fair action %q, expected one of %s",
					hint.name, name, action, choices)
			case 1:
			default:
				hint.body.refuse("%s: several fair actions of %s begin with %s; give each a "+
					"definition of its own", hint.name, name, action)
			}
		}
	}
	if len(y.hints(name, hintDue)) == 0 {
		t.place.refuse("%s needs a definition %[1]s%sA for some fair action A among %s",
			name, hintDue, choices)
	}
}

// termFor makes the term that stands for a bound variable. No two variables get the same key.
type termFor func(key string, sort *logic.Sort) (smt, string)

// symbolFor makes symbols, which an obligation leaves arbitrary. Those of different owners differ.
func symbolFor(owner string) termFor {
	return func(key string, sort *logic.Sort) (smt, string) {
		return logic.Symbol(key+" "+owner, sort), key + " " + owner
	}
}

// variableFor makes variables, which a quantifier must bind later.
func variableFor(key string, sort *logic.Sort) (smt, string) { return logic.Variable(sort), key }

// bindAll gives each variable of a quantifier a term, and appends those to bound.
func (y *system) bindAll(x *expr, s scope, bound []choice, term termFor) (scope, []choice) {
	defer x.locate()
	for _, b := range x.bindings {
		set := y.translate(b.to, s)
		if y.reads(set.expr, y.variables) || set.defined != logic.True {
			b.to.refuse("this set must be constant, and have a value for all constants")
		}
		logic.RequireFiniteMembers(set.expr)
		member, key := term(b.name+" "+strconv.Itoa(len(bound)), logic.ElementSort(set.expr))
		s = s.bindMember(b, member)
		bound = append(slices.Clone(bound), choice{b.name, key, member, set.expr})
	}
	return s, bound
}

// reads reports whether a term depends on one of some variables.
func (y *system) reads(t smt, variables []string) bool {
	symbols := logic.Symbols(t)
	return slices.ContainsFunc(variables, func(name string) bool { return symbols[name] })
}

// assumptionsOf returns what a theorem assumes besides Init and Next, always in the same order.
func (y *system) assumptionsOf(t *theorem, term termFor) (all []assumption) {
	var read func(x *expr, s scope, bound []choice)
	read = func(x *expr, s scope, bound []choice) {
		body, inner := y.opened(x, s)
		switch {
		case y.standsFor(x, s, defInit):
		case body != nil:
			read(body, inner, bound)
		case x.isConjunction():
			for _, arg := range x.args {
				read(arg, s, bound)
			}
		case x.is("$BoundedForall"):
			s, bound = y.bindAll(x, s, bound, term)
			read(x.args[0], s, bound)
		case x.is("[]") && x.args[0].is("$SquareAct") && y.standsFor(x.args[0].args[0], s, defNext):
			y.checkSubscript(x.args[0].args[1], s)
		default:
			all = append(all, y.readAssumption(x, s, bound))
		}
	}
	for _, x := range t.assumptions {
		read(x.expr, x.scope, nil)
	}
	return all
}

// readAssumption takes strong fairness for weak fairness, which assumes less.
func (y *system) readAssumption(x *expr, s scope, bound []choice) assumption {
	a := assumption{bound: bound}
	switch {
	case s.instance != nil:
		x.refuse("a theorem cannot take its assumptions from an INSTANCE; state them in this module")
	case x.is("$WF", "$SF"):
		y.checkSubscript(x.args[0], s)
		a.action = scoped{x.args[1], s}
		a.name = firstAction(x.args[1])
	case x.is("<>") && x.args[0].is("[]") && x.args[0].args[0].is("$SquareAct") &&
		x.args[0].args[0].args[0].is(`\lnot`):
		y.checkSubscript(x.args[0].args[0].args[1], s)
		a.action, a.stops = scoped{x.args[0].args[0].args[0].args[0], s}, true
		a.name = a.action.name
		if a.action.kind != kindDefined || !slices.Contains(y.actions, a.name) {
			x.refuse("only an action of Next can stop, expected one of %s", strings.Join(y.actions, ", "))
		}
	default:
		x.refuse("a theorem can assume only Init, [][Next]_vars, WF_vars(A), SF_vars(A) and " +
			`<>[][~A]_vars, combined by /\ and \A`)
	}
	if a.name == "" {
		x.refuse("a fair action must call a definition, whose name its hints then have")
	}
	return a
}

// standsFor reports whether x uses a definition, or one that it renames, as in Next == TCNext.
func (y *system) standsFor(x *expr, s scope, name string) bool {
	if x.kind != kindDefined || s.instance != nil {
		return false
	}
	d := y.module.definitions[name]
	for d != x.def && d.body.isName() && !d.recursive {
		d = d.body.def
	}
	return d == x.def
}

// firstAction returns the name of the first definition in x that changes variables, or "".
func firstAction(x *expr) string {
	if x.kind == kindDefined && x.reaches(func(part *expr) bool { return part.is("'", "UNCHANGED") }) {
		return x.name
	}
	for _, arg := range x.args {
		if name := firstAction(arg); name != "" {
			return name
		}
	}
	return ""
}

// checkSubscript refuses a subscript that a step could leave unchanged although it changes a
// variable of the specification.
//
// WF_x(A) demands only the steps of A that change x. The rule shows that a step changes the state,
// which implies that only if the subscript has every variable.
func (y *system) checkSubscript(x *expr, s scope) {
	p := y.newSplitter()
	kept := p.unchanged(x, s, newStep(""))
	for _, name := range y.ownVariables() {
		if kept[0].next.values[name] == nil {
			x.refuse("this subscript must have every variable, and lacks %s", name)
		}
	}
}

// ownVariables returns the variables of the specification, without the history variables.
func (y *system) ownVariables() []string {
	isOwn := func(name string) bool { return !slices.Contains(y.history, name) }
	return lists.Filter(y.variables, isOwn)
}

// hint returns the body of a theorem's hint, whose parameters stand for the bound variables.
func (y *system) hint(t *theorem, suffix string, bound []choice) scoped {
	name := t.place.name + suffix
	d, s := y.module.definitions[name], scope{}
	if d == nil || len(d.params) != len(bound) {
		place := t.place
		if d != nil {
			place = d.body
		}
		if len(bound) > 0 {
			name += "(" + lists.Join(bound, ", ", func(c choice) string { return c.name }) + ")"
		}
		place.refuse("%s needs a definition %s, with a parameter for each variable that it binds "+
			`with \A`, t.place.name, name)
	}
	for i, id := range d.params {
		s = s.bind(id, bound[i].symbol)
	}
	return scoped{d.body, s}
}

func (y *system) hasHint(t *theorem, suffix string) bool {
	return y.module.definitions[t.place.name+suffix] != nil
}

// describeTheorem names a theorem and those of its assumptions that the proof uses.
func (y *system) describeTheorem(t *theorem) string {
	var fair, stopped []string
	for _, a := range y.assumptionsOf(t, variableFor) {
		if a.stops {
			stopped = append(stopped, a.name)
		} else if y.hasHint(t, hintDue+a.name) {
			fair = append(fair, a.name)
		}
	}
	text := fmt.Sprintf("%s, by weak fairness of %s", t.place.name, strings.Join(fair, ", "))
	if len(stopped) > 0 {
		text += ", once these stop: " + strings.Join(lists.Unique(stopped), ", ")
	}
	return text
}
