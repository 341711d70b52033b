//go:build unix

package checkcmd_test

import (
	"flag"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/clitest"
	"github.com/viewstamp/viewstamp/internal/tla/tlatest"
	"github.com/viewstamp/viewstamp/internal/tla/tlc"
)

var allSpecs = flag.Bool("all-specs", false, "compare shared and fresh JVMs on every test spec")

// countJava gives a test an empty cache, and a java command that counts its starts. The function
// that it returns has the starts since its last call.
func countJava(t *testing.T) (starts func() int) {
	t.Helper()
	tools := tlatest.Tools(t)
	if !tools.Pinned {
		t.Skip("only the pinned TLC shares a JVM")
	}
	dir := t.TempDir()
	log := filepath.Join(dir, "starts")
	script := fmt.Sprintf("#!/bin/sh\necho >>%s\nexec %s \"$@\"\n", cli.ShellWord(log),
		cli.ShellWord(tools.Java))
	require.NoError(t, os.WriteFile(filepath.Join(dir, "java"), []byte(script), 0o755))
	t.Setenv("PATH", dir+string(filepath.ListSeparator)+os.Getenv("PATH"))
	t.Setenv(tlc.EnvTools, tools.Jar)
	t.Setenv("XDG_CACHE_HOME", dir)
	t.Setenv("HOME", dir)
	return func() int {
		lines, err := os.ReadFile(log)
		require.NoError(t, err)
		require.NoError(t, os.Remove(log))
		return len(lines)
	}
}

// times matches the parts of a report that differ from run to run.
var times = regexp.MustCompile(`, [\d,]+ states/CPU-s| *[\d.]+ m?s\b`)

// A folder with several cfgs lets searches and explanations take turns in one JVM.
func TestASharedJVMExplainsWhatFreshOnesDo(t *testing.T) {
	starts := countJava(t)
	report := func(name string) string {
		status, text := checkSpec(t, name, "--workers", "1", "--time-per-cfg", "30s")
		return fmt.Sprintln(status) + times.ReplaceAllString(text, "")
	}
	report("lasso")
	report("lasso") // The second command builds the class archive.
	starts()
	require.Contains(t, report("lasso"), "repeat forever")
	require.Equal(t, 3, starts(), "the test and the command ask for the version, and one JVM works")

	names := []string{"lasso", "mixed", "textkeys"}
	if *allSpecs {
		var err error
		names, err = fs.Glob(os.DirFS(filepath.Join("testdata", "specs")), "*")
		require.NoError(t, err)
	}
	for _, name := range names {
		t.Setenv(tlc.EnvPlain, "")
		shared, sharedStarts := report(name), starts()
		if *allSpecs && strings.Contains(shared, "the time limit") {
			continue // The figures of an endless search depend on the machine.
		}
		t.Setenv(tlc.EnvPlain, "1")
		assert.Equal(t, report(name), shared, name)
		assert.LessOrEqual(t, sharedStarts, starts(), name)
	}

	_, text := checkSpec(t, "door --json")
	assert.Contains(t, text, `"artifact":"`+tlc.Artifact+`"`)
	assert.Contains(t, text, `"replaced_classes":[]`)
	t.Setenv(tlc.EnvPlain, "")
	_, text = checkSpec(t, "door --json")
	assert.Contains(t, text, `.CounterStatistic"]`)

	library, err := filepath.Abs(filepath.Join("testdata", "specs", "library"))
	require.NoError(t, err)
	t.Setenv("JDK_JAVA_OPTIONS", "-DTLA-Library="+library)
	_, text = checkSpec(t, "needs-library")
	assert.Contains(t, text, "TLC found no violation", "the archive must not hide a library")
	assert.Contains(t, text, "name the folder of that module with --library")
}

func TestTheUserMayChooseTheGarbageCollector(t *testing.T) {
	t.Setenv("_JAVA_OPTIONS", "-XX:+UseG1GC")
	status, text := checkSpec(t, "lasso")
	assert.Equal(t, cli.StatusFailed, status, text)
	assert.Contains(t, text, "never holds", "the evaluator must start too")
}

func TestAStackOverflowIsNoVerdict(t *testing.T) {
	t.Setenv("JAVA_TOOL_OPTIONS", "-Xss512k") // The user's size wins.
	status, text := checkSpec(t, "history", "--cfg", "Nests")
	assert.Equal(t, cli.StatusPassed, status, text)
	assert.Contains(t, text, "ended at a limit of TLC (its stack)")

	module := clitest.Write(t, "Deep.tla", "---- MODULE Deep ----\nEXTENDS Naturals\nVARIABLE x\n"+
		"RECURSIVE Down(_)\nDown(n) == 1 + Down(n)\nInit == x = 0\nNext == x' = Down(x)\n"+
		"Ok == x >= 0\n====\n")
	cfg := clitest.Write(t, "Deep.cfg", "INIT Init NEXT Next INVARIANT Ok")
	status, text = checkFolder(t, filepath.Dir(module), "--cfg", cfg)
	assert.Equal(t, cli.StatusUndecided, status, text)
	assert.Contains(t, text, "check that each recursion ends")
	assert.NotContains(t, text, "tlc2.")
}
