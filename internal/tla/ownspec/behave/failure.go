package behave

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/steplog"
	"github.com/viewstamp/viewstamp/internal/tla/ownspec/stepper"
	"github.com/viewstamp/viewstamp/internal/util/child"
)

// Failure is a run in which the program has left the specification.
type Failure struct {
	// Inputs begins with Init and ends with the input that failed.
	Inputs []*steplog.Event
	stepper.Explanation
	// IsRandom says that [Replayer.Shrink] has got other answers to the same inputs.
	IsRandom bool
	// isHang says that the program has stopped answering.
	isHang bool
	// trail has the states that fitted each right answer.
	trail [][]stepper.State
}

func failureOf(crash *CrashError) *Failure {
	failure := &Failure{isHang: errors.Is(crash.Cause, child.ErrNoAnswer)}
	failure.Summary, failure.Details = crash.Error(), strings.Split(crash.Stderr, "\n")[1:]
	return failure
}

// Last returns the input that has failed.
func (f *Failure) Last() *steplog.Event { return f.Inputs[len(f.Inputs)-1] }

// Lines returns the details and the inputs of a failure that was shrunk from another one.
func (f *Failure) Lines(found *Failure) []string {
	lines := slices.Clone(f.Details)
	if f.isHang {
		lines = append(lines, "the inputs:")
	} else if f.IsRandom {
		lines = append(lines, "the program answers the same inputs differently each time, so this "+
			"failure cannot be shrunk or replayed; seed its random values at each start, and let no "+
			"state outlive a run", "the inputs:")
	} else {
		lines = append(lines, fmt.Sprintf("the inputs, shrunk from %d to %d:", len(found.Inputs)-1,
			len(f.Inputs)-1))
	}
	for i, input := range f.Inputs[1:] {
		line := fmt.Sprintf("  %d. %s", i+1, input.Label())
		if input.IsForbidden {
			line += " (forbidden)"
		}
		lines = append(lines, line)
	}
	return lines
}

// Behaviour returns the file of a failure. It leaves out the states after the first one, which were
// those of a longer behaviour.
func (f *Failure) Behaviour() []byte {
	events := slices.Clone(f.Inputs)
	for i, e := range events[1:] {
		events[i+1] = &steplog.Event{Call: e.Call, IsForbidden: e.IsForbidden}
	}
	return steplog.Behaviour(events)
}

// repeats is the number of times that a failure must recur before it is shrunk. One that depends on
// a single toss of a coin recurs so often in one case of a thousand.
const repeats = 10

// Shrink removes inputs from a failure for as long as the program still fails. A hang is not
// shrunk, because each try would wait. Nor is a failure that does not recur; see
// [Failure.IsRandom].
func (r *Replayer) Shrink(failure *Failure) (*Failure, error) {
	for i := 0; i < repeats && !failure.isHang; i++ {
		again, err := r.Replay(failure.Inputs, NewTally())
		if err != nil {
			return nil, err
		}
		if again == nil || !slices.EqualFunc(again.trail, failure.trail, slices.Equal) {
			failure.IsRandom = true
			return failure, nil
		}
	}
	return r.removeInputs(failure)
}

// removeInputs removes long runs of inputs first, as delta debugging does.
func (r *Replayer) removeInputs(failure *Failure) (*Failure, error) {
	for before := 0; before != len(failure.Inputs) && !failure.isHang; {
		before = len(failure.Inputs)
		for size := before / 2; size > 0; size = min(size-1, max(size/2, 2)) {
			for at := 1; at+size <= len(failure.Inputs); {
				shorter := slices.Delete(slices.Clone(failure.Inputs), at, at+size)
				again, err := r.Replay(shorter, NewTally())
				if err != nil {
					return nil, err
				} else if again != nil && again.isHang {
					return again, nil
				} else if again != nil {
					failure = again
				} else {
					at += max(size/2, 1)
				}
			}
		}
	}
	return failure, nil
}
