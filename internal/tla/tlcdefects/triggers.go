package tlcdefects

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"

	"github.com/viewstamp/viewstamp/internal/tla/sany"
)

// fixedFrom is the first dated version of TLC that has all fixes of that list.
const fixedFrom = "2026.03.18"

var datedVersion = regexp.MustCompile(`^\d{4}\.\d\d\.\d\d`)

const useCurrentTLC = "name a current tla2tools.jar from " +
	"https://github.com/tlaplus/tlaplus/releases in TLA_TOOLS"

// Has reports whether a version of TLC is older than the fixes.
func Has(version string) bool { return datedVersion.FindString(version) < fixedFrom }

// Warning is the warning for a pass of a user's modules by such a version.
const Warning = "warning: this TLC has known defects; TLA_TOOLS can name a current tla2tools.jar"

// FalseLoop names the defect by which such a version reports a loop that is no counterexample.
const FalseLoop = "this TLC reports such runs if a part of a temporal formula is a constant " +
	"(https://github.com/tlaplus/tlaplus/issues/604); " + useCurrentTLC

// sequenceOperators convert a function to a sequence. So does Len, whose result no EXCEPT changes.
var sequenceOperators = []string{
	"Head", "Tail", "Append", `\o`, "SubSeq", "SelectSeq", "SortSeq",
}

// Run is what a run of TLC has evaluated.
type Run struct {
	// Version is that of TLC, and Temporal reports whether it has checked a temporal property.
	Version  string
	Temporal bool
	Tree     *sany.Tree
	// Replaced has the assignments of the cfg, as [sany.NewFlow] takes them. It may be nil.
	Replaced map[*sany.Node]*sany.Node
}

// Trigger describes the first trigger of a defect below some roots, and the remedy. It returns ""
// if there is none.
func (e Run) Trigger(roots ...*sany.Node) (reason string) {
	if !Has(e.Version) {
		return ""
	}
	f := newFlow(e, roots)
	found := func(n *sany.Node, issue int, what string) {
		reason = cmp.Or(reason, fmt.Sprintf("%s %s, which this version "+
			"can get wrong (https://github.com/tlaplus/tlaplus/issues/%d); %s", n.Where(), what, issue,
			useCurrentTLC))
	}
	for _, n := range f.Nodes {
		name := e.Tree.Operator(n).Standard()
		converts := slices.IndexFunc(sequenceOperators, func(op string) bool { return f.Calls(n, op) })
		switch {
		case converts >= 0 && slices.ContainsFunc(f.converted(n), f.isPatched):
			found(n, 1145, "applies "+sequenceOperators[converts]+
				" to an EXCEPT of a function that is defined by a formula")
		case name == "$Except" && slices.ContainsFunc(f.bases(n), f.staysLazy):
			found(n, 1302, "has an EXCEPT of a function over a set of functions, records, tuples or sets")
		case name == "ENABLED" || e.Temporal && (name == "$WF" || name == "$SF"):
			if call := e.primedCallback(n); call != nil && slices.ContainsFunc(f.Nodes, isInstance) {
				found(call, 725, "passes an operator with a prime under ENABLED, WF or SF in a module "+
					"with an INSTANCE")
			}
		}
	}
	return reason
}

// converted returns the operands that a call of one of the sequenceOperators converts.
func (f flow) converted(call *sany.Node) []*sany.Node {
	if f.Calls(call, `\o`) {
		return call.Operands()
	}
	return call.Operands()[:1]
}

func isInstance(n *sany.Node) bool { return n.Tag() == "SubstInNode" }

// primedCallback returns a call below root that hands Java an operator with a prime, or nil.
func (e Run) primedCallback(root *sany.Node) (call *sany.Node) {
	e.walk(func(n *sany.Node) bool {
		if slices.Contains([]string{"SelectSeq", "SortSeq", "BagOfAll"}, e.Tree.Operator(n).Standard()) {
			callbacks := slices.DeleteFunc(slices.Clone(n.Operands()), func(arg *sany.Node) bool {
				return arg.Tag() != "OpArgNode"
			})
			e.walk(func(inner *sany.Node) bool {
				if e.Tree.Operator(inner).Standard() == "'" {
					call = n
				}
				return true
			}, callbacks...)
		}
		return call == nil
	}, root)
	return call
}

// walk visits what the roots use. It does not enter a definition that the cfg replaces.
func (e Run) walk(visit func(*sany.Node) bool, roots ...*sany.Node) {
	e.Tree.Walk(func(n *sany.Node) bool {
		_, isReplaced := e.Replaced[n]
		return !isReplaced && visit(n)
	}, roots...)
}
