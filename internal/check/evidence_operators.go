package check

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/viewstamp/viewstamp/internal/tla/sany"
	"github.com/viewstamp/viewstamp/internal/tla/tlccfg"
)

// TLC visits each state once. That covers all behaviours only if the steps from a state, and the
// truth of a property in it, depend on nothing but the state.

// The modules all of whose operators depend on their arguments alone, and such operators of the
// other standard modules. Printing, and writing a file or a register, do not change a result.
var (
	pureModules = []string{
		"Naturals", "Integers", "Reals", "Sequences", "FiniteSets", "Bags", "Json",
	}
	pureOperators = []string{
		":>", "@@", "Any", "Assert", "Permutations", "Print", "PrintT", "SortSeq", "TLCEval", "ToString",
		"AssertEq", "AssertError", "TLCCache", "TLCFP", "TLCModelValue", "TLCNoOp",
	}
)

// outputOperators are TRUE whatever they write, so their arguments may use any operator.
var outputOperators = []string{"TLCSet", "PrintT", "JsonSerialize", "ndJsonSerialize"}

// The keywords whose definitions decide which states TLC visits or whether a state is right, and
// those whose definitions only bound the search.
var (
	decidingKeywords = []string{
		"SPECIFICATION", "INIT", "NEXT", "CONSTANT", "VIEW", "SYMMETRY", tlccfg.Invariant,
		tlccfg.Property, tlccfg.Possible,
	}
	boundingKeywords = []string{"CONSTRAINT", "ACTION_CONSTRAINT"}
)

// unsoundOperator returns the first use of an operator whose value is not a function of the state,
// or "". Assumptions, ALIAS and POSTCONDITION may use any operator, since they steer nothing.
func (e evidence) unsoundOperator() (reason string) {
	all := e.roots(slices.Concat(decidingKeywords, boundingKeywords)...)
	// A register that only an assumption writes is a constant.
	written := false
	e.walk(func(n *sany.Node) bool {
		written = written || e.tree.Operator(n).Standard() == "TLCSet" && e.registerOf(n) == ""
		return true
	}, all...)
	for _, bounds := range []bool{false, true} {
		keywords := decidingKeywords
		if bounds {
			keywords = boundingKeywords
		}
		e.walk(func(n *sany.Node) bool {
			operator := e.tree.Operator(n)
			if problem := e.impurity(n, operator, bounds, written); problem != "" {
				reason = cmp.Or(reason, fmt.Sprintf("TLC found no violation, but %s uses %s", n.Where(),
					problem))
			}
			return !slices.Contains(outputOperators, operator.Standard())
		}, e.roots(keywords...)...)
	}
	return reason
}

// aboutRandomness returns the note for a counterexample of a spec that draws random values, and ""
// for any other spec.
func (e evidence) aboutRandomness() (note string) {
	if e.tree == nil {
		return ""
	}
	e.walk(func(n *sany.Node) bool {
		operator := e.tree.Operator(n)
		if name := operator.Standard(); name == "RandomElement" ||
			name != "" && operator.Body().Module() == "Randomization" {
			note = cmp.Or(note, fmt.Sprintf("%s uses %s, so TLC has tried only some of the steps, and "+
				"can report a deadlock in a state that has a successor "+
				"(https://github.com/tlaplus/tlaplus/issues/498); use \\E to try them all", n.Where(), name))
		}
		return note == ""
	}, e.roots("SPECIFICATION", "INIT", "NEXT", "CONSTANT")...)
	return note
}

// registerOf returns the name in a call such as TLCGet("level"), or "" for a numbered register. It
// returns "?" if the argument is anything but a literal, a sum, or a definition of one.
func (e evidence) registerOf(call *sany.Node) string {
	argument, seen := &sany.Node{}, map[*sany.Node]bool{}
	if operands := call.Operands(); len(operands) > 0 {
		argument = operands[0]
	}
	for ; !seen[argument]; argument = e.tree.Operator(argument).Body() {
		seen[argument] = true
		switch operator := e.tree.Operator(argument); {
		case argument.Tag() == "StringNode":
			return argument.Find("StringValue").Text
		case argument.Tag() == "NumeralNode", operator.Standard() == "+":
			return ""
		case !operator.IsDefinition():
			return "?"
		}
	}
	return "?"
}

// impurity describes a call that can hide a violation, or returns "". bounds says that the call is
// part of a constraint, and written that the search writes to numbered registers.
func (e evidence) impurity(call, operator *sany.Node, bounds, written bool) string {
	name, register := operator.Standard(), ""
	if name == "TLCGet" || name == "TLCSet" {
		register = e.registerOf(call)
	}
	switch {
	case name == "" || !operator.IsDefinition(), slices.Contains(pureOperators, name),
		slices.Contains(pureModules, operator.Body().Module()):
	case name == "TLCSet" && register == "exit" && e.run.Temporal:
		return `TLCSet("exit"), after which TLC may skip its last check of the temporal properties`
	case name == "TLCSet":
	case name != "TLCGet":
		return name + ", whose value does not follow from the state, so the search saw only a sample " +
			"of the behaviours; use \\E or a constant to cover them all"
	case register == "config", register == "spec", register == "revision":
	case register == "level" && bounds, register == "" && !written:
	case register != "":
		return fmt.Sprintf("TLCGet(%q), whose value depends on the search and not on the state; "+
			"count in a variable, or bound the search with a CONSTRAINT on the state", register)
	case !bounds:
		return "TLCGet of a register that the search writes, so its value does not follow from the " +
			"state; keep the value in a variable"
	case e.workers > 1:
		return "TLCGet of a register that each worker writes for itself; add --workers 1"
	}
	return ""
}
