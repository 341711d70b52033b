package tracecmd

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/internal/steplog"
	"github.com/viewstamp/viewstamp/internal/tla/ownspec/stepper"
	"github.com/viewstamp/viewstamp/internal/tla/specdir"
	"github.com/viewstamp/viewstamp/internal/tla/tlc"
	"github.com/viewstamp/viewstamp/internal/verdict/account"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

// ownSpec is the flags that name a user's own specification.
type ownSpec struct {
	source stepper.Source
	// patience is how long TLC may work without progress.
	patience time.Duration
}

// declare adds the flags, except for --cfg, whose help differs between the commands.
func (o *ownSpec) declare(flags *pflag.FlagSet) {
	flags.StringVar(&o.source.Path, "spec", "", "use your own TLA+ spec: a module, a cfg or a folder")
	flags.StringVar(&o.source.Module, "module", "",
		"with --spec: the root module, if it cannot be inferred")
	flags.StringArrayVar(&o.source.Set, "set", nil,
		"with --spec: override a constant, as in N=5; may be repeated")
	flags.StringArrayVar(&o.source.Libraries, "library", nil, specdir.LibraryHelp)
	flags.DurationVar(&o.patience, "time", time.Minute,
		"with --spec: give up after this time without progress")
}

// valueFlags say how strictly the values of a log or of an answer are read.
type valueFlags struct {
	// isWhole says that each object in a state has all of its keys.
	isWhole bool
	// isStrict makes a null, an ignored field and an ignored line bad input. It makes a pass with a
	// suspect part undecided.
	isStrict bool
}

func (v *valueFlags) declareValues(flags *pflag.FlagSet) {
	flags.BoolVar(&v.isWhole, "whole", false,
		"with --spec: each object in a state has all of its keys")
	flags.BoolVar(&v.isStrict, "strict", false,
		"with --spec: refuse each null, and each field or line that would be ignored;\n"+
			"a pass is undecided if anything unchecked may hide a bug")
}

// refuse returns the error of --strict, or nil.
func (v *valueFlags) refuse(unused *steplog.Unused) error {
	if !v.isStrict {
		return nil
	}
	return unused.Refuse()
}

// settle adds a ledger to a finished check, as strictly as the flags ask.
func (v *valueFlags) settle(c *runner.Check, l account.Ledger) {
	if v.isStrict {
		l.Tighten()
	}
	c.Account(l)
}

// cfgHelp is the help of --cfg where it only selects a user's cfg.
const cfgHelp = "with --spec: name or path of the cfg, if there are several"

// isGiven reports whether the command is about a user's specification. It refuses the flags that
// belong to the other case: own lists the command's further flags that need --spec, and vsr those
// that exclude it.
func (o *ownSpec) isGiven(command *cobra.Command, own, vsr []string) (bool, error) {
	changed := command.Flags().Changed
	if !changed("spec") {
		own = append(own, "module", "set", "library", "time")
		if i := slices.IndexFunc(own, changed); i >= 0 {
			return false, cli.Usage(command, "--%s needs --spec DIR", own[i])
		}
		return false, nil
	}
	if i := slices.IndexFunc(vsr, changed); i >= 0 {
		return true, cli.Usage(command, "--%s is for VSR, and cannot be combined with --spec", vsr[i])
	}
	if o.patience <= 0 {
		return true, cli.Usage(command, "--time %v: expected more than 0", o.patience)
	}
	return true, nil
}

// ownJob is what a command does with a user's specification.
type ownJob struct {
	// prepare reads and checks the command's input, before the evaluator starts. It may be nil.
	prepare func(spec *stepper.Spec, outline *stepper.Outline) error
	// run adds its checks to the report.
	run func(spec *stepper.Stepper) error
}

