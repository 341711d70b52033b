package verify

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/viewstamp/viewstamp/internal/drive/replay"
	"github.com/viewstamp/viewstamp/internal/spec"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
	"github.com/viewstamp/viewstamp/traces"
)

// ReplayTrace drives real cores through one trace of the model. A trace that no core
// can be asked to follow is skipped: one with Apache Iggy's two commit drivers, or with a
// log view that becomes durable later than the log (LazyLogView). A mutant's trace must
// be refused at the very step at which it breaks the rule.
//
// Errors: a trace that cannot be replayed at all.
func ReplayTrace(t *traces.Trace) (runner.Check, error) {
	c := runner.Check{
		Name: nameOf(
			"replay",
			cmp.Or(t.Path, "trace"),
		),
		Engine:    runner.EngineReplay,
		Status:    runner.Passed,
		Reproduce: "viewstamp trace replay " + t.Path,
		Figures:   runner.Figures{runner.FigureTraces: 1},
	}
	report, err := replay.Trace(t)
	if err != nil {
		return runner.Check{}, err
	}
	if reason := notForCores(t); reason != "" {
		c.Status, c.Reason = runner.Skipped, reason
		return c, nil
	}
	c.Figures[runner.FigureEvents] = float64(report.Events)
	refusedAt := t.Header.RefusedAt
	switch {
	case !report.Passed:
		c.Fail("%s", report.Reason)
	case report.Refusal == nil:
		c.Figures[runner.FigureFollowed] = 1
	case report.Refusal.Step != refusedAt:
		c.Fail("refused before the step %d that breaks the rule: %s", refusedAt, report.Refusal.Text)
	default:
		c.Figures[runner.FigureRefused] = 1
	}
	if c.Status == runner.Failed && report.Refusal != nil {
		c.Detail = report.Refusal.Divergence
	}
	return c, nil
}

// notForCores says why no core can be asked to follow a trace, empty if one can.
func notForCores(t *traces.Trace) string {
	if t.Header.CommitDrivers == traces.CommitDriversWalkAndPipeline {
		return "the trace has Apache Iggy's two commit drivers; this code has one commit walk (R5)"
	}
	for _, e := range t.Events {
		if e.After.LogViewDurable < e.After.LogView {
			return fmt.Sprintf("made with a log view that becomes durable after its log "+
				"(step %d); this code makes both durable together (R2)", e.Step)
		}
	}
	return ""
}

// tally sums up the checks of many traces.
type tally struct {
	figures runner.Figures
	passed  int
	// failed and undecided are the checks with those statuses.
	failed, undecided []runner.Check
}

const reasonsMax = 20

func newTally() *tally { return &tally{figures: runner.Figures{}} }

// add counts one more check. What was skipped counts for nothing else.
func (t *tally) add(c runner.Check) {
	switch c.Status {
	case runner.Skipped:
		return
	case runner.Passed:
		t.passed++
	case runner.Failed:
		t.failed = append(t.failed, c)
	case runner.Undecided:
		t.undecided = append(t.undecided, c)
	}
	t.figures.Add(c.Figures)
}

// into writes the sum into a check, and names the first of the worst checks. kind says what was
// counted.
func (t *tally) into(c *runner.Check, kind string) {
	c.Figures.Add(t.figures)
	bad := slices.Concat(t.failed, t.undecided)
	total := t.passed + len(bad)
	switch {
	case len(t.failed) > 0:
		c.Fail("%d of %d %s failed; %s", len(t.failed), total, kind, firstReason(bad))
	case len(t.undecided) > 0:
		c.Status = runner.Undecided
		c.Reason = fmt.Sprintf("%d of %d %s are undecided; %s", len(bad), total, kind, firstReason(bad))
	case total == 0:
		c.FailVacuous(kind)
	default:
		c.Status = runner.Passed
	}
	for i, one := range bad[:min(len(bad), reasonsMax)] {
		c.Detail += one.Name + ": " + one.Reason + "\n"
		if i == 0 {
			c.Reproduce = cmp.Or(one.Reproduce, c.Reproduce)
		}
	}
}

