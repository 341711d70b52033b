package clitest

import (
	"errors"
	"os"
	"testing"

	"github.com/viewstamp/viewstamp/internal/harness/release"
)

// BuildRelease builds the program of a released commit. It skips the test without the git history,
// except in CI.
func BuildRelease(t *testing.T, commit string) string {
	t.Helper()
	program, err := release.Build(t.Context(), commit, t.TempDir())
	if errors.Is(err, release.ErrNoHistory) && os.Getenv("CI") == "" {
		t.Skip(err)
	}
	if err != nil {
		t.Fatal(err)
	}
	return program
}
