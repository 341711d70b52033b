package main

import (
	"crypto/sha256"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"
)

// inputs selects the files that can change the verdict of a suite. It is the union of its fields.
// Every path is relative to the root of the tree, and names a file or a folder.
type inputs struct {
	// code selects every file but the prose.
	code bool
	// product selects every file but the prose, the tests and their data.
	product bool
	// prose selects every Markdown file.
	prose bool
	// sources selects files, and all below folders except tests, their data and prose.
	sources []string
	// programs selects what the compiler reads for the packages below these folders.
	programs []string
	// tests selects what the compiler reads for the tests below these folders. A test can open any
	// file, so it also selects every file that is neither Go nor prose.
	tests []string
}

// hashBytes is how much of a hash the record keeps. It guards against accidents only.
const hashBytes = 8

// hash identifies the commands of a suite and the contents of its inputs.
func (t *tree) hash(s suite) (string, error) {
	files, err := t.selected(s.inputs)
	if err != nil {
		return "", fmt.Errorf("suite %s: %w", s.name, err)
	}
	sum := sha256.New()
	fmt.Fprintf(sum, "%q\n", s.commands)
	for _, file := range files {
		digest, known := t.digests[file]
		if !known {
			content, err := fs.ReadFile(t.fsys, file)
			if err != nil {
				return "", fmt.Errorf("suite %s: %w", s.name, err)
			}
			digest = sha256.Sum256(content)
			t.digests[file] = digest
		}
		fmt.Fprintf(sum, "%q %x\n", file, digest)
	}
	return fmt.Sprintf("%x", sum.Sum(nil)[:hashBytes]), nil
}

// selected returns the files that in selects, sorted. A path without files is an error, because a
// suite whose folder has moved would otherwise never become stale.
func (t *tree) selected(in inputs) ([]string, error) {
	for _, name := range slices.Concat(in.sources, in.programs, in.tests) {
		if !slices.ContainsFunc(t.files, func(file string) bool { return within(file, name) }) {
			return nil, fmt.Errorf("its input %s does not exist; correct the path in suites.go", name)
		}
	}
	compiled := t.compiled(in.programs, in.tests)
	var files []string
	for _, file := range t.files {
		isData := path.Ext(file) != ".go" && !isProse(file)
		switch {
		case file == recordFile:
		case in.code && !isProse(file),
			in.product && !isProse(file) && !isOfTests(file),
			in.prose && isProse(file),
			compiled[file],
			len(in.tests) > 0 && isData,
			slices.Contains(in.sources, file),
			withinAny(file, in.sources) && !isProse(file) && !isOfTests(file):
			files = append(files, file)
		}
	}
	return files, nil
}

// within reports whether name is the path top or lies below it.
func within(name, top string) bool { return name == top || strings.HasPrefix(name, top+"/") }

func withinAny(name string, tops []string) bool {
	return slices.ContainsFunc(tops, func(top string) bool { return within(name, top) })
}

func isProse(file string) bool { return path.Ext(file) == ".md" }

func isOfTests(file string) bool {
	return strings.HasSuffix(file, "_test.go") || strings.Contains(file, "/testdata/")
}
