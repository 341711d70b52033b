package explore

import (
	"context"
	"fmt"
	"slices"
)

// Simulation is the result of [Simulate]. Unlike a complete [Result], it proves nothing.
type Simulation[S any, A Action] struct {
	// Walks and Steps count the walks and their steps. Depth is the number of states of the longest
	// walk.
	Walks, Steps, Depth int
	// Ended counts the walks that came to a state without a successor.
	Ended int
	// Actions counts the steps by action name. Goals records, for each goal, whether a walk reached
	// it.
	Actions map[string]int
	Goals   map[string]bool
	// Violation is nil if every invariant held. Its path has no cycle, but need not be the shortest.
	Violation *Violation[S, A]
}

// Simulate checks the invariants along random walks of at most the given number of steps. It needs
// no memory beyond one walk, so it suits models that are too large for [Check]. It stops after the
// given number of walks, at the first violation, or when the context ends.
//
// Each walk gives every action name a new random weight. With equal weights, the actions that have
// many instances, such as timeouts, would crowd out the others in every walk.
func Simulate[S any, A Action](
	ctx context.Context, m Model[S, A], random Random, walks, steps int,
) (*Simulation[S, A], error) {
	if err := m.validate(); err != nil {
		return nil, fmt.Errorf("simulate model %q: %w", m.Name, err)
	}
	if _, err := m.initial(); err != nil {
		return nil, fmt.Errorf("simulate model %q: %w", m.Name, err)
	}
	s := &Simulation[S, A]{Actions: map[string]int{}, Goals: map[string]bool{}}
	m = m.Unreduced()
	for ; s.Walks < walks && s.Violation == nil && ctx.Err() == nil; s.Walks++ {
		// If the model panics after an invariant has failed, report the violation and not the panic.
		if err := s.walk(m, random, steps); err != nil && s.Violation == nil {
			return nil, fmt.Errorf("simulate model %q: %w", m.Name, err)
		}
	}
	return s, nil
}

// walk takes one walk and records what it finds. The error is a [*PanicError].
func (s *Simulation[S, A]) walk(m Model[S, A], random Random, steps int) (err error) {
	var path []Step[S, A]
	defer catch(&err, func() []Step[S, A] { return path })
	weights := map[string]int{}
	weight := func(a A) int {
		name := a.Name()
		if weights[name] == 0 {
			weights[name] = 1 << random.IntN(7)
		}
		return weights[name]
	}
	walk(m, random, steps, weight, func(step Step[S, A]) {
		path = append(path, step)
		if len(path) > 1 {
			s.Actions[step.Action.Name()]++
			s.Steps++
		}
		s.Depth = max(s.Depth, len(path))
		if s.Violation == nil {
			if v := FirstViolation(m, path[len(path)-1:]); v != nil {
				v.Path, s.Violation = withoutCycles(m, path), v
			}
		}
		for _, goal := range m.Sometimes {
			s.Goals[goal.Name] = s.Goals[goal.Name] || goal.Reached(step.State)
		}
	})
	// A walk of full length has steps+1 states. A shorter one has reached a state without a successor.
	if len(path) <= steps {
		s.Ended++
	}
	if s.Violation != nil {
		s.Violation = shrink(m, s.Violation)
	}
	return nil
}

// FirstViolation returns the part of a path up to the first state that breaks an invariant of
// the model, or nil if there is none.
func FirstViolation[S any, A Action](m Model[S, A], path []Step[S, A]) *Violation[S, A] {
	for i, step := range path {
		for _, property := range m.Always {
			if err := property.Check(step.State); err != nil {
				return &Violation[S, A]{property.Name, err.Error(), path[:i+1]}
			}
		}
	}
	return nil
}

func withoutCycles[S any, A Action](m Model[S, A], path []Step[S, A]) []Step[S, A] {
	var kept []Step[S, A]
	var keys []string
	for _, step := range path {
		key := string(m.Key(nil, step.State))
		if seen := slices.Index(keys, key); seen >= 0 {
			kept, keys = kept[:seen+1], keys[:seen+1]
		} else {
			kept, keys = append(kept, step), append(keys, key)
		}
	}
	return kept
}

// shrink shortens a counterexample. It tries to drop each step, together with the later steps that
// are then no longer enabled. It keeps the shorter path if the same invariant still fails.
func shrink[S any, A Action](m Model[S, A], v *Violation[S, A]) *Violation[S, A] {
	// Go backwards from the last step but one. The path may become shorter meanwhile, so keep drop
	// within it.
	for drop := len(v.Path) - 2; drop > 0; drop = min(drop, len(v.Path)-1) - 1 {
		path := slices.Clone(v.Path[:drop])
		for _, step := range v.Path[drop+1:] {
			taken := false
			m.Next(path[len(path)-1].State, func(a A, s S) {
				if a == step.Action && !taken {
					path, taken = append(path, Step[S, A]{a, s}), true
				}
			})
		}
		if shorter := FirstViolation(m, path); shorter != nil && shorter.Property == v.Property {
			v = shorter
		}
	}
	return v
}
