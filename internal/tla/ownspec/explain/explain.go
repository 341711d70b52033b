package explain

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/viewstamp/viewstamp/internal/check/runner"
	"github.com/viewstamp/viewstamp/internal/tla/ownspec/stepper"
	"github.com/viewstamp/viewstamp/internal/tla/steplog"
	"github.com/viewstamp/viewstamp/internal/tla/term"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// TimeMax bounds the evaluator's work on one explanation.
const TimeMax = 60 * time.Second

// Run is a behaviour, with what its source knows of it.
type Run struct {
	// States has a function from the variables to their values for each state. It is not empty.
	States []*term.Term
	// Actions has a name for the step to each state. It is used if the evaluator finds none.
	Actions []string
	// Logged is nil, or has what a log says of the step to each state.
	Logged []Logged
	// Skipped counts the states before the first one.
	Skipped int
	// Property is what the last state or step violates. It is empty unless that is a safety property.
	Property string
	// IsDeadlock says that the last state has no successor.
	IsDeadlock bool
	// Loop is the number of the state that follows the last one forever, from 1, or else 0.
	Loop int
}

// Logged is the line of a log that a step explains. It is zero for a step without a line.
type Logged struct {
	// Where is the file and the line, and Node is the node or the file that has written it.
	Where, Node string
	// Call is what the line names, if anything, and Label is that call as text.
	steplog.Call
	Label string
}

// Explanation is a run with all that was found out about it. Values are texts in TLA+.
type Explanation struct {
	// Processes is empty if no rule has found any.
	Processes []string `json:"processes"`
	// Steps begins with the first state, which has no action.
	Steps []*Step `json:"steps"`
	// Loop is nil unless the run goes on forever.
	Loop *Loop `json:"loop,omitempty"`
	// Fault is nil unless a false part of the property was found.
	Fault *Fault `json:"fault,omitempty"`
	// Guards has, for a deadlock, why each action is impossible.
	Guards []Guard `json:"guards,omitempty"`
	// Notes say what is missing, and why.
	Notes []string `json:"notes,omitempty"`

	processes processes
}

// Step is a state, and the step that has led to it.
type Step struct {
	// Number is that of the state, from 1.
	Number int          `json:"state"`
	Action string       `json:"action,omitempty"`
	Args   []*term.Term `json:"args,omitempty"`
	// With has what the action has chosen with \E.
	With []stepper.Binding `json:"with,omitempty"`
	// Process is the name of a PlusCal process. The action is then a label of it.
	Process string `json:"process,omitempty"`
	// Place is the file and the line of the action's definition.
	Place string `json:"place,omitempty"`
	// Line is the line of a log that the step explains.
	Line string `json:"line,omitempty"`
	// Lane is one of the processes, or "other". It is empty for the first state.
	Lane    string   `json:"lane,omitempty"`
	Changes []string `json:"changes,omitempty"`
	Needs   []Need   `json:"needs,omitempty"`
	// Values has each variable after the step.
	Values map[string]*term.Term `json:"values"`

	state *term.Term
	// derived is nil if the evaluator has not found the step. call is the part that names it.
	derived *stepper.Derived
	call    stepper.Invocation
	// self is the PlusCal process that takes the step, or nil.
	self *term.Term
	// source has the lines of the action's definition.
	source []sourceLine
}

// Loop is the end of a run that goes on forever.
type Loop struct {
	// To is the state that follows the last one. If that is the last one, the run stutters.
	To int `json:"to"`
	// Step is the step back to that state. It is nil if the run stutters.
	Step *Step `json:"step,omitempty"`
}

// Fault is the part of a property that is false.
type Fault struct {
	Place   string `json:"place"`
	Formula string `json:"formula"`
	// Within lists the property, and the definitions that lead from it to the formula.
	Within []string `json:"within"`
	// With has the values of the bound variables.
	With []stepper.Binding `json:"with,omitempty"`
	// Reads has the values of the expressions in the formula.
	Reads []stepper.Binding `json:"reads,omitempty"`

	source []sourceLine
}

// Guard says why an action is impossible.
type Guard struct {
	Action string `json:"action"`
	Reason string `json:"reason"`
}

// explainer has the state of [Explain].
type explainer struct {
	*Explanation
	run Run
	// spec is nil if there is no evaluator, or once it has failed.
	spec     *stepper.Stepper
	deadline time.Time
}

