package explain

import (
	"fmt"

	"github.com/viewstamp/viewstamp/internal/steplog"
	"github.com/viewstamp/viewstamp/internal/tla/ownspec/stepper"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// An action that a search has never taken has a guard that is always false, or two that never hold
// together. This file tries the action in reachable states, and finds the guard at which it got
// furthest.

const (
	// The states in which the actions are tried are at most triedStatesMax, and at least
	// triedStatesMin. Between those, all actions together get attemptsMax attempts.
	triedStatesMax, triedStatesMin, attemptsMax = 1000, 100, 4000
	// trialSteps is the length of the walks that choose those states in a larger graph.
	trialSteps = 100
	// verdictEffort multiplies the number of states if a verdict depends on the attempts.
	verdictEffort = 10
)

// Action is an action that a search has never taken.
type Action struct {
	Name string
	// Branch is the formula of an action that is only a part of a definition, and otherwise nil.
	Branch *stepper.Place
}

// Furthest is what has stopped an action where it got furthest. It is empty if no guard was false.
type Furthest struct {
	// Reason is a clause for a report. It is empty for a branch.
	Reason string
	// Places has the false formulas.
	Places []stepper.Place
	// IsSampled says that the action was tried in only some of the reachable states.
	IsSampled bool
}

// FurthestGuards says of each of some actions what has stopped it where it got furthest. distinct
// is the number of reachable states. It leaves out an action without a name or without a false
// guard. spec needs an outline. After an error, the result has the actions so far.
func FurthestGuards(
	spec *stepper.Stepper, names []string, distinct int,
) (map[string]string, error) {
	var actions []Action
	for _, name := range names {
		if _, isNamed := spec.Actions[name]; isNamed {
			actions = append(actions, Action{Name: name})
		}
	}
	attempts, err := attemptEach(spec, actions, distinct, 1)
	reasons := map[string]string{}
	for _, action := range actions {
		reasons[action.Name] = attempts[action.Name].Reason
	}
	return reasons, err
}

// FurthestAttempts is [FurthestGuards] for a verdict, so it tries more states.
func FurthestAttempts(
	spec *stepper.Stepper, actions []Action, distinct int,
) (map[string]Furthest, error) {
	return attemptEach(spec, actions, distinct, verdictEffort)
}

// attemptEach returns the attempts by the names of their actions. effort multiplies the states.
func attemptEach(
	spec *stepper.Stepper, actions []Action, distinct, effort int,
) (map[string]Furthest, error) {
	if len(actions) == 0 {
		return nil, nil
	}
	limit := effort * min(max(attemptsMax/len(actions), triedStatesMin), triedStatesMax)
	states, isWhole, err := statesToTry(spec, limit, distinct <= limit)
	if err != nil {
		return nil, err
	}
	where := fmt.Sprintf("among %d sampled states, it got furthest where", len(states))
	if isWhole {
		where = "it got furthest where"
	}
	attempts := map[string]Furthest{}
	for _, action := range actions {
		call := steplog.Call{Action: action.Name}
		if action.Branch != nil {
			call = stepper.CallOfBranch(*action.Branch)
		}
		furthest, places, err := furthestAttempt(spec, call, states)
		if err != nil {
			return attempts, err
		}
		attempt := Furthest{Places: places, IsSampled: !isWhole}
		if len(furthest.Causes) > 0 && action.Branch == nil {
			attempt.Reason = where + " " + (&explainer{spec: spec}).guard(call, furthest).Reason
		}
		attempts[action.Name] = attempt
	}
	return attempts, nil
}

// statesToTry returns about limit states. It searches a small graph breadth first, and walks in any
// other. isWhole says that those are all states.
func statesToTry(
	spec *stepper.Stepper, limit int, isSmall bool,
) (states []stepper.State, isWhole bool, err error) {
	w, err := newWalker(spec, 1)
	if !isSmall {
		for i := 0; err == nil && i < limit && len(w.visited) < limit; i++ {
			_, err = w.walk(trialSteps, i%2 == 0)
		}
		return w.visited, false, err
	}
	queue := w.initial
	for ; err == nil && len(queue) > 0 && len(w.visited) <= limit; queue = queue[1:] {
		if _, isKnown := w.successors[queue[0].To]; !isKnown {
			var steps []stepper.Step
			steps, err = w.stepsFrom(queue[0].To)
			queue = append(queue, steps...)
		}
	}
	return w.visited, len(queue) == 0, err
}

// furthestAttempt returns the last of the obstacles that came furthest, since a later state shows
// more than an initial one. places has the false formulas of all of them. It returns neither if the
// call is possible in some state.
func furthestAttempt(
	spec *stepper.Stepper, call steplog.Call, states []stepper.State,
) (furthest stepper.Obstacle, places []stepper.Place, err error) {
	query := stepper.Query{Call: call, Explain: true, InTLA: true, IgnoreInvariants: true}
	for _, state := range states {
		answer, err := spec.Steps(state, query)
		if err != nil || len(answer.Steps) > 0 {
			return stepper.Obstacle{}, nil, err
		}
		order := answer.Obstacle.Compare(furthest)
		if order > 0 {
			places = nil
		}
		if order >= 0 {
			furthest = answer.Obstacle
			for _, cause := range furthest.Causes {
				places = append(places, cause.Place)
			}
		}
	}
	return furthest, lists.Unique(places), nil
}
