package check

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"strings"

	"github.com/viewstamp/viewstamp/internal/spec"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
	"github.com/viewstamp/viewstamp/model/explore"
)

// Walks are the bounds of [Simulate]. The same seed gives the same walks.
type Walks struct {
	Count, Steps int
	Seed         uint64
}

// Simulate checks the invariants of cfg along random walks of its Go model. A violation fails.
// Without one the outcome is Undecided, because the walks do not visit every state.
func Simulate(ctx context.Context, cfg spec.Cfg, walks Walks) (Outcome, error) {
	s, err := newSubject(cfg, cfg.Bugs())
	if err != nil {
		return Outcome{}, err
	}
	f, count, err := s.simulate(ctx, walks)
	if err != nil {
		return Outcome{}, err
	}
	o := sampled("simulate", cfg, f)
	o.count("walks", count)
	o.countCoverage(f, s.actionNames())
	if f.counterexample == nil {
		o.Status = runner.Undecided
		o.Reason = fmt.Sprintf("no invariant failed in %d random walks, which do not visit every state",
			count)
	}
	return o, nil
}

// Replay follows a trace in the Go model of cfg, as [explore.Follow] does. It fails if a state
// breaks an invariant, or if the model cannot take a step. A text that is no trace is an error.
func Replay(cfg spec.Cfg, trace io.Reader) (Outcome, error) {
	s, err := newSubject(cfg, cfg.Bugs())
	if err != nil {
		return Outcome{}, err
	}
	f, err := s.replay(trace)
	o := sampled("replay", cfg, f)
	for _, clause := range f.unchecked {
		o.Detail += "not compared: " + clause + "\n"
	}
	if errors.Is(err, explore.ErrNotABehaviour) {
		clear(o.Figures) // The reason names the state at which the model stopped.
		o.Status, o.Reason, err = runner.Failed, err.Error(), nil
	}
	if errors.Is(err, explore.ErrTooLarge) || errors.Is(err, explore.ErrUndecided) {
		clear(o.Figures)
		o.Status, o.Reason, err = runner.Undecided, err.Error(), nil
	}
	return o, err
}

// sampled is the outcome of checking some paths of a model rather than all.
func sampled(kind string, cfg spec.Cfg, f found) Outcome {
	o := newOutcome(kind+"/"+cfg.Name, runner.EngineGo, "")
	o.Status, o.Counterexample = runner.Passed, f.counterexample
	o.count(FigureTransitions, f.transitions)
	o.count(FigureDepth, f.depth)
	if c := f.counterexample; c != nil {
		o.Status = runner.Failed
		o.Reason = c.violation()
	}
	return o
}

func (s *typed[S, A]) simulate(ctx context.Context, w Walks) (found, int, error) {
	random := rand.New(rand.NewPCG(w.Seed, 0)) //nolint:forbidigo // Seeded by the user.
	run, err := explore.Simulate(ctx, s.model, random, w.Count, w.Steps)
	if err != nil {
		return found{}, 0, err
	}
	f := found{transitions: run.Steps, depth: run.Depth, actions: run.Actions, goals: run.Goals}
	f.counterexample, err = s.counterexample(run.Violation)
	return f, run.Walks, err
}

func (s *typed[S, A]) replay(trace io.Reader) (found, error) {
	followed, err := explore.Follow(context.Background(), trace, s.model, 0)
	if err != nil {
		return found{}, err
	}
	path := followed.Path
	f := found{transitions: len(path) - 1, depth: len(path), unchecked: followed.Unchecked}
	f.counterexample, err = s.counterexample(explore.FirstViolation(s.model, path))
	return f, err
}

// counterexample describes a violation, which may be nil.
func (s *typed[S, A]) counterexample(v *explore.Violation[S, A]) (*Counterexample, error) {
	if v == nil {
		return nil, nil
	}
	var text strings.Builder
	if err := explore.Print(&text, s.model, v); err != nil {
		return nil, fmt.Errorf("print counterexample: %w", err)
	}
	return s.describe(v.Property, v.Reason, text.String(), v.Path), nil
}

// describe returns the counterexample of a path.
func (s *typed[S, A]) describe(
	property, reason, text string, path []explore.Step[S, A],
) *Counterexample {
	c := &Counterexample{
		Property: property, Reason: reason, States: len(path), Text: text,
		Steps: explore.Describe(s.model, path), write: writerOf(s.module, s.model, path),
	}
	s.keep(c, path)
	return c
}
