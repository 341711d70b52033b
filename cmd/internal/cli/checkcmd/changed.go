package checkcmd

import (
	"fmt"
	"io"

	"github.com/viewstamp/viewstamp/internal/spec"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

// warnOfChanges says on stderr which modules are no longer those that the Go model was
// compared with, where the Go model is about to be explored: it passes all the same, since
// it has not changed. What compares graphs says so itself, and --json prints nothing else.
func (t *tool) warnOfChanges(f checkFlags, manifest *spec.Manifest) error {
	if f.json || f.golden || f.graphs || f.engine == runner.EngineTLC {
		return nil
	}
	changed, err := spec.ChangedSinceGolden(f.cfgs(manifest))
	if err != nil {
		return err
	}
	writeChanges(t.Stderr, changed)
	return nil
}

func writeChanges(to io.Writer, changed []spec.Changed) {
	for _, c := range changed {
		fmt.Fprintf(to,
			"viewstamp: module %s changed since its golden files were written, so the Go model may no "+
				"longer match it; compare them with 'viewstamp check --graphs --cfg %s', then run 'make "+
				"golden'\n", c.Module, c.Golden[0])
	}
}
