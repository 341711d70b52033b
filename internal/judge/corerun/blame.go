package corerun

import "slices"

// Effect is what [Blame] needs to know of a step.
type Effect struct {
	// Replica has taken the step.
	Replica int
	// Head is the highest op in its log after the step.
	Head uint64
}

// Blame marks the messages that have a part in the violation at the end of a counterexample. Those
// are the messages of the bad step and of the last, and any that shortens its receiver's log after
// the bad step. If there is none, it marks the last message that the replica of the bad step had
// received.
//
// Steps are numbered from 1. The bad step is the first that only a mutant takes, or 0 if there is
// no such step.
func Blame(all []Message, steps []Effect, bad int) {
	shortens, heads := map[int]bool{}, map[int]uint64{}
	for i, step := range steps {
		shortens[i+1] = step.Head < heads[step.Replica]
		heads[step.Replica] = step.Head
	}
	earlier := -1
	for i, m := range all {
		if m.From == Client {
			continue
		}
		isOf := func(number int) bool { return number == m.Sent || number == m.Received }
		erases := m.Received > bad && shortens[m.Received]
		all[i].Blamed = isOf(len(steps)) || bad > 0 && (isOf(bad) || erases)
		if m.Received > 0 && m.Received < bad && m.To == steps[bad-1].Replica {
			earlier = i
		}
	}
	if earlier >= 0 && !slices.ContainsFunc(all, func(m Message) bool { return m.Blamed }) {
		all[earlier].Blamed = true
	}
}
