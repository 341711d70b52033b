package stepper

import (
	"fmt"
	"strings"

	"github.com/viewstamp/viewstamp/internal/steplog"
)

// Target is an action that a search has never taken.
type Target struct {
	Name string
	// Branch is the formula of an action that is only a part of a definition, and otherwise nil.
	Branch *Place
	// Suspects has the conjuncts that may be the reason.
	Suspects []Place
}

// Survey tries some actions in every reachable state, and returns the suspects at which each has
// failed, by its name. Such a conjunct was reached and never held, or the action would have been
// taken without it. The evaluator needs [Spec.IsForSurvey].
func (s *Stepper) Survey(actions []Target) (map[string][]Place, error) {
	var survey Query
	for _, action := range actions {
		steps := request("step", 0, Query{Call: s.callOf(action)})
		parts := []any{strings.TrimSuffix(string(steps), "\n")}
		for _, suspect := range action.Suspects {
			parts = append(parts, location(suspect))
		}
		survey.Args = append(survey.Args, parts)
	}
	var answer struct{ Failed [][]Place }
	if err := s.ask(request("survey", 0, survey), &answer); err != nil {
		return nil, err
	}
	byName := map[string][]Place{}
	for i, places := range answer.Failed {
		byName[actions[i].Name] = places
	}
	return byName, nil
}

// callOf returns the call by which a [Query] selects an action. Branch.java reads a branch's call.
func (s *Stepper) callOf(action Target) steplog.Call {
	switch {
	case action.Branch != nil:
		return steplog.Call{Action: location(*action.Branch)}
	case action.Name == s.Next:
		return steplog.Call{}
	}
	return steplog.Call{Action: action.Name}
}

// location returns a place as SANY prints it.
func location(p Place) string {
	return fmt.Sprintf("line %d, col %d to line %d, col %d of module %s", p.Line, p.Column,
		p.LastLine, p.LastColumn, p.Module)
}
