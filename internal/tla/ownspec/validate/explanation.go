package validate

import (
	"fmt"
	"slices"

	"github.com/viewstamp/viewstamp/internal/steplog"
	"github.com/viewstamp/viewstamp/internal/tla/ownspec/explain"
	"github.com/viewstamp/viewstamp/internal/tla/ownspec/stepper"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// An explanation has the whole states, so it covers only the end of a long run: up to statesMax
// states, with up to stateTextMax bytes of text together.
const (
	statesMax    = 200
	stateTextMax = 2 << 20
)

// visit is a state of the behaviour that was found, with the line that has led to it.
type visit struct {
	state stepper.State
	// Entry is zero for the first state. For an unlogged step its event has no file.
	Entry
}

func loggedOf(e Entry) explain.Logged {
	switch {
	case e.Event == nil:
		return explain.Logged{}
	case e.File == "":
		return explain.Logged{Call: steplog.Call{Action: e.Action}, Label: e.Label()}
	}
	return explain.Logged{Where: e.Where(), Node: e.Lane, Call: e.Call, Label: e.Label()}
}

// recentRun returns the end of the behaviour, of up to some states. It has no state if the last one
// is too large.
func (r *Result) recentRun(spec *stepper.Stepper, states int) (run explain.Run, err error) {
	size := 0
	for _, v := range slices.Backward(r.path[max(len(r.path)-states, 0):]) {
		state, err := spec.Values(v.state)
		if err != nil {
			return explain.Run{}, unlessUndefined(err)
		}
		if size += len(state.Text); size > stateTextMax || !state.IsFunction() {
			break
		}
		line := loggedOf(v.Entry)
		run.States = slices.Insert(run.States, 0, state)
		run.Actions = slices.Insert(run.Actions, 0, line.Label)
		run.Logged = slices.Insert(run.Logged, 0, line)
	}
	run.Skipped = len(r.path) - len(run.States)
	return run, nil
}

// recentChanges returns what each of the last lines has changed, by the place of the line.
func (r *Result) recentChanges(spec *stepper.Stepper) (map[string][]string, error) {
	run, err := r.recentRun(spec, recentSteps+1)
	changes := map[string][]string{}
	for i := 1; i < len(run.States); i++ {
		changes[run.Logged[i].Where] = explain.Changes(run.States[i-1], run.States[i])
	}
	return changes, err
}

// Explain returns the steps up to a rejected line, and what a page shows besides them. It returns
// nil for logs that were not rejected, and if it cannot get the states. The evaluator may be
// unusable afterwards.
func Explain(spec *stepper.Stepper, r *Result) (*explain.Explanation, explain.Page) {
	page := explain.Page{
		Title: "A run of " + spec.Module, About: r.about(), Undecided: r.reasonIfUndecided(),
	}
	if len(r.Blocked) == 0 {
		return nil, page
	}
	run, _ := r.recentRun(spec, statesMax) // An error leaves no state, and changes no verdict.
	if len(run.States) == 0 {
		return nil, page
	}
	e := explain.Explain(spec, run)
	if run.Skipped > 0 {
		e.Notes = append(e.Notes, fmt.Sprintf("the first %d states are left out", run.Skipped))
	}
	for i, b := range r.Blocked {
		title, why := r.mark(i)
		rejection := explain.Rejection{
			Logged: loggedOf(b.Entry), Title: title, Why: why, Spec: spec.Spec,
			Definition: spec.Definition(b.Action),
			Guards:     lists.Map(b.obstacle.Causes, func(c stepper.Cause) stepper.Place { return c.Place }),
		}
		if len(b.Args) > 0 {
			rejection.FirstArgument = fmt.Sprint(b.Args[0])
		}
		page.Rejected = append(page.Rejected, rejection)
	}
	return e, page
}