// do runs a job and ends the report. A missing Java, a limit and an interruption are no verdict, so
// they become checks. Other errors are bad input.
func (o *ownSpec) do(command *cobra.Command, args []string, report *cli.Report, job ownJob) error {
	ctx := command.Context()
	spec, err := o.source.Load()
	if err != nil {
		return err
	}
	tools, err := tlc.Locate(ctx)
	if err == nil {
		defer report.Afterwards(ctx, tools.PrepareStart)
		err = spec.Translate(ctx, tools)
	}
	if err == nil {
		report.Relocate = spec.Relocate
		err = o.evaluate(ctx, tools, spec, job)
	}
	report.Bar.Clear()
	c := ownCheck(command, args, spec)
	c.Seconds = time.Since(report.Begin).Seconds()
	_, isUnavailable := errors.AsType[*tlc.Unavailable](err)
	switch {
	case ctx.Err() != nil:
		c.Status, c.Reason = runner.Undecided, "interrupted"
	case err == nil:
		return report.End()
	case isUnavailable && !tlc.Required():
		c.Status, c.Reason = runner.Skipped, err.Error()
	case errors.Is(err, stepper.ErrLimit), errors.Is(err, runner.ErrInternal):
		c.Status, c.Reason = runner.Undecided, err.Error()
	default:
		return spec.RelocateError(err)
	}
	report.Add(c)
	return report.End()
}

func (o *ownSpec) evaluate(
	ctx context.Context, tools *tlc.Tools, spec *stepper.Spec, job ownJob,
) error {
	outline, err := stepper.ReadOutline(ctx, tools, spec)
	if err == nil && job.prepare != nil {
		err = job.prepare(spec, outline)
	}
	if err != nil {
		return err
	}
	running, err := stepper.Start(ctx, tools, spec, outline, o.patience)
	if err != nil {
		return err
	}
	return multierr.Append(job.run(running), running.Close())
}

// ownCheck returns a passed check of a command, which the same flags with these arguments repeat.
func ownCheck(command *cobra.Command, args []string, spec *stepper.Spec) runner.Check {
	words := []string{command.CommandPath()}
	command.Flags().Visit(func(flag *pflag.Flag) {
		if flag.Name == flagEachFolder {
			return
		}
		values := []string{flag.Value.String()}
		if list, ok := flag.Value.(pflag.SliceValue); ok {
			values = list.GetSlice()
		}
		for _, value := range values {
			if flag.Value.Type() == "bool" {
				words = append(words, strings.TrimSuffix("--"+flag.Name+"="+value, "=true"))
			} else {
				words = append(words, "--"+flag.Name, cli.ShellWord(value))
			}
		}
	})
	for _, argument := range args {
		words = append(words, cli.ShellWord(argument))
	}
	return runner.Done(command.Name()+"/"+spec.Module, runner.EngineTLC, runner.Figures{},
		strings.Join(words, " "))
}

// countActions records in a check how many of a specification's leaves have occurred.
func countActions(c *runner.Check, leaves []string, counts map[string]int) (missing []string) {
	c.Coverage = &runner.Coverage{Taken: []string{}, NotTaken: []runner.NotTaken{}}
	for _, action := range leaves {
		if counts[action] > 0 {
			c.Coverage.Taken = append(c.Coverage.Taken, action)
			continue
		}
		c.Coverage.NotTaken = append(c.Coverage.NotTaken, runner.NotTaken{Branch: action})
		missing = append(missing, action)
	}
	c.Figures["actions_covered"] = float64(len(c.Coverage.Taken))
	c.Figures["actions_total"] = float64(len(leaves))
	return missing
}

func readLogs(
	files []string, outline *stepper.Outline, mapping *steplog.Mapping,
) (logs []*steplog.Log, err error) {
	isRead := map[string]bool{}
	for _, file := range files {
		if isRead[file] {
			return nil, fmt.Errorf("%s is named twice, expected each log once", file)
		}
		isRead[file] = true
		log, err := steplog.ReadMapped(file, &outline.Vocabulary, mapping)
		if err != nil {
			return nil, err
		}
		logs = append(logs, log)
	}
	return logs, nil
}

// detail joins lines into the detail of a check. A line may quote a log, so it is escaped first.
func detail(lines []string) string {
	var text strings.Builder
	for _, line := range lines {
		text.WriteString(cli.Escape(line) + "\n")
	}
	return text.String()
}
