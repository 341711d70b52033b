package main

import (
	"context"
	"crypto/sha256"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/fstest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// fixture is a small tree with three suites, and a record that outlives each run.
type fixture struct {
	t     *testing.T
	files fstest.MapFS
	file  string
	// verdicts says how each suite ends. One that is missing here passes.
	verdicts map[string]verdict
	// printed is the output of the last run.
	printed strings.Builder
}

var fixtureSuites = []suite{
	{name: "proof/P", commands: []string{"p"}, inputs: inputs{sources: []string{"spec/P.tla"}}},
	{name: "program", commands: []string{"a"}, inputs: inputs{programs: []string{"a"}}},
	{name: "tests/a", commands: []string{"t"}, inputs: inputs{tests: []string{"a"}}},
}

func newFixture(t *testing.T) *fixture {
	t.Helper()
	f := &fixture{t: t, files: fstest.MapFS{}, file: filepath.Join(t.TempDir(), "nightly.txt")}
	for _, name := range []string{
		"go.mod", "README.md", recordFile, "spec/P.tla", "a/a.go", "a/a_test.go", "a/testdata/in",
		"b/b.go", "b/b_test.go", "b/page.md", "helper/helper.go", "other/other.go",
	} {
		f.files[name] = &fstest.MapFile{}
	}
	return f
}

func (f *fixture) tree() *tree {
	t := &tree{fsys: f.files, digests: map[string][sha256.Size]byte{}, packages: map[string]goPackage{
		"a": {imports: []string{"b"}, testImports: []string{"helper"}},
		"b": {embedded: []string{"b/page.md"}, testImports: []string{"other"}},
	}}
	require.NoError(f.t, fs.WalkDir(f.files, ".", func(name string, e fs.DirEntry, err error) error {
		if err == nil && !e.IsDir() {
			t.files = append(t.files, name)
		}
		return err
	}))
	return t
}

func (f *fixture) night() *night {
	f.printed.Reset()
	n, err := newNight(f.tree(), fixtureSuites, f.file, &f.printed)
	require.NoError(f.t, err)
	n.reload = func(context.Context) (*tree, error) { return f.tree(), nil }
	return n
}

func (f *fixture) change(name string) { f.files[name] = &fstest.MapFile{Data: []byte("changed")} }

// run runs the night, and stops it after the suite stopAfter. It returns the suites that have run.
func (f *fixture) run(stopAfter string) (ran []string, status int) {
	ctx, stop := context.WithCancel(f.t.Context())
	defer stop()
	status, err := f.night().run(ctx, fixtureSuites, false,
		func(_ context.Context, s suite) (verdict, string) {
			ran = append(ran, s.name)
			if s.name == stopAfter {
				stop()
			}
			if v, given := f.verdicts[s.name]; given {
				return v, ""
			}
			return passed, ""
		})
	require.NoError(f.t, err)
	return ran, status
}

func TestOnlyTheSuitesWhoseInputsChangeRunAgain(t *testing.T) {
	t.Parallel()
	for file, want := range map[string][]string{
		"README.md":        nil,
		recordFile:         nil,
		"other/other.go":   nil,
		"b/b_test.go":      nil,
		"spec/P.tla":       {"proof/P", "tests/a"},
		"go.mod":           {"program", "tests/a"},
		"b/b.go":           {"program", "tests/a"},
		"b/new.go":         {"program", "tests/a"},
		"b/page.md":        {"program", "tests/a"},
		"a/a_test.go":      {"tests/a"},
		"a/testdata/in":    {"tests/a"},
		"helper/helper.go": {"tests/a"},
	} {
		f := newFixture(t)
		ran, status := f.run("")
		require.Len(t, ran, len(fixtureSuites))
		require.Equal(t, exitPassed, status)
		f.change(file)
		ran, _ = f.run("")
		assert.Equal(t, want, ran, file)
	}
}

func TestARunThatWasStoppedResumes(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	ran, status := f.run("program")
	assert.Equal(t, []string{"proof/P", "program"}, ran)
	assert.Equal(t, exitUndecided, status)
	ran, status = f.run("")
	assert.Equal(t, []string{"tests/a"}, ran)
	assert.Equal(t, exitPassed, status)
}

func TestASuiteWithoutAPassRunsAgain(t *testing.T) {
	t.Parallel()
	statuses := map[verdict]int{failed: exitFailed, undecided: exitUndecided, "": exitUndecided}
	for v, want := range statuses {
		f := newFixture(t)
		f.verdicts = map[string]verdict{"program": v}
		_, status := f.run("")
		assert.Equal(t, want, status, v)
		ran, _ := f.run("")
		assert.Equal(t, []string{"program"}, ran, v)
	}
}

func TestTheGateFailsOnAFailureOrAStaleProofAlone(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	assert.Equal(t, exitFailed, f.night().status(), "the proof has never run")
	f.run("")
	assert.Equal(t, exitPassed, f.night().status())

	f.change("a/a.go")
	assert.Equal(t, exitPassed, f.night().status())
	assert.Contains(t, f.printed.String(), "stale: program tests/a\n")

	f.change("spec/P.tla")
	assert.Equal(t, exitFailed, f.night().status())
	assert.Contains(t, f.printed.String(), "make nightly SUITES='proof/P'\n")

	f.verdicts = map[string]verdict{"program": failed}
	f.run("")
	f.change("b/b.go")
	assert.Equal(t, exitFailed, f.night().status(), "a change does not erase a failure")
	assert.Contains(t, f.printed.String(), "make nightly SUITES='program'\n")
}

func TestAMergeConflictInTheRecordIsRefusedWithItsLine(t *testing.T) {
	t.Parallel()
	for second, want := range map[string]string{
		"<<<<<<< HEAD": "nightly.txt:2: found a merge conflict",
		"a passed 12":  "nightly.txt:2: found a second line for a",
		"=======":      "nightly.txt:2: found \"=======",
	} {
		file := filepath.Join(t.TempDir(), "nightly.txt")
		require.NoError(t, os.WriteFile(file, []byte("a failed 12\r\n"+second+"\r\n"), 0o600))
		_, err := readRecord(file)
		assert.ErrorContains(t, err, want)
	}
}

func TestAVerdictOnOtherInputsIsNotRecorded(t *testing.T) {
	t.Parallel()
	// The file changes during the first suite, or during the one that reads it.
	for _, during := range []string{"proof/P", "tests/a"} {
		f := newFixture(t)
		status, err := f.night().run(t.Context(), fixtureSuites, false,
			func(_ context.Context, s suite) (verdict, string) {
				if s.name == during {
					f.change("a/a_test.go")
				}
				return passed, ""
			})
		require.NoError(t, err)
		assert.Equal(t, exitUndecided, status)
		assert.Contains(t, f.printed.String(), "tests/a SKIPPED: its inputs have changed")

		f.files["a/a_test.go"] = &fstest.MapFile{}
		ran, _ := f.run("")
		assert.Equal(t, []string{"tests/a"}, ran)
	}
}

func TestAnInputThatDoesNotExistIsAnError(t *testing.T) {
	t.Parallel()
	_, err := newFixture(t).tree().hash(suite{inputs: inputs{sources: []string{"moved"}}})
	assert.ErrorContains(t, err, "its input moved does not exist")
}

func TestSuitesOfOneCoreRunSideBySide(t *testing.T) {
	t.Parallel()
	n := newFixture(t).night()
	n.cores = 2
	suites := slices.Clone(fixtureSuites)
	suites[0].oneCore, suites[1].oneCore = true, true
	meeting := make(chan struct{})
	var running atomic.Int32
	execute := func(_ context.Context, s suite) (verdict, string) {
		defer running.Add(-1)
		if running.Add(1) > 1 && !s.oneCore {
			return failed, "it has shared the processors"
		}
		if !s.oneCore {
			return passed, ""
		}
		select {
		case meeting <- struct{}{}:
		case <-meeting:
		case <-time.After(time.Minute):
			return failed, "it has run alone"
		}
		return passed, ""
	}
	status, err := n.run(t.Context(), suites, false, execute)
	require.NoError(t, err)
	assert.Equal(t, exitPassed, status)
}
