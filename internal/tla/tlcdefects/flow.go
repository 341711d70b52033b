package tlcdefects

import (
	"slices"

	"github.com/viewstamp/viewstamp/internal/tla/sany"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// flow follows the functions that TLC keeps as formulas.
type flow struct {
	*sany.Flow
	tree *sany.Tree
	// bound has the parts from which each bound name gets its value: the members of its set, and
	// the arguments of its function.
	bound map[*sany.Node][]sany.Part
	// applied has all that TLC can evaluate to find the f of an f[x].
	applied map[*sany.Node]bool
}

func newFlow(e Run, roots []*sany.Node) flow {
	f := flow{
		Flow: sany.NewFlow(e.Tree, e.Replaced, roots...), tree: e.Tree,
		bound: map[*sany.Node][]sany.Part{}, applied: map[*sany.Node]bool{},
	}
	for _, n := range f.Nodes {
		f.bind(n, nil)
		if !f.Calls(n, "$FcnApply") {
			continue
		}
		f.noteApplied(n.Operands()[0])
		for _, function := range lists.Filter(f.Sources(n.Operands()[0]), f.isFormula) {
			f.bind(function, n.Operands()[1])
		}
	}
	return f
}

// noteApplied adds an expression to applied, with the definitions and arguments that it uses.
func (f flow) noteApplied(x *sany.Node) {
	if f.applied[x] || x.Tag() == "location" || x.Tag() == "AtNode" { // An @ has its value already.
		return
	}
	f.applied[x] = true
	definitions := lists.Filter(f.Callees(x), func(callee *sany.Node) bool {
		return callee.IsDefinition() && callee.Standard() == ""
	})
	for _, inner := range slices.Concat(x.Children, definitions, f.Passed(x)) {
		f.noteApplied(inner)
	}
}

// bind notes an argument for the names that an expression binds. nil stands for their own sets.
func (f flow) bind(x, argument *sany.Node) {
	groups := x.Find("boundSymbols").Children
	for _, group := range groups {
		names := lists.Filter(group.Children, func(ref *sany.Node) bool {
			return ref.Tag() == "FormalParamNodeRef"
		})
		from := sany.Part{Value: group.Find("*"), Path: []string{sany.AnyKey}}
		if argument != nil {
			from = sany.Part{Value: argument}
			if len(groups) > 1 || len(names) > 1 && group.Find("tuple").Tag() == "" {
				from.Path = []string{sany.AnyKey} // Several arguments are one tuple.
			}
		}
		if group.Find("tuple").Tag() != "" {
			from.Path = append(from.Path, sany.AnyKey)
		}
		for _, ref := range names {
			name := f.tree.Entry(ref.ID())
			f.bound[name] = append(f.bound[name], from)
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

func (f flow) isFormula(x *sany.Node) bool {
	return f.Calls(x, "$FcnConstructor", "$NonRecursiveFcnSpec", "$RecursiveFcnSpec")
}

// canBeLazy reports whether TLC may keep a function as a formula. It lists the values at once if
// the domain is a list or an interval, unless the function is recursive, or is evaluated to find
// the f of an f[x].
func (f flow) canBeLazy(x *sany.Node) bool {
	isUnlisted := func(set *sany.Node) bool { return !f.Calls(set, "..", "$SetEnumerate") }
	return f.isFormula(x) && (f.applied[x] || f.Calls(x, "$RecursiveFcnSpec") ||
		slices.ContainsFunc(f.Sources(x.Find("boundSymbols", "*", "*")), isUnlisted))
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
