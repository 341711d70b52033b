package specdir

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// Location is what a path says about a specification.
type Location struct {
	// Dir is the folder of the modules.
	Dir string
	// Module is set for the path of a module, and Cfg is the path of a cfg.
	Module, Cfg string
}

// Locate reads the path of a folder, a module or a cfg. As for TLC, a module needs no ".tla".
func Locate(path string) (Location, error) {
	info, err := os.Stat(path)
	dir := filepath.Dir(path)
	switch {
	case err == nil && info.IsDir():
		return Location{Dir: path}, nil
	case err == nil && filepath.Ext(path) == ".cfg":
		return Location{Dir: folderOfModules(dir), Cfg: path}, nil
	case err == nil && filepath.Ext(path) == ".tla":
		return Location{Dir: dir, Module: Stem(path)}, nil
	}
	if _, missing := os.Stat(path + ".tla"); missing == nil {
		return Location{Dir: dir, Module: filepath.Base(path)}, nil
	}
	const expected = "expected a .tla file, a .cfg file or a folder of modules"
	if err != nil {
		return Location{}, fmt.Errorf("%s: %w, %s", path, errors.Unwrap(err), expected)
	}
	return Location{}, fmt.Errorf("%s: %s", path, expected)
}

// HasModules reports whether a folder has a .tla file.
func HasModules(dir string) bool { return len(glob(dir, "*.tla")) > 0 }

// folderOfModules returns the nearest folder with modules, for a cfg in dir, in cfg/ or in cfg/*/.
func folderOfModules(dir string) string {
	for _, up := range []string{".", "..", "../.."} {
		if near := filepath.Join(dir, up); HasModules(near) {
			return near
		}
	}
	return dir
}

// CfgOf returns the path of a module's cfg. That is the cfg of its name, or else the only one that
// is not named after another module. It returns "" if the folder has no cfg, and an error with the
// choices if several could be meant.
func (f Folder) CfgOf(module string) (string, error) {
	if len(f.Cfgs) == 0 || f.Cfgs[module] != "" {
		return f.Cfgs[module], nil
	}
	all := slices.Sorted(maps.Values(f.Cfgs))
	fitting := lists.Filter(all, func(path string) bool {
		owner := Stem(path)
		if dir := filepath.Dir(path); !slices.Contains(f.Own, owner) && dir != filepath.Clean(f.Dir) {
			owner = filepath.Base(dir)
		}
		return owner == module || !slices.Contains(f.Own, owner)
	})
	switch len(fitting) {
	case 0:
		return "", fmt.Errorf("there is no %s.cfg, and the other cfgs have their own modules; write "+
			"it, or name one of those in place of %[1]s.tla: %.600s", module, strings.Join(all, ", "))
	case 1:
		return fitting[0], nil
	}
	return "", fmt.Errorf("there is no %s.cfg, and %d cfgs could be meant; choose one with --cfg: "+
		"%.600s", module, len(fitting), strings.Join(fitting, ", "))
}
