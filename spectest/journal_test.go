package spectest_test

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/spectest"
)

// The test runs itself in a child process, with these two variables.
const childFolder, childPanics = "SPECTEST_FOLDER", "SPECTEST_PANICS"

// runCounter tests code that derives its context from the test's, and may panic in a goroutine.
func runCounter(t *testing.T, panics bool) {
	t.Helper()
	cfg := module(t, "VARIABLE n\nInit == n = 0\nAdd == n' = n + 1\nNext == Add \\/ Add")
	spectest.Run(t, cfg, func() spectest.Driver {
		ctx, cancel := context.WithCancel(t.Context())
		var s struct{ N int }
		d := driverOf(&s, map[string]any{"Add": func() {
			s.N++
			go func() {
				if panics && s.N == 3 {
					panic("the third call")
				}
				<-ctx.Done()
			}()
		}})
		d.Close = cancel
		return d
	}, spectest.Options{Bubble: t, Steps: 5})
}

func TestTheNextRunReplaysTheInputsOfAPanicInAGoroutine(t *testing.T) {
	if dir := os.Getenv(childFolder); dir != "" {
		t.Chdir(dir)
		runCounter(t, os.Getenv(childPanics) != "")
		return
	}
	t.Parallel()
	needTLC(t)
	self, err := os.Executable()
	require.NoError(t, err)
	dir, scratch := t.TempDir(), t.TempDir()
	child := func(panics string) (string, error) {
		command := exec.CommandContext(t.Context(), self, "-test.run=^"+t.Name()+"$")
		command.Dir = filepath.Dir(specs)
		command.Env = append(command.Environ(), childFolder+"="+dir, childPanics+"="+panics,
			"TMPDIR="+scratch)
		output, err := command.CombinedOutput()
		return string(output), err
	}
	output, err := child("yes")
	require.Error(t, err, output)
	require.Contains(t, output, "the third call")
	journal := filepath.Join("testdata", "spectest", t.Name(), "M-unfinished.jsonl")
	text, err := os.ReadFile(filepath.Join(dir, journal))
	require.NoError(t, err)
	assert.Regexp(t, `^.*"Init".*\n(.*"Add".*\n){3}$`, string(text))
	left, err := filepath.Glob(filepath.Join(scratch, "viewstamp-*"))
	require.NoError(t, err)
	assert.Empty(t, left, "TLC's folder")

	output, err = child("")
	require.NoError(t, err, output)
	assert.Contains(t, output, "replaying "+journal)
	assert.NoFileExists(t, filepath.Join(dir, journal))
}
