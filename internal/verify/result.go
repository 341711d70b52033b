package verify

import (
	"context"
	"maps"

	"github.com/viewstamp/viewstamp/internal/check"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

// FromOutcome returns a check of package internal/check as a [Check].
func FromOutcome(o check.Outcome) runner.Check {
	figures := runner.Figures{}
	maps.Copy(figures, o.Figures)
	return runner.Check{
		Name:      o.Name,
		Engine:    o.Engine,
		Status:    runner.Status(o.Status.String()),
		Reason:    runner.OneLine(o.Reason),
		Figures:   figures,
		Reproduce: o.Reproduce,
		Detail:    o.Detail,
	}
}

// nameOf is the name of a check of a file: the path as it was given follows the first slash, so
// that it can be read back.
func nameOf(prefix, file string) string { return prefix + "/" + file }

// planJob returns a job that has no command of its own: only "viewstamp verify" reproduces it.
func planJob(name, engine string, work func(context.Context, *runner.Check) error) runner.Job {
	return runner.NewJob(name, engine, "viewstamp verify", work)
}

// errored returns the failed check of a job that ended with an error.
func errored(job runner.Job, err error) []runner.Check {
	return []runner.Check{runner.Errored(job.Name, job.Engine, job.Reproduce, err)}
}

// passIfCounted passes a check that has not failed, unless the figure shows that it had no input.
func passIfCounted(c *runner.Check, figure, input string) {
	switch {
	case c.Status == runner.Failed:
	case c.Figures[figure] == 0:
		c.FailVacuous(input)
	default:
		c.Status = runner.Passed
	}
}
