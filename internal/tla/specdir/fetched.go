package specdir

import (
	"archive/zip"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"github.com/viewstamp/viewstamp/internal/tla/libraries"
)

// EnvTools is the environment variable that names TLC's jar and those of libraries.
const EnvTools = "TLA_TOOLS"

// addFetched adds the modules that are imported and that the user supplies in no way. read returns
// the text of such a module from the folder dir, or nil.
func (f *Folder) addFetched(dir string, read func(dir, module string) ([]byte, error)) error {
	jars := slices.Concat(f.ClassPath, filepath.SplitList(os.Getenv(EnvTools)))
	before := len(f.Modules)
	for pending := slices.Sorted(maps.Keys(f.Modules)); len(pending) > 0; pending = pending[1:] {
		imports, _ := importsOf(codeOf(f.Modules[pending[0]]))
		for _, module := range imports {
			name := module + ".tla"
			isInJar := func(path string) bool { return jarHas(path, name) }
			if f.Modules[name] != nil || !libraries.Has(module) || slices.ContainsFunc(jars, isInJar) {
				continue
			}
			text, err := read(dir, module)
			if err != nil {
				return err
			} else if text == nil {
				continue
			}
			f.Modules[name], pending = unixText(string(text)), append(pending, name)
			if libraries.IsOverridden(module) {
				f.uncompiled = append(f.uncompiled, module)
			}
		}
	}
	if len(f.Modules) > before {
		f.ClassPath = append(f.ClassPath, dir)
	}
	return nil
}

// jarHas reports whether a path is that of a jar with a file.
func jarHas(path, name string) bool {
	jar, err := zip.OpenReader(path)
	if err != nil {
		return false
	}
	defer func() { _ = jar.Close() }() // It was only read.
	return slices.ContainsFunc(jar.File, func(f *zip.File) bool { return f.Name == name })
}
