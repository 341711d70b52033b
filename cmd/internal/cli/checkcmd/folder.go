package checkcmd

import (
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/spec"
	"github.com/viewstamp/viewstamp/internal/tla/specdir"
)

// folder is the modules and cfg files of --spec. The zero value stands for the embedded spec.
type folder struct {
	specdir.Folder
	// below has the folders for which this one stands, as the root of a repository does. This one
	// then has no modules, and has their cfgs.
	below []folder
	// prefix is the path of such a folder from the root, with a final slash. It keeps equal names
	// of cfgs and modules apart in a report.
	prefix string
}

func readFolder(dir string, libraries []string) (folder, error) {
	read, err := specdir.Read(dir, libraries)
	return folder{Folder: read}, err
}

// readSpec reads the folder of --spec. If that lacks modules or cfgs, and no flag chooses one, it
// reads the folders below.
func (f checkFlags) readSpec() (folder, error) {
	root := folder{Folder: specdir.Folder{Dir: f.own.spec, Cfgs: map[string]string{}}}
	var names []string
	if f.cfg == "" && f.bug == "" && f.own.module == "" {
		names = specdir.Below(root.Dir)
	}
	if len(names) == 0 {
		return readFolder(root.Dir, f.own.libraries)
	}
	for _, name := range names {
		dir, err := readFolder(filepath.Join(root.Dir, name), f.own.libraries)
		if err != nil {
			return root, err
		}
		dir.prefix = name + "/"
		for cfg, path := range dir.Cfgs {
			root.Cfgs[dir.prefix+cfg] = path
		}
		root.below = append(root.below, dir)
	}
	return root, nil
}

// parts returns the folders that have the modules of this one's cfgs.
func (f folder) parts() []folder {
	if len(f.below) == 0 {
		return []folder{f}
	}
	return f.below
}

// hasEmbeddedModule reports whether a module of the folder has the name of an embedded one. Only
// then does a check need the manifest, which takes a tenth of a second to read.
func (f folder) hasEmbeddedModule() bool {
	return slices.ContainsFunc(spec.Modules(), func(module string) bool {
		return f.Modules[module+".tla"] != nil
	})
}

var definition = regexp.MustCompile(`(?m)^\s*(\w+)\s*==`)

// definitions returns the names whose definitions begin a line of one of the user's modules.
func (f folder) definitions() (names []string) {
	for _, module := range f.Written() {
		for _, match := range definition.FindAllSubmatch(f.Modules[module+".tla"], -1) {
			names = append(names, string(match[1]))
		}
	}
	return names
}

// skippedCfgs returns the cfg files at any depth that readFolder has not taken. It leaves out
// hidden folders and those that cannot be read.
func (f folder) skippedCfgs() (paths []string) {
	taken := slices.Collect(maps.Values(f.Cfgs))
	_ = fs.WalkDir(os.DirFS(f.Dir), ".", func(name string, entry fs.DirEntry, err error) error {
		path := filepath.Join(f.Dir, name)
		switch {
		case err != nil, entry.IsDir() && name != "." && strings.HasPrefix(entry.Name(), "."):
			return fs.SkipDir
		case filepath.Ext(name) == ".cfg" && !slices.Contains(taken, path):
			paths = append(paths, path)
		}
		return nil
	})
	return paths
}
