package verify

import (
	"context"
	"fmt"
	"strings"

	"github.com/viewstamp/viewstamp/internal/sim/seeds"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

// swarmJob completes the job of a swarm. With coverage it has a second check, under a name of its
// own: that the range as a whole has seen everything that it should see.
func swarmJob(
	job runner.Job, covered string, coverage bool, run func(ctx context.Context) (*seeds.Swarm, error),
) runner.Job {
	job.Run = func(ctx context.Context) []runner.Check {
		swarm, err := run(ctx)
		if err != nil {
			return errored(job, err)
		}
		checks := []runner.Check{swarmCheck(ctx, job, swarm)}
		if coverage {
			checks = append(checks, coverageCheck(job, covered, swarm))
		}
		return checks
	}
	return job
}

// swarmCheck says whether all seeds passed. The detail is what they have seen, or which failed.
func swarmCheck(ctx context.Context, job runner.Job, s *seeds.Swarm) runner.Check {
	c := job.Empty()
	c.Status, c.Detail = runner.Passed, s.Coverage.String()
	c.Seen, c.Chosen = s.Coverage.Counts(), s.Chosen
	if s.Chosen != nil {
		c.Detail += fmt.Sprintf("chosen: %s\n", strings.Join(s.Chosen, " "))
	}
	c.Figures = runner.Figures{runner.FigureSeeds: float64(s.Seeds)}
	for name, n := range s.Figures {
		c.Figures[name] = float64(n)
	}
	switch {
	case !s.Passed():
		first := s.Failures[0]
		c.Fail("%d of %d seeds failed; seed %d: %s", len(s.Failures), s.Seeds, first.Seed,
			first.Failure)
		c.Reproduce, c.Detail = first.Reproduce, ""
		for _, failed := range s.Failures {
			c.FailedSeeds = append(c.FailedSeeds, failed.Seed)
			c.Detail += fmt.Sprintf("seed %d: %s\n  %s\n  chosen: %s\n", failed.Seed,
				failed.Failure, failed.Reproduce, strings.Join(failed.Chosen, " "))
		}
	case len(s.Undecided) > 0:
		first := s.Undecided[0]
		c.Status = runner.Undecided
		c.Reason = runner.OneLine(fmt.Sprintf("%d of %d seeds are undecided; seed %d: %s",
			len(s.Undecided), s.Seeds, first.Seed, first.Undecided))
	case !s.Complete():
		c.Status = runner.Undecided
		c.Reason = runner.OneLine(fmt.Sprintf("%d of %d seeds ran: %v", s.Seeds, s.To-s.From+1,
			context.Cause(ctx)))
	}
	return c
}

// coverageCheck says whether the seeds have seen all that they should.
func coverageCheck(job runner.Job, name string, s *seeds.Swarm) runner.Check {
	c := job.Empty()
	c.Name, c.Status = name, runner.Passed
	missing, expected := s.Coverage.Missing(), s.Coverage.Expected()
	c.Figures["covered"], c.Figures["expected"] = float64(expected-len(missing)), float64(expected)
	switch {
	case !s.Complete() && len(missing) > 0:
		c.Status = runner.Undecided
		c.Reason = fmt.Sprintf("%d of %d seeds ran; not covered yet: %s", s.Seeds,
			s.To-s.From+1, strings.Join(missing, ", "))
	case len(missing) > 0:
		c.Fail("never seen in %d seeds: %s", s.Seeds, strings.Join(missing, ", "))
	}
	return c
}
