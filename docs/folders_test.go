package docs

import (
	"go/parser"
	"go/token"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// A list of folders goes stale when a package is added. The test of links finds the opposite case.

// packages returns one file of each Go package in the repository, by the package's folder.
func packages(t *testing.T) map[string]string {
	t.Helper()
	tree, err := repository()
	require.NoError(t, err)
	found := map[string]string{}
	for _, f := range tree.Files {
		isCode := path.Ext(f.Path) == ".go" && !strings.HasSuffix(f.Path, "_test.go")
		if isCode && !strings.Contains(f.Path, "testdata/") {
			found[path.Dir(f.Path)] = f.Path
		}
	}
	require.Contains(t, found, "impl/vsr")
	return found
}

func TestArchitectureGivesEachPackageAJob(t *testing.T) {
	t.Parallel()
	// A folder below one of these, or a model, belongs to the job of the folder above it.
	patterns := []string{"*", "impl/*", "impl/internal/*", "internal/*/*", "cmd/internal/*"}
	architecture := read(t, "../ARCHITECTURE.md")
	for folder := range packages(t) {
		isJob := slices.ContainsFunc(patterns, func(pattern string) bool {
			matches, _ := path.Match(pattern, folder) // The patterns are valid.
			return matches
		})
		if isJob && folder != "." && path.Dir(folder) != "internal/web" {
			isLinked := strings.Contains(architecture, "]("+folder+")")
			assert.True(t, isLinked, "ARCHITECTURE.md has no link to %s: add it under its job", folder)
		}
	}
}

func TestEachPackageButAMainOneHasADocFile(t *testing.T) {
	t.Parallel()
	for folder, file := range packages(t) {
		parsed, err := parser.ParseFile(token.NewFileSet(), "../"+file, nil, parser.PackageClauseOnly)
		require.NoError(t, err)
		if parsed.Name.Name != "main" {
			assert.FileExists(t, path.Join("..", folder, "doc.go"))
		}
	}
}
