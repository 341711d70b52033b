package check

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/spec"
	"github.com/viewstamp/viewstamp/internal/tla/tlc"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/model/explore"
)

// subject is the Go model of one cfg, whatever the types of its states and actions.
type subject interface {
	// search explores the model.
	search(ctx context.Context, o explore.Options) (found, error)
	// temporal checks the temporal properties that cfg lists.
	temporal(ctx context.Context, cfg spec.Cfg, o explore.Options) (temporal, error)
	// simulate walks randomly and also returns the number of walks. replay follows an ITF trace.
	simulate(ctx context.Context, w Walks) (found, int, error)
	replay(trace io.Reader) (found, error)
	// addGraph adds its labelled state graph to g.
	addGraph(ctx context.Context, g *explore.Graph) error
	// firstDifference looks for a step that only one of s and other can take, within about
	// so many states; 0 means all.
	firstDifference(ctx context.Context, other subject, states int) (*Sight, error)
	// calls lists every action with its parameters and how TLA+ calls it.
	calls() []tlc.WrappedAction
	// actionNames lists the action names, in the order of the module's Next.
	actionNames() []string
	// goalNames lists its goals; towards is a walk to one of them, or nil, shortest the
	// shortest way.
	goalNames() []string
	shortest(ctx context.Context, goal string) (*Way, error)
	towards(goal string, steps int, random explore.Random) *Way
}

// found is what a search found, by either engine.
type found struct {
	// unchecked is what a replay did not compare.
	unchecked                    []string
	distinct, transitions, depth int
	complete, saved              bool
	stop                         explore.Stop // 0: TLC.
	waiting                      int
	withoutSuccessor             int // TLC does not count these states.
	cpuSeconds, overhead         float64
	actions                      map[string]int
	goals                        map[string]bool
	counterexample               *Counterexample
	account                      string // How the search went; empty for TLC.
}

// newSubject returns the Go model of cfg with the given bugs in place of its own.
// It checks the invariants that the cfg lists, in the cfg's order.
//
// Errors: the constants do not fit the model, or the cfg lists what the model has
// no invariant for.
func newSubject(cfg spec.Cfg, bugs []string) (subject, error) {
	constants, err := cfg.Config.Constants.With("Bugs", bugs)
	if err != nil {
		return nil, fmt.Errorf("cfg %s: %w", cfg.Name, err)
	}
	cfg.Config.Constants = constants
	build, ok := subjects[cfg.Module]
	if !ok {
		return nil, fmt.Errorf("cfg %s: module %s has no Go model, expected %s",
			cfg.Name, cfg.Module, strings.Join(modelled, ", "))
	}
	return build(cfg)
}

// typed is the subject of one type of model.
type typed[S any, A explore.Action] struct {
	module  string
	model   explore.Model[S, A]
	actions []tlc.WrappedAction
	// liveness and refinement are the temporal properties; empty if there are none.
	liveness   liveness[S, A]
	refinement refinement
	// keep stores a path in the field of Counterexample that has its type, if there is one.
	keep func(c *Counterexample, path []explore.Step[S, A])
}

// restrict leaves the model the invariants that cfg lists, in cfg's order.
func (s *typed[S, A]) restrict(cfg spec.Cfg) error {
	s.module = cfg.Module
	var always []explore.Property[S]
	for _, name := range cfg.Config.Invariants {
		at := slices.IndexFunc(s.model.Always, func(p explore.Property[S]) bool {
			return p.Name == name
		})
		if at < 0 {
			return fmt.Errorf("cfg %s: lists invariant %s, which the Go model of %s does "+
				"not define",
				cfg.Name, name, cfg.Module)
		}
		always = append(always, s.model.Always[at])
	}
	if cfg.Config.CheckDeadlock {
		always = append(always, explore.Property[S]{Name: tlc.Deadlock, Check: func(state S) error {
			err := errors.New("no action is enabled; the bounds end every behaviour of these " +
				"modules, so add CHECK_DEADLOCK FALSE to the cfg")
			s.model.Next(state, func(A, S) { err = nil })
			return err
		}})
	}
	s.model.Always = always
	return nil
}

func (s *typed[S, A]) search(ctx context.Context, o explore.Options) (found, error) {
	result, err := explore.Check(ctx, s.model, o)
	if err != nil {
		return found{}, err
	}
	f := found{
		distinct: result.Distinct, transitions: result.Transitions, depth: result.Depth,
		complete: result.Complete, cpuSeconds: result.CPUSeconds,
		actions: result.Actions, goals: result.Goals,
		stop: result.Stop, waiting: result.Waiting, saved: result.Saved,
		withoutSuccessor: result.Degrees.Final,
		overhead:         float64(int(result.OverheadPerState + 0.5)),
		account:          accountOf(result, s.actionNames()),
	}
	f.counterexample, err = s.counterexample(result.Violation)
	return f, err
}

func (s *typed[S, A]) addGraph(ctx context.Context, g *explore.Graph) error {
	return explore.AddModel(ctx, g, s.model, 0)
}

func (s *typed[S, A]) calls() []tlc.WrappedAction { return s.actions }

func (s *typed[S, A]) actionNames() []string {
	return lists.Unique(lists.Map(s.actions, func(action tlc.WrappedAction) string {
		name, _, _ := strings.Cut(action.Label, "(")
		return name
	}))
}
