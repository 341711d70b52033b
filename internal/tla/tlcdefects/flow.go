package tlcdefects

import (
	"cmp"
	"slices"

	"github.com/viewstamp/viewstamp/internal/tla/sany"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// flow follows the functions that TLC keeps as formulas.
type flow struct {
	*sany.Flow
	tree *sany.Tree
	// bound has the set of each bound name. The name of a function also has its arguments.
	bound map[*sany.Node][]*sany.Node
}

func newFlow(e Run, roots []*sany.Node) flow {
	f := flow{sany.NewFlow(e.Tree, e.Replaced, roots...), e.Tree, map[*sany.Node][]*sany.Node{}}
	for _, n := range f.Nodes {
		f.bind(n, nil)
		if !f.Calls(n, "$FcnApply") {
			continue
		}
		for _, function := range lists.Filter(f.Sources(n.Operands()[0]), f.isFormula) {
			f.bind(function, n.Operands()[1])
		}
	}
	return f
}

// bind notes a value for the names that an expression binds. nil stands for their own sets.
func (f flow) bind(x, value *sany.Node) {
	for _, group := range x.Find("boundSymbols").Children {
		for _, ref := range group.Children {
			if name := f.tree.Entry(ref.ID()); ref.Tag() == "FormalParamNodeRef" {
				f.bound[name] = append(f.bound[name], cmp.Or(value, group.Find("*")))
			}
		}
	}
}

// bases returns the functions [x \in S |-> e] that an EXCEPT can change. TLC keeps those as
// formulas, with a list of changes.
func (f flow) bases(except *sany.Node) (bases []*sany.Node) {
	excepts := []*sany.Node{except}
	for i := 0; i < len(excepts); i++ {
		for _, source := range f.Sources(excepts[i].Operands()[0]) {
			if f.isFormula(source) {
				bases = append(bases, source)
			} else if f.Calls(source, "$Except") && !slices.Contains(excepts, source) {
				excepts = append(excepts, source)
			}
		}
	}
	return bases
}

// isPatched reports whether a value can be such a formula with changes.
func (f flow) isPatched(x *sany.Node) bool {
	return slices.ContainsFunc(f.Sources(x), func(source *sany.Node) bool {
		if f.Calls(source, "$Except") {
			return len(f.bases(source)) > 0
		}
		return slices.ContainsFunc(f.wholesOf(source), func(whole *sany.Node) bool {
			return f.contains(whole, func(part *sany.Node) bool {
				return f.changesAnItem(part) && f.contains(part.Operands()[0], f.isFormula)
			})
		})
	})
}

// changesAnItem reports whether x is an EXCEPT that can change an item of a sequence. One whose
// paths have only the fields of records cannot.
func (f flow) changesAnItem(x *sany.Node) bool {
	isIndex := func(key *sany.Node) bool { return key.Tag() != "StringNode" }
	return f.Calls(x, "$Except") && slices.ContainsFunc(x.Operands()[1:], func(pair *sany.Node) bool {
		return slices.ContainsFunc(pair.Operands()[0].Operands(), isIndex)
	})
}

// wholesOf returns the larger values of which an expression selects a part.
func (f flow) wholesOf(x *sany.Node) []*sany.Node {
	switch {
	case f.Calls(x, "$FcnApply", "$RcdSelect", "Head"):
		return x.Operands()[:1]
	case f.Calls(x, "$BoundedChoose"):
		return []*sany.Node{x.Find("boundSymbols", "*", "*")}
	case x.Tag() == "AtNode": // It ends with the function of its EXCEPT, and the path in that.
		return x.Children[max(len(x.Children)-2, 0):]
	}
	return f.bound[f.tree.Operator(x)]
}

// contains reports whether a value can be built from an expression that passes a test.
func (f flow) contains(x *sany.Node, test func(*sany.Node) bool) bool {
	seen := map[*sany.Node]bool{}
	for pending := f.Sources(x); len(pending) > 0; pending = pending[1:] {
		part := pending[0]
		if seen[part] {
			continue
		}
		seen[part] = true
		if test(part) {
			return true
		}
		built := f.wholesOf(part) // The index of f[i] is no part of its value.
		if built == nil {
			built = part.Operands()
		}
		for _, inner := range built {
			pending = append(pending, f.Sources(inner)...)
		}
	}
	return false
}

func (f flow) isFormula(x *sany.Node) bool {
	return f.Calls(x, "$FcnConstructor", "$NonRecursiveFcnSpec", "$RecursiveFcnSpec")
}

// staysLazy reports whether TLC keeps a function as a formula even when it is not being changed.
// It does so if it has not listed the domain.
func (f flow) staysLazy(function *sany.Node) bool {
	isUnlisted := func(set *sany.Node) bool {
		return f.Calls(set, "$SetOfFcns", "$SetOfRcds", "$CartesianProd", "SUBSET")
	}
	return slices.ContainsFunc(function.Find("boundSymbols").Children, func(bound *sany.Node) bool {
		return slices.ContainsFunc(f.Sources(bound.Find("*")), isUnlisted)
	})
}
