package coredrive

import (
	"context"
	"fmt"

	"github.com/viewstamp/viewstamp/internal/judge/corerun"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

// engine is the engine of the checks that replay a model on production code.
const engine = "replay"

// runsPerSecond is about how many runs one processor plays in a second.
const runsPerSecond = 15

// The figures of a job, beside the runs that the cores have followed and refused.
const (
	// figureRuns counts all runs.
	figureRuns = "runs"
	// figureExposed counts the runs that have exposed a built-in defect.
	figureExposed = "defects_exposed"
	// figureListed counts the runs that the cores are known not to follow to the end.
	figureListed = "not_playable"
)

// Job returns the job that plays some runs, and sums them up in one check.
func Job(runs []corerun.Run) runner.Job {
	const reproduce = "viewstamp trace play"
	job := runner.NewJob("play/core-runs", engine, reproduce,
		func(ctx context.Context, sum *runner.Check) error {
			sum.Status = runner.Passed
			for i := range runs {
				c, err := CheckRun(ctx, &runs[i])
				if err != nil {
					return err
				}
				sum.Figures.Add(c.Figures)
				if c.Status != runner.Passed {
					sum.Detail += fmt.Sprintf("%s: %s\n", runs[i].Name, c.Reason)
				}
				if c.Status == runner.Failed && sum.Status == runner.Passed {
					sum.Fail("run %s: %s", runs[i].Name, c.Reason)
					sum.Reproduce = c.Reproduce
				}
			}
			if len(runs) == 0 {
				sum.FailVacuous("runs")
			}
			return nil
		})
	job.Cost = float64(len(runs)) / runsPerSecond
	return job
}

// CheckRun plays one run. The detail of the check is its story. A run that the cores are known not
// to follow to its end is skipped.
//
// Errors: those of [PlayRun].
func CheckRun(ctx context.Context, run *corerun.Run) (runner.Check, error) {
	v, err := Judge(ctx, run)
	c := runner.Check{
		Name: "play/" + run.Name, Engine: engine, Status: runner.Passed, Detail: v.Story(),
		Reproduce: "viewstamp trace play " + run.Name, Figures: runner.Figures{figureRuns: 1},
	}
	switch {
	case v.Failure != "":
		c.Fail("%s", v.Failure)
	case v.Obstacle != "":
		c.Status, c.Reason, c.Figures[figureListed] = runner.Skipped, v.Obstacle, 1
	case v.Outcome == Followed:
		c.Figures[runner.FigureFollowed] = 1
	default:
		c.Figures[runner.FigureRefused] = 1
	}
	if v.Defective.Outcome == Rejected {
		c.Figures[figureExposed] = 1
	}
	return c, err
}
