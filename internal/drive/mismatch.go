package drive

import (
	"errors"
	"fmt"

	"github.com/viewstamp/viewstamp/model/explore"
)

// Mismatch is the first difference between a model and the code.
type Mismatch struct {
	// Step is the place in the path, from 0 for the initial state. Action is its label, or "" if no
	// path was followed.
	Step   int
	Action string
	// What says in which respect the two differ. Model and Code are what each of them has.
	What, Model, Code string
}

// Error returns the difference on one line.
func (m *Mismatch) Error() string {
	text := fmt.Sprintf("%s: model %s, code %s", m.What, m.Model, m.Code)
	if m.Action == "" {
		return text
	}
	return fmt.Sprintf("step %d, %s: %s", m.Step, m.Action, text)
}

// Differ returns the [*Mismatch] of two values.
func Differ(what string, inModel, inCode any) error {
	return &Mismatch{What: what, Model: fmt.Sprintf("%+v", inModel), Code: fmt.Sprintf("%+v", inCode)}
}

// Unequal returns the [*Mismatch] of two values that print differently, or else nil.
func Unequal(what string, inModel, inCode any) error {
	if fmt.Sprint(inModel) == fmt.Sprint(inCode) {
		return nil
	}
	return Differ(what, inModel, inCode)
}

// Follow lets act take each step of a path from s to t, and counts the steps. It ends at the first
// error, and enters the step into a [*Mismatch].
func Follow[S any, A explore.Action](
	path []explore.Step[S, A], steps *int, act func(a A, s, t *S) error,
) error {
	for i := 1; i < len(path); i++ {
		*steps++
		err := act(path[i].Action, &path[i-1].State, &path[i].State)
		if m, ok := errors.AsType[*Mismatch](err); ok {
			m.Step, m.Action = i, path[i].Action.String()
		}
		if err != nil {
			return err
		}
	}
	return nil
}
