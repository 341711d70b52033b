package tlc

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strconv"

	"go.uber.org/multierr"
)

// Check has TLC check a module under a configuration and returns its verdict: a
// nil error means that the Outcome is [Clean] or [Violated].
//
// Errors: a *[RunError] if TLC came to no verdict, together with an Outcome that
// has the status [Failed]; the context's cause if it ended, after the process was
// killed; else that of the operating system or of a job that makes no sense. No
// file is left behind in any case.
func (t *Tools) Check(ctx context.Context, job Job) (*Outcome, error) {
	return t.check(ctx, job, nil)
}

// check is Check. If dump is set, TLC also writes its state graph, and dump reads it before
// the run's files are removed. It is called only after a verdict.
func (t *Tools) check(
	ctx context.Context, job Job, dump func(f folder, o *Outcome) error,
) (outcome *Outcome, err error) {
	if err := job.validate(); err != nil {
		return nil, fmt.Errorf("prepare TLC: %w", err)
	}
	f, err := t.newFolder(job.Files, job.Config)
	if err != nil {
		return nil, err
	}
	defer func() { err = multierr.Append(err, f.remove()) }()

	v := &verdict{config: readConfig(job.Config), printed: job.Printed}
	read := func(stdout io.Reader) { readMessages(stdout, v) }
	arguments := job.arguments(f, dump != nil)
	var ended exit
	if job.Server != nil {
		ended, err = t.serve(ctx, f, job, v)
	} else if w := t.pool.take(ctx, t, job); w != nil {
		ended, err = t.pool.run(ctx, w, f, read, arguments)
	} else {
		ended, err = t.java(ctx, f, job.tuning(), read, "tlc2.TLC", arguments...)
	}
	if err != nil {
		return nil, fmt.Errorf("check module %s: %w", job.Module, err)
	}
	v.nameTemporal()
	outcome = &v.outcome
	outcome.Status = v.status(ended.status)
	outcome.CPUSeconds = ended.cpuSeconds
	outcome.Output = ended.stdout + ended.stderr
	if outcome.Status == Failed {
		return outcome, &RunError{
			Module: job.Module, ExitStatus: ended.status, Message: f.withoutPath(v.failure(ended)),
		}
	}
	if v.badStep != nil {
		outcome.Status = Failed
		return outcome, fmt.Errorf("check module %s: %w", job.Module, v.badStep)
	}
	if dump != nil {
		if err := dump(f, outcome); err != nil {
			return outcome, err
		}
	}
	return outcome, nil
}

// tuning returns the options for Java itself.
func (j Job) tuning() []string {
	options := longRun
	if j.Short {
		options = shortRun
	}
	if j.StackMiB > 0 {
		options = append(slices.Clone(options), fmt.Sprintf("-Xss%dm", j.StackMiB))
	}
	return options
}

// arguments returns TLC's command line. The fingerprint polynomial and the seed
// are fixed so that a run can be repeated exactly.
func (j Job) arguments(f folder, dump bool) []string {
	arguments := []string{
		"-tool", "-workers", strconv.Itoa(max(j.Workers, 1)), "-metadir", f.join(metaName),
		"-fp", "0", "-seed", "1", "-config", f.join(configName),
	}
	if j.Coverage {
		arguments = append(arguments, "-coverage", "1")
	}
	if dump {
		arguments = append(arguments, "-dump", "dot,actionlabels", f.join(dumpName))
	}
	return append(arguments, f.join(j.Module+".tla"))
}
