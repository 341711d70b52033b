package spec

import (
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// ruleSection matches a section of the page of rules: its number, and its list of mutants.
var ruleSection = regexp.MustCompile(`(?m)^## R(\d+): .+\n(?:(?:[^#\n].*)?\n)*?- Mutants: (.+)`)

var ruleName = regexp.MustCompile(`\bR\d+\b`)

// R20 is about frames, which no module has.
const ruleWithoutOne = "R20"

// ruleTable returns, by rule, the mutants that docs/internals/rules.md lists for it.
func ruleTable(t *testing.T) map[string]string {
	t.Helper()
	text, err := os.ReadFile("../../docs/internals/rules.md")
	require.NoError(t, err)
	rows := map[string]string{}
	for i, row := range ruleSection.FindAllStringSubmatch(string(text), -1) {
		require.Equal(t, strconv.Itoa(i+1), row[1], "rules are numbered in order")
		rows["R"+row[1]] = row[2]
	}
	require.Len(t, rows, strings.Count(string(text), "\n## R"), "each rule lists its mutants")
	require.Contains(t, rows, ruleWithoutOne)
	return rows
}

// rulesOfMutants returns the mutants by the rules that their comments name, as "Owner.name".
func rulesOfMutants(t *testing.T) map[string][]string {
	t.Helper()
	byRule := map[string][]string{}
	owners := map[string]bool{}
	for _, module := range configured(t) {
		owner := ModuleOfMutants(module)
		if owners[owner] {
			continue
		}
		owners[owner] = true
		mutants, err := Mutants(module)
		require.NoError(t, err)
		for _, m := range mutants {
			rules, _, _ := strings.Cut(m.Meaning, ":")
			for _, rule := range ruleName.FindAllString(rules, -1) {
				byRule[rule] = append(byRule[rule], owner+"."+m.Name)
			}
		}
	}
	return byRule
}

// A rule that no defect breaks is not checked by anything: each has a mutant, whose cfg names
// the invariant or property that catches it.
func TestEachRuleHasAMutantThatAnInvariantCatches(t *testing.T) {
	t.Parallel()
	manifest := mustRead(t)
	byRule := rulesOfMutants(t)
	for rule := range ruleTable(t) {
		if rule == ruleWithoutOne {
			assert.Empty(t, byRule[rule], "%s has a mutant now", rule)
			continue
		}
		assert.NotEmpty(t, byRule[rule], "no mutant's comment names %s", rule)
		for _, mutant := range byRule[rule] {
			owner, name, _ := strings.Cut(mutant, ".")
			caught := manifest.Select(func(c Cfg) bool {
				return ModuleOfMutants(c.Module) == owner && c.Mutant == name &&
					!slices.Contains(c.Expect, "clean") && len(c.Expect) > 0
			})
			assert.NotEmpty(t, caught, "%s of %s breaks nothing", mutant, rule)
		}
	}
	for rule := range byRule {
		assert.Contains(t, ruleTable(t), rule, "mutants %v name a rule that there is not", byRule[rule])
	}
}
