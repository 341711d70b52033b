package linearizability

import (
	"cmp"
	"slices"
)

// Real models bend the rules on which the lazy search relies. Suppose that Equal ignores a version.
// A write of the present value then seems to change nothing, and the next version seems impossible.
// Or suppose that Step appends to its state. Two successors of one state then share their last
// element.
//
// So the model replays the order that the lazy search has found. If it disagrees, the descent and
// Porcupine decide. Before a violation is reported, Porcupine also gets a budget to find an order.
// So does the descent, if the history is so long that Porcupine may run out of memory first.

// The budget leaves room to find the order of a history with a few clients. Its minimum lets
// Porcupine finish the search of a short history, and takes some milliseconds.
const (
	confirmStepsEach = 32
	confirmStepsMin  = 30_000
)

// confirmSteps returns Porcupine's budget after the lazy search has found a violation.
func confirmSteps(operations int, options CheckOptions) uint64 {
	budget := confirmStepsMin + confirmStepsEach*uint64(operations)
	return min(budget, cmp.Or(options.StepsMax, budget))
}

// assumptionNote is the note on a violation that Porcupine has not confirmed.
const assumptionNote = "the verdict assumes that the model's Step changes none of its arguments, " +
	"and that Equal compares all that Step looks at; Porcupine's search, which forgives more, found " +
	"no order within its budget, and CheckOptions.SearchAlways runs it to the end"

// searchCustom is search for a caller's model.
func searchCustom(
	ended func() StopReason, spec *specification, candidates []candidate, bounds limits,
) outcome {
	lazy := searchLazily(ended, spec, candidates, bounds)
	if lazy.verdict == Linearizable || lazy.stop == StopTime {
		return lazy
	}
	bounds.porcupineOnly = lazy.stop == StopSteps // The descent tries the same orders first.
	if lazy.verdict == Violation {
		if bounds.confirmSteps == 0 {
			return lazy
		}
		bounds.steps = bounds.confirmSteps
		bounds.porcupineOnly = bounds.steps*porcupineStepBytes(len(candidates)) <= bounds.memoryBytes
	}
	second := searchEagerly(ended, spec, candidates, bounds)
	second.lackedMemory = second.lackedMemory || lazy.stop == StopMemory
	lazy.lackedMemory = second.lackedMemory
	switch {
	case lazy.verdict == Violation && second.verdict != Linearizable:
		lazy.unconfirmed = second.verdict != Violation
		return lazy
	case lazy.stop == StopSteps && second.stop == StopMemory: // A further round can still help.
		return lazy
	}
	return second
}

// searchLazily runs the lazy search. If the model contradicts it, the result is undecided.
func searchLazily(
	ended func() StopReason, spec *specification, candidates []candidate, bounds limits,
) outcome {
	candidates = slices.Clone(candidates) // A question about a conflict moves a call.
	slices.SortStableFunc(candidates, func(a, b candidate) int {
		return cmp.Compare(a.operation.Call, b.operation.Call)
	})
	prepared, empty := moves(spec, candidates)
	l := &lazySearch{
		searcher:   &searcher{spec: spec, ended: ended, limits: bounds, stop: StopNone},
		candidates: candidates, moves: prepared,
	}
	found := outcome{verdict: l.run(), deepest: empty}
	found.stop, found.steps = l.stop, l.steps
	ordered := l.furthestOrder()
	if found.verdict != Undecided && !l.modelAgrees(ordered) {
		found.verdict, found.stop = Undecided, ended()
	}
	switch found.verdict {
	case Linearizable:
		found.stop = StopNone
		for _, s := range l.furthest.running { // What never took effect stands at the end.
			ordered = append(ordered, l.operation(s))
		}
	case Violation:
		found.stuck = []int64{l.nextReturn(l.furthest)}
	case Undecided:
	}
	for _, o := range ordered {
		found.deepest = &order{last: o, before: found.deepest, length: found.deepest.length + 1}
	}
	return found
}

// modelAgrees replays the order that leads to the furthest place. Each step must be possible, and
// the operations that the search has found impossible there must be so.
func (l *lazySearch) modelAgrees(ordered []*Operation) bool {
	m := l.spec.machine
	state := m.start()
	for _, o := range ordered {
		possible, next := m.step(state, o)
		if !possible || l.ended() != StopNone {
			return false
		}
		state = next
	}
	return !slices.ContainsFunc(l.furthest.running, func(s slot) bool {
		if s.satisfied || !s.inert || l.ended() != StopNone {
			return false
		}
		possible, _ := m.step(state, l.operation(s))
		return possible
	})
}
