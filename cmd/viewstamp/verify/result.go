package verify

import (
	"context"
	"maps"

	"github.com/viewstamp/viewstamp/internal/check/runner"
	"github.com/viewstamp/viewstamp/model/check"
)

// Keys of Check.Figures beside those of model/check.
const (
	FigureTraces = runner.FigureTraces
	// FigureCounterexample is the number of states of a counterexample.
	FigureCounterexample = runner.FigureCounterexample
	FigureEvents         = runner.FigureEvents
	FigureStutters       = runner.FigureStutters
	FigureFollowed       = runner.FigureFollowed
	FigureRefused        = runner.FigureRefused
	FigureSeeds          = runner.FigureSeeds
	FigureTicks          = runner.FigureTicks
	FigureOperations     = runner.FigureOperations
	FigureHistories      = runner.FigureHistories
	FigureScenarios      = runner.FigureScenarios
	FigureTwins          = runner.FigureTwins
	FigureRejected       = runner.FigureRejected
	FigureEquivalent     = runner.FigureEquivalent
)

// FromOutcome returns a check of package model/check as a [Check].
func FromOutcome(o check.Outcome) Check {
	figures := Figures{}
	maps.Copy(figures, o.Figures)
	return Check{
		Name: o.Name, Engine: o.Engine, Status: Status(o.Status.String()), Reason: OneLine(o.Reason),
		Figures: figures, Reproduce: o.Reproduce, Detail: o.Detail,
	}
}

// nameOf is the name of a check of a file: the path as it was given follows the first slash, so
// that it can be read back.
func nameOf(prefix, file string) string { return prefix + "/" + file }

// planJob returns a job that has no command of its own: only "viewstamp verify" reproduces it.
func planJob(name, engine string, work func(context.Context, *Check) error) Job {
	return runner.NewJob(name, engine, "viewstamp verify", work)
}

// errored returns the failed check of a job that ended with an error.
func errored(job Job, err error) []Check {
	return []Check{Errored(job.Name, job.Engine, job.Reproduce, err)}
}

// passIfCounted passes a check that has not failed, unless the figure shows that it had no input.
func passIfCounted(c *Check, figure, input string) {
	switch {
	case c.Status == Failed:
	case c.Figures[figure] == 0:
		c.FailVacuous(input)
	default:
		c.Status = Passed
	}
}
