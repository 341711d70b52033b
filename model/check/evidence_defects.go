package check

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"

	"github.com/viewstamp/viewstamp/internal/sany"
)

// https://github.com/tlaplus/tlaplus/issues/1332 lists the wrong results of older versions of TLC,
// the pinned one among them. Three of the defects have triggers that show in the syntax tree. This
// file finds their usual forms, and a warning stands for the rest.

// fixedFrom is the first dated version of TLC that has all fixes of that list.
const fixedFrom = "2026.03.18"

var datedVersion = regexp.MustCompile(`^\d{4}\.\d\d\.\d\d`)

const useCurrentTLC = "name a current tla2tools.jar from " +
	"https://github.com/tlaplus/tlaplus/releases in TLA_TOOLS"

// hasDefects reports whether the version of TLC that ran is older than the fixes.
func (e evidence) hasDefects() bool { return datedVersion.FindString(e.run.Version) < fixedFrom }

// defectWarning is the warning for a pass of a user's modules by such a version.
const defectWarning = "warning: this TLC has known defects that can hide a violation " +
	"(https://github.com/tlaplus/tlaplus/issues/1332), and viewstamp detects only some of their " +
	"triggers; to rule them out, " + useCurrentTLC

// sequenceOperators convert a function to a sequence.
var sequenceOperators = []string{
	"Head", "Tail", "Append", `\o`, "SubSeq", "SelectSeq", "Len", "SortSeq",
}

// knownDefect returns the first trigger of a defect in what the run evaluated, or "".
func (e evidence) knownDefect() (reason string) {
	if !e.hasDefects() {
		return ""
	}
	var calls []*sany.Node
	f := flow{tree: e.tree, arguments: map[*sany.Node][]*sany.Node{}}
	e.walk(func(n *sany.Node) bool {
		f.note(n)
		calls = append(calls, n)
		return true
	}, append(e.roots(slices.Concat(decidingKeywords, boundingKeywords)...), e.assumptions()...)...)
	found := func(n *sany.Node, issue int, what string) {
		reason = cmp.Or(reason, fmt.Sprintf("TLC found no violation, but %s %s, which this version "+
			"can get wrong (https://github.com/tlaplus/tlaplus/issues/%d); %s", n.Where(), what, issue,
			useCurrentTLC))
	}
	for _, n := range calls {
		name := e.tree.Operator(n).Standard()
		switch {
		case slices.Contains(sequenceOperators, name) && slices.ContainsFunc(n.Operands(), f.isPatched):
			found(n, 1145, "applies "+name+" to an EXCEPT of a function that is defined by a formula")
		case name == "$Except" && slices.ContainsFunc(f.bases(n), f.staysLazy):
			found(n, 1302, "has an EXCEPT of a function over a set of functions, records, tuples or sets")
		case name == "ENABLED" || e.run.Temporal && (name == "$WF" || name == "$SF"):
			if call := e.primedCallback(n); call != nil && slices.ContainsFunc(calls, isInstance) {
				found(call, 725, "passes an operator with a prime under ENABLED, WF or SF in a module "+
					"with an INSTANCE")
			}
		}
	}
	return reason
}

func isInstance(n *sany.Node) bool { return n.Tag() == "SubstInNode" }

// primedCallback returns a call below root that hands Java an operator with a prime, or nil.
func (e evidence) primedCallback(root *sany.Node) (call *sany.Node) {
	e.walk(func(n *sany.Node) bool {
		if slices.Contains([]string{"SelectSeq", "SortSeq", "BagOfAll"}, e.tree.Operator(n).Standard()) {
			callbacks := slices.DeleteFunc(slices.Clone(n.Operands()), func(arg *sany.Node) bool {
				return arg.Tag() != "OpArgNode"
			})
			e.walk(func(inner *sany.Node) bool {
				if e.tree.Operator(inner).Standard() == "'" {
					call = n
				}
				return true
			}, callbacks...)
		}
		return call == nil
	}, root)
	return call
}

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
	isFormula := f.is("$FcnConstructor", "$NonRecursiveFcnSpec", "$RecursiveFcnSpec")
	return slices.DeleteFunc(f.sources(except, true), func(x *sany.Node) bool { return !isFormula(x) })
}

// isPatched reports whether a value can be such a formula with changes.
func (f flow) isPatched(x *sany.Node) bool {
	return slices.ContainsFunc(f.sources(x, false), func(source *sany.Node) bool {
		return f.is("$Except")(source) && len(f.bases(source)) > 0
	})
}

// staysLazy reports whether TLC keeps a function as a formula even when it is not being changed.
// It does so if it has not listed the domain.
func (f flow) staysLazy(function *sany.Node) bool {
	isUnlisted := f.is("$SetOfFcns", "$SetOfRcds", "$CartesianProd", "SUBSET")
	return slices.ContainsFunc(function.Find("boundSymbols").Children, func(bound *sany.Node) bool {
		return slices.ContainsFunc(f.sources(bound.Find("*"), false), isUnlisted)
	})
}
