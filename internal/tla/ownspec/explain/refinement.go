package explain

import (
	"fmt"
	"slices"

	"github.com/viewstamp/viewstamp/internal/tla/ownspec/stepper"
	"github.com/viewstamp/viewstamp/internal/tla/term"
)

// Attempt is why a step is no step of one action of a refined specification.
type Attempt struct {
	// Action is empty for a branch without a name.
	Action string `json:"action,omitempty"`
	// Fault is the first false conjunct of the attempt that came furthest.
	Fault *Fault `json:"fault"`
}

// abstractLines shows what a step does to the variables of a refined specification.
func abstractLines(variables []stepper.Mapped) (lines []string) {
	// lineMax is the length of two values that still fit on a line.
	const lineMax = 60
	for _, v := range variables {
		switch {
		case v.Before == nil || v.After == nil:
			lines = append(lines, v.Name+" has a value that cannot be shown")
		case v.Before.Text == v.After.Text:
			lines = append(lines, v.Name+" stays "+cut(v.Before.Text, constantMax))
		case len(v.Before.Text)+len(v.After.Text) <= lineMax:
			lines = append(lines, fmt.Sprintf("%s goes from %v to %v", v.Name, v.Before, v.After))
		default:
			state := func(value *term.Term) *term.Term {
				return term.NewFunction([]*term.Term{term.NewString(v.Name)}, []*term.Term{value})
			}
			lines = append(lines, v.Name+" goes from "+v.Before.Text, "  to "+v.After.Text)
			if changes := Changes(state(v.Before), state(v.After)); changes[0] != v.Name+" = "+v.After.Text {
				for _, change := range changes {
					lines = append(lines, "  so "+change)
				}
			}
		}
	}
	if len(lines) == 0 {
		return nil
	}
	return slices.Concat([]string{"the abstract variables in this step:"}, indented(lines))
}

func attemptLines(attempts []Attempt) (lines []string) {
	for _, a := range attempts {
		prefix := a.Action + ": "
		if a.Action == "" {
			prefix = ""
		}
		lines = append(lines, a.Fault.lines(prefix+"false")...)
	}
	if len(lines) == 0 {
		return nil
	}
	return slices.Concat([]string{"none of its actions allows this step:"}, indented(lines))
}
