package explore

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
)

// ErrNotABehaviour means that a trace has a state which the model cannot reach at that step.
var ErrNotABehaviour = errors.New("the trace is not a behaviour of the model")

// ReadITF reads a trace in the Informal Trace Format and follows it in the model. Each state of
// the trace must equal a successor of the previous one. The variable action_taken is optional;
// it chooses between actions that lead to the same state.
//
// If the model cannot follow, the error wraps [ErrNotABehaviour] and names the step. Other errors
// mean that the input is not ITF, or that the model has no Canonical function.
func ReadITF[S any, A Action](r io.Reader, m Model[S, A]) ([]Step[S, A], error) {
	if err := m.validate(); err != nil {
		return nil, fmt.Errorf("read ITF for model %q: %w", m.Name, err)
	}
	if m.Canonical == nil {
		return nil, fmt.Errorf("read ITF for model %q: set Canonical, which writes a state", m.Name)
	}
	var trace struct{ States []itfObject }
	if err := json.NewDecoder(r).Decode(&trace); err != nil {
		return nil, fmt.Errorf("expected a JSON trace in the Informal Trace Format: %w", err)
	}
	if len(trace.States) == 0 {
		return nil, errors.New(`found no "states", expected a trace in the Informal Trace Format`)
	}
	var path []Step[S, A]
	for i, want := range trace.States {
		var candidates []Step[S, A]
		if i == 0 {
			for _, s := range m.Init() {
				candidates = append(candidates, Step[S, A]{State: s})
			}
		} else {
			m.Next(path[i-1].State, func(a A, s S) {
				candidates = append(candidates, Step[S, A]{a, s})
			})
		}
		step, err := matchITF(m, candidates, want, i == 0)
		if err != nil {
			return nil, fmt.Errorf("state %d: %w", i+1, err)
		}
		path = append(path, step)
	}
	return path, nil
}

// matchITF returns the candidate with the wanted state, preferably under the wanted label.
func matchITF[S any, A Action](
	m Model[S, A], candidates []Step[S, A], want itfObject, initial bool,
) (Step[S, A], error) {
	label, _ := want[itfAction].(string)
	problem := "no enabled action leads to it"
	if label != "" {
		problem = fmt.Sprintf("%q is not enabled", label)
	}
	var match *Step[S, A]
	for _, step := range candidates {
		state, _, err := itfState(m.Canonical(nil, step.State))
		if err != nil {
			return step, err
		}
		differing := slices.DeleteFunc(slices.Sorted(maps.Keys(state)), func(name string) bool {
			return want[name] != nil && itfText(want[name]) == itfText(state[name])
		})
		named := initial || step.Action.String() == label
		switch {
		case len(differing) == 0 && (named || match == nil):
			match = &step
		case len(differing) > 0 && named:
			problem = "the model has other values of " + strings.Join(differing, ", ")
		}
	}
	if match == nil {
		return Step[S, A]{}, fmt.Errorf("%s: %w", problem, ErrNotABehaviour)
	}
	return *match, nil
}
