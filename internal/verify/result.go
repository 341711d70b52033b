package verify

import (
	"context"
	"maps"

	"github.com/viewstamp/viewstamp/internal/check"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

// FromOutcome returns a check of package internal/check as a [Check].
func FromOutcome(o check.Outcome) runner.Check {
	c := o.Check
	c.Reason, c.Figures = runner.OneLine(o.Reason), runner.Figures{}
	maps.Copy(c.Figures, o.Figures)
	return c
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
