package builtin

import (
	"fmt"
	"io/fs"
	"maps"
	"path"
	"slices"

	"github.com/viewstamp/viewstamp/internal/spec"
)

// RefuseEdits returns an error if the folder spec of the working directory has an edited copy of a
// file that a check uses. Those are the modules with all that they import, and the cfgs of these
// names. An edit of comments does not count. remedy says how to check the edited files.
func RefuseEdits(workDir fs.FS, modules, cfgs []string, remedy string) error {
	used := map[string]bool{}
	for _, module := range slices.Compact(slices.Sorted(slices.Values(modules))) {
		files, err := spec.ModuleFiles(module)
		if err != nil {
			return err
		}
		for name := range maps.Keys(files) {
			used[name] = true
		}
	}
	for _, cfg := range cfgs {
		used["cfg/"+cfg+".cfg"] = true
	}
	for _, file := range Copies(workDir) {
		if !used[NameOf(file)] {
			continue
		}
		text, err := fs.ReadFile(workDir, file)
		if err != nil {
			return fmt.Errorf("compare with the embedded spec: %w", err)
		}
		if !spec.IsEmbedded(NameOf(file), text) {
			return fmt.Errorf("%s differs from the file that is embedded in this program, which would be "+
				"checked in its place; %s, or run the command in another folder", file, remedy)
		}
	}
	return nil
}

// Copies returns the paths of the modules and cfgs in the folder spec of the working directory.
func Copies(workDir fs.FS) (paths []string) {
	for _, pattern := range []string{"spec/*.tla", "spec/cfg/*.cfg", "spec/cfg/*/*.cfg"} {
		found, _ := fs.Glob(workDir, pattern) // Only a malformed pattern is an error.
		paths = append(paths, found...)
	}
	return paths
}

// NameOf returns the key in [spec.Files] for one of the [Copies].
func NameOf(file string) string {
	if path.Ext(file) == ".cfg" {
		return "cfg/" + path.Base(file)
	}
	return path.Base(file)
}
