package linearizability

import (
	"slices"

	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// machine is a specification as a plain state machine, about which the checker knows nothing
// else. The mutex, the queue, the counter, the multi-register and users' own models are such.
//
// The search may skip a pending operation, so step may reject one.
type machine struct {
	initial any
	// step reports whether o is possible in the state, and returns the next state.
	step func(state any, o *Operation) (bool, any)
	// equal compares states; nil means ==. hash may be nil.
	equal func(a, b any) bool
	hash  func(state any) uint64
	// describe shows a state, and bytes estimates its size; bytes may be nil.
	describe func(state any) string
	bytes    func(state any) uint64
	// onlyReads reports whether an operation leaves every state as it is. If it is nil, only those of
	// the kind Read do.
	onlyReads func(o *Operation) bool
	// twins is set if pending operations of equal kind and input are interchangeable.
	twins bool
}

func (m *machine) same(a, b any) bool {
	if m.equal == nil {
		return a == b
	}
	return m.equal(a, b)
}

// moves prepares the candidates, which are sorted by call, and the empty order.
func (m *machine) moves(
	candidates []candidate, after map[*Operation][]*Operation,
) ([]move, *order) {
	type request struct {
		kind  Kind
		input Input
	}
	result, last := make([]move, len(candidates)), map[request]*Operation{}
	answered := lists.Count(candidates, func(c candidate) bool { return !c.operation.Open })
	for i, c := range candidates {
		o := c.operation
		result[i] = move{
			operation: o, reads: o.Kind == Read, answered: int32(answered), after: after[o],
		}
		if m.onlyReads != nil {
			result[i].reads = m.onlyReads(o)
		}
		if r := (request{o.Kind, o.Input}); o.Open && m.twins && after[o] == nil {
			result[i].twin, last[r] = last[r], o
		}
	}
	return result, &order{state: m.initial}
}

// extend appends an operation to an order. Pending operations that never took effect go after
// all completed ones, without a step. Of interchangeable pending operations the search takes the
// earliest first, which turns 2^n subsets into n.
func (m *machine) extend(o *order, mv *move) (order, bool) {
	next := *o
	next.last, next.before, next.length = mv.operation, o, o.length+1
	if o.answered == mv.answered {
		return next, true
	}
	if mv.twin != nil && !o.tookPending(mv.twin) {
		return next, false
	}
	possible, state := m.step(o.state, mv.operation)
	next.state = state
	if mv.operation.Open {
		next.pending = &pendingList{operation: mv.operation, rest: o.pending}
		return next, possible && !m.same(state, o.state)
	}
	next.answered++
	return next, possible
}

// pendingList lists the pending operations of an order.
type pendingList struct {
	operation *Operation
	rest      *pendingList
}

func (o *order) tookPending(operation *Operation) bool {
	for p := o.pending; p != nil; p = p.rest {
		if p.operation == operation {
			return true
		}
	}
	return false
}

// trimmer shrinks the witness of a machine.
//
// Any subset that is a violation would be easy to find and often misleading: without its write,
// every read looks wrong. So the trimmer starts from a valid order of the operations before the
// failing one, and drops operations only if the rest still runs to the same state. If the failing
// operation was possible in an earlier state, one such state must remain too.
type trimmer struct {
	*shrinker
	failing *Operation
	order   []*Operation
	// final is the state after the order, and stale says that failing was possible before.
	final any
	stale bool
}

// trim returns a witness and a state in which the failing operation is impossible. The history
// must be a violation that ends with the failing operation's return.
func (s *shrinker) trim(history []*Operation, failing *Operation) (witness []*Operation, at any) {
	t := &trimmer{shrinker: s, failing: failing}
	others := filter(history, func(o *Operation) bool { return o != failing })
	found := s.search(reduce(s.spec, others))
	if found.verdict != Linearizable { // Another result depends on the failing operation.
		s.undecided = true
		return history, nil
	}
	t.order = found.deepest.effective()
	t.final, t.stale, _ = t.replay(t.order)
	state := s.spec.machine.initial
	t.keep(filter(t.order, func(o *Operation) bool { // Most reads go at once.
		if s.ended() != StopNone {
			return true
		}
		before := state
		_, state = s.spec.machine.step(state, o)
		return !s.spec.machine.same(before, state)
	}))
	for from := len(t.order); from > 0 && s.goesOn() && !t.keep(t.order[from:]); {
		from--
	}
	for before := -1; before != len(t.order) && s.goesOn(); {
		before = len(t.order)
		t.dropRuns()
		t.dropPairs()
	}
	s.undecided = s.undecided || !s.goesOn()
	return t.with(t.order), t.final
}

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
	for i := 0; i < len(t.order) && len(t.order) <= conflictOperationsMax; i++ {
		for j := i + 1; j < len(t.order) && t.goesOn(); j++ {
			if t.keep(slices.Concat(t.order[:i], t.order[i+1:j], t.order[j+1:])) {
				j = i
			}
		}
	}
}

// keep adopts a shorter order if it still shows the same violation.
func (t *trimmer) keep(order []*Operation) bool {
	final, stale, valid := t.replay(order)
	if !valid || stale != t.stale || !t.spec.machine.same(final, t.final) ||
		!t.violates(t.with(order)) {
		return false
	}
	t.order = order
	return true
}

func (t *trimmer) replay(order []*Operation) (state any, stale, valid bool) {
	m := t.spec.machine
	state = m.initial
	for _, o := range order {
		t.stepsLeft -= min(t.stepsLeft, 1)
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

// with returns the order's operations and the failing one, by call.
func (t *trimmer) with(order []*Operation) []*Operation {
	return slices.SortedFunc(slices.Values(append(slices.Clip(order), t.failing)), byCall)
}
