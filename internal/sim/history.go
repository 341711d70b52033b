package sim

import (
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
