package nodes

import (
	"flag"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/internal/spec"
)

const treeRoot = "../../.."

func readText(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile(name)
	require.NoError(t, err)
	return string(text)
}

// captures returns the first group of each match of a pattern.
func captures(pattern, text string) (found []string) {
	for _, match := range regexp.MustCompile(pattern).FindAllStringSubmatch(text, -1) {
		found = append(found, match[1])
	}
	return found
}

func TestEachCheckHasOnePromise(t *testing.T) {
	t.Parallel()
	files, err := filepath.Glob("*.go")
	require.NoError(t, err)
	var checks []string
	for _, file := range files {
		for function := range strings.SplitSeq(readText(t, file), "\nfunc ") {
			if strings.Contains(function, "s.fail(") && !strings.HasSuffix(file, "_test.go") {
				checks = append(checks, captures(`^(?:\(.*?\) )?(\w+)`, function)...)
			}
		}
	}
	// These concern the simulator itself.
	listed := []string{"checkVacuity", "format", "copyDisk", "declareCopy"}
	for _, p := range allPromises() {
		if p.mutant != "" {
			listed = append(listed, p.checks...)
		}
	}
	assert.ElementsMatch(t, checks, listed, "list A has the checks, and list B those in promises.md")
}

func TestThePromisesCoverTheGuaranteesRulesAndInvariants(t *testing.T) {
	t.Parallel()
	modules := strings.Fields(`Adoption Backoff Clocks ConsumerGroups Durable Failover Fitness
		Histories Host Idle Levels LogSpace Markers MemberList MemberRequests Penalty Placement Planes
		Reads Retention Rollback Roster Sessions`)
	want := slices.Concat(
		captures(`(?m)^## (R\d+):`, readText(t, treeRoot+"/docs/internals/rules.md")),
		captures(`(?m)^## (.+)`, readText(t, treeRoot+"/docs/broker/guarantees.md")))
	for heading, page := range map[string]string{
		"Readiness": "monitor", "Expiry": "topics", "Size limits": "topics",
	} {
		assert.Contains(t, readText(t, treeRoot+"/docs/broker/"+page+".md"), "\n## "+heading+"\n")
		want = append(want, heading)
	}
	manifest, err := spec.Read()
	require.NoError(t, err)
	isOfModules := func(c spec.Cfg) bool { return slices.Contains(modules, c.Module) }
	for _, cfg := range manifest.Select(isOfModules) {
		for _, property := range cfg.Config.Checked() {
			want = append(want, cfg.Module+"!"+property)
		}
	}
	sources := []string{"Assumptions"} // That section promises nothing.
	for _, p := range allPromises() {
		sources = append(sources, captures(`([^,; ][^,;]*)`, p.source)...)
	}
	slices.Sort(want)
	slices.Sort(sources)
	assert.Equal(t, slices.Compact(want), slices.Compact(sources))
}

func TestEachPromiseNamesTestsOrAMutantThatExist(t *testing.T) {
	t.Parallel()
	exists, test := map[string]bool{}, regexp.MustCompile(`\nfunc (Test\w+)`)
	for _, folder := range []string{"cmd", "impl", "internal", "model", "replicate", "traces"} {
		note := func(name string, _ fs.DirEntry, err error) error {
			exists[filepath.Base(name)] = true
			if strings.HasSuffix(name, "_test.go") {
				for _, match := range test.FindAllStringSubmatch(readText(t, name), -1) {
					exists[match[1]] = true
				}
			}
			return err
		}
		require.NoError(t, filepath.WalkDir(filepath.Join(treeRoot, folder), note))
	}
	for _, p := range allPromises() {
		names := p.checks
		if p.mutant != "" {
			names = []string{p.mutant + ".patch"}
		}
		for _, name := range names {
			assert.True(t, exists[name], "promises.md names %s", name)
		}
	}
}

func TestAFailureQuotesItsPromise(t *testing.T) {
	t.Parallel()
	result, err := Run(Options{Seed: 1, Core: vsr.DefectSendFirst})
	require.NoError(t, err)
	require.NotNil(t, result.Failure)
	assert.Contains(t, result.Failure.Text, `the promise "A replica announces a view only once`)

	s, p := withSegments(t)
	s.guard(p, func() { panic("a closure reports this") })
	assert.Contains(t, s.result.Failure.Text, `the promise "No allowed fault makes a node panic`)
}

var builtWith = flag.String("mutant", "", "the mutant in promises.md that this test is built with")

func TestThePromiseOfAMutantHolds(t *testing.T) {
	t.Parallel()
	if *builtWith == "" {
		t.Skip("make mutants-promises builds it with each mutant, and requires that it fails")
	}
	row := slices.IndexFunc(allPromises(), func(p promise) bool { return p.mutant == *builtWith })
	require.GreaterOrEqual(t, row, 0)
	options := Options{Judge: validator, alone: allPromises()[row].checks}
	for options.Seed = 1; options.Seed <= 1000; options.Seed++ {
		result, err := Run(options)
		if err == nil && slices.Contains(options.alone, result.check) {
			t.Fatalf("caught by %s in seed %d: %s", result.check, options.Seed, result.Failure)
		}
	}
}
