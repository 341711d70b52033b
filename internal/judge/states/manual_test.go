package states

import (
	"os"
	"regexp"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

// ruleRow captures the name and the section of a row in the manual's table of rules.
var ruleRow = regexp.MustCompile("(?m)^\\| `([a-z-]+)` " +
	`\| (?:safety|liveness|crash|deviation) \| ?([\d.]*) \|`)

// The table is not generated, because a report states a rule in the terms of the paper, and the
// manual adds what each optional field of a state changes.
func TestTheManualListsEachRuleWithItsSection(t *testing.T) {
	t.Parallel()
	page, err := os.ReadFile("../../../docs/conformance/node-protocol.md")
	require.NoError(t, err)
	listed, checked := map[string]string{}, map[string]string{}
	for _, row := range ruleRow.FindAllStringSubmatch(string(page), -1) {
		listed[row[1]] = row[2]
	}
	for _, rule := range slices.Concat(StepRules, progressRules, bindingRules) {
		checked[rule.Name] = rule.Section
	}
	require.Equal(t, checked, listed)
}
