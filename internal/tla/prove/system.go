package prove

import (
	"maps"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/tla/prove/logic"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// This file translates a whole proof module into a [system]. A small one reads:
//
//	Scope     == N \in Nat /\ N > 0
//	Shapes    == count \in Int /\ done \subseteq 1..N
//	Inductive == Shapes /\ Counted
//	Safety    == NeverTooMany
//
// Scope makes N an unknown number, so the proof holds for each N that it allows. Shapes makes count
// and done unknowns of their types, which together stand for any state. Init and Next become lists
// of steps (steps.go).
//
// Shapes only chooses the types here. That each state really has those shapes is proved, as the
// first conjunct of the invariant.

// The definitions of a proof module that have a fixed meaning.
const (
	defScope       = "Scope"
	defShapes      = "Shapes"
	defAxioms      = "Axioms"
	defNamed       = "Named"
	defInductive   = "Inductive"
	defSafety      = "Safety"
	defLiveness    = "Liveness"
	defConstraint  = "ProofConstraint" // Many specifications have a Constraint for TLC.
	defLemmas      = "Lemmas"
	defStepLemmas  = "StepLemmas"
	defDefinedUses = "DefinedUses" // What each proof that an expression has a value may use.
	defInit        = "Init"
	defNext        = "Next"
	defHistory     = "History" // A prefix: HistoryInit, and HistoryOfA for an action A.
)

// system is a translated specification: its constants, states and steps.
type system struct {
	*translator
	// scope is what is assumed of the constants.
	scope value
	// fixed has the values that replace those of Scope, such as the mutants in Bugs.
	fixed map[string]smt
	// overrides describes the definitions to which Scope gives values, with their lines.
	overrides []string
	// unknown has the constants without a fixed value.
	unknown []string
	// outsiders has the unknown constants that are defined as CHOOSE v : v \notin S.
	outsiders []string
	// variables has all variables, each after those that its set in Shapes reads.
	variables []string
	// history has the variables that only the proof has.
	history []string
	// initial has the steps of Init.
	initial []step
	// steps has those of Next.
	steps []step
	// actions has the names of the actions of Next, in order.
	actions []string
	// defined has, for Init and each action, the formulas which say that its expressions have values.
	defined map[string][]smt
	// entered has the actions, and the definitions through which Next chooses among them.
	entered map[string]*definition
	// safety has the properties as predicates on states, and boxes each [] that was around them.
	safety, boxes []*expr
	// known is what holds in each state that satisfies the invariant, once obligations has run.
	known knowledge
	// theorems has the conjuncts of Liveness.
	theorems []*theorem
	// quantifiedSteps has the steps of Next with variables as choices, once a theorem needs them.
	quantifiedSteps []step
}

// newSystem translates a module. The values in fixed replace those that Scope gives.
func newSystem(m *Module, fixed map[string]smt) *system { return translateSystem(m, fixed, nil) }

// translateSystem is [newSystem]. It adds to hazards, unless that is nil.
func translateSystem(m *Module, fixed map[string]smt, hazards *hazards) *system {
	for _, name := range []string{defInit, defNext, defShapes, defInductive, defSafety} {
		if m.definitions[name] == nil || len(m.definitions[name].params) > 0 {
			message := "a proof needs a definition " + name + " == ..."
			if name == defInductive {
				message += "; --infer searches for one"
			}
			panic(&InputError{m.name + ".tla", message})
		}
	}
	y := &system{
		translator: &translator{module: m, constants: map[string]smt{}, memo: map[memoKey]value{}},
		defined:    map[string][]smt{},
	}
	y.fixed, y.hazards = fixed, hazards
	y.readScope(fixed)
	y.readOutsiders()
	y.readShapes()
	y.readNamed()
	y.readSteps()
	y.readSafety()
	y.readTheorems()
	return y
}

// readScope gives each constant its term, and assumes the conjuncts of Scope. N = 3 makes N a
// literal, and N \in Nat an unknown number.
func (y *system) readScope(fixed map[string]smt) {
	y.scope = total(logic.True)
	all := y.module.conjuncts(defScope)
	for i, c := range all {
		if name := y.constantOf(c); name != "" {
			isUse := func(x *expr) bool { return x.id == c.args[0].id }
			for _, earlier := range append(all[:i:i], c.args[1]) {
				if earlier.reaches(isUse) {
					earlier.refuse("Scope uses %s before it gives it its values; reorder the conjuncts", name)
				}
			}
			y.declare(c, name, fixed[name])
			if fixed[name] != nil {
				continue
			}
		}
		y.assumeOfConstants(y.formula(c, scope{}))
	}
}

// assumeOfConstants adds a conjunct to the scope. It needs a value only where the earlier ones
// hold.
func (y *system) assumeOfConstants(v value) {
	y.scope.defined = logic.And(y.scope.defined, logic.Implies(y.scope.expr, v.defined))
	y.scope.expr = logic.And(y.scope.expr, v.expr)
}

// constantOf returns the constant to which a conjunct of Scope gives its values, or "". As in a
// cfg, that may be a definition, if it is a literal.
func (y *system) constantOf(c *expr) string {
	if !c.is("=", `\in`) {
		return ""
	}
	left := c.args[0]
	literal := left.kind == kindDefined &&
		(left.def.body.is("TRUE", "FALSE") || left.def.body.kind == kindNumber)
	if len(left.args) > 0 || y.constants[left.name] != nil || !y.module.owns(left) ||
		y.module.isVariable(left) || left.kind != kindDeclared && !literal {
		return ""
	}
	return left.name
}

// declare gives a constant its term, from a conjunct C = e or C \in S. A fixed value takes
// precedence.
func (y *system) declare(c *expr, name string, fixed smt) {
	defer c.locate()
	right := y.translate(c.args[1], scope{}).expr
	switch {
	case fixed != nil:
		y.constants[name] = fixed
	case c.is("="):
		y.constants[name] = right
	default:
		y.constants[name] = logic.Unknown(name, right)
		y.unknown = append(y.unknown, name)
	}
	if left := c.args[0]; left.kind == kindDefined {
		body := left.def.body
		y.overrides = append(y.overrides, name+" == "+body.name+" ("+body.where+")")
	}
}

// readOutsiders declares a constant for each definition such as None == CHOOSE v : v \notin S that
// the proof uses. A cfg gives it a model value. Here it has the type of the members of S.
func (y *system) readOutsiders() {
	for _, name := range slices.Sorted(maps.Keys(y.module.definitions)) {
		d := y.module.definitions[name]
		if len(d.params) > 0 || !d.body.is("$UnboundedChoose") || !d.body.args[0].is(`\notin`) ||
			d.body.args[0].args[0].id != d.body.bindings[0].id || !y.uses(d) {
			continue
		}
		set := y.translate(d.body.args[0].args[1], scope{})
		sort := set.expr.Sort()
		if sort != logic.Integers().Sort() && sort != logic.Listed(logic.Text("")).Sort() {
			d.body.refuse("%s can stand only for a value outside a set of numbers or strings; "+
				"use <<>> and <<x>> for another optional value", name)
		}
		y.constants[name] = logic.Symbol(name, logic.ElementSort(set.expr))
		y.unknown, y.outsiders = append(y.unknown, name), append(y.outsiders, name)
		y.assumeOfConstants(value{logic.Not(logic.Member(y.constants[name], set.expr)), set.defined})
	}
}

// uses reports whether the specification or a claim of the proof depends on a definition.
func (y *system) uses(d *definition) bool {
	roots := append([]string{defInit, defNext, defConstraint}, renamable...)
	return slices.ContainsFunc(roots, func(name string) bool {
		root := y.module.definitions[name]
		return root != nil && root.body.reaches(func(x *expr) bool { return x.def == d })
	})
}

// readShapes gives each variable the set of the first conjunct x \in S or x \subseteq S that it can
// use. S may read other variables, as in i \in 1..Len(s), so they must get their sets first. All
// conjuncts of Shapes are proved, whether or not they give a variable its set.
func (y *system) readShapes() {
	y.now = &state{map[string]smt{}}
	shapes := map[string]smt{}
	lacksSet := func(x *expr) bool { return y.module.isVariable(x) && shapes[x.name] == nil }
	all := flattened(y.module.definitions[defShapes].body)
	for before := -1; before < len(y.variables); {
		before = len(y.variables)
		for _, c := range all {
			if c.is(`\in`, `\subseteq`) && lacksSet(c.args[0]) && !c.args[1].reaches(lacksSet) {
				shapes[c.args[0].name] = y.readShape(c)
			}
		}
	}
	for _, name := range y.module.variables {
		if shapes[name] == nil {
			y.module.definitions[defShapes].body.refuse("Shapes needs a conjunct %s \\in set, whose "+
				"set does not depend on %[1]s; write it in the proof module, as in "+
				`Shapes == TypeOK /\ %[1]s \in ...`, name)
		}
	}
	y.shapes = shapes
}

// flattened returns the conjuncts of x. It replaces a name such as TypeOK by its own conjuncts.
func flattened(x *expr) (all []*expr) {
	for _, c := range x.conjuncts() {
		if c.isName() && !c.def.recursive {
			all = append(all, flattened(c.def.body)...)
		} else {
			all = append(all, c)
		}
	}
	return all
}

// readShape declares the variable of a conjunct of Shapes, and returns its set.
func (y *system) readShape(c *expr) smt {
	defer c.locate()
	name, shape := c.args[0].name, y.translate(c.args[1], scope{}).expr
	if c.is(`\subseteq`) {
		shape = logic.Powerset(shape)
	}
	y.variables = append(y.variables, name)
	y.now.values[name] = logic.Unknown(name, shape)
	return shape
}

// readNamed reads Named, the set of definitions whose bodies the solver does not see by default.
func (y *system) readNamed() {
	isNoDefinition := func(x *expr) bool {
		return x.kind != kindString || y.module.definitions[x.name] == nil
	}
	for sets := y.module.conjuncts(defNamed); len(sets) > 0; sets = sets[1:] {
		switch set := sets[0]; {
		case set.is(`\union`):
			sets = append(sets, set.args...)
		case set.isInherited(defNamed):
			sets = append(sets, set.def.body)
		case !set.is("$SetEnumerate") || slices.ContainsFunc(set.args, isNoDefinition):
			set.refuse(`Named must list definitions as strings, like {"MayCommit"}`)
		default:
			y.named = append(y.named, lists.Map(set.args, func(x *expr) string { return x.name })...)
		}
	}
	clear(y.memo)
}

// readSteps splits Init and Next, and completes each step with its history variables.
func (y *system) readSteps() {
	first := &splitter{translator: y.translator, defined: y.defined, initial: true}
	y.initial = first.split(y.module.definitions[defInit].body, scope{}, newStep(defInit))
	for _, c := range y.module.conjuncts(defHistory + defInit) {
		y.history = append(y.history, first.assigned(c, scope{}, newStep(defInit)))
	}
	for i, st := range y.initial {
		y.initial[i] = y.record(first, st, y.module.definitions[defHistory+defInit], scope{})
	}
	y.entered = map[string]*definition{}
	later := &splitter{translator: y.translator, defined: y.defined, entered: y.entered}
	y.steps = later.split(y.module.definitions[defNext].body, scope{}, newStep(defNext))
	for i, st := range y.steps {
		d, s := y.historyOf(st)
		y.steps[i] = y.record(later, st, d, s)
		if !slices.Contains(later.actions, st.action) {
			later.actions = append(later.actions, st.action)
		}
	}
	y.actions = later.actions
	for _, name := range slices.Sorted(maps.Keys(y.module.definitions)) {
		action, is := strings.CutPrefix(name, defHistory+"Of")
		if is && !slices.Contains(y.actions, action) {
			y.module.definitions[name].body.refuse("%s: Next has no action %s", name, action)
		}
	}
}

// historyOf returns the definition HistoryOfA for the step's action A, with A's arguments.
func (y *system) historyOf(st step) (*definition, scope) {
	d, s := y.module.definitions[defHistory+"Of"+st.action], scope{}
	if d == nil {
		return nil, s
	}
	if st.call == nil || len(d.params) != len(st.call.args) {
		d.body.refuse("%s needs the parameters of %s", d.name, st.action)
	}
	for i, id := range d.params {
		s.local = y.closure(id, st.call.args[i], st.scope, s.local)
	}
	return d, s
}

// record gives the history variables their next values. A definition for that may only assign
// them, so it cannot rule out a step of the specification.
//
// For example, HistoryOfVote(n) == voted' = voted \cup {n} lets the invariant speak of votes that
// the specification forgets. No action may assign voted, and each step gets exactly one next value
// for it. Every behaviour of the specification is therefore one of the extended system, with the
// history left out.
func (y *system) record(p *splitter, st step, d *definition, s scope) step {
	place := y.module.definitions[defNext].body
	if p.initial {
		place = y.module.definitions[defInit].body
	} else if st.call != nil {
		place = st.call.def.body
	}
	for _, name := range y.variables {
		isHistory, isAssigned := slices.Contains(y.history, name), st.next.values[name] != nil
		if isHistory && isAssigned {
			place.refuse("%s assigns the history variable %s", st.action, name)
		} else if !isHistory && !isAssigned {
			place.refuse("%s gives %s no value; assign it, or list it in UNCHANGED", st.action, name)
		}
	}
	if d != nil {
		for _, c := range y.module.conjuncts(d.name) {
			if !c.is("=") || p.assigned(c, s, st) == "" {
				c.refuse("each conjunct of %s must assign another history variable with =", d.name)
			}
			st = p.split(c, s, st)[0]
		}
	}
	for _, name := range y.history {
		if st.next.values[name] == nil {
			st = p.assign(st, name, y.now.values[name])
		}
	}
	return y.constrain(p, st)
}

// constrain lets a step lead only to states that satisfy ProofConstraint, if there is one.
//
// This is the only rule that removes steps. The report therefore lists the constraint as an
// assumption.
func (y *system) constrain(p *splitter, st step) step {
	if d := y.module.definitions[defConstraint]; d != nil {
		v := y.formula(d.body, scope{next: st.next, primed: true})
		p.require(st, v.defined)
		st.guard = logic.And(st.guard, v.expr)
	}
	return st
}
