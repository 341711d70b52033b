package stepper

import (
	"maps"
	"slices"

	"github.com/viewstamp/viewstamp/internal/tla/sany"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// ActionGuard is a formula that can stop a leaf, or the set of an \E on the way to its step.
// Walk.java takes the next-state relation apart into the same formulas.
type ActionGuard struct {
	// Action is the leaf.
	Action string
	Place  Place
	// Set is nil unless the guard is the set of an \E.
	Set *RangeOfNames

	// text has the expressions in which a name counts as mentioned.
	text []*sany.Node
	// calls lists the actions through which the next-state relation reaches the guard.
	calls []string
	// conjuncts has those of the definition, if the guard is the call of one.
	conjuncts []ActionGuard
	// within has the calls of which the guard is such a conjunct, from the outermost on.
	within []Place
}

// RangeOfNames describes the set of an \E.
type RangeOfNames struct {
	// Choices lists the names that range over the set. It is empty outside of the action.
	Choices []string
	// Variables lists the variables on which the set depends.
	Variables []string
	// IsInterval says that the set has the form a..b.
	IsInterval bool
}

// ActionGuards returns the guards of all leaves. The caller must not change them.
func (o *Outline) ActionGuards() []ActionGuard {
	if o.actionGuards == nil {
		guards, _ := guardFinder{outliner: *o.reader}.find(o.reader.next)
		o.actionGuards = assigned(guards, []string{o.Next})
	}
	return o.actionGuards
}

// guardFinder is a position in the next-state relation.
type guardFinder struct {
	outliner
	// leaf is "" above the leaves.
	leaf string
	// calls lists the actions that lead to the position.
	calls []string
	// primed lists the variables to which the conjuncts before the position may give a value.
	primed []string
}

// find returns the guards of a formula and the leaves that it calls. A guard has no action as long
// as it is unknown which leaves it accompanies.
func (f guardFinder) find(x *sany.Node) (guards []ActionGuard, leaves []string) {
	var parts []*sany.Node
	isSequence := false
	switch name, operands := f.tree.Operator(x).Name(), x.Operands(); {
	case isWrapper(x):
		parts = []*sany.Node{x.Find("body", "*")}
	case isConjunction(name):
		parts, isSequence = operands, true
	case f.callee(x) != nil && f.isActionCall(x):
		return f.findInCall(x)
	case f.passed[f.tree.Operator(x)] != nil, f.isNoGuard(x): // findInCall reads what was passed.
	case !f.isAction(x):
		guards = append(guards, f.withConjuncts(x, nil))
	case name == "$DisjList", name == `\lor`:
		parts = operands
	case name == "$BoundedExists":
		guards, parts = f.setsOf(x), operands
	case name == "$IfThenElse", name == "$Case":
		guards, parts = f.armsOf(x)
	default:
		guards = append(guards, f.guard(x))
	}
	for _, part := range parts {
		inner, called := f.find(part)
		guards, leaves = append(guards, inner...), append(leaves, called...)
		if isSequence && part.IsAction() {
			each := lists.Map(f.tree.Below(part), f.assignedBy)
			f.primed = slices.Concat(append(each, f.primed)...)
		}
	}
	leaves = lists.Unique(leaves)
	return assigned(guards, leaves), leaves
}

// assigned gives each guard without an action to each of some leaves.
func assigned(guards []ActionGuard, leaves []string) (all []ActionGuard) {
	for _, g := range guards {
		if g.Action != "" || len(leaves) == 0 {
			all = append(all, g)
			continue
		}
		for _, leaf := range leaves {
			own := g
			own.Action, own.conjuncts = leaf, assigned(g.conjuncts, []string{leaf})
			all = append(all, own)
		}
	}
	return all
}

func isWrapper(x *sany.Node) bool {
	return slices.Contains([]string{"LetInNode", "LabelNode", "SubstInNode"}, x.Tag())
}

// isNoGuard reports whether a formula is TRUE, FALSE or an assignment. An equation for a variable
// that already has a value is a guard.
func (f guardFinder) isNoGuard(x *sany.Node) bool {
	name := f.tree.Operator(x).Name()
	if name == "UNCHANGED" || name == "=" && f.tree.Operator(x.Operands()[0]).Name() == "'" {
		return !slices.ContainsFunc(f.assignedBy(x), func(variable string) bool {
			return slices.Contains(f.primed, variable)
		})
	}
	return name == "TRUE" || name == "FALSE"
}

// assignedBy returns the variables of a formula of the form v' = e, v' \in S or UNCHANGED v.
func (f guardFinder) assignedBy(x *sany.Node) (variables []string) {
	name, operands := f.tree.Operator(x).Name(), x.Operands()
	if len(operands) == 0 {
		return nil
	}
	isPrimed := (name == "=" || name == `\in`) && f.tree.Operator(operands[0]).Name() == "'"
	if name != "UNCHANGED" && !isPrimed {
		return nil
	}
	for _, n := range f.tree.Below(operands[0]) {
		if operator := f.tree.Operator(n); operator.IsVariable() {
			variables = append(variables, operator.Name())
		}
	}
	return variables
}

func (f guardFinder) findInCall(call *sany.Node) (guards []ActionGuard, leaves []string) {
	callee, name := f.callee(call), f.tree.Operator(call).Name()
	if name != lambda && slices.Contains(f.calls, name) {
		return nil, nil
	}
	inner := f
	inner.calls, inner.passed = append(slices.Clip(f.calls), name), maps.Clone(f.passed)
	if f.leaf == "" && slices.Contains(f.Leaves, name) {
		f.leaf, inner.leaf, leaves = name, name, []string{name}
	}
	for i, operand := range call.Operands() {
		if f.isActionCall(operand) {
			inner.passed[f.params(callee)[i]] = operand
			passed, called := f.find(operand)
			guards, leaves = append(guards, passed...), append(leaves, called...)
		}
	}
	own, called := inner.find(callee.Body())
	leaves = lists.Unique(append(leaves, called...))
	return assigned(append(guards, own...), leaves), leaves
}

func (f guardFinder) guard(x *sany.Node) ActionGuard {
	return ActionGuard{Action: f.leaf, Place: x.Place(), text: []*sany.Node{x}, calls: f.calls}
}

// withConjuncts returns a guard. If that calls a definition, it has the conjuncts of the body, as
// Conjuncts.java finds them.
func (f guardFinder) withConjuncts(x *sany.Node, within []Place) ActionGuard {
	g := f.guard(x)
	g.within = within
	if f.callee(x) == nil || slices.Contains(within, g.Place) {
		return g
	}
	var add func(part *sany.Node)
	add = func(part *sany.Node) {
		switch {
		case isWrapper(part):
			add(part.Find("body", "*"))
		case isConjunction(f.tree.Operator(part).Name()):
			for _, operand := range part.Operands() {
				add(operand)
			}
		default:
			g.conjuncts = append(g.conjuncts, f.withConjuncts(part, append(slices.Clip(within), g.Place)))
		}
	}
	add(f.callee(x).Body())
	return g
}

// setsOf returns the sets of an \E that are not the same in each step.
func (f guardFinder) setsOf(quantifier *sany.Node) (guards []ActionGuard) {
	for _, group := range quantifier.Find("boundSymbols").Children {
		x := group.Find("*")
		set := &RangeOfNames{IsInterval: f.tree.Operator(x).Standard() == ".."}
		if f.leaf != "" {
			set.Choices = f.namesIn(&sany.Node{Children: []*sany.Node{group}})
		}
		varies := false
		for _, n := range f.tree.Below(x) {
			operator := f.tree.Operator(n)
			if operator.IsVariable() {
				set.Variables = append(set.Variables, operator.Name())
			}
			varies = varies || operator.IsVariable() || operator.Tag() == "FormalParamNode"
		}
		if varies {
			g := f.guard(x)
			g.Set = set
			guards = append(guards, g)
		}
	}
	return guards
}

// armsOf returns the formulas among which an IF or a CASE selects. It is a guard itself if one of
// them is constant, as in IF x < 3 THEN x' = x + 1 ELSE FALSE.
func (f guardFinder) armsOf(x *sany.Node) (guards []ActionGuard, arms []*sany.Node) {
	whole := f.guard(x)
	whole.text, arms = x.Operands()[:1], x.Operands()[1:]
	if f.tree.Operator(x).Name() == "$Case" {
		whole.text, arms = nil, nil
		for _, pair := range x.Operands() {
			whole.text = append(whole.text, pair.Operands()[0])
			arms = append(arms, pair.Find("operands", "*"))
		}
	}
	if slices.ContainsFunc(arms, (*sany.Node).IsConstant) {
		guards = append(guards, whole)
	}
	return guards, arms
}
