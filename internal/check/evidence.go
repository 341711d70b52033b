package check

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/tla/libraries"
	"github.com/viewstamp/viewstamp/internal/tla/sany"
	"github.com/viewstamp/viewstamp/internal/tla/tlc"
	"github.com/viewstamp/viewstamp/internal/tla/tlccfg"
	"github.com/viewstamp/viewstamp/internal/tla/tlcdefects"
)

// TLC prints "No error has been found" after many runs that prove little: one that the module
// stopped, one that drew random values, one that merged the states of a cycle. A list of such
// cases is never complete. So a pass needs the opposite: the search has ended with an empty queue,
// and everything that it used is on a list of what is known to be sound.

// evidence is a run of TLC, with what it ran on.
type evidence struct {
	config  tlccfg.Config
	run     *tlc.Outcome
	workers int
	module  string
	// tree is nil for the embedded modules, whose text this package's tests vouch for.
	tree *sany.Tree
	// files has the text of the modules in tree.
	files map[string][]byte
	// classPath has the folder of the modules, and then their libraries.
	classPath []string
	// java is the whole class path of the run.
	java []string
}

// objection says why the run cannot pass, whatever its ledger says. It returns "" if it can.
func (e evidence) objection() string {
	if reason := cmp.Or(e.unfinished(), e.unchecked()); reason != "" || e.tree == nil {
		return reason
	}
	return cmp.Or(e.unknownName(), e.unsoundOperator(), e.knownDefect())
}

// aboutPass returns what a pass says besides its ledger.
func (e evidence) aboutPass() string {
	if !e.hasBehaviours() {
		return "checked: the assumptions; the cfg has no behaviours\n"
	}
	return e.assumedProgress()
}

// assumedProgress returns a line for the report if no behaviour may satisfy the specification. Its
// temporal properties would then all hold. Some behaviour always satisfies weak and strong
// fairness, but a condition such as []<>P can be impossible.
func (e evidence) assumedProgress() (line string) {
	if e.tree == nil || !e.run.Temporal {
		return ""
	}
	e.walk(func(n *sany.Node) bool {
		if name := e.tree.Operator(n).Standard(); name == "<>" || name == "~>" {
			line = cmp.Or(line, "assumed: some behaviour satisfies the condition at "+n.Where()+
				"; one does if a property that is always false, such as <>(x # x), is violated\n")
		}
		return true
	}, e.roots("SPECIFICATION")...)
	return line
}

func (e evidence) hasBehaviours() bool {
	return len(e.config.Names("SPECIFICATION", "INIT", "NEXT")) > 0
}

func (e evidence) unfinished() string {
	if e.run.Queued == 0 {
		return ""
	}
	return fmt.Sprintf("TLC stopped after %d states, before it had found the successors of %d of "+
		`them; a module can ask for that with TLCSet("exit", TRUE)`, e.run.Distinct, e.run.Queued)
}

// unchecked says why the run had nothing to find, or returns "".
func (e evidence) unchecked() string {
	const remedy = "; list one under INVARIANT or PROPERTY"
	switch {
	case e.hasBehaviours() && len(e.config.Checked())+len(e.config.Goals()) > 0:
		return ""
	case e.hasBehaviours():
		return "the cfg lists no invariant or property, so " + e.checkedAnyway() + remedy
	case len(e.config.Names(tlccfg.Invariant, tlccfg.Property)) > 0:
		return "the cfg has no SPECIFICATION, and no INIT and NEXT, so its invariants and properties " +
			"were checked in no state"
	case e.tree == nil || len(e.assumptions()) == 0:
		return "the cfg has no SPECIFICATION and the module has no ASSUME, so nothing was checked"
	}
	return ""
}