// Explain explains a run. spec is nil if there is no evaluator. For a deadlock it needs an outline.
// It may be unusable afterwards, because a query that takes too long ends it.
func Explain(spec *stepper.Stepper, run Run) *Explanation {
	x := &explainer{
		Explanation: &Explanation{}, run: run, spec: spec, deadline: time.Now().Add(TimeMax),
	}
	for i, state := range run.States {
		x.Steps = append(x.Steps, newStep(run.Skipped+i+1, state))
	}
	x.findFault() // It matters most, so it comes first.
	for i := 1; i < len(x.Steps); i++ {
		x.Steps[i].Action = run.Actions[i]
		x.describe(x.Steps[i-1], x.Steps[i], x.logged(i))
	}
	if last := x.Steps[len(x.Steps)-1]; run.Loop > 0 {
		x.Loop = &Loop{To: run.Loop}
		if run.Loop != last.Number {
			x.Loop.Step = newStep(run.Loop, run.States[run.Loop-1])
			x.describe(last, x.Loop.Step, Logged{})
		}
	}
	x.findLanes()
	for i, s := range x.withLoop()[1:] {
		s.Changes = x.processes.changes(x.Steps[i].state, s.state)
	}
	x.findArrows()
	return x.Explanation
}

func newStep(number int, state *term.Term) *Step {
	s := &Step{Number: number, state: state, Values: map[string]*term.Term{}}
	for i, name := range state.Keys {
		s.Values[name.Name()] = state.Parts[i]
	}
	return s
}

func (x *explainer) logged(i int) (line Logged) {
	if x.run.Logged != nil {
		line = x.run.Logged[i]
	}
	return line
}

func (e *Explanation) note(format string, args ...any) {
	e.Notes = lists.Unique(append(e.Notes, fmt.Sprintf(format, args...)))
}

// ask runs a query if the evaluator still works, and reports whether it has succeeded. Otherwise a
// note says what is missing.
func (x *explainer) ask(missing string, query func() error) bool {
	if x.spec == nil {
		return false
	}
	err := x.limitNextQuery()
	if err == nil {
		err = query()
	}
	switch {
	case err == nil:
	case errors.Is(err, stepper.ErrUndefined), errors.Is(err, stepper.ErrOpaque):
		x.note("%s: %.300s", missing, runner.OneLine(err.Error()))
	case x.limitNextQuery() != nil:
		x.note("%s, and all that follows: an explanation may take %v", missing, TimeMax)
		x.spec = nil
	default:
		x.note("%s, and all that follows: %.300s", missing, runner.OneLine(err.Error()))
		x.spec = nil
	}
	return err == nil
}

// limitNextQuery gives the evaluator the time that is left. It fails if there is none.
func (x *explainer) limitNextQuery() error {
	left := time.Until(x.deadline)
	if left <= 0 {
		return stepper.ErrLimit
	}
	x.spec.SetLimit(left)
	return nil
}

// describe finds the action of a step.
func (x *explainer) describe(before, s *Step, line Logged) {
	const missing = "some steps lack their arguments"
	s.Line = line.Where
	var d *stepper.Derived
	if !x.ask(missing, func() (err error) {
		d, err = x.spec.Derive(before.state, s.state, line.Call)
		return err
	}) {
		return
	}
	if d == nil && line.Action == "" && before.state.Text != s.state.Text {
		x.note("%s: the evaluator cannot repeat them, as with a random value or an infinite set", missing)
	}
	if d == nil {
		return
	}
	named := d.Named
	if line.Action != "" { // Several actions may lead to one state, and the log knows better.
		isLogged := func(c stepper.Invocation) bool { return c.Name == line.Action }
		named = slices.IndexFunc(d.Calls, isLogged)
		if named < 0 {
			return
		}
	} else if label := labelAmong(d.Calls, before.state); label >= 0 {
		named, s.self = label, selfOf(d.Calls[label], before.state)
		if label > 0 && d.Calls[label-1].Name != "Next" {
			s.Process = d.Calls[label-1].Name
		}
	}
	s.derived, s.call = d, d.Whole
	if named >= 0 {
		s.call, s.Action = d.Calls[named], d.Calls[named].Name
	}
	s.Action = cmp.Or(s.Action, "Next")
	s.Args, s.With, s.Place = s.call.Args, s.call.With, s.call.Place.String()
	s.source = sourceOf(x.spec.Spec, s.call.Place, s.call.Used)
}
