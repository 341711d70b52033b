package mutants

import (
	"flag"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// The patches in testdata/bugs are mistakes that a developer could make. A mutant must be caught,
// but these need not be: they are a sample for measuring the node simulator.

var tryBugs = flag.Bool("bugs", false, "measure how many of testdata/bugs the simulator finds")

// patchesIn returns the patches in a folder of testdata.
func patchesIn(t *testing.T, folder string) (bugs []Patch) {
	t.Helper()
	files, err := filepath.Glob(filepath.Join("testdata", folder, "*"+suffix))
	require.NoError(t, err)
	require.NotEmpty(t, files)
	for _, file := range files {
		text, err := os.ReadFile(file)
		require.NoError(t, err)
		p, err := Parse(strings.TrimSuffix(filepath.Base(file), suffix), string(text))
		require.NoError(t, err)
		bugs = append(bugs, p)
	}
	return bugs
}

func TestEachRealisticBugApplies(t *testing.T) {
	t.Parallel()
	root, _ := tree(t)
	for _, p := range append(patchesIn(t, "bugs"), patchesIn(t, "promises")...) {
		_, err := p.Apply(filesIn(root))
		assert.NoError(t, err)
	}
}

func TestTheRunsOfCoreCatchEachRealisticBugOfTheCore(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("it builds the cores five times")
	}
	root, _ := tree(t)
	runner := runnerOf(t, root)
	for _, p := range patchesIn(t, "bugs") {
		if !strings.HasPrefix(p.Name, "core_") {
			continue
		}
		p.Expect, p.Catch = "", Catch{
			Package: "./internal/drive/coredrive", Test: "TestTheHostsFollowOrRefuseEachRun",
		}
		verdict := runner.Try(t.Context(), p)
		assert.Equal(t, Caught, verdict.Outcome, "%s: %s", p.Name, verdict.Reason)
	}
}

func TestHowManyRealisticBugsAreFound(t *testing.T) {
	t.Parallel()
	if !*tryBugs {
		t.Skip("up to an hour of CPU time; pass -bugs -v -timeout 0")
	}
	root, _ := tree(t)
	runner := runnerOf(t, root)
	bugs, found := patchesIn(t, "bugs"), 0
	for _, p := range bugs {
		verdict := runner.Try(t.Context(), p)
		if verdict.Outcome == Caught {
			found++
		}
		t.Logf("%s: %v %s", p.Name, verdict.Outcome, verdict.Reason)
	}
	t.Logf("found %d of %d", found, len(bugs))
}
