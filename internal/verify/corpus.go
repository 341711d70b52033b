package verify

import (
	"context"
	"strings"

	"github.com/viewstamp/viewstamp/internal/verdict/runner"
	"github.com/viewstamp/viewstamp/internal/verify/corpus"
)

// corpusCost estimates the CPU seconds of nodesCorpus, which has the same size in all plans.
const corpusCost = 10

// nodesCorpus is the job that runs the seeds of package corpus. It fails if one of them fails, or
// if they no longer take the disjuncts of Core that they were chosen for.
func nodesCorpus() runner.Job {
	job := runner.Job{
		Name:      "sim/corpus",
		Engine:    runner.EngineSim,
		Reproduce: "viewstamp verify",
		Cost:      corpusCost,
	}
	job.Run = func(ctx context.Context) []runner.Check {
		kept, err := corpus.Embedded()
		if err != nil {
			return errored(job, err)
		}
		return []runner.Check{checkCorpus(ctx, job, kept)}
	}
	return job
}

func checkCorpus(ctx context.Context, job runner.Job, kept corpus.Corpus) runner.Check {
	c := job.Empty()
	c.Status, c.Figures = runner.Passed, runner.Figures{runner.FigureSeeds: float64(len(kept))}
	found, err := corpus.Run(ctx, kept.Seeds(), nil)
	lacking := found.Lacks(kept.Cases())
	switch {
	case ctx.Err() != nil:
		c.Status, c.Reason = runner.Undecided, "stopped before the last seed"
	case err != nil:
		c.Fail("%s", err)
	case len(lacking) > 0:
		c.Fail("the runs have changed, and no longer take %s; %q finds new seeds",
			strings.Join(lacking, ", "), corpus.Command)
	}
	return c
}
