package linearizability

import "slices"

// A register with few values and many timeouts is hard for Porcupine, which tries each subset of
// the pending writes. The lazy search (lazy.go) only counts how many writes of each value it has
// spent. This file gives such a register to the lazy search, with a bound in steps. If that search
// does not decide, the descent and Porcupine follow with their whole budget.

// lazyShare divides the steps of a large search, so that a lazy search in vain adds little to it.
const lazyShare = 4

// The descent orders an easy valid history in about two thirds of the lazy search's time. That
// matters from descentFirstFrom operations on, so it then goes first, with descentFirstSteps for
// each operation.
const descentFirstFrom, descentFirstSteps = 1000, 16

// suitsLazySearch reports whether the candidates are those of one register with a pending write, in
// which repeated values are not rare. If most values are written once, the rules of order.go prune
// more than the lazy search does. A wrong choice costs only time.
func suitsLazySearch(spec *specification, candidates []candidate) bool {
	isUnbounded := func(c candidate) bool { return c.until == never }
	if spec.model != Register || spec.spansKeys || !slices.ContainsFunc(candidates, isUnbounded) {
		return false
	}
	writers, repeated := writersOf(spec, candidates), 0
	for _, n := range writers {
		if n > 1 {
			repeated += n
		}
	}
	return repeated >= len(writers)
}

// searchRegister runs the lazy search on a register.
func searchRegister(
	ended func() StopReason, spec *specification, candidates []candidate, bounds limits,
) outcome {
	if len(candidates) >= descentFirstFrom {
		prepared, empty := moves(spec, candidates)
		short := bounds
		short.steps = min(bounds.steps, descentFirstSteps*uint64(len(candidates)))
		if s := newDescent(ended, spec, short, empty); s.descend(new(*empty), candidates, prepared) {
			return outcome{verdict: Linearizable, stop: StopNone, steps: s.steps, deepest: s.deepest}
		}
	}
	firstRound := firstRoundSteps * uint64(len(candidates)+1)
	bounds.steps = max(bounds.steps/lazyShare, min(bounds.steps, firstRound))
	plain := *spec
	plain.machine = spec.plain()
	found := searchLazily(ended, &plain, candidates, bounds)
	if found.verdict == Violation {
		found.needsSecondJudge = true
		if found.blocker != nil {
			found.stuck = []int64{found.blocker.Return}
		}
	}
	return found
}

// builtInRequest is all that the step of a built-in model reads of a pending operation.
type builtInRequest struct {
	kind  Kind
	input Input
}

// kindOf returns a value that is equal for interchangeable operations. The lazy search also treats
// some completed operations as pending (lazy_late.go). With a built-in model, each of those is a
// kind of its own, because two calls with one input may have different results.
func (m *machine) kindOf(o *Operation) any {
	switch {
	case m.request != nil:
		return m.request(o)
	case o.Open:
		return builtInRequest{o.Kind, o.Input}
	}
	return identityOf(o)
}
