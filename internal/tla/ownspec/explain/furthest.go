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
)

// FurthestGuards says of each of some actions what has stopped it where it got furthest. distinct
// is the number of reachable states. It leaves out an action without a name or without a false
// guard. spec needs an outline. After an error, the result has the actions so far.
func FurthestGuards(
	spec *stepper.Stepper, actions []string, distinct int,
) (map[string]string, error) {
	actions = lists.Filter(actions, func(action string) bool {
		_, isNamed := spec.Actions[action]
		return isNamed
	})
	reasons := map[string]string{}
	if len(actions) == 0 {
		return reasons, nil
	}
	limit := min(max(attemptsMax/len(actions), triedStatesMin), triedStatesMax)
	states, isWhole, err := statesToTry(spec, limit, distinct <= limit)
	if err != nil {
		return reasons, err
	}
	where := fmt.Sprintf("among %d sampled states, it got furthest where", len(states))
	if isWhole {
		where = "it got furthest where"
	}
	for _, action := range actions {
		call := steplog.Call{Action: action}
		furthest, err := furthestAttempt(spec, call, states)
		if err != nil {
			return reasons, err
		} else if len(furthest.Causes) > 0 {
			reasons[action] = where + " " + (&explainer{spec: spec}).guard(call, furthest).Reason
		}
	}
	return reasons, nil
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
// more than an initial one. It returns none if the call is possible in some state.
func furthestAttempt(
	spec *stepper.Stepper, call steplog.Call, states []stepper.State,
) (furthest stepper.Obstacle, err error) {
	query := stepper.Query{Call: call, Explain: true, InTLA: true, IgnoreInvariants: true}
	for _, state := range states {
		answer, err := spec.Steps(state, query)
		if err != nil || len(answer.Steps) > 0 {
			return stepper.Obstacle{}, err
		} else if answer.Obstacle.Compare(furthest) >= 0 {
			furthest = answer.Obstacle
		}
	}
	return furthest, nil
}
