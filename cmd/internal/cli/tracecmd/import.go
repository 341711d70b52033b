package tracecmd

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/internal/judge/iggysim"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
	"github.com/viewstamp/viewstamp/traces"
)

// importFlags are what a trace is made from and how.
type importFlags struct {
	from, out string
	writers   []int
	replicas  int
	asJSON    bool
}

func (t *tool) traceImport() *cobra.Command {
	command := &cobra.Command{
		Use:   "import --from iggy.sim LOG... [--out FILE]",
		Short: "convert another system's logs to a trace",
		Long: cli.LongWithStatus(
			`Convert consensus logs of Apache Iggy (target iggy.sim, level DEBUG) to a trace that
'viewstamp trace conform' can check. A log may be plain, gzip or zstd, a pipe, or - for
standard input.

A simulator's log holds all replicas. For one log per server, give --replica once for each
LOG, in the same order. Lines of other targets are counted as foreign. Lines of iggy.sim that
cannot be parsed are counted as lost. Fields that the log omits stay unknown in the trace.

Without --out, the trace goes to standard output and the summary to standard error.`,
			"Exit status: 0 done; 2 wrong usage, bad input or logs without events; 3 interrupted.",
			"viewstamp trace import --from iggy.sim cluster.log.gz --out cluster.jsonl",
			"viewstamp trace import --from iggy.sim --replica 0 --replica 1 a.log b.log",
			"cat cluster.log | viewstamp trace import --from iggy.sim - | viewstamp trace conform -"),
		Args: cli.Some("LOG"),
	}
	var f importFlags
	flags := command.Flags()
	flags.StringVar(&f.from, "from", "", "format of the logs: iggy.sim")
	flags.StringVar(&f.out, "out", "",
		"write the trace to this file; a name ending in .zst is compressed")
	flags.IntSliceVar(&f.writers, "replica", nil, "the replica that wrote a LOG; repeat for each LOG")
	flags.IntVar(&f.replicas, "replicas", 0,
		"number of replicas in a group; 0 infers the smallest that fits the logs")
	asJSON := cli.JSONFlag(flags)
	cli.Choices(command, "from", traces.SourceIggySim)
	command.RunE = func(command *cobra.Command, args []string) error {
		f.asJSON = *asJSON
		sources, err := f.sources(command, args)
		if err != nil {
			return err
		}
		if err := t.Outputs(command, args, "out"); err != nil {
			return err
		}
		if f.out == cli.Dash {
			f.out = ""
		}
		return t.importLogs(command.Context(), f, sources)
	}
	return command
}

// sources pairs the logs with the replicas that wrote them.
func (f *importFlags) sources(command *cobra.Command, logs []string) ([]iggysim.Source, error) {
	switch {
	case f.from != traces.SourceIggySim:
		return nil, cli.Usage(command, "missing --from, expected %s", traces.SourceIggySim)
	case len(f.writers) > 0 && len(f.writers) != len(logs):
		return nil, cli.Usage(command, "--replica given %d times for %d logs: expected one for each",
			len(f.writers), len(logs))
	case f.replicas < 0:
		return nil, cli.Usage(command, "--replicas %d: expected 0 or more", f.replicas)
	case f.asJSON && f.out == "":
		return nil, cli.Usage(command,
			"--json needs --out, because the trace would also go to standard output")
	}
	sources := make([]iggysim.Source, len(logs))
	for i, log := range logs {
		sources[i] = iggysim.Source{Path: log, Replica: iggysim.AnyReplica}
		if len(f.writers) > 0 {
			if f.writers[i] < 0 || f.writers[i] > 255 {
				return nil, cli.Usage(command, "--replica %d: expected 0 to 255", f.writers[i])
			}
			sources[i].Replica = f.writers[i]
		}
	}
	return sources, nil
}

// importLogs writes the trace and says what was read.
func (t *tool) importLogs(
	ctx context.Context, f importFlags, sources []iggysim.Source,
) (err error) {
	begin := time.Now()
	var writer *traces.Writer
	defer func() {
		if writer != nil {
			_ = writer.Abort() // After Close this does nothing.
		}
	}()
	summary, err := iggysim.Import(sources, f.replicas, func(h traces.Header) (err error) {
		writer, err = t.CreateTrace(cmp.Or(f.out, cli.Dash), h)
		return err
	}, func(e traces.Event) error {
		if err := ctx.Err(); err != nil {
			return fmt.Errorf("import logs: %w", err)
		}
		return writer.Write(e)
	})
	if err != nil {
		return err
	}
	if err := writer.Close(); err != nil {
		return err
	}
	if f.asJSON {
		report := t.NewReport("trace import", true)
		c := runner.Done("import/"+f.out, runner.EngineGo, runner.Figures{
			runner.FigureEvents: float64(summary.Events), "lines": float64(summary.Lines),
			"foreign": float64(summary.Foreign), "lost": float64(summary.Missed),
		}, "viewstamp trace import --from iggy.sim")
		report.Add(c)
		return report.End()
	}
	to := t.Stdout
	if f.out == "" {
		to = t.Stderr
	}
	fmt.Fprint(to, importText(f.out, summary))
	fmt.Fprintf(to, "%.1f s\n", time.Since(begin).Seconds())
	return nil
}

// importText is the summary of an import for people.
func importText(out string, s iggysim.Summary) string {
	text := fmt.Sprintf("%s lines read, %s events, %s foreign lines, %s lost lines",
		cli.Number(float64(s.Lines)), cli.Number(float64(s.Events)), cli.Number(float64(s.Foreign)),
		cli.Number(float64(s.Missed)))
	text += fmt.Sprintf("; %d replicas, quorum %d, %d groups\n", s.Header.Replicas,
		s.Header.Quorum.Replication, len(s.Header.Groups))
	for _, lost := range s.Lost {
		text += "  lost " + lost.String() + "\n"
	}
	if more := s.Missed - len(s.Lost); more > 0 {
		text += fmt.Sprintf("  and %d more lost lines\n", more)
	}
	if out != "" {
		text += "next: viewstamp trace conform " + out + "\n"
	}
	return text
}
