package checkcmd

import (
	"bytes"
	"fmt"
	"io/fs"
	"os"
	"slices"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/builtin"
	"github.com/viewstamp/viewstamp/internal/spec"
	"github.com/viewstamp/viewstamp/internal/util/lists"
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

// cfgs returns the built-in cfgs that the flags select.
func (f checkFlags) cfgs(manifest *spec.Manifest) []spec.Cfg {
	return manifest.Select(func(c spec.Cfg) bool { return f.cfg == "" || f.names(c) })
}

// modules returns the module of each of those.
func (f checkFlags) modules(manifest *spec.Manifest) []string {
	return lists.Map(f.cfgs(manifest), func(c spec.Cfg) string { return c.Module })
}

// refuseEdits returns an error if ./spec has an edit of these built-in cfgs or of their modules.
func (f checkFlags) refuseEdits(cfgs ...spec.Cfg) error {
	var modules, names []string
	for _, c := range cfgs {
		modules = append(modules, c.Module)
		if !isFile(f.cfg) {
			names = append(names, c.Name)
		}
	}
	remedy := "add --spec spec to check your files"
	if f.core || f.golden || f.graphs || f.mutants || f.writeGolden != "" {
		remedy = "build the program again from your files"
	}
	return builtin.RefuseEdits(os.DirFS("."), modules, names, remedy)
}

// differing returns the modules and cfgs below spec/ that are not the embedded ones.
func differing(folder fs.FS) []string {
	embedded := spec.Files()
	return lists.Filter(builtin.Copies(folder), func(file string) bool {
		text, err := fs.ReadFile(folder, file)
		return err != nil || !bytes.Equal(unixText(text), unixText(embedded[builtin.NameOf(file)]))
	})
}

// unixText undoes the line ends of a checkout on Windows.
func unixText(text []byte) []byte { return bytes.ReplaceAll(text, []byte("\r\n"), []byte("\n")) }
