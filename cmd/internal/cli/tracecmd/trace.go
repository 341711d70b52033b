package tracecmd

import (
	"errors"
	"fmt"
	"io/fs"
	"os"

	"github.com/spf13/cobra"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
)

// tool gives the commands of this package their environment.
type tool struct{ *cli.Env }

// Command returns "viewstamp trace".
func Command(env *cli.Env) *cobra.Command {
	t := &tool{env}
	return cli.Parent("trace", "validate, generate, replay, convert and view traces",
		cli.Long(
			`A trace lists the steps that replicas took and their state after each step.

Trace validation checks code against the model: 'conform' decides whether the model accepts
a recorded trace. Model-based testing goes the other way: 'gen' writes traces of the model,
and 'replay' checks that the production code follows them. With --spec, these three commands
check your own system against your own TLA+ spec. 'play' has the code follow the runs of
Core, the specification of the server.

An input may be plain, gzip or zstd, and may be a pipe or - for standard input.`,
			"viewstamp sim run --seed 7 --trace run.jsonl",
			"viewstamp trace conform run.jsonl"),
		t.traceGen(), t.traceReplay(), t.tracePlay(), t.traceConform(), t.traceImport(),
		t.traceShow(), t.traceExport(), t.traceMerge(), t.traceFault())
}

// traceSuffixes end the names of trace files in a folder.
var traceSuffixes = []string{".jsonl", ".jsonl.zst", ".jsonl.gz"}

// traceFiles returns the files that the arguments name: a file is itself, a folder is
// the trace files in it, sorted by name. A folder without any is an error.
func traceFiles(arguments []string) ([]string, error) {
	return cli.Expand(arguments, "traces", traceSuffixes)
}

// emptyFolder makes a folder for new traces. One that has traces already is refused:
// old and new ones would mix.
func emptyFolder(folder string) error {
	if folder == cli.Dash {
		return errors.New("--out -: several files cannot go to standard output; name a folder")
	}
	found, err := cli.FilesIn(folder, traceSuffixes)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		if err := os.MkdirAll(folder, 0o755); err != nil {
			return fmt.Errorf("make folder for traces: %w", err)
		}
		return nil
	case err != nil:
		return fmt.Errorf("look into folder for traces: %w", err)
	case len(found) > 0:
		return fmt.Errorf("folder %s has %d traces already, expected a new or empty one", folder,
			len(found))
	}
	return nil
}

// doneStatusHelp ends the help of the commands that convert a trace and check nothing.
const doneStatusHelp = "Exit status: 0 done; 2 wrong usage or bad input; 3 interrupted."
