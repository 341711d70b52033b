package main

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/cmd/tidy/house"
)

// tree is the checkout whose suites run.
type tree struct {
	// fsys reads the files, by their paths from the root.
	fsys fs.FS
	// files are the paths of all files that git does not ignore, sorted.
	files []string
	// packages describes each Go package of the module, by its folder.
	packages map[string]goPackage
	// digests caches the SHA-256 of the files that a hash has needed.
	digests map[string][sha256.Size]byte
}

// goPackage is what the Go tool says about a package.
type goPackage struct {
	// imports and testImports are the folders of the module's packages that it and its tests import.
	imports, testImports []string
	// embedded are the paths of the files that it embeds.
	embedded []string
}

// loadTree reads the checkout at root.
func loadTree(ctx context.Context, root string) (*tree, error) {
	checkout, err := house.Load(root)
	if err != nil {
		return nil, err
	}
	t := &tree{fsys: os.DirFS(root), digests: map[string][sha256.Size]byte{}}
	for _, file := range checkout.Files {
		t.files = append(t.files, file.Path)
	}
	t.packages, err = listPackages(ctx, root, checkout.Module)
	return t, err
}

// listPackages asks the Go tool for the packages of the module. It asks about Linux on every
// machine, so that all machines compute the same hashes.
func listPackages(ctx context.Context, root, module string) (map[string]goPackage, error) {
	list := exec.CommandContext(ctx, "go", "list",
		"-json=ImportPath,Imports,TestImports,XTestImports,EmbedFiles", "./...")
	list.Dir, list.Env = root, append(os.Environ(), "GOOS=linux")
	var complaint bytes.Buffer
	list.Stderr = &complaint
	output, err := list.Output()
	if err != nil {
		return nil, fmt.Errorf("list the Go packages: %w: %s", err, &complaint)
	}
	folders := func(importPaths ...string) (found []string) {
		for _, importPath := range importPaths {
			if within(importPath, module) {
				found = append(found, path.Join(".", strings.TrimPrefix(importPath, module)))
			}
		}
		return found
	}
	packages := map[string]goPackage{}
	for decoder := json.NewDecoder(bytes.NewReader(output)); decoder.More(); {
		var listed struct {
			ImportPath                                     string
			Imports, TestImports, XTestImports, EmbedFiles []string
		}
		if err := decoder.Decode(&listed); err != nil {
			return nil, fmt.Errorf("list the Go packages: %w", err)
		}
		folder := folders(listed.ImportPath)[0]
		p := goPackage{
			imports:     folders(listed.Imports...),
			testImports: folders(slices.Concat(listed.TestImports, listed.XTestImports)...),
		}
		for _, file := range listed.EmbedFiles {
			p.embedded = append(p.embedded, path.Join(folder, file))
		}
		packages[folder] = p
	}
	return packages, nil
}

// compiled returns the files that the compiler reads for the packages below the folders programs,
// and for the packages below the folders tests together with their tests.
func (t *tree) compiled(programs, tests []string) map[string]bool {
	files, reached := map[string]bool{}, map[string]bool{}
	var reach func(folders ...string)
	reach = func(folders ...string) {
		for _, folder := range folders {
			if !reached[folder] {
				reached[folder], files["go.mod"] = true, true
				for _, file := range t.packages[folder].embedded {
					files[file] = true
				}
				reach(t.packages[folder].imports...)
			}
		}
	}
	for folder, p := range t.packages {
		if withinAny(folder, programs) || withinAny(folder, tests) {
			reach(folder)
		}
		if withinAny(folder, tests) {
			reach(p.testImports...)
		}
	}
	for _, file := range t.files {
		if path.Ext(file) == ".go" && reached[path.Dir(file)] {
			files[file] = !strings.HasSuffix(file, "_test.go") || withinAny(file, tests)
		}
	}
	return files
}

// testedFolders returns the top-level folders in which the module has tests, sorted.
func (t *tree) testedFolders() []string {
	var folders []string
	for _, file := range t.files {
		if _, ours := t.packages[path.Dir(file)]; ours && strings.HasSuffix(file, "_test.go") {
			folder, _, _ := strings.Cut(file, "/")
			folders = append(folders, folder)
		}
	}
	slices.Sort(folders)
	return slices.Compact(folders)
}
