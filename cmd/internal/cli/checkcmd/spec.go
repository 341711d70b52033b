package checkcmd

import (
	"bytes"
	"fmt"
	"io/fs"
	"os"
	"path"
	"slices"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/internal/spec"
)

// newReport starts the report of a check of these modules. The checks use the embedded spec, so
// it warns if the working directory has a different one, which the user may think is checked.
func (t *tool) newReport(f checkFlags, modules ...string) *cli.Report {
	report := t.NewReport("check", f.json)
	report.Spec = &cli.Spec{
		Source: cli.SpecEmbedded, Modules: map[string]string{}, Differs: differing(os.DirFS(".")),
	}
	for _, module := range slices.Compact(slices.Sorted(slices.Values(modules))) {
		report.Spec.Modules[module] = spec.SHA256(module)
	}
	if files := report.Spec.Differs; len(files) > 0 {
		more := ""
		if len(files) > 1 {
			more = fmt.Sprintf(" (and %d more)", len(files)-1)
		}
		fmt.Fprintf(t.Stderr, "viewstamp: warning: %q%s differs from the spec embedded in this "+
			"program, and only the embedded spec is checked; to check your files, add "+
			"--spec spec\n", files[0], more)
	}
	return report
}

// modules returns the module of each cfg that the flags select.
func (f checkFlags) modules(manifest *spec.Manifest) (modules []string) {
	for _, cfg := range manifest.Cfgs {
		if f.cfg == "" || f.names(cfg) {
			modules = append(modules, cfg.Module)
		}
	}
	return modules
}

// differing returns the modules and cfgs below spec/ that are not the embedded ones.
func differing(folder fs.FS) (paths []string) {
	embedded := spec.Files()
	for _, pattern := range []string{"spec/*.tla", "spec/cfg/*.cfg", "spec/cfg/*/*.cfg"} {
		found, _ := fs.Glob(folder, pattern) // Only a malformed pattern is an error.
		for _, file := range found {
			key := path.Base(file)
			if path.Ext(key) == ".cfg" {
				key = "cfg/" + key
			}
			text, err := fs.ReadFile(folder, file)
			if err != nil || !bytes.Equal(unixText(text), unixText(embedded[key])) {
				paths = append(paths, file)
			}
		}
	}
	return paths
}

// unixText undoes the line ends of a checkout on Windows.
func unixText(text []byte) []byte { return bytes.ReplaceAll(text, []byte("\r\n"), []byte("\n")) }
