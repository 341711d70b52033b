package trace

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/traces"
)

func (t *tool) traceMerge() *cobra.Command {
	command := &cobra.Command{
		Use:   "merge --out FILE FILE...",
		Short: "merge the traces of a cluster's servers into one",
		Long: cli.LongWithStatus(
			`Merge the traces that 'viewstamp serve --trace' wrote on each server, ordered by event
time. The trace of a single server is not enough for validation against the model.

The servers must share one clock, as they do on one machine. With clock skew the order can be
wrong, and 'viewstamp trace conform' may then reject a correct run.`,
			`Exit status: 0 done; 1 the traces do not belong together, or the output cannot be written;
2 wrong usage or bad input; 3 interrupted.`,
			"viewstamp trace merge --out run.jsonl node0.jsonl node1.jsonl node2.jsonl",
			"viewstamp trace conform run.jsonl"),
		Args: cli.Some("FILE"),
	}
	out := command.Flags().String("out", "",
		"write the merged trace to this file; - is standard output")
	command.RunE = func(command *cobra.Command, args []string) error {
		if *out == "" {
			return cli.Usage(command, "missing --out, expected a file or -")
		}
		if err := t.Outputs(command, args, "out"); err != nil {
			return err
		}
		var recorded []*traces.Trace
		for _, file := range args {
			trace, err := traces.ReadFile(command.Context(), file)
			if err != nil {
				return err
			}
			recorded = append(recorded, trace)
		}
		merged, err := traces.Merge(recorded...)
		if err != nil {
			return t.Fail(err)
		}
		if err := t.WriteTrace(*out, merged); err != nil {
			return t.Fail(err)
		}
		fmt.Fprintf(t.Stdout, "merged %d events of %d traces\n", len(merged.Events), len(recorded))
		return nil
	}
	return command
}
