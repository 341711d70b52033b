package check

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/model/tlc"
	"github.com/viewstamp/viewstamp/spec"
)

// TLC has TLC check the module of cfg itself and judges the result by the manifest.
//
// A clean cfg is checked as its file says. A mutant's cfg is checked through the
// wrapper of package tlc, so that the steps of the counterexample name their
// arguments; [Graphs] has TLC compare the steps of wrapper and module. With several
// workers neither depth nor the length of a counterexample is exact: the
// depth is not judged, and the counterexample may be longer than the manifest says.
//
// Nil tools mean that TLC is not available: the outcome is Skipped. Where the
// context ends, it is Undecided. Errors: an unknown bug, constants that the model
// refuses, a module that TLC cannot run.
func TLC(ctx context.Context, tools *tlc.Tools, cfg spec.Cfg, o Options) (Outcome, error) {
	bugs, err := o.bugs(cfg)
	if err != nil {
		return Outcome{}, err
	}
	outcome := newOutcome("check/"+cfg.Name, EngineTLC, reproduce(cfg, EngineTLC, o.Bug))
	if tools == nil {
		outcome.skip(o)
		return outcome, nil
	}
	run, err := runTLC(ctx, tools, cfg, bugs, o)
	if ctx.Err() != nil {
		outcome.interrupt(ctx)
		return outcome, nil
	}
	if err != nil {
		return Outcome{}, fmt.Errorf("check cfg %s: %w", cfg.Name, err)
	}
	f := foundByTLC(run)
	outcome.record(cfg, f)
	if o.Server != nil { // Distributed TLC reports the level of some late state, not the depth.
		delete(outcome.Figures, FigureDepth)
	}
	p := exact
	parallel := o.Workers > 1 || o.Server != nil
	if c := f.counterexample; parallel ||
		c != nil && !isSafety(c.Property) && slices.Contains(cfg.Config.Properties, c.Property) {
		// What never comes has no shortest counterexample that both engines would find.
		p = loose
	}
	outcome.Status, outcome.Reason = judge(cfg, f, p)
	if outcome.Status == Passed && !checksSomething.MatchString(o.Config) {
		outcome.Status, outcome.Reason = judgeOwn(cfg.Config.Checked(), "")
	}
	if c := f.counterexample; c != nil && c.Property == tlc.Deadlock {
		outcome.Reason += "; if the bounds end the behaviours, add CHECK_DEADLOCK FALSE to the cfg"
	}
	outcome.tellSilentBug(cfg, o.Bug, f)
	return outcome, nil
}

func (o *Outcome) skip(options Options) {
	o.Status = Skipped
	o.Reason = cmp.Or(options.NoTLC, "TLC is not available")
}

func (o *Outcome) interrupt(ctx context.Context) {
	o.Status, o.Reason = Undecided, fmt.Sprintf("ended before a verdict: %v", context.Cause(ctx))
}

func runTLC(
	ctx context.Context, tools *tlc.Tools, cfg spec.Cfg, bugs []string, o Options,
) (*tlc.Outcome, error) {
	if o.Files != nil || o.Config != "" || o.Server != nil || cfg.IsClean() && cfg.Distinct == 0 {
		return runOwnTLC(ctx, tools, cfg, o)
	}
	job, err := newJob(cfg, bugs)
	if err != nil {
		return nil, err
	}
	job.Workers = o.Workers
	if len(bugs) == 0 || len(cfg.Config.Properties) > 0 {
		config := cfg.Config
		config.Constants, err = config.Constants.With("Bugs", bugs)
		if err != nil {
			return nil, err
		}
		job.Config = config.String()
		return tools.Check(ctx, job)
	}
	s, err := newSubject(cfg, bugs)
	if err != nil {
		return nil, err
	}
	return tools.CheckLabelled(ctx, job, s.calls(), cfg.Config.Invariants)
}

// runOwnTLC checks the user's modules, cfg or bounds as they are. The wrapper that labels steps
// is derived from the Go model, which may not support them.
func runOwnTLC(
	ctx context.Context, tools *tlc.Tools, cfg spec.Cfg, o Options,
) (run *tlc.Outcome, err error) {
	job := tlc.Job{
		Files: o.Files, Module: cfg.Module, Config: cmp.Or(o.Config, cfg.Config.String()),
		Workers: o.Workers, Short: cfg.Distinct > 0 && cfg.Distinct <= shortStatesMax,
		Server: o.Server,
	}
	if job.Files == nil {
		if job.Files, err = spec.ModuleFiles(cfg.Module); err != nil {
			return nil, err
		}
	}
	return tools.Check(ctx, job)
}

// checksSomething matches the sections of a cfg that name a property.
var checksSomething = regexp.MustCompile(`(?m)^[^\\\n]*\b(INVARIANTS?|PROPERTY|PROPERTIES)\s+\w`)

// newJob returns a job for the module of cfg with constants only.
func newJob(cfg spec.Cfg, bugs []string) (tlc.Job, error) {
	files, err := spec.ModuleFiles(cfg.Module)
	if err != nil {
		return tlc.Job{}, err
	}
	constants, err := cfg.Config.Constants.With("Bugs", bugs)
	if err != nil {
		return tlc.Job{}, err
	}
	return tlc.Job{
		Files: files, Module: cfg.Module, Config: constants.String(),
		Short: cfg.Counterexample <= shortPathMax && cfg.Distinct <= shortStatesMax,
	}, nil
}

// A clean cfg of up to shortStatesMax distinct states is a short run of TLC, and so is a
// mutant's whose counterexample has up to shortPathMax states: its number of states is
// not in the manifest. Around 40,000 states of VSR both ways of running Java cost the same.
const (
	shortStatesMax = 20_000
	shortPathMax   = 20
)

func foundByTLC(run *tlc.Outcome) found {
	f := found{
		distinct: run.Distinct, transitions: max(run.Generated-1, 0), depth: run.Depth,
		complete: run.Status == tlc.Clean, cpuSeconds: run.CPUSeconds,
	}
	if run.Status == tlc.Violated {
		f.counterexample = &Counterexample{
			Property: run.Property, States: len(run.Trace), Text: traceText(run),
		}
	}
	return f
}

// traceText shows TLC's counterexample as package explore shows one: each step
// with the variables that it changed.
func traceText(run *tlc.Outcome) string {
	var text strings.Builder
	fmt.Fprintf(&text, "TLC: %s is violated in state %d\n", run.Property, len(run.Trace))
	before := map[string]string{}
	for i, step := range run.Trace {
		label := step.Action
		if i == 0 {
			label = "initial state"
		}
		fmt.Fprintf(&text, "%4d  %s\n", i+1, label)
		for key, value := range step.State.Pairs {
			name, ok := key.Text()
			if !ok {
				name = key.String()
			}
			if now := value.String(); before[name] != now {
				fmt.Fprintf(&text, "        %s = %s\n", name, now)
				before[name] = now
			}
		}
	}
	return text.String()
}

// Unavailable reports whether err, of [tlc.Locate], says that TLC cannot run on this
// machine, and why. The caller then goes on with nil tools and Options.NoTLC.
func Unavailable(err error) (reason string, ok bool) {
	if unavailable, ok := errors.AsType[*tlc.Unavailable](err); ok {
		return unavailable.Reason, true
	}
	return "", false
}
