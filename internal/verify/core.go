package verify

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/check"
	"github.com/viewstamp/viewstamp/internal/drive/refine"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
	"github.com/viewstamp/viewstamp/model/explore"
)

// EngineCore is what drives real cores through all interleavings.
const EngineCore = "core"

// Core is the job that drives real cores through all interleavings within the bounds of a cfg
// and compares each step with the model. A number of replicas that the core does not take is
// skipped. progress may be nil.
func Core(cfg refine.Cfg, workers int, progress func(explore.Progress)) runner.Job {
	job := runner.Job{
		Name: "core/" + strings.TrimPrefix(cfg.Name, "core-"), Engine: EngineCore,
		Reproduce: "viewstamp check --core --cfg " + cfg.Name,
	}
	job.Run = func(ctx context.Context) []runner.Check {
		c := job.Empty()
		if err := refine.Supported(cfg.Bounds); err != nil {
			c.Status, c.Reason = runner.Skipped, runner.OneLine(err.Error())
			return []runner.Check{c}
		}
		if cfg.Walks > 0 {
			return []runner.Check{coreWalks(ctx, c, cfg, true)}
		}
		r, err := refine.Check(ctx, cfg.Bounds, explore.Options{
			Workers: workers, Progress: progress,
		})
		if err != nil {
			return errored(job, err)
		}
		c.Status = runner.Passed
		c.Figures = runner.Figures{
			"distinct": float64(r.Distinct), "transitions": float64(r.Transitions),
			"depth": float64(r.Depth), "replica_states": float64(r.Replicas),
			"messages": float64(r.Messages),
		}
		noteCoverage(&c, r.Actions, r.Missing, r.Covered, r.Untaken)
		switch {
		case r.Violation != nil:
			c.Figures[runner.FigureCounterexample] = float64(len(r.Violation.Path))
			c.Detail = r.Story
			c.Fail("%s", r.Violation.Reason)
		case !r.Complete:
			c.Status = runner.Undecided
			c.Reason = fmt.Sprintf("ended by %v with %d states waiting", r.Stop, r.Waiting)
		default:
			failUncovered(&c, r.Missing, r.Untaken)
		}
		return []runner.Check{c}
	}
	return job
}

// coreSample returns the job that runs only the first walks of a random search.
func coreSample(cfg refine.Cfg, walks int) runner.Job {
	cfg.Walks = walks
	job := Core(cfg, 1, nil)
	job.Run = func(ctx context.Context) []runner.Check {
		return []runner.Check{coreWalks(ctx, job.Empty(), cfg, false)}
	}
	return job
}

// coreWalks drives real cores along random interleavings beyond the bounds of the searches. With
// coverage, the walks must also take every action and branch.
func coreWalks(ctx context.Context, c runner.Check, cfg refine.Cfg, coverage bool) runner.Check {
	r, err := refine.Walk(ctx, cfg.Bounds, cfg.Walks, cfg.Steps)
	if err != nil {
		return runner.Errored(c.Name, c.Engine, c.Reproduce, err)
	}
	c.Status = runner.Passed
	c.Figures = runner.Figures{FigureWalks: float64(r.Walks), "steps": float64(r.Steps)}
	noteCoverage(&c, r.Actions, r.Missing, r.Covered, r.Untaken)
	switch {
	case r.Reason != "":
		c.Detail = r.Story
		c.Fail("seed %d: %s", r.Seed, r.Reason)
	case r.Walks < cfg.Walks:
		c.Status = runner.Undecided
		c.Reason = fmt.Sprintf("ended after %d of %d walks", r.Walks, cfg.Walks)
	case coverage:
		failUncovered(&c, r.Missing, r.Untaken)
	}
	return c
}

// noteCoverage says what the cores have done, in figures, for programs and for people.
func noteCoverage(
	c *runner.Check,
	actions int,
	missing, covered []string,
	untaken []refine.Untaken,
) {
	c.Figures[check.FigureActionsTotal] = float64(actions)
	c.Figures[check.FigureActionsCovered] = float64(actions - len(missing))
	c.Coverage = &runner.Coverage{Taken: covered, NotTaken: []runner.NotTaken{}}
	for _, u := range untaken {
		c.Coverage.NotTaken = append(
			c.Coverage.NotTaken,
			runner.NotTaken{Branch: u.Branch, Reason: u.Why},
		)
	}
	c.Detail = coreDetail(covered, untaken)
}

func coreDetail(covered []string, untaken []refine.Untaken) string {
	var b strings.Builder
	fmt.Fprintf(&b, "taken: %s\n", strings.Join(covered, ", "))
	byReason := map[string][]string{}
	for _, u := range untaken {
		byReason[u.Why] = append(byReason[u.Why], u.Branch)
	}
	reasons := lists.Map(untaken, func(u refine.Untaken) string { return u.Why })
	for _, why := range lists.Unique(reasons) {
		because := "as " + why
		if why == "" {
			because = "and no reason is known"
		}
		fmt.Fprintf(&b, "not taken, %s: %s\n", because, strings.Join(byReason[why], ", "))
	}
	return b.String()
}

// failUncovered fails a check that missed an action, or missed a branch for no known reason.
func failUncovered(c *runner.Check, missing []string, untaken []refine.Untaken) {
	unexplained := func(u refine.Untaken) bool { return u.Why == "" }
	if len(missing) > 0 {
		c.Fail("no replica took %s", strings.Join(missing, ", "))
	} else if i := slices.IndexFunc(untaken, unexplained); i >= 0 {
		c.Fail("no replica took %s, and no reason is recorded", untaken[i].Branch)
	}
}
