package cli

import (
	"fmt"

	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

// LastRelease is the newest release in internal/harness/compat/releases.txt. A release is recorded
// by a later commit than its own, so each build that knows of one is newer than it.
const LastRelease = "0.14.0"

// Release describes this program in a few words: the release that it follows, and its commit.
func Release() string {
	if commit := runner.Revision(); commit != "" {
		return fmt.Sprintf("after %s (%.8s)", LastRelease, commit)
	}
	return "after " + LastRelease
}
