package check

import (
	"fmt"
	"strings"

	"github.com/viewstamp/viewstamp/internal/tla/tlc"
	"github.com/viewstamp/viewstamp/internal/tla/tlccfg"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// The classes of a [Finding], as JSON names them. Only a premise can be ClassNeverHolds or
// ClassEmpty.
const (
	ClassUnnoticed  = "unnoticed"
	ClassNoNewState = "no_new_state"
	ClassCaught     = "caught"
	ClassTypes      = "types"
	ClassUndecided  = "undecided"
	ClassSkipped    = "skipped"
	ClassNeverHolds = "never_holds"
	ClassEmpty      = "empty"
)

// Worth says which guards the properties of a cfg need, and which of their premises never hold.
type Worth struct {
	// States counts those of the plain search. StatesMax bounds each further one.
	States    int        `json:"states"`
	StatesMax int        `json:"states_max"`
	Guards    []*Finding `json:"guards"`
	// Premises leaves out those that hold in some state.
	Premises []*Finding `json:"premises"`
	// TestsOfPC counts the guards that were skipped as such tests.
	TestsOfPC int `json:"tests_of_pc"`
	// Unmatched has the members of [Mutation.Selected] that have no guard in this cfg.
	Unmatched []string `json:"-"`
}

// Finding is the result for one guard or premise.
type Finding struct {
	// Place is the file and the line, and In is the definition.
	Place   string `json:"place"`
	In      string `json:"in"`
	Formula string `json:"formula"`
	Class   string `json:"class"`
	// Property is what fails without the guard, or what has the premise.
	Property string `json:"property,omitempty"`
	// States is the length of the run that fails. For ClassUnnoticed, it counts all distinct states.
	States int `json:"states,omitempty"`
	// NewSteps counts the steps that the loss of a guard adds, if it adds no state.
	NewSteps int `json:"new_steps,omitempty"`
	// Under is the premise around this one, if there is one.
	Under string `json:"under,omitempty"`
	// Reason says why a search was skipped or has no verdict, or where a premise counts.
	Reason string `json:"reason,omitempty"`
}

// Text returns the lists for a reader. The weak spots of the cfg come first.
func (w *Worth) Text() string {
	var text strings.Builder
	list := func(findings []*Finding, class, heading string) {
		findings = lists.Filter(findings, func(f *Finding) bool { return f.Class == class })
		if len(findings) > 0 {
			fmt.Fprintf(&text, "%s:\n", heading)
		}
		for _, f := range findings {
			fmt.Fprintf(&text, "  %s (%s): %s\n", f.In, f.Place, shortened(f.Formula))
			if result := w.resultOf(f); result != "" {
				fmt.Fprintf(&text, "    %s\n", result)
			}
		}
	}
	list(w.Guards, ClassUnnoticed, "guards whose loss no property notices")
	list(w.Guards, ClassNoNewState,
		"guards whose loss adds no state and no step within these constants")
	list(w.Guards, ClassCaught, "guards whose loss is caught")
	list(w.Guards, ClassTypes, "guards whose loss breaks only the invariant of types")
	list(w.Guards, ClassUndecided, "undecided guards")
	list(w.Guards, ClassSkipped, "skipped guards")
	if len(w.Guards) == 0 && len(w.Unmatched) == 0 {
		text.WriteString(`found no guard to drop; the conditions of IF and the sets of \E stay` + "\n")
	}
	if w.TestsOfPC > 0 {
		fmt.Fprintf(&text, "skipped tests of pc: %d\n", w.TestsOfPC)
	}
	list(w.Premises, ClassEmpty, "strings that make an invariant empty")
	list(w.Premises, ClassNeverHolds, "premises that never hold")
	list(w.Premises, ClassUndecided, "undecided premises")
	list(w.Premises, ClassSkipped, "skipped premises")
	return text.String()
}

func (w *Worth) resultOf(f *Finding) string {
	violation := tlc.Violation(f.Property, f.States)
	switch f.Property {
	case tlc.Deadlock:
		violation = fmt.Sprintf("state %d is a deadlock", f.States)
	case tlccfg.Assertion:
		violation = fmt.Sprintf("an Assert is false in state %d, or in a step from it", f.States)
	}
	switch {
	case f.Class == ClassUnnoticed && f.NewSteps > 0:
		return fmt.Sprintf("the same states, with new steps between them: %d", f.NewSteps)
	case f.Class == ClassUnnoticed && f.Reason == "":
		return fmt.Sprintf("%d states instead of %d", f.States, w.States)
	case (f.Class == ClassCaught || f.Class == ClassTypes) && f.Reason == "":
		return violation
	case f.Class == ClassCaught:
		return violation + "; " + f.Reason
	case f.Class == ClassTypes:
		return violation + "; without the types, another violation may exist, because " + f.Reason
	case f.Reason != "":
		return f.Reason
	case f.Under != "":
		return "under the premise " + shortened(f.Under)
	case f.Class == ClassNeverHolds && f.Property != f.In:
		return "as " + f.Property + " uses it"
	}
	return ""
}

// shortened cuts a formula to about a line.
func shortened(formula string) string {
	const lengthMax = 100
	if runes := []rune(formula); len(runes) > lengthMax {
		return string(runes[:lengthMax]) + "..."
	}
	return formula
}
