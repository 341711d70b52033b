package mutants

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
)

// Folder is where the patches are, relative to the root of the tree, with slashes.
const Folder = "internal/verify/mutants/testdata/patches"

const (
	suffix     = ".patch"
	moduleLine = "module github.com/viewstamp/viewstamp"
)

// Unavailable says why no mutant can be built here: it is no failure of anything.
type Unavailable struct{ Reason string }

// Error is the reason.
func (u *Unavailable) Error() string { return u.Reason }

// FindTree returns the root of the source tree that a folder lies in.
//
// Errors: [*Unavailable] if it lies in none; the file system's.
func FindTree(from string) (string, error) {
	from, err := filepath.Abs(from)
	if err != nil {
		return "", fmt.Errorf("find the source tree: %w", err)
	}
	for at := from; ; at = filepath.Dir(at) {
		content, err := os.ReadFile(filepath.Join(at, "go.mod"))
		if err == nil && strings.HasPrefix(string(content), moduleLine+"\n") {
			return at, nil
		}
		if err != nil && !errors.Is(err, os.ErrNotExist) {
			return "", fmt.Errorf("find the source tree: %w", err)
		}
		if at == filepath.Dir(at) {
			return "", &Unavailable{"code mutants are built from source: run this command " +
				"inside a viewstamp source tree"}
		}
	}
}

// Read returns the patches in [Folder] and its subfolders, sorted by name.
//
// Errors: a file that is no patch; two patches of one name; no patch at all; the file system's.
func Read(root string) ([]Patch, error) {
	folder := os.DirFS(filepath.Join(root, filepath.FromSlash(Folder)))
	files, _ := fs.Glob(folder, "*"+suffix) // Glob fails only on a malformed pattern.
	nested, _ := fs.Glob(folder, "*/*"+suffix)
	files = append(files, nested...)
	slices.SortFunc(files, func(a, b string) int { return cmp.Compare(path.Base(a), path.Base(b)) })
	var patches []Patch
	for i, file := range files {
		if i > 0 && path.Base(files[i-1]) == path.Base(file) {
			return nil, fmt.Errorf("read mutants: %s and %s have the same name; rename one",
				files[i-1], file)
		}
		name := strings.TrimSuffix(path.Base(file), suffix)
		text, err := fs.ReadFile(folder, file)
		if err != nil {
			return nil, fmt.Errorf("read mutants: %w", err)
		}
		p, err := Parse(name, string(text))
		if err != nil {
			return nil, fmt.Errorf("read mutants: %w", err)
		}
		patches = append(patches, p)
	}
	if len(patches) == 0 {
		return nil, fmt.Errorf("read mutants: no file *%s in %s, expected some", suffix, Folder)
	}
	return patches, nil
}
