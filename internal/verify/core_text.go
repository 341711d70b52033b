package verify

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/viewstamp/viewstamp/internal/judge/corecheck"
	"github.com/viewstamp/viewstamp/internal/judge/coreeval"
	"github.com/viewstamp/viewstamp/internal/sim/nodes"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
	"github.com/viewstamp/viewstamp/traces"
)

// textSeeds is how many runs verify checks on Core.tla. make seeds-text checks many.
const textSeeds = 3

// textControl is a mutant that only the text gets. It changes the first answer to a probe that a
// primary gives while it writes.
const textControl = "core_answer_before_store"

// coreText checks the steps of a few simulated runs on Core.tla.
func coreText(box Toolbox) runner.Job {
	job := runner.Job{
		Name:      "conform/text",
		Engine:    runner.EngineSim,
		Reproduce: "viewstamp verify",
		Cost:      15,
	}
	job.Run = func(ctx context.Context) []runner.Check {
		if box.tools == nil {
			return []runner.Check{box.without(job.Name, job.Reproduce)}
		}
		c := job.Empty()
		c.Status, c.Figures = runner.Passed, runner.Figures{}
		judge, err := coreeval.Load(ctx, box.tools)
		var all []*coreeval.Run
		for seed := uint64(1); seed <= textSeeds && err == nil && ctx.Err() == nil; seed++ {
			var found textResult
			found, err = judgeByText(judge, seed)
			c.Figures.Add(found.figures)
			all = append(all, found.runs...)
		}
		refusesMutant := func(run *coreeval.Run) bool {
			_, err := judge.Check(run, coreeval.Options{Bugs: []string{textControl}})
			return errors.Is(err, coreeval.ErrDiffers)
		}
		switch {
		case ctx.Err() != nil:
			c = runner.Interrupted(ctx, c.Name, c.Engine, c.Reproduce)
		case err != nil:
			c.Fail("%v", err)
		case !slices.ContainsFunc(all, refusesMutant):
			c.Fail("the text accepts all runs although it alone has the mutant %s", textControl)
		}
		return []runner.Check{c}
	}
	return job
}

// textResult is what Core.tla says of one seed of the node simulator.
type textResult struct {
	// runs has the steps of each group.
	runs []*coreeval.Run
	// figures count the steps, and name the limits of the proof that some group has exceeded.
	figures runner.Figures
}

// judgeByText runs one seed with both judges.
func judgeByText(judge *coreeval.Judge, seed uint64) (found textResult, err error) {
	var runs func() []*coreeval.Run
	validator := func(h traces.Header) (nodes.Judge, error) {
		checker := corecheck.ForTrace(h)
		runs = coreeval.Record(checker)
		return func(e traces.Event) string { return checker.Add(&e) }, nil
	}
	result, err := nodes.Run(nodes.Options{Seed: seed, Judge: validator})
	if err != nil {
		return found, err
	}
	if result.Failure != nil {
		return found, fmt.Errorf("%s: %s", result.Reproduce(), result.Failure)
	}
	found = textResult{runs(), runner.Figures{runner.FigureSeeds: 1, "seeds_within_proof": 1}}
	for _, run := range found.runs {
		verdict, err := judge.Check(run, coreeval.Options{})
		if err != nil {
			return found, fmt.Errorf("seed %d: %w", seed, err)
		}
		found.figures.Add(runner.Figures{
			"steps": float64(verdict.Steps), "stutters": float64(verdict.Stutters),
			"unjudged_steps": float64(verdict.Unjudged),
		})
		if !verdict.IsProved() {
			found.figures["seeds_within_proof"] = 0
		}
		for _, limit := range verdict.Exceeded {
			found.figures["seeds_beyond_"+limit] = 1
		}
	}
	return found, nil
}
