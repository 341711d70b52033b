package docs

import (
	"flag"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/harness/house"
)

var update = flag.Bool("update", false, "rewrite the generated reference pages")

// binDir holds the viewstamp program once build has run.
var binDir string

func TestMain(m *testing.M) {
	var err error
	if binDir, err = os.MkdirTemp("", "viewstamp-docs-"); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	m.Run()
	_ = os.RemoveAll(binDir) // A leftover temporary directory fails no test.
}

var build = sync.OnceValues(func() ([]byte, error) {
	return exec.Command("go", "build", "-buildvcs=false", "-o", binDir, "../cmd/viewstamp").
		CombinedOutput()
})

// repository reads the files of the checkout, once for all tests.
var repository = sync.OnceValues(func() (*house.Tree, error) { return house.Load("..") })

// environment builds viewstamp and returns a reader's environment: the program is on the PATH,
// and no variable points it at a cluster or changes its configuration.
func environment(t *testing.T) []string {
	t.Helper()
	output, err := build()
	require.NoError(t, err, "%s", output)
	kept := slices.DeleteFunc(os.Environ(), func(variable string) bool {
		return strings.HasPrefix(variable, "VIEWSTAMP_")
	})
	return append(kept, "no_proxy=127.0.0.1",
		"PATH="+binDir+string(os.PathListSeparator)+os.Getenv("PATH"))
}

// pages returns the text of README.md and of every page in docs, by path from the root.
func pages(t *testing.T) map[string]string {
	t.Helper()
	found := map[string]string{"README.md": read(t, "../README.md")}
	err := filepath.WalkDir(".", func(path string, _ fs.DirEntry, err error) error {
		if filepath.Ext(path) == ".md" {
			found["docs/"+filepath.ToSlash(path)] = read(t, path)
		}
		return err
	})
	require.NoError(t, err)
	return found
}

func read(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	require.NoError(t, err)
	return string(text)
}

func TestTheIndexListsEveryPage(t *testing.T) {
	t.Parallel()
	all := pages(t)
	for path := range all {
		if path == "docs/older-releases.md" {
			assert.Contains(t, read(t, "../CHANGELOG.md"), "]("+path+")")
		} else if strings.HasPrefix(path, "docs/internals/") {
			listed := strings.Contains(read(t, "../CONTRIBUTING.md"), "]("+path+")")
			assert.True(t, listed, "CONTRIBUTING.md has no link to %s", path)
		} else if name, is := strings.CutPrefix(path, "docs/"); is && name != "README.md" {
			listed := strings.Contains(all["docs/README.md"], "]("+name+")")
			assert.True(t, listed, "docs/README.md has no link to %s", name)
		}
	}
}

func TestLinksAndAnchorsExist(t *testing.T) {
	t.Parallel()
	tree, err := repository()
	require.NoError(t, err)
	links := slices.DeleteFunc(house.Rules(), func(r house.Rule) bool { return r.Name != "links" })
	require.Len(t, links, 1)
	for _, finding := range house.Run(tree, links) {
		assert.NotEqual(t, "links", finding.Rule, "%v", finding)
	}
}

// A block marked from=FILE quotes that file, with "..." for what it leaves out.
func TestQuotedCodeIsInItsFile(t *testing.T) {
	t.Parallel()
	for path, text := range pages(t) {
		for _, b := range blocksOf(text) {
			if source := b.options["from"]; source != "" {
				missing := command{output: b.lines}.missing(read(t, "../"+source))
				assert.Empty(t, missing, "%s:%d quotes %s", path, b.line, source)
			}
		}
	}
}
