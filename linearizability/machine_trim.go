package linearizability

import "slices"

// trimmer shrinks the witness of a violation, for a model that is a plain state machine
// (machine.go). The witness is a subset of the history that demonstrates the violation.
//
// An arbitrary subset that is a violation would be easy to find, but often misleading: without its
// write, every read looks wrong. So the trimmer starts from a valid order of the operations before
// the failing one. It drops operations only if the remaining ones still lead to the same state. If
// the failing operation was possible in an earlier state, as a stale read is, the shorter order
// must also pass through such a state.
type trimmer struct {
	*shrinker
	failing *Operation
	order   []*Operation
	// beside has the pinned operations that are not in the order, such as a later write.
	beside []*Operation
	// final is the state after the order. stale is set if failing was possible in an earlier state of
	// the order.
	final any
	stale bool
	// reserve is the part of the budget stepsLeft that a long order may not use. It becomes available
	// once the order has at most shortFormReach operations.
	reserve uint64
}

// A step of a caller's model may be slow, and to show that none of n operations can be dropped
// takes n²/2 steps. So the trimming of a long order gets only longTrimStepsMin steps plus
// longTrimStepsEach for each operation. That suffices if most writes are overwritten. Otherwise the
// report shows a short form of the witness (machine_short.go).
const (
	longTrimStepsMin  = 20_000
	longTrimStepsEach = 48
)

// newTrimmer returns a trimmer for a valid order and the operation that fails after it. It returns
// nil if the order cannot be replayed, as when the deadline has passed.
func (s *shrinker) newTrimmer(order []*Operation, failing *Operation) *trimmer {
	t := &trimmer{shrinker: s, failing: failing, order: order}
	t.beside = filter(s.pinned, func(o *Operation) bool { return !hasAll(order, of(o)) })
	var valid bool
	if t.final, t.stale, valid = t.replay(order); !valid {
		return nil
	}
	return t
}

// trim returns a witness, and the state at its end in which the failing operation is impossible.
// For a long witness of a caller's model, it also returns a short form (machine_short.go). If it
// finds no valid order of the other operations, it returns the whole history and a nil state.
func (s *shrinker) trim(found location) (witness []*Operation, at any, short shortForm) {
	others := filter(found.history, func(o *Operation) bool { return o != found.failing })
	order := found.orderBefore()
	if order == nil || hasAll(order, of(pendingCopy(found.failing))) {
		order = nil
		if again := s.search(reduce(s.spec, others)); again.verdict == Linearizable {
			order = again.deepest.effective()
		}
	}
	var t *trimmer
	if order != nil {
		t = s.newTrimmer(order, found.failing)
	}
	if t == nil { // Another result depends on the failing operation, or a limit was reached.
		s.undecided = true
		return union(found.history, s.pinned), nil, shortForm{}
	}
	t.dropReads()
	earliest := 0
	if s.spec.model == customModel && len(t.order) >= readableOperations {
		short, earliest = t.shortForm(), len(t.order)-readableOperations
	}
	// Look for the shortest suffix of the order that shows the violation by itself.
	for from := len(t.order); from > earliest && s.goesOn() && !t.keep(t.order[from:]); {
		from--
	}
	t.dropAll()
	return t.with(t.order), t.final, short
}

// dropReads drops the operations that leave the state as it is. The violation may need some of
// them, most likely recent ones. So if the shorter order does not show the violation, dropReads
// tries again, and leaves a longer suffix of the order untouched.
func (t *trimmer) dropReads() {
	m, changes := t.spec.machine, map[*Operation]bool{}
	state := m.start()
	for _, o := range t.order {
		possible, next := m.step(state, o)
		if !possible || t.ended() != StopNone {
			return
		}
		changes[o], state = !m.same(state, next) || t.isPinned(o), next
	}
	for spared := 0; spared < len(t.order); spared = max(4*spared, readableOperations) {
		cut := len(t.order) - spared
		earlier := filter(t.order[:cut], func(o *Operation) bool { return changes[o] })
		if t.keep(slices.Concat(earlier, t.order[cut:])) {
			return
		}
	}
}

func (t *trimmer) dropAll() {
	if t.spec.model == customModel {
		budget := longTrimStepsMin + longTrimStepsEach*uint64(len(t.order))
		t.reserve = t.stepsLeft - min(t.stepsLeft, budget)
	}
	for before := -1; before != len(t.order) && t.goesOn(); {
		before = len(t.order)
		t.dropRuns()
		t.dropPairs()
	}
	t.undecided = t.undecided || !t.goesOn()
}

func (t *trimmer) goesOn() bool {
	return t.shrinker.goesOn() && (t.stepsLeft > t.reserve || len(t.order) <= shortFormReach)
}

// dropRuns tries to drop consecutive operations, in chunks whose size halves down to 1.
func (t *trimmer) dropRuns() {
	for size := max(len(t.order)/2, 1); size > 0; size /= 2 {
		for at := 0; at+size <= len(t.order) && t.goesOn(); {
			if !t.keep(slices.Concat(t.order[:at], t.order[at+size:])) {
				at += size
			}
		}
	}
}

// dropPairs drops operations that undo each other, such as an enqueue and its dequeue.
func (t *trimmer) dropPairs() {
	for i := 0; i < len(t.order) && len(t.order) <= comparedOperationsMax; i++ {
		for j := i + 1; j < len(t.order) && t.goesOn(); j++ {
			if t.keep(slices.Concat(t.order[:i], t.order[i+1:j], t.order[j+1:])) {
				j = i
			}
		}
	}
}

// keep adopts a shorter order if it still shows the same violation.
func (t *trimmer) keep(order []*Operation) bool {
	if !hasAll(slices.Concat(order, t.beside), t.pinned) {
		return false
	}
	final, stale, valid := t.replay(order)
	if !valid || stale != t.stale || !t.spec.machine.same(final, t.final) ||
		!t.violates(t.with(order)) {
		return false
	}
	t.order = order
	return true
}

// replay applies an order to the initial state, and returns the final state. stale reports that the
// failing operation was possible in an earlier state. valid is false if the model rejects the
// order, or if the time is up.
func (t *trimmer) replay(order []*Operation) (state any, stale, valid bool) {
	m := t.spec.machine
	state = m.start()
	for _, o := range order {
		t.spend(1)
		if t.ended() != StopNone {
			return nil, false, false
		}
		if !stale {
			stale, _ = m.step(state, t.failing)
		}
		if valid, state = m.step(state, o); !valid {
			return nil, false, false
		}
	}
	return state, stale, true
}

// with returns the order's operations, the failing one and the pinned ones, sorted by call time.
func (t *trimmer) with(order []*Operation) []*Operation {
	return union(order, append(of(t.failing), t.beside...))
}
