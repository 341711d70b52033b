//go:build unix

package docs

import (
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// placeLimit bounds the commands of one page in a place.
const placeLimit = 25 * time.Minute

// A block marked in=PLACE takes too long for make test, or needs more than a directory.
// VIEWSTAMP_DOCS=PLACE runs those blocks, each page after the unmarked blocks that precede them.
// The pages run in turn, because these blocks may use fixed ports.
func TestPlace(t *testing.T) {
	t.Parallel()
	place := os.Getenv("VIEWSTAMP_DOCS")
	if place == "" {
		t.Skip("long; the make targets test-docs, test-install and others run it")
	}
	start, known := map[string]func(*testing.T) *shell{
		"long":       longShell,
		"clone":      cloneShell,
		"slurm":      longShell, // examples/shards/test-slurm.sh has started the daemons.
		"kubernetes": kubernetesShell,
		"systemd":    systemdShell,
	}[place]
	require.True(t, known, "VIEWSTAMP_DOCS=%s names no place", place)
	all := pages(t)
	for _, path := range slices.Sorted(maps.Keys(all)) {
		if blocks := blocksIn(place, all[path]); len(blocks) > 0 {
			t.Run(strings.ReplaceAll(path, "/", "_"), func(t *testing.T) {
				start(t).followAll(t, blocks)
			})
		}
	}
}

func longShell(t *testing.T) *shell {
	t.Helper()
	return startShell(t, checkout(t), environment(t), placeLimit)
}

// cloneShell works on the committed tree. It gets a clone, a home and a module cache of its own,
// and the developer's module cache serves as its proxy.
func cloneShell(t *testing.T) *shell {
	t.Helper()
	clone, home := t.TempDir(), t.TempDir()
	outputOf(t, "git", "clone", "--quiet", "..", clone)
	outputOf(t, "git", "-C", clone, "checkout", "--quiet", "-B", "main")
	outputOf(t, "go", "mod", "download")
	modules := filepath.Join(outputOf(t, "go", "env", "GOMODCACHE"), "cache", "download")
	cache, err := os.UserCacheDir() // It has TLC's jar.
	require.NoError(t, err)
	return startShell(t, clone, append(os.Environ(),
		"HOME="+home, "GOPATH="+filepath.Join(home, "go"), "GOBIN=", "GOMODCACHE=",
		"PATH="+filepath.Join(home, "go", "bin")+":"+os.Getenv("PATH"), "XDG_CACHE_HOME="+cache,
		"GOCACHE="+outputOf(t, "go", "env", "GOCACHE"), "GOFLAGS=-trimpath -modcacherw",
		"GOSUMDB=off", "GOPROXY=file://"+modules, "VIEWSTAMP_DOCS=",
	), placeLimit)
}

func outputOf(t *testing.T, name string, args ...string) string {
	t.Helper()
	text, err := exec.CommandContext(t.Context(), name, args...).CombinedOutput()
	require.NoError(t, err, "%s", text)
	return strings.TrimSpace(string(text))
}
