package explain

import (
	"cmp"
	"fmt"

	"github.com/viewstamp/viewstamp/internal/tla/ownspec/stepper"
)

// Stop is why a specification does not allow a saved run to go on.
type Stop struct {
	// Number is that of the state which the refused step leads to. It is 0 if the fault is in no step,
	// but in the first state or in the fairness of a loop.
	Number int
	// Action is TLC's name for that step. It may be empty.
	Action string
	// Blocked has the false formulas, and the specification's nearest step. Each may be missing.
	stepper.Blocked
	// IsNearest is set if that step is allowed, but leads to another state.
	IsNearest bool
	// Ranges has the sets from which such a step has chosen. A repair may have narrowed one.
	Ranges []stepper.Range
	// Why has lines that say more.
	Why []string
}

// Refusal is the explanation of a [Stop].
type Refusal struct {
	// Step is nil unless a step is refused. Its values are those before it.
	Step *Step `json:"step,omitempty"`
	// Nearest is the allowed step that is most like it. It is nil if a guard is to blame.
	Nearest *Step `json:"nearest,omitempty"`
	// Guards has the false formulas of the specification.
	Guards []*Fault `json:"guards,omitempty"`
	// Why has the other reasons.
	Why []string `json:"why,omitempty"`

	// what names the refused step.
	what string
}

// StepTo names the step from the last state of the run to the state with a number.
func (r Run) StepTo(number int) string {
	if number <= r.Skipped+len(r.States) {
		return fmt.Sprintf("the loop's step back to state %d", number)
	}
	return fmt.Sprintf("the step to state %d", number)
}

// findRefusal needs the lanes, but asks the evaluator nothing.
func (x *explainer) findRefusal(stop *Stop) {
	x.Refusal = &Refusal{}
	for _, set := range stop.Ranges {
		x.Refusal.Why = append(x.Refusal.Why, fmt.Sprintf("it chooses from %s = %s  (%v)",
			x.modules.Quote(set.Place), cut(set.Value.Text, constantMax), set.Place))
	}
	x.Refusal.Why = append(x.Refusal.Why, stop.Why...)
	for _, guard := range stop.Guards {
		x.Refusal.Guards = append(x.Refusal.Guards, x.faultOf(guard))
	}
	if stop.Number == 0 {
		return
	}
	last := x.Steps[len(x.Steps)-1]
	x.Refusal.what = x.run.StepTo(stop.Number)
	s := newStep(stop.Number, stop.State, last.shown)
	s.Action, s.Lane, x.Refusal.Step = cmp.Or(stop.Action, "Next"), otherLane, s
	if stop.IsNearest { // The refused step keeps only TLC's name.
		s = new(*s)
		x.Refusal.Nearest = s
	}
	if stop.Step == nil {
		return
	}
	x.name(last, s, stop.Step, Logged{})
	s.Lane = cmp.Or(x.laneOf(last, s), otherLane)
	for i := range s.source {
		s.source[i].IsUsed = false
	}
	for _, guard := range x.Refusal.Guards {
		s.source = withGuard(s.source, guard.source)
	}
}

func (r *Refusal) lines() (lines []string) {
	if s := r.Step; s != nil {
		lines = append(lines, r.what+" is not allowed: "+s.label(argumentMax))
	}
	if s := r.Nearest; s != nil {
		lines = append(lines, "the spec's nearest step is "+s.label(argumentMax))
	}
	for _, guard := range r.Guards {
		lines = append(lines, guard.lines("false")...)
	}
	return append(lines, r.Why...)
}
