package journaldrive

import (
	"fmt"

	"github.com/viewstamp/viewstamp/model/explore"
)

// Mismatch is the first difference between model and code.
type Mismatch struct {
	// Step is the place in the path, from 0 for the initial state, Action its label.
	Step   int
	Action string
	// What says in which respect they differ, Model and Code what the two say.
	What, Model, Code string
}

// Error is the difference on one line.
func (m *Mismatch) Error() string {
	text := fmt.Sprintf("%s: model %s, code %s", m.What, m.Model, m.Code)
	if m.Action == "" { // Of no path.
		return text
	}
	return fmt.Sprintf("step %d, %s: %s", m.Step, m.Action, text)
}

func differ(what string, inModel, inCode any) *Mismatch {
	return &Mismatch{What: what, Model: fmt.Sprintf("%+v", inModel), Code: fmt.Sprintf("%+v", inCode)}
}

// unequal is the mismatch of two values that print differently, or nil.
func unequal(what string, inModel, inCode any) *Mismatch {
	if fmt.Sprint(inModel) == fmt.Sprint(inCode) {
		return nil
	}
	return differ(what, inModel, inCode)
}

// failed is the mismatch of an operation that the model expects to succeed, or nil if it did.
func failed(what string, err error) *Mismatch {
	if err == nil {
		return nil
	}
	return differ(what, "success", err.Error())
}

// follow has act take each step of a path, and counts the steps. It ends at the first mismatch.
func follow[S any, A explore.Action](
	path []explore.Step[S, A], steps *int, act func(a A, s, t *S) *Mismatch,
) error {
	for i := 1; i < len(path); i++ {
		*steps++
		switch mismatch := act(path[i].Action, &path[i-1].State, &path[i].State); mismatch {
		case nil:
		case errFurther:
			return nil
		default:
			mismatch.Step, mismatch.Action = i, path[i].Action.String()
			return mismatch
		}
	}
	return nil
}
