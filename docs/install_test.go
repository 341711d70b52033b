//go:build unix

package docs

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// The blocks marked in=clone install the committed tree. They get a clone, a home and a module
// cache of their own, and the developer's module cache serves as their proxy.
func TestInstalling(t *testing.T) {
	t.Parallel()
	if os.Getenv("VIEWSTAMP_INSTALL") == "" {
		t.Skip("compiles for minutes; make test-install runs it")
	}
	output := func(name string, args ...string) string {
		text, err := exec.CommandContext(t.Context(), name, args...).CombinedOutput()
		require.NoError(t, err, "%s", text)
		return strings.TrimSpace(string(text))
	}
	clone, home := t.TempDir(), t.TempDir()
	output("git", "clone", "--quiet", "..", clone)
	output("git", "-C", clone, "checkout", "--quiet", "-B", "main")
	output("go", "mod", "download")
	session := startShell(t, clone, append(os.Environ(),
		"HOME="+home, "GOPATH="+filepath.Join(home, "go"), "GOBIN=", "GOMODCACHE=",
		"PATH="+filepath.Join(home, "go", "bin")+":"+os.Getenv("PATH"),
		"GOCACHE="+output("go", "env", "GOCACHE"), "GOFLAGS=-trimpath -modcacherw", "GOSUMDB=off",
		"GOPROXY=file://"+filepath.Join(output("go", "env", "GOMODCACHE"), "cache", "download"),
	), 25*time.Minute)
	followed := 0
	for _, b := range blocksOf(read(t, "how-to/install.md")) {
		if b.options["in"] == "clone" {
			followed++
			require.True(t, t.Run(fmt.Sprint("line_", b.line), func(t *testing.T) { session.follow(t, b) }))
		}
	}
	require.Positive(t, followed)
}
