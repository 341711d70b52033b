package house

import (
	"maps"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

const (
	storedRun  = storedRunsPath + "/bug_7.run"
	runsPatch  = patchesPath + "/replica/forgets.patch"
	coreSwitch = "spec/CoreSwitches.tla"
	coreProof  = "spec/CoreProof.tla"
)

// withCore returns the good tree with a small Core, after some replacements: file, old, new.
func withCore(t *testing.T, edits ...string) map[string]string {
	t.Helper()
	files := goodTree(t)
	maps.Copy(files, map[string]string{
		"spec/Core.tla": "EXTENDS CoreMutants, CoreSwitches\n\n\\* Go: model/core Boot.\n" +
			"Boot == Bug(\"core_forgets\")\nNext == Boot\nLimit == 3\n\n" +
			"\\* Mutant core_forgets.\nSafe == Boot\n",
		coreMutantsPath: "\nBugNames == {\"core_forgets\"}\n",
		coreSwitch:      "Seals == FALSE\n",
		coreProof: "EXTENDS Core\nScope == /\\ Seals \\in BOOLEAN /\\ Bugs = {}\n" +
			"         /\\ Bugs = {} => Seals /\\ Seals\n",
		"spec/cfg/Core/core-bug-core_forgets.cfg": "CONSTANTS N = 3\n Bugs = {\"core_forgets\"}\n" +
			"INVARIANT Safe\n",
		"spec/manifest/Core.json": `{"cfgs": [{"name": "core-bug-core_forgets", "module": "Core",` +
			`"mutant": "core_forgets", "seed": "bug#7"}]}`,
		"model/core/boot.go": "package core\n\nconst Boot Kind = 1\n\nvar forgets = s.Bugs.CoreForgets\n",
		obligationsPath:      "package prove\n\nvar rows = []string{\"core_forgets\"}\n",
		storedRun:            "# bug#7, R1\nrun\n",
		runsPatch:            "catch: test ./internal/drive/coredrive TestTheStoredRunsPass/bug_7\n",
	})
	for i := 0; i < len(edits); i += 3 {
		require.Contains(t, files[edits[i]], edits[i+1])
		files[edits[i]] = strings.Replace(files[edits[i]], edits[i+1], edits[i+2], 1)
	}
	return files
}

func TestAWholeMutantOfCoreIsClean(t *testing.T) {
	t.Parallel()
	assert.Empty(t, found(plant(t, withCore(t))))
}

func switchCases(t *testing.T) map[string]ruleCase {
	t.Helper()
	const fixes = coreProof + ":2: switches: the proof fixes the switch "
	return map[string]ruleCase{
		"a switch outside Scope":   {withCore(t, coreSwitch, "", "Early == FALSE\n"), fixes + "Early"},
		"a switch of another kind": {withCore(t, coreSwitch, "", "Mode == \"old\"\n"), fixes + "Mode"},
		"a switch in another module": {
			withCore(t, "spec/Core.tla", "Limit", "Early == TRUE \\* On.\nLimit"), fixes + "Early",
		},
		"a definition that a cfg overrides": {
			withCore(t, "spec/cfg/Core/core-bug-core_forgets.cfg", "N = 3", "Limit = 4"), fixes + "Limit",
		},
		"a switch that Scope sets":    {withCore(t, coreProof, "Bugs = {}", "Seals = FALSE"), fixes},
		"a switch that Scope negates": {withCore(t, coreProof, "Bugs = {}", "~Seals"), fixes},
	}
}

func coreMutantCases(t *testing.T) map[string]ruleCase {
	t.Helper()
	const mutant = coreMutantsPath + ":2: core-mutants: mutant core_forgets "
	const manifest = "spec/manifest/Core.json"
	return map[string]ruleCase{
		"a mutant that no action tests": {
			withCore(t, "spec/Core.tla", `Bug("core_forgets")`, "N"), mutant + "changes no action",
		},
		"a mutant that the Go model lacks": {
			withCore(t, "model/core/boot.go", "CoreForgets", "Other"), mutant + "changes nothing in the Go",
		},
		"a mutant without an obligation": {
			withCore(t, obligationsPath, "core_forgets", ""), mutant + "names no obligation",
		},
		"a mutant without an entry": {
			withCore(t, manifest, `"mutant": "core_forgets", `, ""), mutant + "has no entry",
		},
		"a run that no golden cfg follows": {
			withCore(t, manifest, `"Core"`, `"CoreReplay"`), mutant + "is in no comparison",
		},
		"a public bug without a stored run": {
			withCore(t, storedRun, "bug#7", "A bug"), mutant + "has no regression test",
		},
		"a stored run without a patch": {
			withCore(t, runsPatch, "catch", "breaks"), storedRun + ":1: stored-runs: has no patch mutant",
		},
		"a stored run without a rule": {
			withCore(t, storedRun, "R1", ""), storedRun + ":1: stored-runs: names no rule",
		},
	}
}

func commentPathCases(t *testing.T) map[string]ruleCase {
	t.Helper()
	const harmless = "// See impl/vsr.Replica, spec/*.tla, spec/cfg/NAME, and/or x.test/spec/x.\n"
	return map[string]ruleCase{
		"a comment of Go that names a moved file": {
			with(t, "model/vsr/note.go", modelHeader+harmless+"// Edit impl/vsr/gone.go.\n"),
			"model/vsr/note.go:4: comment-paths: a comment names impl/vsr/gone.go,",
		},
		"an alert that names a moved page": {
			with(t, "alerts.yml", "# Alerts\nsummary: see docs/gone.md\n"),
			"alerts.yml:2: manual-paths: names docs/gone.md,",
		},
		"an error that names a renamed heading": {
			with(t, "model/vsr/note.go", modelHeader+
				"const remedy = \"see 'Gone' in \" +\n\t\"docs/internals/rules.md\"\n"),
			"model/vsr/note.go:3: manual-paths: names the heading 'Gone', which docs/internals/rules.md",
		},
		"a comment of TLA+ that names a moved folder": {
			with(t, "spec/Note.tla", "\\* The model is in (internal/gone).\n"),
			"spec/Note.tla:1: comment-paths: a comment names internal/gone,",
		},
	}
}
