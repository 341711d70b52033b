package linearizability

import (
	"slices"
	"sort"
)

// This file checks a history in which the interval of one operation is wider than it was recorded.
// conflict.go chooses the operation and the new end.

// widening is a tail up to the return of the failing operation, with one interval widened.
type widening struct {
	history []*Operation
	// wide is the copy of the widened operation in history.
	wide *Operation
	// spec keeps the order of that operation's client at the end that has not moved.
	spec *specification
}

// widened returns the history in which o overlaps passed. isEarlier says that the call of o moves,
// and not its return.
func (t *tail) widened(o, passed *Operation, isEarlier bool) widening {
	wide := new(*o)
	if isEarlier {
		wide.Call = passed.Return
	} else {
		wide.Return = passed.Call
	}
	end := max(t.failing.Return, wide.Return)
	called := sort.Search(len(t.operations), func(i int) bool { return t.operations[i].Call > end })
	others := filter(t.operations[:called], func(other *Operation) bool { return other != o })
	others = endsOpenAt(others, end)
	w := widening{wide: wide, spec: t.spec}
	if t.spec.ties != nil {
		// The copy may overlap the other operations of its client, so it cannot belong to that client.
		wide.Client = -1
		w.spec = t.spec.withPredecessors(t.keptTies(others, o, wide, isEarlier))
	}
	w.history = insertByCall(others, wide)
	return w
}

// keptTies returns the ties of o at the end that does not move, as predecessors that name wide in
// the place of o. others are the remaining operations of the history.
func (t *tail) keptTies(
	others []*Operation, o, wide *Operation, isEarlier bool,
) map[*Operation][]*Operation {
	kept := map[*Operation][]*Operation{}
	original := recorded(withoutSilent(insertByCall(others, o)))
	for later, earlier := range t.spec.ties.predecessors(original) {
		switch {
		case isEarlier && slices.Contains(earlier, o):
			kept[later] = of(wide)
		case !isEarlier && later == o:
			kept[wide] = earlier
		}
	}
	return kept
}

// insertByCall returns a new list with the operations, which are sorted by call, and o.
func insertByCall(operations []*Operation, o *Operation) []*Operation {
	at, _ := slices.BinarySearchFunc(operations, o, byCall)
	return slices.Concat(operations[:at], of(o), operations[at:])
}

// withPredecessors returns a specification whose orders also place each key of extra after its
// values. It has no direct method if there is such a key, because those methods know only times.
func (s *specification) withPredecessors(extra map[*Operation][]*Operation) *specification {
	if len(extra) == 0 {
		return s
	}
	ordered := *s
	ordered.ties = &clientOrder{ranks: s.ties.ranks, timeouts: s.ties.timeouts, extra: extra}
	ordered.long = nil
	return &ordered
}

// verdictWith decides the history up to the return of the failing operation, if o overlaps passed.
// isEarlier is as for [tail.widened].
func (t *tail) verdictWith(o, passed *Operation, isEarlier bool) Verdict {
	if !t.goesOn() {
		return Undecided
	}
	w := t.widened(o, passed, isEarlier)
	defer t.use(w.spec)()
	verdict, _ := t.ask(w.history)
	return verdict
}

// orderOf returns a valid order of a widened history, or nil if the steps run out.
func (t *tail) orderOf(w widening) []*Operation {
	defer t.use(w.spec)()
	if _, order := t.ask(w.history); order != nil {
		return order()
	}
	if found := t.search(reduce(t.spec, w.history)); found.verdict == Linearizable {
		return found.deepest.effective()
	}
	return nil
}

// use replaces the specification of the searches, and returns a function that puts it back.
func (s *shrinker) use(spec *specification) (restore func()) {
	before := s.spec
	s.spec = spec
	return func() { s.spec = before }
}
