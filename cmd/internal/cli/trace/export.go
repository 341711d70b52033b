package trace

import (
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/traces"
	"github.com/viewstamp/viewstamp/traces/export"
)

// exportFormats are the values of --to.
var exportFormats = []string{"itf", "shiviz", "perfetto", "mermaid"}

func (t *tool) traceExport() *cobra.Command {
	command := &cobra.Command{
		Use:   "export --to itf|shiviz|perfetto|mermaid FILE",
		Short: "write a trace in a format that other tools read",
		Long: cli.Long(`Write a trace in a format that other tools read.

  itf       Informal Trace Format of the TLA+ tools (Apalache, Quint, ITF viewers)
  shiviz    log with vector clocks for ShiViz; its first line is the parser expression
  perfetto  trace-event JSON for ui.perfetto.dev and chrome://tracing
  mermaid   sequence diagram`,
			"viewstamp trace export --to itf run.jsonl --out run.itf.json",
			"viewstamp trace export --to shiviz run.jsonl --out run.log",
			"viewstamp trace export --to perfetto run.jsonl --out run.json",
			"viewstamp trace export --to mermaid run.jsonl"),
		Args: cli.One("FILE"),
	}
	format := command.Flags().String("to", "", "itf, shiviz, perfetto or mermaid")
	file := command.Flags().String("out", "", "file to write; without it stdout")
	command.RunE = func(command *cobra.Command, args []string) error {
		switch {
		case !slices.Contains(exportFormats, *format):
			return cli.Usage(command, "--to %q: expected %s", *format, strings.Join(exportFormats, ", "))
		case *file != "" && cli.SameFile(*file, args[0]):
			return cli.Usage(command, "--out %s: the trace itself, expected another file", *file)
		}
		ctx := command.Context()
		trace, err := traces.ReadFile(ctx, args[0])
		if err != nil {
			return err
		}
		return t.WriteOutput(ctx, *file, func(w io.Writer) error {
			switch *format {
			case "itf":
				return export.WriteITF(w, trace)
			case "shiviz":
				return export.WriteShiViz(w, trace)
			case "perfetto":
				return export.WritePerfetto(w, trace)
			}
			return export.WriteMermaid(w, trace, traces.Everything())
		})
	}
	return command
}
