package compat

import (
	"bytes"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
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
	packages map[string]*packages.Package // The importable ones, by import path.
	records  [][]string                   // The JSON and TOML field names of each struct.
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
func load(t *testing.T, dir string) source {
	t.Helper()
	loaded, err := packages.Load(&packages.Config{
		Context: t.Context(), Dir: dir, Env: append(os.Environ(), "CGO_ENABLED=0"),
		Mode: packages.NeedName | packages.NeedImports | packages.NeedDeps | packages.NeedTypes |
			packages.NeedSyntax,
		ParseFile: func(set *token.FileSet, name string, text []byte) (*ast.File, error) {
			return parser.ParseFile(set, name, text, parser.SkipObjectResolution)
		},
	}, "./...")
	require.NoError(t, err)
	s := source{packages: map[string]*packages.Package{}}
	for _, p := range loaded {
		require.Empty(t, p.Errors, p.PkgPath)
		if strings.Contains(p.PkgPath+"/", "/internal/") {
			forgetFolder(p.Types)
		} else if p.Name != "main" {
			s.packages[p.PkgPath] = p
		}
		for _, file := range p.Syntax {
			s.records = append(s.records, records(file)...)
		}
	}
	require.NotEmpty(t, s.packages)
	return s
}

// forgetFolder gives the types of an internal package an import path without its folders. An
// exported field may have such a type. No other program can write that path, so it may change.
func forgetFolder(internal *types.Package) {
	anywhere := types.NewPackage("internal/"+internal.Name(), internal.Name())
	for _, name := range internal.Scope().Names() {
		if declared, ok := internal.Scope().Lookup(name).(*types.TypeName); ok {
			*declared = *types.NewTypeName(declared.Pos(), anywhere, name, declared.Type())
		}
	}
}

// records returns the tagged field names of each struct in a file, such as "json:seconds".
func records(file *ast.File) [][]string {
	var all [][]string
	for node := range ast.Preorder(file) {
		record, ok := node.(*ast.StructType)
		if !ok {
			continue
		}
		var names []string
		for _, field := range record.Fields.List {
			if field.Tag == nil {
				continue
			}
			for _, format := range []string{"json", "toml"} {
				tag := reflect.StructTag(strings.Trim(field.Tag.Value, "`")).Get(format)
				if name, _, _ := strings.Cut(tag, ","); name != "" && name != "-" {
					names = append(names, format+":"+name)
				}
			}
		}
		if len(names) > 0 {
			all = append(all, names)
		}
	}
	return all
}

// undoMoves gives each type that moved behind an alias its released package and name again.
// apidiff would report the move itself; this way it compares the fields and methods.
func undoMoves(released, now source) {
	for path, old := range released.packages {
		current := now.packages[path]
		if current == nil {
			continue
		}
		for _, name := range old.Types.Scope().Names() {
			was, _ := old.Types.Scope().Lookup(name).(*types.TypeName)
			is, _ := current.Types.Scope().Lookup(name).(*types.TypeName)
			if was == nil || is == nil || was.IsAlias() || !is.IsAlias() {
				continue
			}
			if moved, ok := types.Unalias(is.Type()).(*types.Named); ok {
				*moved.Obj() = *types.NewTypeName(is.Pos(), current.Types, name, moved.Origin())
			}
		}
	}
}

// breaks lists what a program written against the released source can no longer use.
// Structs move and change their names, so a released struct only needs some successor that
// has all its field names.
func breaks(released, now source) []string {
	var findings []string
	undoMoves(released, now)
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
	for _, fields := range released.records {
		kept := func(successor []string) bool { return len(missing(fields, successor)) == 0 }
		if !slices.ContainsFunc(now.records, kept) {
			findings = append(findings, "fields "+strings.Join(fields, " "))
		}
	}
	return findings
}

func TestTheGoAPIAndFieldNamesOfEachReleaseRemain(t *testing.T) {
	t.Parallel()
	all := releases(t)
	forEachRelease(t, func(t *testing.T, release string) {
		released, now := load(t, checkout(t, release)), load(t, root)
		requireNoBreak(t, breaks(released, now))
		if release == all[len(all)-1] {
			requireIntended(t, additions(released, now))
		}
	})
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
		return load(t, dir)
	}
	released := module(map[string]string{
		"a": "const C = 1; func F(int) {}; func G() {}; type Moved struct{ M, N int }\n" +
			"type r struct{ N int `json:\"n\"` }",
		"b": "",
	})
	now := module(map[string]string{
		"a": "import \"m/c\"; const C = 2; func F(string) {}; func New() {}\n" +
			"type Moved = c.Moved; type r struct{ N int `json:\"count\"` }",
		"c": "type Moved struct{ N int }",
	})
	assert.Equal(t, []string{
		"api m/a C: value changed from 1 to 2",
		"api m/a F: changed from func(int) to func(string)",
		"api m/a G: removed",
		"api m/a Moved.M: removed",
		"package m/b: removed",
		"fields json:n",
	}, breaks(released, now))
	assert.Empty(t, breaks(released, released))

	grown := module(map[string]string{
		"a": "const C = 1; func F(int) {}; func G() {}; type Moved struct{ M, N, O int }\n" +
			"func (*Moved) Method() {}; func New() {}; func private() {}",
		"b":        "",
		"d":        "type T struct{ F int }",
		"internal": "func Hidden() {}",
	})
	assert.ElementsMatch(t, []string{
		"m/a Moved.Method", "m/a Moved.O", "m/a New", "m/d package", "m/d T",
	}, additions(released, grown))
	assert.Empty(t, additions(released, released))
}
