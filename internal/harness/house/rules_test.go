package house

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestTheGoodTreeIsClean(t *testing.T) {
	t.Parallel()
	assert.Empty(t, found(plant(t, goodTree(t))))
}

// Each case breaks one rule in the good tree, in one place.
func TestEachRuleSeesWhatBreaksIt(t *testing.T) {
	t.Parallel()
	caught := map[string]bool{}
	for name, tc := range ruleCases(t) {
		rule := strings.SplitN(tc.want, ": ", 3)[1]
		caught[rule] = true
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			lines := found(plant(t, tc.files))
			require.NotEmpty(t, lines, "nothing was found")
			for _, line := range lines {
				assert.Contains(t, line, ": "+rule+": ", "another rule than the one that is broken")
			}
			assert.True(t, strings.HasPrefix(lines[0], tc.want), "want %q\nhave %q", tc.want, lines)
		})
	}
	for _, rule := range Rules() {
		assert.True(t, caught[rule.Name], "no case breaks the rule %s", rule.Name)
		assert.NotEmpty(t, rule.Expects)
	}
}

type ruleCase struct {
	files map[string]string
	want  string // The beginning of the first finding.
}

func ruleCases(t *testing.T) map[string]ruleCase {
	t.Helper()
	cases := map[string]ruleCase{}
	for _, group := range []map[string]ruleCase{
		sizeCases(t), mapOrderCases(t), specCases(t), tableCases(t), documentCases(t), ruleMapCases(t),
		switchCases(t), coreMutantCases(t), commentPathCases(t),
	} {
		for name, tc := range group {
			require.NotContains(t, cases, name)
			cases[name] = tc
		}
	}
	return cases
}

const modelHeader = "package vsr\n\n"

func sizeCases(t *testing.T) map[string]ruleCase {
	t.Helper()
	return map[string]ruleCase{
		"a file that does not parse": {
			with(t, "model/vsr/broken.go", modelHeader+"func {\n"),
			"model/vsr/broken.go:3: syntax: expected 'IDENT'",
		},
		"a file of more than 100 KB": {
			with(t, "traces/testdata/golden.txt", strings.Repeat("x", fileBytesMax+1)),
			"traces/testdata/golden.txt:1: file-size: has 100001 bytes",
		},
	}
}

func mapOrderCases(t *testing.T) map[string]ruleCase {
	t.Helper()
	outside := "package sim\n\nimport \"example.test/vsr/impl/vsr\"\n\n"
	document := "// Package sim simulates.\npackage sim\n"
	return map[string]ruleCase{
		"a range over a map": {
			with(t, "impl/vsr/votes.go", modelHeader+
				"func (r *Replica) all() {\n\tfor v := range r.votes {\n\t\t_ = v\n\t}\n}\n"),
			"impl/vsr/votes.go:4: map-order: ranges over a map",
		},
		"a range over a map of another package": {
			with(t, "internal/sim/doc.go", document, "impl/vsr/votes.go", modelHeader+
				"type Votes map[int]bool\n\nfunc (r *Replica) Votes() Votes { return r.votes }\n",
				"internal/sim/run.go", outside+
					"func run() {\n\tfor range vsr.New().Votes() {\n\t}\n}\n"),
			"internal/sim/run.go:6: map-order: ranges over a map",
		},
		"a range over a map of a type parameter": {
			with(t, "model/vsr/keys.go", modelHeader+
				"func keys[M ~map[int]V, V any](m M) {\n\tfor range m {\n\t}\n}\n"),
			"model/vsr/keys.go:4: map-order: ranges over a map",
		},
		"a range over a copy of a map": {
			with(t, "model/vsr/keys.go", modelHeader+"import \"maps\"\n\n"+
				"func keys(m map[int]int) {\n\tfor range maps.Clone(m) {\n\t}\n}\n"),
			"model/vsr/keys.go:6: map-order: ranges over a map",
		},
		"keys that nobody sorts": {
			with(t, "model/vsr/keys.go", modelHeader+"import \"maps\"\n\n"+
				"func keys(m map[int]int) {\n\tfor range maps.Keys(m) {\n\t}\n}\n"),
			"model/vsr/keys.go:6: map-order: iterates a map by maps.Keys",
		},
		"an excuse without a reason": {
			with(t, "model/vsr/keys.go", modelHeader+
				"func keys(m map[int]int) {\n\tfor range m { //nolint:maporder\n\t}\n}\n"),
			"model/vsr/keys.go:4: map-order: the nolint directive has no reason",
		},
	}
}

func documentCases(t *testing.T) map[string]ruleCase {
	t.Helper()
	work, root := "/"+"work/", "/"+"root/" // In pieces, as this file is read too.
	return map[string]ruleCase{
		"a link to nothing": {
			with(t, "README.md", "# Tiny\n\n[gone](spec/GONE.md)\n"),
			"README.md:3: links: the link spec/GONE.md leads to spec/GONE.md, which does not exist",
		},
		"a link to a heading that is not there": {
			with(t, "README.md", "# Tiny\n\n[gone](spec/actions.md#why)\n"),
			"README.md:3: links: the link spec/actions.md#why names",
		},
		"a reference to nothing": {
			with(t, "spec/README.md", "# Spec\n\n[it][it]\n\n[it]: ../model/gone/\n"),
			"spec/README.md:5: links: the link ../model/gone/ leads to model/gone",
		},
		"an absolute link": {
			with(t, "README.md", "[it](/spec)\n"),
			"README.md:1: links: the link /spec is absolute",
		},
		"a path of a machine in a document": {
			with(t, "README.md", "Run `"+work+"bin/viewstamp`.\n"),
			"README.md:1: places: names " + work,
		},
		"a path of a machine in a string": {
			with(t, "cmd/tool/dir.go", "package main\n\nconst dir = \""+root+"data\"\n"),
			"cmd/tool/dir.go:3: places: names " + root,
		},
		"the host of a package registry": {
			with(t, "README.md", "Fetch it from https"+"://repo1.example.test/it.jar\n"),
			"README.md:1: places: names https",
		},
	}
}
