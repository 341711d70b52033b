package spectest

import (
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"github.com/viewstamp/viewstamp/internal/tla/ownspec/stepper"
)

// 'go test' repeats a cached pass unless a file has changed that the test has opened or asked
// about. It notes only the paths that begin with the folder of the Go module, and compares them as
// text. So it also notes /module/pkg/../../spec/Lock.tla. Go does not document that, and a test
// guards it.

// packageDir is the folder in which 'go test' starts a test. It lies within the module.
var packageDir, errPackageDir = os.Getwd()

// showToTestCache makes 'go test' run the test again after a change of a specification's files.
// path is the argument of [Run].
func showToTestCache(path string, spec *stepper.Spec) {
	paths := append([]string{path}, slices.Sorted(maps.Values(spec.Cfgs))...)
	for _, source := range spec.ClassPath {
		paths = append(paths, source)
		names, _ := fs.Glob(os.DirFS(source), "*.tla") // The pattern is well formed.
		for _, name := range names {
			paths = append(paths, filepath.Join(source, name))
		}
	}
	from, err := filepath.EvalSymlinks(packageDir) // The system resolves .. after the links.
	if errPackageDir != nil || err != nil {
		return
	}
	for _, path := range paths {
		if way, err := wayTo(from, path); err == nil { // There is none to another drive.
			_, _ = os.Stat(packageDir + string(filepath.Separator) + way) // Join would remove the dots.
		}
	}
}

// wayTo returns a path relative to a folder.
func wayTo(from, path string) (string, error) {
	absolute, err := filepath.Abs(path)
	if err != nil {
		return "", err
	}
	return filepath.Rel(from, absolute)
}
