package tracecmd

import (
	"bytes"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/internal/judge/export"
	"github.com/viewstamp/viewstamp/internal/util/suggest"
	"github.com/viewstamp/viewstamp/model/explore"
	"github.com/viewstamp/viewstamp/traces"
)

// exportFormats are the values of --to.
var exportFormats = []string{"itf", "shiviz", "perfetto", "mermaid"}

func (t *tool) traceExport() *cobra.Command {
	command := &cobra.Command{
		Use:   "export --to itf|shiviz|perfetto|mermaid FILE",
		Short: "convert a trace for other tools",
		Long: cli.LongWithStatus(
			`Convert a trace to a format that other tools read.

  itf       Informal Trace Format of the TLA+ tools (Apalache, Quint, ITF viewers)
  shiviz    log with vector clocks for ShiViz; its first line is the parser expression
  perfetto  trace-event JSON for ui.perfetto.dev and chrome://tracing
  mermaid   sequence diagram`,
			doneStatusHelp,
			"viewstamp trace export --to itf run.jsonl --out run.itf.json",
			"viewstamp trace export --to perfetto run.jsonl --out run.json",
			"viewstamp sim run --seed 7 --ticks 300 --faults heavy --trace short.jsonl",
			"viewstamp trace export --to mermaid short.jsonl"),
		Args: cli.One("FILE"),
	}
	format := command.Flags().String("to", "", "output format: itf, shiviz, perfetto or mermaid")
	file := command.Flags().String("out", "", "write to this file instead of standard output")
	cli.Choices(command, "to", exportFormats...)
	command.RunE = func(command *cobra.Command, args []string) error {
		if *format == "" {
			return cli.Usage(command, "missing --to, %s", suggest.Hint("", exportFormats))
		}
		if err := t.Outputs(command, args, "out"); err != nil {
			return err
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
			return t.writeMermaid(w, trace, traces.Everything())
		})
	}
	return command
}

// writeMermaid writes a sequence diagram, and warns if it is too large for Mermaid.
func (t *tool) writeMermaid(w io.Writer, trace *traces.Trace, filter traces.Filter) error {
	var diagram bytes.Buffer
	if err := export.WriteMermaid(&diagram, trace, filter); err != nil {
		return err
	}
	if warning := explore.MermaidWarning(diagram.Bytes()); warning != "" {
		fmt.Fprintf(t.Stderr, "viewstamp: warning: %s; 'trace show --mermaid' selects steps with "+
			"--op or --view\n", warning)
	}
	_, err := diagram.WriteTo(w)
	return err
}
