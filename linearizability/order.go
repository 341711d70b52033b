package linearizability

import (
	"cmp"
	"slices"

	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// order is a partial linearization that the search has built. It is a linked list from the last
// operation to the first, so that orders share their prefixes. The search gives Porcupine a model
// whose state is an order (searcher.model).
//
// An operation is answered if it has returned, and open otherwise. A CAS is a compare-and-set. A
// mutator is an operation that can change the object. An answer (a result) shows a value if it
// proves that the object held that value, as a read of 3 does, or a successful CAS that expects 3.
//
// The search does not try every order. It prunes orders that cannot be completed, and tries only
// one of each group of equivalent orders, by these rules:
//
// Owed answers. Suppose that a value is written only once, so that the object never holds it again
// after it is overwritten. While the object holds it, the order owes each answer that shows the
// value and is not yet in the order. The search does not overwrite the value while it owes answers,
// because they could never be placed afterwards.
//
// Idle CAS operations. An open CAS is idle if it does not find its expected value. It has no
// effect, so it can be moved to the very end, after all answered operations. If the object can hold
// the expected value only once, the search places an idle CAS only there. If the object can hold
// that value several times, the search may also place it earlier, which is faster.
//
// Spoilers. A spoiler is an open mutator whose value no answer shows and no open CAS expects. Its
// only use is to explain why a CAS failed. Between a spoiler and the next write, an order can have
// only failed CAS operations. Let u be the value before the spoiler. If none of those CAS
// operations expects u, the spoiler can be moved to the very end: they also fail on u, and the next
// write is unconditional. Otherwise the spoiler can be moved to just before the first one that
// expects u, because the earlier ones also fail on u. So the search places a spoiler only at the
// end, or just before a failed CAS that expects the replaced value. Spoiler writes whose values no
// failed CAS expects are interchangeable, so the search takes them in the order of their calls.
//
// Reads. Suppose that an operation which never changes the state is possible next. Any valid
// continuation stays valid if that operation is moved to its front. So the search tries no other
// operation at that position.
//
// These rules lose no solution. Applied to any complete order from its beginning, they turn it into
// another complete order that the search does try. Moving an open operation to the very end is
// allowed because it has no deadline. reduce.go gives a deadline only to open operations whose
// value an answer shows. Those take effect, and no rule moves them to the end.
type order struct {
	// holds is the object's value after the order.
	holds  Value
	last   *Operation // Nil in the empty order.
	before *order
	length int32
	// answered counts the answered operations in the order.
	answered int32
	// owed counts the answers that show the object's current value, and are not yet in the order. It
	// is 0 if that value may be written again.
	owed int32
	// nextRank counts the interchangeable spoilers in the order. It is the move.rank of the next one.
	nextRank int32
	// spoiler is set if the order ends with a spoiler, and replaced is the value that the spoiler has
	// replaced. The next operation must be a failed CAS that expects that value.
	replaced Value
	spoiler  bool
	// settled is set once the search has extended the order with a read. By the rule for reads, it
	// then tries no other extension.
	settled bool
	// If the model is a plain state machine (machine.go), the rules for owed answers, idle CAS
	// operations and spoilers do not apply. state then replaces holds, and pending lists the open
	// operations that have taken effect.
	state   any
	pending *pendingList
}

// equal reports whether two orders of the same operations can be continued in the same ways. It
// need not compare owed, which follows from the operations and from holds.
func (o *order) equal(other *order) bool {
	return o.holds == other.holds && o.spoiler == other.spoiler && o.replaced == other.replaced
}

// effective returns the order from its beginning. It leaves out the open operations at the end,
// which need not have happened.
func (o *order) effective() []*Operation {
	for o.last != nil && o.last.Open {
		o = o.before
	}
	result := make([]*Operation, o.length)
	for ; o.last != nil; o = o.before {
		result[o.length-1] = o.last
	}
	return result
}

// firstOmitted returns the first of the open operations at the end of an order, or nil.
func (o *order) firstOmitted() (first *Operation) {
	for ; o.last != nil && o.last.Open; o = o.before {
		first = o.last
	}
	return first
}

// stuckMax bounds the length of the list that order.stuck returns.
const stuckMax = 8

// stuck returns the times at which the search could not extend the order. The first is the earliest
// end of a candidate that is not in the order. The others are the returns of the unplaced answers
// that show the object's current value. Such an answer may be what blocks the order, because it
// forbids overwriting the value.
func (o *order) stuck(candidates []candidate) []int64 {
	placed := make(map[*Operation]bool, o.length)
	for at := o; at.last != nil; at = at.before {
		placed[at.last] = true
	}
	first := int64(never)
	var owed []int64
	for _, c := range candidates {
		if placed[c.operation] {
			continue
		}
		first = min(first, c.until)
		if v, shows := shownBy(c.operation); shows && v == o.holds {
			owed = append(owed, c.operation.Return)
		}
	}
	slices.Sort(owed)
	return append([]int64{first}, owed[:min(len(owed), stuckMax-1)]...)
}

// move is an operation with the facts that the pruning rules need, computed before the search.
type move struct {
	operation *Operation
	// mutates is set if the operation can change the object. isOwed is set if its answer shows a value
	// that the object holds only once, so that placing it lowers order.owed.
	mutates, isOwed bool
	// reads is set if the operation leaves every state as it is.
	reads bool
	// owedAfter is the value of order.owed after this operation has written: the number of answers
	// that show its value, or 0 if the object can hold that value more than once.
	owedAfter int32
	// isSpoiler and interchangeable are explained at order, under "Spoilers". rank is the position
	// among the interchangeable spoilers.
	isSpoiler, interchangeable bool
	rank                       int32
	// atEnd is set for an open CAS that, if it is idle, may be placed only after all answered
	// operations.
	atEnd bool
	// answered counts the answered operations of the partition.
	answered int32
	// optional is set for an open operation of a machine that need not take effect.
	optional bool
	// twin is set only for an open operation of a machine (machine.go). It is the previous open
	// operation with the same kind and input, which the search must place first.
	twin *Operation
	// after lists the operations of the same client that must go first although their times overlap.
	after []*Operation
}

// survey summarizes, for each value, how the operations of one partition write, show and expect it.
type survey struct {
	writers  writers
	answers  map[Value]int32 // How many answers show it.
	expected map[Value]bool  // Open CAS operations expect it.
	refused  map[Value]bool  // Failed CAS operations expect it.
	answered int32           // Answered operations.
}

func surveyOf(spec *specification, candidates []candidate) *survey {
	answered := lists.Count(candidates, func(c candidate) bool { return !c.operation.Open })
	s := &survey{
		answered: int32(answered),
		answers:  make(map[Value]int32),
		expected: make(map[Value]bool),
		refused:  make(map[Value]bool),
	}
	for _, c := range candidates {
		o := c.operation
		v, shows := shownBy(o)
		switch {
		case shows:
			s.answers[v]++
		case o.Kind == CAS && o.Open:
			s.expected[o.Input.From] = true
		case o.Kind == CAS && answered < len(candidates): // refused matters only if an operation is open.
			s.refused[o.Input.From] = true
		}
	}
	if len(s.answers)+len(s.expected) > 0 { // Otherwise writers is never read.
		s.writers = writersOf(spec, candidates)
	}
	return s
}

// owed returns how many answers must follow once an object holds the value.
func (s *survey) owed(v Value) int32 {
	if answers := s.answers[v]; answers > 0 && s.writers.once(v) {
		return answers
	}
	return 0
}

func (s *survey) move(o *Operation) move {
	m := move{operation: o, answered: s.answered}
	if v, shows := shownBy(o); shows {
		m.isOwed = s.writers.once(v)
	}
	var v Value
	v, m.mutates = writtenBy(o)
	if m.mutates {
		m.owedAfter = s.owed(v)
	}
	m.reads = !m.mutates && o.Kind != Lookup && o.Kind != NameOf // These may record a name's id.
	writesRegister := o.Kind == Write || o.Kind == CAS
	m.isSpoiler = writesRegister && o.Open && s.answers[v] == 0 && !s.expected[v]
	m.interchangeable = m.isSpoiler && o.Kind == Write && !s.refused[v]
	m.atEnd = o.Open && o.Kind == CAS && s.writers.once(o.Input.From)
	return m
}

func moves(spec *specification, candidates []candidate) ([]move, *order) {
	after := spec.ties.predecessors(candidates)
	if spec.machine != nil {
		return spec.machine.moves(candidates, after, spec.requiresPending)
	}
	s := surveyOf(spec, candidates)
	result := make([]move, len(candidates))
	var interchangeable []*move
	for i, c := range candidates {
		result[i] = s.move(c.operation)
		result[i].after = after[c.operation]
		// A spoiler that must wait for its client's previous operation is not interchangeable.
		result[i].interchangeable = result[i].interchangeable && result[i].after == nil
		if result[i].interchangeable {
			interchangeable = append(interchangeable, &result[i])
		}
	}
	slices.SortStableFunc(interchangeable, func(a, b *move) int {
		return cmp.Compare(a.operation.Call, b.operation.Call)
	})
	for rank, m := range interchangeable {
		m.rank = int32(rank)
	}
	return result, &order{holds: spec.initial, owed: s.owed(spec.initial)}
}

// extend appends the move's operation to the order. It returns false if the operation is impossible
// there, or if a pruning rule excludes it.
func (o *order) extend(spec *specification, m *move) (order, bool) {
	if !o.hasAll(m.after) {
		return order{}, false
	}
	if spec.machine != nil {
		return spec.machine.extend(o, m)
	}
	possible, holds := spec.step(o.holds, m.operation)
	if !possible || o.spoiler && !failedExpecting(m.operation, o.replaced) {
		return order{}, false
	}
	next := order{
		holds: holds, last: m.operation, before: o, length: o.length + 1,
		answered: o.answered, owed: o.owed, nextRank: o.nextRank,
	}
	if !m.operation.Open {
		next.answered++
	}
	if m.isOwed {
		next.owed--
	}
	onlyOpenLeft := o.answered == m.answered
	if replaces := m.mutates && takesEffect(m.operation, o.holds); !replaces {
		return next, !m.atEnd || onlyOpenLeft
	}
	if next.owed > 0 || m.interchangeable && m.rank != o.nextRank {
		return order{}, false
	}
	next.owed = m.owedAfter
	if m.interchangeable {
		next.nextRank++
	}
	if m.isSpoiler && !onlyOpenLeft {
		next.spoiler, next.replaced = true, o.holds
	}
	return next, true
}

// takesEffect reports whether a mutator that the model has accepted writes in the state holds.
func takesEffect(o *Operation, holds Value) bool {
	return o.Kind != CAS || holds == o.Input.From
}

func failedExpecting(o *Operation, v Value) bool {
	return o.Kind == CAS && !o.Open && !o.Output.OK && o.Input.From == v
}
