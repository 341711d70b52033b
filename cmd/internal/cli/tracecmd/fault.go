package tracecmd

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/internal/runtime/tracefile"
	"github.com/viewstamp/viewstamp/internal/util/suggest"
)

func (t *tool) traceFault() *cobra.Command {
	command := &cobra.Command{
		Use:   "fault --kind KIND FILE...",
		Short: "record in a stopped node's trace that a fault has struck its disk",
		Long: cli.LongWithStatus(
			`The specification lets a replica lose stored data only after a recorded fault that can
destroy it. If you inject such a fault, record it in that node's trace before the node starts
again. The kinds are:

  cache     the loss of the page cache, as in a power loss
  log       corruption of the write-ahead log
  snapshot  corruption of a snapshot or a segment
  read      reads that fail
  disk      the replacement of the data directory with an empty one
  copy      its replacement with an old copy; record it before each start until it has healed`,
			`Exit status: 0 done; 2 wrong usage or bad input.`,
			"viewstamp trace fault --kind disk node1.jsonl"),
		Args: cli.Some("FILE"),
	}
	kind := command.Flags().String("kind", "", "the kind of fault")
	cli.Choices(command, "kind", tracefile.Faults()...)
	command.RunE = func(command *cobra.Command, args []string) error {
		if *kind == "" {
			return cli.Usage(command, "missing --kind, %s", suggest.Hint("", tracefile.Faults()))
		}
		for _, file := range args {
			if err := tracefile.AppendFault(file, *kind); err != nil {
				return err
			}
			fmt.Fprintf(t.Stdout, "recorded the fault %s in %s\n", *kind, file)
		}
		return nil
	}
	return command
}
