package linearizability

// A witness is a subset of a history that demonstrates a violation. This file gives a long witness
// a short form, which starts from an intermediate state of the model.
//
// Suppose that each write raises a version, and that a read returns version 500 after the write of
// 501. A witness needs all 501 writes, because none of them is possible without those before. Its
// short form begins in the state with version 500, and has only the last write and the read.

const (
	// readableOperations is the length above which a witness of a caller's model gets a short form.
	readableOperations = 20
	// shortFormReach is how many operations at the end of a witness are searched for the state that a
	// stale result came from. A short form begins in that state if it can. The reach exceeds
	// readableOperations because the trimmer (machine_trim.go) later drops the reads among them.
	shortFormReach = 5 * readableOperations
)

// shortForm is the end of a witness, with the state in which it begins.
type shortForm struct {
	// start is the state to which a valid order of the earlier operations leads.
	start any
	// operations cannot be linearized from that state. The slice is nil if there is no short form.
	operations []*Operation
}

// shortForm returns the short form of the witness, which consists of t.order, a valid order, and
// t.failing, the operation that is impossible after it. The short form begins in the last state
// that allowed the failing operation, if at most readableOperations then remain after trimming.
// Otherwise it begins with the last operation that had returned before the failing one's call.
func (t *trimmer) shortForm() shortForm {
	m := t.spec.machine
	var allowing, preceding orderPoint
	state := m.start()
	for i, o := range t.order {
		if len(t.order)-i <= shortFormReach {
			if allows, _ := m.step(state, t.failing); allows {
				allowing = orderPoint{i, state}
			}
		}
		if endOf(o) < t.failing.Call {
			preceding = orderPoint{i, state}
		}
		if t.isPinned(o) { // The short form must have it.
			break
		}
		possible, next := m.step(state, o)
		if !possible || t.ended() != StopNone {
			return shortForm{}
		}
		state = next
	}
	short := t.beginAt(allowing.index, allowing.state)
	if short.operations == nil || len(short.operations) > readableOperations {
		return t.beginAt(preceding.index, preceding.state)
	}
	return short
}

// beginAt replaces the order before an index by the state to which it leads, and drops the
// remaining operations that the violation does not need. It returns the zero value if index is 0,
// or if the rest is not shown to be a violation.
func (t *trimmer) beginAt(index int, state any) shortForm {
	if index == 0 {
		return shortForm{}
	}
	s := *t.shrinker
	s.spec = t.spec.startingIn(state)
	rest := s.newTrimmer(t.order[index:], t.failing)
	if rest == nil || !s.violates(rest.with(rest.order)) {
		return shortForm{}
	}
	rest.dropAll()
	return shortForm{start: state, operations: rest.with(rest.order)}
}
