package compat

import (
	"bytes"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/exp/apidiff"
	"golang.org/x/tools/go/packages"
)

const modulePrefix = "github.com/viewstamp/viewstamp/"

// source is the part of a source tree that other programs depend on.
type source struct {
	packages map[string]*packages.Package // The documented ones, by import path.
}

// checkout extracts a released commit from the git history.
func checkout(t *testing.T, release string) string {
	t.Helper()
	archive, err := exec.CommandContext(t.Context(), "git", "-c", "safe.directory=*", "-C", root,
		"archive", release).Output()
	if err != nil && os.Getenv("CI") == "" {
		t.Skipf("the API check needs git and the commit %s in the history: %v", release, err)
	}
	require.NoError(t, err, "git archive %s; CI needs a clone with the full history", release)
	dir := t.TempDir()
	untar(t, bytes.NewReader(archive), dir)
	return dir
}

// load type-checks the declarations of the module in dir. It needs no compilation.
func load(t *testing.T, dir string, patterns ...string) source {
	t.Helper()
	loaded, err := packages.Load(&packages.Config{
		Context: t.Context(), Dir: dir, Env: append(os.Environ(), "CGO_ENABLED=0"),
		Mode: packages.NeedName | packages.NeedImports | packages.NeedDeps | packages.NeedTypes |
			packages.NeedSyntax,
		ParseFile: func(set *token.FileSet, name string, text []byte) (*ast.File, error) {
			return parser.ParseFile(set, name, text, parser.SkipObjectResolution)
		},
	}, patterns...)
	require.NoError(t, err)
	s := source{packages: map[string]*packages.Package{}}
	for _, p := range loaded {
		require.Empty(t, p.Errors, p.PkgPath)
		s.packages[p.PkgPath] = p
	}
	require.NotEmpty(t, s.packages)
	return s
}

// breaks lists what a program written against the released source can no longer use.
func breaks(released, now source) []string {
	var findings []string
	for _, path := range slices.Sorted(maps.Keys(released.packages)) {
		name := strings.TrimPrefix(path, modulePrefix)
		if now.packages[path] == nil {
			findings = append(findings, "package "+name+": removed")
			continue
		}
		report := apidiff.Changes(released.packages[path].Types, now.packages[path].Types)
		for _, change := range report.Changes {
			if !change.Compatible {
				findings = append(findings, fmt.Sprintf("api %s %s", name, change.Message))
			}
		}
	}
	return findings
}

// documented are the packages of docs/reference/compatibility.md.
var documented = strings.Fields(`./replicate ./replicate/replicatetest ./impl/client ./impl/protocol
	./impl/batch ./linearizability ./linearizability/history ./model/explore ./model/explore/command
	./spectest ./vsrtest ./traces/conform ./traces ./impl/vsr ./impl/wire`)

func TestTheDocumentedGoAPIOfTheLastReleaseRemains(t *testing.T) {
	t.Parallel()
	skipIfShort(t)
	released := load(t, checkout(t, lastRelease(t)), documented...)
	requireNoBreak(t, breaks(released, load(t, root, documented...)))
}

func TestABrokenGoAPIIsFound(t *testing.T) {
	t.Parallel()
	module := func(files map[string]string) source {
		dir := t.TempDir()
		require.NoError(t, os.WriteFile(filepath.Join(dir, "go.mod"),
			[]byte("module m\ngo 1.26\n"), 0o600))
		for name, text := range files {
			require.NoError(t, os.Mkdir(filepath.Join(dir, name), 0o700))
			require.NoError(t, os.WriteFile(filepath.Join(dir, name, "x.go"),
				[]byte("package "+name+"\n"+text), 0o600))
		}
		return load(t, dir, "./...")
	}
	released := module(map[string]string{"a": "const C = 1; func F(int) {}; func G() {}", "b": ""})
	now := module(map[string]string{"a": "const C = 2; func F(string) {}; func New() {}"})
	assert.Equal(t, []string{
		"api m/a C: value changed from 1 to 2",
		"api m/a F: changed from func(int) to func(string)",
		"api m/a G: removed",
		"package m/b: removed",
	}, breaks(released, now))
	assert.Empty(t, breaks(released, released))
}
