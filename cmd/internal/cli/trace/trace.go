package trace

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
	command := &cobra.Command{
		Use:   "trace",
		Short: "generate, replay, import, merge, conform, show, export",
		Long: cli.Long(
			`Traces are what a replica did, step by step, and its state after each step. The model
writes traces that the production code must follow (gen, replay); what the simulator or
another system has recorded must be explained by the model (conform).`),
		RunE: cli.Group,
		Args: cobra.ArbitraryArgs,
	}
	command.AddCommand(t.traceGen(), t.traceReplay(), t.traceConform(), t.traceImport(),
		t.traceShow(), t.traceExport(), t.traceMerge())
	return command
}

// traceSuffixes end the names of trace files in a folder.
var traceSuffixes = []string{".jsonl", ".jsonl.zst"}

// traceFiles returns the files that the arguments name: a file is itself, a folder is
// the trace files in it, sorted by name. A folder without any is an error.
func traceFiles(arguments []string) ([]string, error) {
	return cli.Expand(arguments, "traces", traceSuffixes)
}

// emptyFolder makes a folder for new traces. One that has traces already is refused:
// old and new ones would mix.
func emptyFolder(folder string) error {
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
