package sany

import "slices"

// Flow finds the expressions from which a value can come. A parameter stands for the arguments of
// all calls of its definition, so a flow may find more sources than one evaluation has.
type Flow struct {
	// Nodes lists all that the roots use.
	Nodes []*Node

	tree *Tree
	// replaced has the definition by which a cfg replaces an entry, or nil if it gives a value.
	replaced map[*Node]*Node
	// passed has the expressions and operators for each parameter, and for each name that an
	// INSTANCE substitutes.
	passed map[*Node][]*Node
}

// NewFlow follows the calls below some roots. replaced has the definition by which a cfg replaces
// an entry, or nil if the cfg gives it a value.
func NewFlow(tree *Tree, replaced map[*Node]*Node, roots ...*Node) *Flow {
	f := &Flow{tree: tree, replaced: replaced, passed: map[*Node][]*Node{}}
	tree.Walk(func(n *Node) bool {
		_, isReplaced := replaced[n]
		if !isReplaced {
			f.Nodes = append(f.Nodes, n)
		}
		return !isReplaced
	}, roots...)
	for hasGrown := true; hasGrown; { // An operator may be passed on from one call to another.
		hasGrown = false
		for _, n := range f.Nodes {
			hasGrown = f.note(n) || hasGrown
		}
	}
	return f
}

// note records what a call or a substitution passes, and reports whether any of it was new.
func (f *Flow) note(n *Node) (isNew bool) {
	pass := func(ref, value *Node) {
		if name := f.tree.Entry(ref.ID()); !slices.Contains(f.passed[name], value) {
			f.passed[name], isNew = append(f.passed[name], value), true
		}
	}
	if n.Tag() == "Subst" {
		pass(n.Find("OpDeclNodeRef"), n.Find("*"))
	}
	if len(n.Operands()) == 0 {
		return isNew
	}
	for _, callee := range f.Callees(n) {
		for i, param := range callee.Find("params").Children {
			if i < len(n.Operands()) && callee.Standard() == "" {
				pass(param.Find("FormalParamNodeRef"), n.Operands()[i])
			}
		}
	}
	return isNew
}

// Callees returns the operators that a call can apply. For Apply(Op(_), s) == Op(s) and the call
// Apply(Tail, q), the callee of Op(s) is Tail.
func (f *Flow) Callees(call *Node) (callees []*Node) {
	all := []*Node{f.tree.Operator(call)}
	for i := 0; i < len(all); i++ {
		var others []*Node
		for _, argument := range f.passed[all[i]] {
			if argument.Tag() == "OpArgNode" {
				others = append(others, f.tree.Operator(argument))
			}
		}
		if substitute := f.replaced[all[i]]; substitute != nil {
			others = append(others, substitute)
		}
		if others == nil {
			callees = append(callees, all[i])
		}
		for _, other := range others {
			if !slices.Contains(all, other) {
				all = append(all, other)
			}
		}
	}
	return callees
}

// Passed returns the arguments for which an expression stands, if it is a parameter or a name that
// an INSTANCE substitutes.
func (f *Flow) Passed(x *Node) []*Node { return f.passed[f.tree.Operator(x)] }

// Calls reports whether an expression can be a call of one of some built-in or standard operators.
func (f *Flow) Calls(x *Node, names ...string) bool {
	return x.Tag() == "OpApplNode" && slices.ContainsFunc(f.Callees(x), func(callee *Node) bool {
		return slices.Contains(names, callee.Standard())
	})
}

// Sources returns the expressions whose value x can have. It looks through definitions, parameters,
// substitutions, LET, IF and CASE.
func (f *Flow) Sources(x *Node) (sources []*Node) {
	seen := map[*Node]bool{}
	for pending := []*Node{x}; len(pending) > 0; pending = pending[1:] {
		x := pending[0]
		if seen[x] {
			continue
		}
		seen[x] = true
		inner, isSource := f.behind(x)
		if pending = append(pending, inner...); isSource {
			sources = append(sources, x)
		}
	}
	return sources
}

// behind returns the expressions for which x only stands. isSource says that it can also have a
// value of its own.
func (f *Flow) behind(x *Node) (inner []*Node, isSource bool) {
	if x.Tag() != "OpApplNode" {
		inner = x.Find("body").Children
		return inner, len(inner) == 0
	}
	for _, callee := range f.Callees(x) {
		_, isReplaced := f.replaced[callee]
		switch name := callee.Standard(); {
		case name == "$IfThenElse", name == "$Pair":
			inner = append(inner, x.Operands()[1:]...)
		case name == "$Case":
			inner = append(inner, x.Operands()...)
		case name == "" && callee.IsDefinition() && !isReplaced:
			inner = append(inner, callee.Find("body").Children...)
		default:
			inner = append(inner, f.passed[callee]...)
			isSource = isSource || f.passed[callee] == nil
		}
	}
	return inner, isSource
}
