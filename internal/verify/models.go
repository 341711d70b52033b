package verify

import (
	"cmp"
	"context"
	"errors"
	"sync"

	"github.com/viewstamp/viewstamp/internal/check"
	"github.com/viewstamp/viewstamp/internal/spec"
	"github.com/viewstamp/viewstamp/internal/tla/tlc"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
	"github.com/viewstamp/viewstamp/model/explore"
)

// Models makes the jobs that check cfgs of the manifest.
type Models struct {
	// TLC is what runs TLC, or why nothing does.
	TLC Toolbox
	// Options go to each check: a bug, a bound, a function that watches. Without a number
	// of workers each check has one, since other jobs run beside it; the CPU time is then
	// that of all of them, and so no states per CPU second are reported.
	Options check.Options
	// Tell makes the detail of a counterexample a story, for [check.Story].
	Tell bool
	// TellAll has such a story show the whole initial state.
	TellAll bool

	pooled *tlc.Tools // Shares JVMs between jobs; nil outside of a [Plan].
	// samplesFrozen leaves the frozen modules out of the coverage.
	samplesFrozen bool

	mutex    sync.Mutex
	outcomes []check.Outcome // Of the Go model, for the coverage.
	found    map[string]*check.Counterexample
	refused  error
}

// Refused says why a saved search was not resumed, nil if it was or none was named. A job
// that was refused has no check.
func (m *Models) Refused() error {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	return m.refused
}

// Counterexample is the violation that a job of this [Models] has found at a cfg with
// the Go model, nil if none.
func (m *Models) Counterexample(cfg string) *check.Counterexample {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	return m.found[cfg]
}

func (m *Models) keep(cfg spec.Cfg, o check.Outcome) {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	if !m.samplesFrozen || !isFrozen(cfg) {
		m.outcomes = append(m.outcomes, o)
	}
	if o.Counterexample != nil {
		if m.found == nil {
			m.found = map[string]*check.Counterexample{}
		}
		m.found[cfg.Name] = o.Counterexample
	}
}

// Go is the job that checks a cfg with the Go model, on one core.
func (m *Models) Go(cfg spec.Cfg) runner.Job {
	job := m.job(cfg, runner.EngineGo)
	job.Run = func(ctx context.Context) []runner.Check {
		o, err := check.Go(ctx, cfg, m.options())
		if errors.Is(err, explore.ErrNotResumable) {
			m.mutex.Lock()
			defer m.mutex.Unlock()
			m.refused = err
			return nil
		}
		if err != nil {
			return errored(job, err)
		}
		m.keep(cfg, o)
		c := withCounterexample(FromOutcome(o), o)
		if m.Tell && o.Counterexample != nil {
			c.Detail, err = check.Story(cfg, cfg.Mutant, m.TellAll, o.Counterexample)
			if err != nil {
				return errored(job, err)
			}
		}
		if m.Options.Workers == 0 {
			delete(c.Figures, check.FigureStatesPerCPUSecond)
		}
		hit, total := c.Figures[check.FigureSometimesHit], c.Figures[check.FigureSometimesTotal]
		if c.Status == runner.Passed && cfg.IsClean() && hit < total {
			c.Fail("%.0f of %.0f goals reached: the unreached situations are not checked", hit, total)
		}
		return []runner.Check{c}
	}
	return job
}

// withCounterexample adds the length of the counterexample and its text.
func withCounterexample(c runner.Check, o check.Outcome) runner.Check {
	if o.Counterexample != nil {
		c.Figures[runner.FigureCounterexample] = float64(o.Counterexample.States)
		c.Detail = o.Counterexample.Text
	}
	return c
}

func (m *Models) options() check.Options {
	options := m.Options
	options.Workers = cmp.Or(options.Workers, 1)
	return options
}

// ByTLC is the job that has TLC check a cfg, with one worker, so that depths are
// exact.
func (m *Models) ByTLC(cfg spec.Cfg) runner.Job {
	job := m.job(cfg, runner.EngineTLC)
	job.Run = func(ctx context.Context) []runner.Check {
		if m.TLC.tools == nil {
			return []runner.Check{m.TLC.without(job.Name, reproduceCfg(cfg, runner.EngineTLC))}
		}
		o, err := m.confirmed(func(tools *tlc.Tools) (check.Outcome, error) {
			return check.TLC(ctx, tools, cfg, check.Options{Bug: m.Options.Bug})
		})
		if err != nil {
			return errored(job, err)
		}
		return []runner.Check{withCounterexample(FromOutcome(o), o)}
	}
	return job
}

// confirmed runs a check on a shared JVM if there is one. Unless the check passes there, it runs
// again on a JVM of its own, as its reproduce command would.
func (m *Models) confirmed(run func(*tlc.Tools) (check.Outcome, error)) (check.Outcome, error) {
	if m.pooled == nil {
		return run(m.TLC.tools)
	}
	if o, err := run(m.pooled); err == nil && o.Status == runner.Passed {
		return o, nil
	}
	o, err := run(m.TLC.tools)
	if err == nil && o.Status == runner.Passed {
		o.Figures["reruns"] = 1
	}
	return o, err
}

