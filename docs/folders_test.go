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

// The map has each top folder and each job, and a job's doc.go has its packages.
func TestEachPackageIsOnTheMap(t *testing.T) {
	t.Parallel()
	architecture := read(t, "../ARCHITECTURE.md")
	for folder := range packages(t) {
		parts := strings.Split(folder, "/")
		job := parts[0]
		if job == "internal" {
			job = path.Join(parts[:2]...)
		}
		if job != "." {
			isLinked := strings.Contains(architecture, "]("+job+")")
			assert.True(t, isLinked, "ARCHITECTURE.md has no link to %s", job)
		}
		if parts[0] == "internal" && len(parts) > 2 {
			_, list, _ := strings.Cut(read(t, path.Join("..", job, "doc.go")), "// # Packages\n")
			assert.Regexp(t, `(- |, |   )`+parts[2]+`[:,]`, list, "%s/doc.go must list %s", job, parts[2])
		}
	}
}

func TestThePageOfGoPackagesListsEachImportableOne(t *testing.T) {
	t.Parallel()
	page := read(t, "reference/compatibility.md")
	for folder, file := range packages(t) {
		top, _, _ := strings.Cut(folder, "/")
		isOurs := top != "." && top != "bench" && top != "examples" // Those have modules of their own.
		if isOurs && !slices.Contains(strings.Split(folder, "/"), "internal") && !isMain(t, file) {
			assert.Contains(t, page, "`"+folder+"`")
		}
	}
}

func isMain(t *testing.T, file string) bool {
	t.Helper()
	parsed, err := parser.ParseFile(token.NewFileSet(), "../"+file, nil, parser.PackageClauseOnly)
	require.NoError(t, err)
	return parsed.Name.Name == "main"
}

func TestEachPackageButAMainOneHasADocFile(t *testing.T) {
	t.Parallel()
	for folder, file := range packages(t) {
		if !isMain(t, file) {
			assert.FileExists(t, path.Join("..", folder, "doc.go"))
		}
	}
}
