package mutants

import (
	"fmt"
	"go/ast"
	goparser "go/parser"
	"go/token"
	"go/types"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/tools/go/packages"
)

// A patch can still apply after a name in its new lines was changed. The type checker finds that
// in a small part of the time that a build takes.
func TestEachPatchCompiles(t *testing.T) {
	t.Parallel()
	root, patches := tree(t)
	source := loadSource(t, root)
	for _, p := range patches {
		files, err := p.Apply(filesIn(root))
		if err == nil {
			err = source.check(files)
		}
		assert.NoError(t, err, p.Name)
	}
	broken := map[string][]byte{"impl/wire/doc.go": []byte("package wire\nvar _ = missing")}
	assert.ErrorContains(t, source.check(broken), "undefined: missing", "the negative control")
}

// source has the compiled packages of a tree, by import path and by file.
type source struct {
	root           string
	byPath, byFile map[string]*packages.Package
}

func loadSource(t *testing.T, root string) source {
	t.Helper()
	const mode = packages.NeedName | packages.NeedFiles | packages.NeedTypes
	list := exec.CommandContext(t.Context(), "go", "list", "-deps", "./impl/...", "./internal/...")
	list.Dir = root
	paths, err := list.Output()
	require.NoError(t, err)
	loaded, err := packages.Load(&packages.Config{Dir: root, Mode: mode},
		strings.Fields(string(paths))...)
	require.NoError(t, err)
	s := source{root, map[string]*packages.Package{}, map[string]*packages.Package{}}
	for _, p := range loaded {
		s.byPath[p.PkgPath] = p
		for _, file := range p.GoFiles {
			s.byFile[file] = p
		}
	}
	return s
}

// Import implements types.Importer.
func (s source) Import(path string) (*types.Package, error) {
	if p := s.byPath[path]; p != nil {
		return p.Types, nil
	}
	return nil, fmt.Errorf("package %s is not loaded", path)
}

// check type-checks the package of each changed file.
func (s source) check(changed map[string][]byte) error {
	contents := map[string]any{}
	for file, content := range changed {
		contents[filepath.Join(s.root, file)] = content
	}
	for file := range contents {
		p := s.byFile[file]
		if p == nil {
			return fmt.Errorf("%s is in no loaded package", file)
		}
		positions := token.NewFileSet()
		var syntax []*ast.File
		for _, name := range p.GoFiles {
			parsed, err := goparser.ParseFile(positions, name, contents[name], 0)
			if err != nil {
				return err
			}
			syntax = append(syntax, parsed)
		}
		config := types.Config{Importer: s}
		if _, err := config.Check(p.PkgPath, positions, syntax, nil); err != nil {
			return err
		}
	}
	return nil
}