// checkedAnyway says what TLC checks in a search without an invariant or a property.
func (e evidence) checkedAnyway() string {
	var checked []string
	if e.tree != nil {
		hasAssertion := false
		e.walk(func(n *sany.Node) bool {
			hasAssertion = hasAssertion || strings.HasPrefix(e.tree.Operator(n).Standard(), "Assert")
			return !hasAssertion
		}, e.roots(slices.Concat(decidingKeywords, boundingKeywords)...)...)
		if hasAssertion {
			checked = append(checked, "the assertions that it reached")
		}
		if len(e.assumptions()) > 0 {
			checked = append(checked, "the assumptions")
		}
	}
	if e.config.ChecksDeadlock() {
		checked = append(checked, "deadlock")
	}
	switch {
	case len(checked) == 0:
		return "nothing was checked"
	case checked[0] == "deadlock":
		return "nothing was checked but deadlock"
	}
	return "TLC checked only " + strings.Join(checked, " and ")
}

// assumptions returns those that TLC checks: the ASSUME statements of the module and of the
// modules that it extends.
func (e evidence) assumptions() []*sany.Node {
	return slices.DeleteFunc(e.tree.Assumptions(e.module), func(n *sany.Node) bool {
		return slices.Contains(sany.StandardModules, n.Module())
	})
}

// unknownName finds a keyword of a later TLC, which looks like one more name of the section before.
func (e evidence) unknownName() string {
	symbols := e.tree.Symbols(e.module)
	for _, s := range e.config.Sections {
		for _, name := range e.config.Names(s.Keyword) {
			if s.Keyword != "CONSTANT" && s.Keyword != "CHECK_DEADLOCK" && symbols[name] == "" {
				return "TLC found no violation, but the cfg has the word " + name +
					", which is neither a known keyword nor a definition of the module"
			}
		}
	}
	return ""
}

// knownDefect names a trigger of a defect of TLC in what the run evaluated, or returns "".
func (e evidence) knownDefect() string {
	if trigger := e.trigger(e.allRoots()...); trigger != "" {
		return foundNoneBut + trigger
	}
	return ""
}

// triggerOfViolation names a trigger in what a counterexample rests on, or returns "". That is the
// specification and the violated property, and no other property, constraint or assumption.
func (e evidence) triggerOfViolation() string {
	if e.tree == nil {
		return ""
	}
	return e.trigger(e.configOfViolation().Roots(e.tree, e.module,
		"SPECIFICATION", "INIT", "NEXT", "CONSTANT", tlccfg.Invariant, tlccfg.Property)...)
}

// configOfViolation returns the cfg without the properties that the counterexample is not about.
func (e evidence) configOfViolation() tlccfg.Config {
	violated := strings.Split(e.run.Property, ",")
	if e.run.Property != tlc.Deadlock && !slices.Contains(e.config.Checked(), violated[0]) {
		violated = e.config.Names(tlccfg.Property) // Of a property []P, TLC names P.
	}
	return e.config.Only(violated...)
}

// trigger names what TLC may have evaluated wrongly below some roots, or returns "".
func (e evidence) trigger(roots ...*sany.Node) string {
	run := tlcdefects.Run{
		Version: e.run.Version, Temporal: e.run.Temporal, Tree: e.tree,
		Replaced: e.config.Replaced(e.tree, e.module),
	}
	return cmp.Or(libraries.Placeholder(e.tree, run.Replaced, e.java, roots...), run.Trigger(roots...))
}

// allRoots returns the definitions and assumptions that decide the verdict.
func (e evidence) allRoots() []*sany.Node {
	keywords := slices.Concat(decidingKeywords, boundingKeywords, []string{tlccfg.Postcondition})
	return append(e.roots(keywords...), e.assumptions()...)
}

func (e evidence) roots(keywords ...string) []*sany.Node {
	return e.config.Roots(e.tree, e.module, keywords...)
}

// walk visits what the roots use. It does not enter a definition that the cfg replaces.
func (e evidence) walk(visit func(*sany.Node) bool, roots ...*sany.Node) {
	replaced := e.config.Replaced(e.tree, e.module)
	e.tree.Walk(func(n *sany.Node) bool {
		_, isReplaced := replaced[n]
		return !isReplaced && visit(n)
	}, roots...)
}