// Graphs is the job that compares TLC's labelled state graph of a cfg with the Go
// model's.
func (m *Models) Graphs(cfg spec.Cfg) runner.Job {
	job := m.job(cfg, runner.EngineTLC)
	job.Name = "graphs/" + cfg.Name
	job.Reproduce = "viewstamp check --graphs --cfg " + cfg.Name + m.bugFlag()
	job.Cost *= 3 // A dump, and a second run that compares wrapper and module.
	return m.tlcJob(job, func(ctx context.Context) (check.Outcome, error) {
		return m.confirmed(func(tools *tlc.Tools) (check.Outcome, error) {
			o, err := check.Graphs(ctx, tools, cfg, check.Options{Bug: m.Options.Bug})
			return o.Outcome, err
		})
	})
}

// Bench is the job that compares the speeds of the Go model and of TLC at a cfg. It
// needs the machine to itself: run such jobs one at a time.
func (m *Models) Bench(cfg spec.Cfg) runner.Job {
	job := m.job(cfg, runner.EngineTLC)
	job.Name = "bench/" + cfg.Name
	job.Reproduce = "viewstamp bench check --cfg " + cfg.Name
	return m.tlcJob(job, func(ctx context.Context) (check.Outcome, error) {
		return check.Bench(ctx, m.TLC.tools, cfg, m.options())
	})
}

// Golden is the job that compares the Go model's graph of a cfg with its golden file.
func (m *Models) Golden(cfg spec.Cfg) runner.Job {
	job := m.job(cfg, runner.EngineGo)
	job.Name = "golden/" + cfg.Name
	job.Cost *= 2 // Every state is also written as text.
	job.Reproduce = "viewstamp check --golden --cfg " + cfg.Name + m.bugFlag()
	return outcomeJob(job, func(ctx context.Context) (check.Outcome, error) {
		return check.Golden(ctx, cfg, check.Options{Bug: m.Options.Bug})
	})
}

// Adequacy is the job that asks whether the golden cfgs would notice each mutant.
func (m *Models) Adequacy(cfgs []spec.Cfg) runner.Job {
	job := runner.Job{
		Name:      "adequacy/golden",
		Engine:    runner.EngineGo,
		Reproduce: "viewstamp check --golden",
	}
	return outcomeJob(job, func(ctx context.Context) (check.Outcome, error) {
		o, err := check.Adequacy(ctx, cfgs, check.AdequacyOptions{First: true})
		return o.Outcome, err
	})
}

// ClaimJobs are the jobs of [Models.Claims] for every module of the manifest.
func (m *Models) ClaimJobs(manifest *spec.Manifest) []runner.Job {
	modelled := manifest.Select(func(c spec.Cfg) bool { return c.Tier != spec.TierNever })
	return lists.Map(checkedModules(&spec.Manifest{Cfgs: modelled}), m.Claims)
}

// Claims is the job that verifies what the comments of a module's invariants say:
// which mutants break them.
func (m *Models) Claims(module string) runner.Job {
	job := runner.Job{
		Name:      "claims/" + module,
		Engine:    runner.EngineGo,
		Reproduce: "viewstamp check --mutants",
	}
	return outcomeJob(job, func(ctx context.Context) (check.Outcome, error) {
		return check.Claims(ctx, module, m.options())
	})
}

// Coverage is the section that judges all Go jobs of this [Models] together. It must
// come after them.
func (m *Models) Coverage() runner.Section {
	return runner.Section{Finish: func(ctx context.Context, _ []runner.Check) []runner.Check {
		m.mutex.Lock()
		defer m.mutex.Unlock()
		c := FromOutcome(check.Coverage(m.outcomes))
		c.Reproduce = "viewstamp check --all"
		c.MarkVacuous() // What is missing may have been interrupted.
		return []runner.Check{runner.Conclude(ctx, c, ctx.Err())}
	}}
}

// Reached returns [check.Reached] of the Go jobs of this [Models] that have run.
func (m *Models) Reached() map[string]bool {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	return check.Reached(m.outcomes)
}

// job is what all jobs about one cfg have in common.
func (m *Models) job(cfg spec.Cfg, engine string) runner.Job {
	return runner.Job{
		Name: "check/" + cfg.Name, Engine: engine,
		Reproduce: reproduceCfg(cfg, engine) + m.bugFlag(), Cost: costOf(cfg, engine),
	}
}

func (m *Models) bugFlag() string {
	if m.Options.Bug == "" {
		return ""
	}
	return " --bug " + m.Options.Bug
}

// outcomeJob completes a job whose check is an outcome under the job's name and command.
func outcomeJob(job runner.Job, run func(context.Context) (check.Outcome, error)) runner.Job {
	job.Run = func(ctx context.Context) []runner.Check {
		o, err := run(ctx)
		if err != nil {
			return errored(job, err)
		}
		c := FromOutcome(o)
		c.Name, c.Engine, c.Reproduce = job.Name, job.Engine, job.Reproduce
		return []runner.Check{c}
	}
	return job
}

// tlcJob is outcomeJob for work that needs TLC. The caller may set m.TLC until the job runs.
func (m *Models) tlcJob(
	job runner.Job,
	run func(context.Context) (check.Outcome, error),
) runner.Job {
	withTLC := outcomeJob(job, run)
	job.Run = func(ctx context.Context) []runner.Check {
		if m.TLC.tools == nil {
			return []runner.Check{m.TLC.without(job.Name, job.Reproduce)}
		}
		return withTLC.Run(ctx)
	}
	return job
}
