package trace

import (
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/internal/check/runner"
	"github.com/viewstamp/viewstamp/internal/tla/ownspec/stepper"
	"github.com/viewstamp/viewstamp/internal/tla/ownspec/validate"
	"github.com/viewstamp/viewstamp/internal/tla/steplog"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// ownConform is "viewstamp trace conform --spec".
type ownConform struct {
	ownSpec
	valueFlags
	options validate.Options
	skew    time.Duration
	// each says that every file is a run of its own.
	each bool
	// runs has the logs of each run.
	runs [][]*steplog.Log
}

func (o *ownConform) declare(command *cobra.Command) {
	flags := command.Flags()
	o.ownSpec.declare(flags)
	o.declareValues(flags)
	flags.StringVar(&o.source.Cfg, "cfg", "", cfgHelp)
	flags.StringSliceVar(&o.options.Unlogged, "unlogged", nil,
		"with --spec: an `ACTION` that may occur without a line; may be repeated")
	flags.IntVar(&o.options.Gap, "gap", 2, "with --unlogged: most unlogged steps in a row")
	flags.DurationVar(&o.skew, "skew", 0,
		"with --spec: the wall clocks of two nodes differ by at most this much")
	flags.BoolVar(&o.each, "each", false, "with --spec: each file is a whole run, not one node's log")
}

func (o *ownConform) isGiven(command *cobra.Command) (bool, error) {
	return o.ownSpec.isGiven(command,
		[]string{"cfg", "unlogged", "gap", "skew", "each", "whole", "strict"},
		[]string{"engine", "safety-only"})
}

func (t *tool) conformOwn(
	command *cobra.Command, args []string, o *ownConform, html string, asJSON bool,
) error {
	files, err := cli.Expand(args, "logs", logSuffixes)
	if err != nil {
		return err
	}
	if o.options.Gap < 1 || o.skew < 0 {
		return cli.Usage(command, "expected a --gap of at least 1 and a --skew of at least 0")
	}
	if err := t.Outputs(command, files, "html"); err != nil {
		return err
	}
	report := t.NewReport("trace conform", asJSON)
	o.options.Patience = o.patience
	o.options.Progress = func(done, total int) { report.Bar.Show("steps", done, total) }
	if command.Flags().Changed("skew") {
		o.options.Skew = &o.skew
	}
	prepare := func(_ *stepper.Spec, outline *stepper.Outline) error {
		if err := o.read(files, outline); err != nil {
			return err
		} else if html != "" && len(o.runs) > 1 {
			return cli.Usage(command, "--html draws one run, but the files are %d runs", len(o.runs))
		}
		return nil
	}
	run := func(spec *stepper.Stepper) error {
		report.Details = len(o.runs) == 1
		for _, logs := range o.runs {
			c, begin := ownCheck(command, args, spec.Spec), report.Begin
			if len(o.runs) > 1 {
				c, begin = ownCheck(command, []string{logs[0].Path}, spec.Spec), time.Now()
				c.Name, c.Minor = "conform/"+logs[0].Path, len(o.runs) > rowsMax
			}
			result, err := validate.Run(spec, logs, o.options)
			if err != nil {
				return err
			}
			c.Seconds = time.Since(begin).Seconds()
			report.Add(withResult(c, result, spec.Leaves))
			if html != "" {
				return t.WriteOutput(command.Context(), html, func(w io.Writer) error {
					return validate.WritePage(w, spec.Module, result)
				})
			}
		}
		return nil
	}
	return o.do(command, args, report, ownJob{prepare, run})
}

// read reads the logs, and divides them into runs.
func (o *ownConform) read(files []string, outline *stepper.Outline) error {
	for _, action := range o.options.Unlogged {
		if _, known := outline.Actions[action]; !known {
			return fmt.Errorf("--unlogged: %w", outline.UnknownAction(action))
		}
	}
	logs, err := readLogs(files, outline)
	for _, log := range logs {
		if err := o.refuse(&log.Unused); err != nil {
			return err
		}
		for _, e := range log.Events {
			if o.isWhole {
				steplog.MarkWhole(e.State)
			}
		}
	}
	o.runs = [][]*steplog.Log{logs}
	if o.each || slices.ContainsFunc(logs, func(log *steplog.Log) bool { return log.IsBehaviour }) {
		o.runs = lists.Map(logs, func(log *steplog.Log) []*steplog.Log { return []*steplog.Log{log} })
	}
	return err
}

func withResult(c runner.Check, result *validate.Result, leaves []string) runner.Check {
	c.Status, c.Reason, c.Detail = result.Status, result.Reason, detail(result.Details)
	c.Figures[runner.FigureEvents] = float64(result.Steps)
	countActions(&c, leaves, result.Worth.Occurred)
	c.Seen = map[string]map[string]int{
		"logged actions": result.Worth.Logged, "logged variables": result.Worth.Given,
		"ignored fields": result.Worth.Ignored,
	}
	c.Account(result.Account)
	return c
}
