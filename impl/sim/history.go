package sim

import (
	"context"
	"fmt"
	"io"
	"slices"

	lin "github.com/viewstamp/viewstamp/linearizability"
)

// history is what the clients saw, in steps: each call and each return is a step of its own.
type history struct {
	operations []lin.Operation
	clock      int64
	begun      int // requests, answered or not
}

// moment returns the next step, from 1.
func (h *history) moment() int64 {
	h.clock++
	return h.clock
}

func (h *history) add(o lin.Operation) {
	if n := len(h.operations); n == cap(h.operations) { // Each is large: twice the room at once.
		h.operations = slices.Grow(h.operations, n)
	}
	h.operations = append(h.operations, o)
}

func (h *history) history() *lin.History {
	return &lin.History{Model: lin.Register, Unit: lin.Steps, Operations: h.operations}
}

// historySteps bounds the search of one key, so that the verdict is the same on any machine.
const historySteps = 2_000_000

// write writes the history in the format of package linearizability.
func (h *history) write(to io.Writer) error {
	if err := lin.WriteHistory(to, h.history()); err != nil {
		return fmt.Errorf("write history: %w", err)
	}
	return nil
}

// judge returns what is wrong with the history, or why that could not be decided; both are
// empty if it is linearizable.
func (h *history) judge() (violation, undecided string, err error) {
	report, err := lin.Check(context.Background(), h.history(),
		lin.CheckOptions{Workers: 1, StepsMax: historySteps})
	if err != nil {
		return "", "", fmt.Errorf("check history: %w", err)
	}
	report.Seconds = 0 // the text must be the same each time
	switch report.Verdict {
	case lin.Violation:
		return report.Summary(), "", nil
	case lin.Undecided:
		return "", report.Summary(), nil
	case lin.Linearizable:
	}
	return "", "", nil
}
