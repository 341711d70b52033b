package validate

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/tla/ownspec/stepper"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// The kinds of a [Cause].
const (
	CauseGuard     = "guard"
	CauseVariable  = "variable"
	CauseProperty  = "property"
	CauseArguments = "arguments"
	CauseStart     = "start"
	CauseUndecided = "undecided"
)

// Cause is why a run has not passed, without the run's own values. Several runs may share one.
type Cause struct {
	Kind string `json:"kind"`
	// Action is set for a guard and for arguments.
	Action string `json:"action,omitempty"`
	// Name is the text of the guard, or the name of the variable or the property.
	Name string `json:"name,omitempty"`
	// Place is the file and the line of a guard.
	Place string `json:"place,omitempty"`
	// Ignore is the value of --ignore that goes on past a false guard.
	Ignore string `json:"ignore,omitempty"`
	// Text says the same in words.
	Text string `json:"text"`

	// detail tells apart two guards of one line, and two undecided verdicts.
	detail string
}

// Undecided returns the cause of an undecided verdict. Runs with the same kind of reason share it.
func Undecided(kindOfReason string) Cause {
	return Cause{Kind: CauseUndecided, detail: kindOfReason}
}

// causeOf names what has stopped a line.
func (s *search) causeOf(b Blocked) Cause {
	o, action := b.obstacle, cmp.Or(b.Action, s.spec.Next)
	if len(o.Causes) == 0 || o.Stage == stepper.StageCall && o.Causes[0].Outcome == "" {
		text := action + ": the spec offers no step with such arguments"
		return Cause{Kind: CauseArguments, Action: action, Text: text}
	}
	switch first := o.Causes[0]; o.Stage { //nolint:exhaustive // A guard may be at either other stage.
	case stepper.StageInvariant:
		return Cause{Kind: CauseProperty, Name: first.Invariant, Text: first.Invariant + " is violated"}
	case stepper.StageField:
		name := fmt.Sprint(first.Path[0])
		return Cause{Kind: CauseVariable, Name: name, Text: name + " has another value than in the spec"}
	default:
		return s.causeOfGuard(action, first)
	}
}

// causeOfGuard names a guard with its false parts. In \A n \in N : Up(n) /\ Acked(n), a run that
// lacks Up has another cause than one that lacks Acked.
func (s *search) causeOfGuard(action string, guard stepper.Cause) Cause {
	c := Cause{
		Kind: CauseGuard, Action: action, Name: s.spec.Quote(guard.Place), Place: guard.Place.String(),
		Text: action + ": " + s.spec.AboutGuard(guard), detail: fmt.Sprint(guard.Place.Span),
		Ignore: s.spec.PlaceOfGuard(action, guard),
	}
	parts := lists.Map(lists.Filter(guard.Parts, func(p stepper.Place) bool {
		return p != guard.Place
	}), func(p stepper.Place) string { return fmt.Sprintf("%s (%v)", s.spec.Quote(p), p) })
	if len(parts) > 0 {
		slices.Sort(parts) // The members of a set may meet them in any order.
		c.Text += "; false within it: " + strings.Join(parts, ", ")
	}
	return c
}
