package clitest

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// BuildRelease builds the program of a released commit from the git history. It skips the test
// without that history, except in CI.
func BuildRelease(t *testing.T, commit string) string {
	t.Helper()
	git := func(args ...string) ([]byte, error) {
		return exec.CommandContext(t.Context(), "git",
			append([]string{"-c", "safe.directory=*"}, args...)...).Output()
	}
	root, err := git("rev-parse", "--show-toplevel")
	var archive []byte
	if err == nil {
		archive, err = git("-C", strings.TrimSpace(string(root)), "archive", commit)
	}
	if err != nil && os.Getenv("CI") == "" {
		t.Skipf("this test needs git and the commit %s in the history: %v", commit, err)
	}
	require.NoError(t, err, "CI needs a clone with the full history")
	tree := t.TempDir()
	unpack := exec.CommandContext(t.Context(), "tar", "-x")
	unpack.Dir, unpack.Stdin = tree, bytes.NewReader(archive)
	require.NoError(t, unpack.Run())
	program := filepath.Join(tree, "viewstamp-"+commit)
	build := exec.CommandContext(t.Context(), "go", "build", "-trimpath", "-buildvcs=false", "-o",
		program, "./cmd/viewstamp")
	build.Dir = tree
	out, err := build.CombinedOutput()
	require.NoError(t, err, "%s", out)
	return program
}
