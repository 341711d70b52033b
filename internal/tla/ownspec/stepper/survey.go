package stepper

import (
	"fmt"
	"strings"

	"github.com/viewstamp/viewstamp/internal/steplog"
)

// Target is a part of the next-state relation.
type Target struct {
	Name string
	// Branch is the formula of an action that is only a part of a definition, and otherwise nil.
	Branch *Place
}

// NeverHeld tries some actions in every reachable state. It returns the formulas of each that were
// evaluated and were always false, by the action's name. The evaluator needs [Spec.IsReduced].
func (s *Stepper) NeverHeld(actions []Target) (map[string][]Place, error) {
	var survey Query
	for _, action := range actions {
		steps := request("step", 0, Query{Call: s.callOf(action)})
		survey.Args = append(survey.Args, strings.TrimSuffix(string(steps), "\n"))
	}
	var answer struct{ NeverHeld [][]Place }
	if err := s.ask(request("survey", 0, survey), &answer); err != nil {
		return nil, err
	}
	byName := map[string][]Place{}
	for i, places := range answer.NeverHeld {
		byName[actions[i].Name] = places
	}
	return byName, nil
}

// callOf returns the call by which a [Query] selects an action. Branch.java reads a branch's call.
func (s *Stepper) callOf(action Target) steplog.Call {
	switch p := action.Branch; {
	case p != nil:
		return steplog.Call{Action: fmt.Sprintf("line %d, col %d to line %d, col %d of module %s",
			p.Line, p.Column, p.LastLine, p.LastColumn, p.Module)}
	case action.Name == s.Next:
		return steplog.Call{}
	}
	return steplog.Call{Action: action.Name}
}
