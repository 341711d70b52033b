package tlcdefects

import (
	"slices"

	"github.com/viewstamp/viewstamp/internal/tla/sany"
)

// flow finds the expressions from which a value can come. A parameter stands for the arguments of
// all calls of its definition.
type flow struct {
	tree      *sany.Tree
	arguments map[*sany.Node][]*sany.Node // By parameter.
}

// note records the arguments of a call.
func (f flow) note(call *sany.Node) {
	params := f.tree.Operator(call).Find("params").Children
	for i, argument := range call.Operands() {
		if i < len(params) {
			param := f.tree.Entry(params[i].Find("FormalParamNodeRef").ID())
			f.arguments[param] = append(f.arguments[param], argument)
		}
	}
}

// sources looks through definitions, parameters, LET, IF and CASE. With patches set it also looks
// through EXCEPT, to the function that is changed.
func (f flow) sources(x *sany.Node, patches bool) (found []*sany.Node) {
	seen := map[*sany.Node]bool{}
	for pending := []*sany.Node{x}; len(pending) > 0; pending = pending[1:] {
		x := pending[0]
		if seen[x] {
			continue
		}
		seen[x] = true
		switch operator := f.tree.Operator(x); {
		case x.Tag() != "OpApplNode":
			pending = append(pending, x.Find("body").Children...)
		case operator.Standard() == "":
			pending = slices.Concat(pending, operator.Find("body").Children, f.arguments[operator])
		case operator.Standard() == "$IfThenElse", operator.Standard() == "$Pair":
			pending = append(pending, x.Operands()[1:]...)
		case operator.Standard() == "$Case":
			pending = append(pending, x.Operands()...)
		case operator.Standard() == "$Except" && patches:
			pending = append(pending, x.Operands()[0])
		default:
			found = append(found, x)
		}
	}
	return found
}

// is returns a test for the calls of some built-in operators.
func (f flow) is(names ...string) func(*sany.Node) bool {
	return func(x *sany.Node) bool { return slices.Contains(names, f.tree.Operator(x).Standard()) }
}

// bases returns the functions [x \in S |-> e] that an EXCEPT can change. TLC keeps those as
// formulas, with a list of changes.
func (f flow) bases(except *sany.Node) []*sany.Node {
	return slices.DeleteFunc(f.sources(except, true), func(x *sany.Node) bool {
		return !f.isFormula(x)
	})
}

// isPatched reports whether a value can be such a formula with changes.
func (f flow) isPatched(x *sany.Node) bool {
	return slices.ContainsFunc(f.sources(x, false), func(source *sany.Node) bool {
		if f.is("$FcnApply", "$RcdSelect")(source) { // The formula may be a part of a larger value.
			return f.contains(source.Operands()[0], func(part *sany.Node) bool {
				return f.is("$Except")(part) && f.contains(part.Operands()[0], f.isFormula)
			})
		}
		return f.is("$Except")(source) && len(f.bases(source)) > 0
	})
}

// contains reports whether a value can be built from an expression that passes a test.
func (f flow) contains(x *sany.Node, test func(*sany.Node) bool) bool {
	seen := map[*sany.Node]bool{}
	for pending := f.sources(x, false); len(pending) > 0; pending = pending[1:] {
		part := pending[0]
		if seen[part] {
			continue
		}
		seen[part] = true
		if test(part) {
			return true
		}
		for _, operand := range part.Operands() {
			pending = append(pending, f.sources(operand, false)...)
		}
	}
	return false
}

func (f flow) isFormula(x *sany.Node) bool {
	return f.is("$FcnConstructor", "$NonRecursiveFcnSpec", "$RecursiveFcnSpec")(x)
}

// staysLazy reports whether TLC keeps a function as a formula even when it is not being changed.
// It does so if it has not listed the domain.
func (f flow) staysLazy(function *sany.Node) bool {
	isUnlisted := f.is("$SetOfFcns", "$SetOfRcds", "$CartesianProd", "SUBSET")
	return slices.ContainsFunc(function.Find("boundSymbols").Children, func(bound *sany.Node) bool {
		return slices.ContainsFunc(f.sources(bound.Find("*"), false), isUnlisted)
	})
}
