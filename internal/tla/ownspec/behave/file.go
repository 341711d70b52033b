package behave

import (
	"github.com/viewstamp/viewstamp/internal/steplog"
	"github.com/viewstamp/viewstamp/internal/tla/ownspec/stepper"
)

// Generate passes behaviours to save. Each begins with an Init event, and has the whole state after
// each step. The same plan gives the same behaviours.
func Generate(
	spec *stepper.Stepper, plan Plan, save func([]*steplog.Event) error,
) (Summary, error) {
	out := &file{Replayer: &Replayer{Spec: spec}, tally: NewTally(), save: save}
	return newGenerator(out.Replayer, plan, out, out.tally).generate()
}

// file is the [follower] that always obeys. It also gets a forbidden input that lacks a value,
// because the program that replays it may choose that value.
type file struct {
	*Replayer
	tally *Tally
	// events has those of the current behaviour.
	events []*steplog.Event
	save   func([]*steplog.Event) error
}

func (f *file) send(e *steplog.Event, to stepper.State) (_ []stepper.State, err error) {
	f.events = append(f.events, e)
	if !e.IsForbidden {
		if !e.IsInitial {
			f.tally.Taken[e.Action]++
		}
		e.State, err = f.Spec.Show(to)
		return []stepper.State{to}, err
	}
	f.tally.Forbidden++
	forbidden, err := f.refusalOf(to, e.Call)
	if forbidden != nil {
		f.tally.test([]*refusal{forbidden})
	}
	return []stepper.State{to}, err
}

func (f *file) end() error {
	events := f.events
	f.events = nil
	if len(events) < 2 {
		return nil
	}
	return f.save(events)
}
