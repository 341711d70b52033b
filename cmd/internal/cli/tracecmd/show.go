package tracecmd

import (
	"context"
	"fmt"
	"io"
	"slices"

	"github.com/spf13/cobra"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/internal/judge/export"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/internal/util/suggest"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
	"github.com/viewstamp/viewstamp/traces"
)

// showFlags are the flags of "viewstamp trace show".
type showFlags struct {
	filter        traces.Filter
	view          uint32
	group         string
	mermaid, html string
	json          bool
}

func (t *tool) traceShow() *cobra.Command {
	var f showFlags
	command := &cobra.Command{
		Use:   "show FILE",
		Short: "print a trace as text, a diagram or a web page",
		Long: cli.LongWithStatus(
			`Print each event of a trace with the changes that it made to its replica.

--html writes a self-contained page with a timeline for each replica, messages as arrows,
the logs of all replicas at the selected step, and search. --mermaid writes the selected
events as a sequence diagram. For both, - means standard output.`,
			doneStatusHelp,
			"viewstamp trace show run.jsonl",
			"viewstamp trace show --op 21 run.jsonl",
			"viewstamp trace show --view 2 --mermaid - run.jsonl",
			"viewstamp trace show --html run.html run.jsonl"),
		Args: cli.One("FILE"),
	}
	flags := command.Flags()
	flags.Uint64Var(&f.filter.Op, "op", 0, "show only events about this op; ops start at 1")
	flags.IntVar(&f.filter.Replica, "replica", traces.AllReplicas, "show only events of this replica")
	flags.Uint32Var(&f.view, "view", 0, "show only events in this view, or that enter or leave it")
	flags.StringVar(&f.group, "group", "", "show only events of this replica group")
	flags.StringVar(&f.mermaid, "mermaid", "", "write a sequence diagram to this file")
	flags.StringVar(&f.html, "html", "", "write a web page with all events to this file")
	asJSON := cli.JSONFlag(flags)
	command.RunE = func(command *cobra.Command, args []string) error {
		f.json = *asJSON
		if flags.Changed("view") {
			f.filter.View = &f.view
		}
		if flags.Changed("group") {
			f.filter.Group = &f.group
		}
		if err := f.validate(command, args[0]); err != nil {
			return err
		}
		trace, err := traces.ReadFile(command.Context(), args[0])
		if err != nil {
			return err
		}
		if err := f.fits(command, trace); err != nil {
			return err
		}
		return t.showTrace(command.Context(), f, trace)
	}
	return command
}

// validate refuses flags that make no sense together.
func (f showFlags) validate(command *cobra.Command, file string) error {
	filters := []string{"op", "replica", "view", "group"}
	switch {
	case command.Flags().Changed("op") && f.filter.Op == 0:
		return cli.Usage(command, "--op 0 does not exist: ops start at 1")
	case f.html != "" && slices.ContainsFunc(filters, command.Flags().Changed):
		return cli.Usage(command,
			"--html always shows all events; remove --op, --replica, --view and --group, and use the "+
				"search on the page")
	case f.html != "" && f.mermaid != "":
		return cli.Usage(command, "--html and --mermaid cannot be combined; choose one")
	}
	for _, out := range []string{f.html, f.mermaid} {
		if out != "" && out != cli.Dash && cli.SameFile(out, file) {
			return cli.Usage(command, "%s would overwrite the input, expected another file", out)
		}
	}
	return nil
}

// fits refuses a filter for what the trace does not have.
func (f showFlags) fits(command *cobra.Command, trace *traces.Trace) error {
	last := trace.Replicas() - 1
	r := f.filter.Replica
	if command.Flags().Changed("replica") && (r < 0 || r > last) {
		return cli.Usage(command, "--replica %d: the trace has replicas 0 to %d", r, last)
	}
	if f.filter.Group == nil {
		return nil
	}
	groups := lists.Unique(lists.Map(trace.Events, func(e traces.Event) string { return e.Group }))
	if slices.Contains(groups, f.group) {
		return nil
	}
	return cli.Usage(command, "--group %q is not in the trace, %s", f.group,
		suggest.Hint(f.group, groups))
}

func (t *tool) showTrace(ctx context.Context, f showFlags, trace *traces.Trace) error {
	pageOf := func(w io.Writer) error { return export.WriteHTML(w, trace) }
	diagram := func(w io.Writer) error { return t.writeMermaid(w, trace, f.filter) }
	switch {
	case f.html != "":
		return t.WriteOutput(ctx, f.html, pageOf)
	case f.mermaid != "":
		return t.WriteOutput(ctx, f.mermaid, diagram)
	case f.json:
		report := t.NewReport("trace show", true)
		report.Add(runner.Done("show/"+trace.Path, runner.EngineGo, runner.Figures{
			runner.FigureEvents: float64(len(trace.Events)),
		}, "viewstamp trace show "+trace.Path))
		return report.End()
	}
	if err := traces.Show(cli.UntilDone(ctx, t.Stdout), trace, f.filter); err != nil {
		return fmt.Errorf("show trace: %w", err)
	}
	return nil
}
