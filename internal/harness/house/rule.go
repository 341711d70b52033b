package house

import (
	"cmp"
	"fmt"
	"slices"
)

// Finding is one place that breaks a rule.
type Finding struct {
	// Path is relative to the root, with slashes.
	Path string
	// Line counts from 1; 1 too where the whole file, or its absence, is meant.
	Line int
	// Rule is the rule's name.
	Rule string
	// Text says what is there and what was expected.
	Text string
}

// String is the finding as one line: "path:line: rule: text".
func (f Finding) String() string {
	return fmt.Sprintf("%s:%d: %s: %s", f.Path, f.Line, f.Rule, f.Text)
}

// Rule is one house rule.
type Rule struct {
	// Name stands in findings: "map-order".
	Name string
	// Expects is the rule in one sentence.
	Expects string

	check func(t *Tree, report report)
}

// report takes a finding of the rule that is being applied.
type report func(path string, line int, format string, args ...any)

// Rules returns all rules in the order in which they are applied.
func Rules() []Rule {
	return []Rule{
		{"syntax", "every Go file parses", checkSyntax},
		{"file-size", "a file has at most 100,000 bytes; go.sum is excepted", checkFileSize},
		{
			"map-order", "nothing in model, impl/vsr and internal/sim depends on the order of a map",
			checkMapOrder,
		},
		{"actions", "spec, model, trace format and core name the same actions", checkActions},
		{"spec-pointers", "every action of the spec names Go code that exists", checkSpecPointers},
		{
			"invariants", "every invariant names a mutant that breaks it, or why none does",
			checkInvariants,
		},
		{"mutants", "every mutant has a cfg that switches it on", checkMutants},
		{"switches", "the proofs of Core and Disk hold for each value of each switch", checkSwitches},
		{"core-mutants", "no part of a mutant of Core is left out", checkCoreMutants},
		{"stored-runs", "every stored run names its rule, and has a patch mutant", checkStoredRuns},
		{"trace-table", tablePath + " has one row of existing names for every action", checkTraceTable},
		{"rule-map", "each rule in " + rulesPath + " leads to names that exist", checkRuleMap},
		{"links", "relative links in Markdown resolve", checkLinks},
		{"comment-paths", "every path of this repository in a comment exists", checkCommentPaths},
		{"manual-paths", "every page and heading that a message names exists", checkManualPaths},
		{"places", "no file names a machine-specific path or a package registry", checkPlaces},
	}
}

// Run applies the rules to a tree and returns what they found, in the order of path, line and rule.
func Run(t *Tree, rules []Rule) []Finding {
	var findings []Finding
	for _, rule := range rules {
		rule.check(t, func(path string, line int, format string, args ...any) {
			findings = append(findings, Finding{
				Path: path, Line: max(line, 1), Rule: rule.Name, Text: fmt.Sprintf(format, args...),
			})
		})
	}
	slices.SortStableFunc(findings, func(a, b Finding) int {
		return cmp.Or(cmp.Compare(a.Path, b.Path), cmp.Compare(a.Line, b.Line),
			cmp.Compare(a.Rule, b.Rule), cmp.Compare(a.Text, b.Text))
	})
	return findings
}