// replayed adds the replay of one generated trace, named by what it is. reproduce is "" if only the
// command of the whole sum repeats it.
func (t *tally) replayed(trace *traces.Trace, name, reproduce string) {
	c, err := ReplayTrace(trace)
	if err != nil {
		c = runner.Errored(name, runner.EngineReplay, "", err)
	}
	c.Name, c.Reproduce = name, reproduce
	t.add(c)
}

// ReplayEdges is the job that replays traces which together take every edge of the
// state graph of a cfg, or every stride-th of them.
func ReplayEdges(cfg spec.Cfg, stride int) runner.Job {
	return replayJob("edges-"+cfg.Name, cfg, "edges", func(ctx context.Context, sum *tally) error {
		number := 0
		return EachEdgeTrace(ctx, cfg, nil, func(t *traces.Trace) error {
			if number%stride == 0 {
				sum.replayed(t, fmt.Sprintf("trace %d", number+1), "")
			}
			number++
			return ctx.Err()
		})
	})
}

// replayJob returns a job whose work replays the traces that "trace gen --cover" would write.
func replayJob(
	name string, cfg spec.Cfg, cover string, work func(context.Context, *tally) error,
) runner.Job {
	name, reproduce := "replay/"+name, genAndReplay(cfg.Name, cover)
	return runner.NewJob(
		name,
		runner.EngineReplay,
		reproduce,
		func(ctx context.Context, c *runner.Check) error {
			sum := newTally()
			err := work(ctx, sum)
			sum.into(c, "traces")
			return err
		},
	)
}

// ReplayWalks is the job that replays random walks in the shape of a cfg.
func ReplayWalks(cfg spec.Cfg, count int) runner.Job {
	cover := fmt.Sprintf("walks --count %d", count)
	return replayJob("walks", cfg, cover, func(ctx context.Context, sum *tally) error {
		return EachWalk(cfg, fullShape, 1, count, nil, func(t *traces.Trace) error {
			sum.replayed(t, fmt.Sprintf("walk of seed %d", t.Header.Seed), "")
			return ctx.Err()
		})
	})
}

// ReplayGoals is the job that replays walks in the shape of a cfg that end where they reach
// a goal: so many for each.
func ReplayGoals(cfg spec.Cfg, each int) runner.Job {
	cover := fmt.Sprintf("goals --count %d", each)
	return replayJob("goals", cfg, cover, func(ctx context.Context, sum *tally) error {
		return EachGoalWalk(cfg, fullShape, nil, 1, each, nil, func(goal string, t *traces.Trace) error {
			sum.replayed(t, fmt.Sprintf("%s, walk of seed %d", goal, t.Header.Seed), "")
			return ctx.Err()
		})
	})
}

// ReplayMutants is the section that replays the counterexamples which the Go jobs of
// models have found: real cores must refuse each where the mutant breaks its rule. It
// must come after those jobs.
func ReplayMutants(models *Models, cfgs []spec.Cfg) runner.Section {
	return runner.Section{Finish: func(ctx context.Context, _ []runner.Check) []runner.Check {
		reproduce := genAndReplay("ci-111", "mutants")
		c := runner.Job{Name: "replay/mutants", Engine: runner.EngineReplay, Reproduce: reproduce}.Empty()
		sum := newTally()
		for _, cfg := range cfgs {
			found := models.Counterexample(cfg.Name)
			if found == nil || found.VSR == nil {
				continue // Not caught: that check has failed already.
			}
			t, err := CounterexampleTrace(found)
			if err != nil {
				sum.add(runner.Errored(cfg.Name, runner.EngineReplay, "", err))
				continue
			}
			sum.replayed(t, cfg.Name, genAndReplay(cfg.Name, "mutants"))
		}
		sum.into(&c, "counterexamples")
		return []runner.Check{runner.Conclude(ctx, c, ctx.Err())}
	}}
}

// genAndReplay is the command that generates traces of a cfg and replays them.
func genAndReplay(cfg, cover string) string {
	return fmt.Sprintf("viewstamp trace gen --cfg %s --cover %s --out out && "+
		"viewstamp trace replay out", cfg, cover)
}
