package check

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/spec"
	"github.com/viewstamp/viewstamp/model/explore"
)

// temporal is what the check of a model's temporal properties found.
type temporal struct {
	counterexample *Counterexample
	// vacuous says why the verdict would prove too little, empty if it does not.
	vacuous string
}

// liveness are the temporal properties of a model that say what must come.
type liveness[S any, A explore.Action] struct {
	fairness   explore.Fairness[S, A]
	properties []explore.LeadsTo[S]
	// rounds says that fair steps may go round, and that no NoStall takes for granted that they
	// do not.
	rounds bool
}

// refinement checks [Refines]: that the model implements an abstract one.
type refinement func(ctx context.Context, o explore.Options) (temporal, error)

// isSafety reports whether a property of a cfg is broken by a step, so that the shortest
// counterexample is the same for both engines, and not by what never comes.
func isSafety(property string) bool { return property == Refines }

// Refines is the property of module Refinement: each behaviour of VSR is one of
// AtomicViewChange.
const Refines = "Refines"

// temporal checks properties of the whole state graph and of its behaviours. Errors: a
// property that the model has not; those of the search.
func (s *typed[S, A]) temporal(
	ctx context.Context, cfg spec.Cfg, o explore.Options,
) (temporal, error) {
	var live []explore.LeadsTo[S]
	for _, name := range cfg.Config.Properties {
		known := s.refinement != nil && name == Refines
		for _, property := range s.liveness.properties {
			if property.Name == name {
				known = true
				live = append(live, property)
			}
		}
		if !known {
			return temporal{}, fmt.Errorf("cfg %s: lists property %s, which the Go model of %s "+
				"does not define", cfg.Name, name, cfg.Module)
		}
	}
	if slices.Contains(cfg.Config.Properties, Refines) {
		// The saved file belongs to the search for invariants. This second search starts afresh.
		o.SaveTo, o.ResumeFrom = "", ""
		if t, err := s.refinement(ctx, o); err != nil || t != (temporal{}) {
			return t, err
		}
	}
	if len(live) == 0 {
		return temporal{}, nil
	}
	return s.live(ctx, cfg, live)
}

// live checks properties that say what must come.
func (s *typed[S, A]) live(
	ctx context.Context, cfg spec.Cfg, properties []explore.LeadsTo[S],
) (temporal, error) {
	found, err := explore.CheckLiveness(ctx, s.model, s.liveness.fairness, properties, 0)
	if err != nil {
		return temporal{}, err
	}
	v := found.Violation
	switch {
	case v != nil:
		var text strings.Builder
		if err := explore.PrintLiveness(&text, s.model, v); err != nil {
			return temporal{}, fmt.Errorf("print counterexample: %w", err)
		}
		reason := "the behaviour then stays in that state forever, because none of the steps that " +
			"fairness requires is possible"
		if len(v.Cycle) > 0 {
			round := append([]explore.Step[S, A]{v.Path[len(v.Path)-1]}, v.Cycle...)
			reason = "the behaviour then repeats these steps forever: " +
				strings.Join(explore.Labels(round), ", ")
		}
		c := s.describe(v.Property, reason, text.String(), v.Path)
		c.WithLoop = s.describe(v.Property, reason, c.Text, slices.Concat(v.Path, v.Cycle))
		return temporal{counterexample: c}, nil
	case found.Pending == 0:
		return temporal{vacuous: "no state triggers a temporal property, so the properties hold " +
			"vacuously"}, nil
	case !cfg.IsClean(), s.liveness.rounds:
		return temporal{}, nil
	}
	// What NoStall takes for granted.
	cycle, err := explore.FairCycle(ctx, s.model, s.liveness.fairness, 0)
	if err != nil || len(cycle) == 0 {
		return temporal{}, err
	}
	return temporal{vacuous: fmt.Sprintf("fair steps make a cycle of %d, which NoStall cannot see",
		len(cycle))}, nil
}

// refinementOf is the check that a model implements an abstract one.
func refinementOf[S any, A explore.Action, T any, B explore.Action](
	s *typed[S, A], abstract explore.Model[T, B], image func(S) T,
) refinement {
	model := s.model
	return func(ctx context.Context, o explore.Options) (temporal, error) {
		found, err := explore.Refine(ctx, model, abstract, image, o)
		if err != nil {
			return temporal{}, err
		}
		v := found.Violation
		switch {
		case v != nil:
			var text strings.Builder
			if err := explore.PrintRefinement(&text, model, abstract, v); err != nil {
				return temporal{}, fmt.Errorf("print counterexample: %w", err)
			}
			c := s.describe(Refines, v.Reason, text.String(), v.Path)
			c.write = writerOf(model.Name, model, v.Path)
			return temporal{counterexample: c}, nil
		case !found.Concrete.Complete:
			return temporal{vacuous: "the search for a step that is not allowed did not end"}, nil
		case len(found.Steps) < 2:
			return temporal{vacuous: fmt.Sprintf("only %v: no step changes the abstract state",
				found.Steps)}, nil
		}
		return temporal{}, nil
	}
}
