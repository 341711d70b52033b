package check

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/sany"
	"github.com/viewstamp/viewstamp/internal/tlccfg"
	"github.com/viewstamp/viewstamp/internal/tlcdefects"
	"github.com/viewstamp/viewstamp/model/tlc"
)

// TLC prints "No error has been found" after many runs that prove little: one that the module
// stopped, one that drew random values, one that merged the states of a cycle. A list of such
// cases is never complete. So a pass needs the opposite: the search has ended with an empty queue,
// and everything that it used is on a list of what is known to be sound.

// soundness says for which properties a keyword of a cfg is sound.
type soundness uint8

const (
	// soundAlways: it does not change which behaviours TLC sees.
	soundAlways soundness = iota + 1
	// soundForSafety: it leaves out or merges states. The report says so. A constraint also ends
	// behaviours early, which TLC then discards as unfair, and merged states may be ones that a
	// cycle must tell apart. So TLC can miss the violation of a temporal property.
	soundForSafety
)

// keywordUse describes a keyword of a cfg.
type keywordUse struct {
	sound soundness
	// limit is what a pass does not cover. Its %s takes the names of the section.
	limit string
}

// knownKeywords lists the keywords under which a run can pass.
var knownKeywords = map[string]keywordUse{
	"SPECIFICATION": {sound: soundAlways}, "INIT": {sound: soundAlways}, "NEXT": {sound: soundAlways},
	"CONSTANT": {sound: soundAlways}, "CHECK_DEADLOCK": {sound: soundAlways},
	tlccfg.Invariant: {sound: soundAlways}, tlccfg.Property: {sound: soundAlways},
	tlccfg.Postcondition: {sound: soundAlways}, tlccfg.Alias: {sound: soundAlways},

	"CONSTRAINT":        {soundForSafety, "not covered: what follows a state outside of %s"},
	"ACTION_CONSTRAINT": {soundForSafety, "not covered: what follows a step outside of %s"},
	"SYMMETRY":          {soundForSafety, "assumed: the module and properties are symmetric in %s"},
	"VIEW": {
		soundForSafety, "assumed: states with the same %s have the same future and the same properties",
	},
}

// evidence is a run of TLC that found no violation, with what it ran on.
type evidence struct {
	config  tlccfg.Config
	run     *tlc.Outcome
	workers int
	module  string
	// tree is nil for the embedded modules, whose text this package's tests vouch for.
	tree *sany.Tree
}

// judge returns Passed with what the pass does not cover, or Undecided with the reason.
func (e evidence) judge() (status Status, reason, detail string) {
	if reason := cmp.Or(e.unfinished(), e.unchecked(), e.unsoundKeyword()); reason != "" {
		return Undecided, reason, ""
	}
	if e.tree != nil {
		if reason := cmp.Or(e.unknownName(), e.unsoundOperator(), e.knownDefect()); reason != "" {
			return Undecided, reason, ""
		}
	}
	if !e.hasBehaviours() {
		return Passed, "", "checked: the assumptions; the cfg has no behaviours\n"
	}
	for _, s := range e.config.Sections {
		names := strings.Join(e.config.Names(s.Keyword), ", ")
		if limit := knownKeywords[s.Keyword].limit; limit != "" && names != "" {
			if line := fmt.Sprintf(limit, names) + "\n"; !strings.Contains(detail, line) {
				detail += line
			}
		}
	}
	return Passed, "", detail + e.assumedProgress()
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
	switch {
	case e.hasBehaviours() && len(e.config.Checked()) > 0:
		return ""
	case e.hasBehaviours() && e.config.ChecksDeadlock():
		return "the cfg lists no invariant or property, so nothing was checked but deadlock"
	case e.hasBehaviours():
		return "the cfg lists no invariant or property, so nothing was checked"
	case len(e.config.Names(tlccfg.Invariant, tlccfg.Property)) > 0:
		return "the cfg has no SPECIFICATION, and no INIT and NEXT, so its invariants and properties " +
			"were checked in no state"
	case e.tree == nil || len(e.assumptions()) == 0:
		return "the cfg has no SPECIFICATION and the module has no ASSUME, so nothing was checked"
	}
	return ""
}

// assumptions returns those that TLC checks: the ASSUME statements of the module and of the
// modules that it extends.
func (e evidence) assumptions() []*sany.Node {
	return slices.DeleteFunc(e.tree.Assumptions(e.module), func(n *sany.Node) bool {
		return slices.Contains(sany.StandardModules, n.Module())
	})
}

func (e evidence) unsoundKeyword() string {
	for _, s := range e.config.Sections {
		switch use := knownKeywords[s.Keyword]; {
		case len(e.config.Names(s.Keyword)) == 0, use.sound == soundAlways:
		case use.sound != soundForSafety:
			return fmt.Sprintf("TLC found no violation, but it is not known what a pass means with %s "+
				"(line %d of the cfg)", s.Keyword, s.Line)
		case e.run.Temporal:
			return "TLC found no violation, but under " + s.Keyword + " it can miss one of a temporal " +
				"property; check those properties in a second cfg without " + s.Keyword
		}
	}
	return ""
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
	run := tlcdefects.Run{Version: e.run.Version, Temporal: e.run.Temporal, Tree: e.tree, Walk: e.walk}
	roots := append(e.roots(slices.Concat(decidingKeywords, boundingKeywords)...), e.assumptions()...)
	if trigger := run.Trigger(roots...); trigger != "" {
		return "TLC found no violation, but " + trigger
	}
	return ""
}

// roots returns the definitions that some sections of the cfg name. Those of CONSTANT are the
// replacements.
func (e evidence) roots(keywords ...string) (all []*sany.Node) {
	symbols := e.tree.Symbols(e.module)
	for _, keyword := range keywords {
		names := e.config.Names(keyword)
		if keyword == "CONSTANT" {
			names = e.config.Replacements()
		}
		for _, name := range names {
			all = append(all, e.tree.Entry(symbols[name]))
		}
	}
	return all
}

// walk visits what the roots use. It does not enter a definition that the cfg replaces.
func (e evidence) walk(visit func(*sany.Node) bool, roots ...*sany.Node) {
	symbols, replaced := e.tree.Symbols(e.module), map[*sany.Node]bool{}
	for _, c := range e.config.Constants() {
		replaced[e.tree.Entry(symbols[c.Name])] = true
	}
	e.tree.Walk(func(n *sany.Node) bool { return !replaced[n] && visit(n) }, roots...)
}
