package linearizability

import (
	"cmp"
	"reflect"
	"slices"
)

// Suppose that Step returns append(state, x). Two successors of one state may then share their last
// element, so the second step changes the state that the first has returned. A search that has
// stored that state goes wrong, and its failure proves nothing.
//
// So the checker repeats some branchings of a failed search before it reports a violation. It walks
// along the longest order, takes each operation that could come next, and looks whether a later
// step changes the result of an earlier one, or their common argument.

const (
	// probesSpread bounds the branchings that are repeated along the order. The last probesLast,
	// where the search has failed, are all repeated too.
	probesSpread, probesLast = 128, 32
	// rivalsMax bounds the operations of one branching.
	rivalsMax = 8
	// printedValues bounds the parts of a state in which a change shows.
	printedValues = 2048
)

// changesState returns an operation near which Step changes a state that a search stores, or nil.
func (o outcome) changesState(
	ended func() StopReason, m *machine, candidates []candidate,
) *Operation {
	if !o.hasMutable {
		return nil
	}
	m = m.forgiving()
	ordered := o.deepest.effective()
	state := m.start()
	p := probe{ended: ended, machine: m, hasher: hasher{shared: map[uintptr]bool{}}}
	p.noteShared(reflect.Indirect(reflect.ValueOf(state)), valueDepth)
	var waiting []candidate
	byEnd := func(a, b candidate) int { return cmp.Compare(a.until, b.until) }
	for i := 0; ended() == StopNone; i++ {
		for len(candidates) > 0 &&
			(len(waiting) == 0 || candidates[0].operation.Call <= waiting[0].until) {
			at, _ := slices.BinarySearchFunc(waiting, candidates[0], byEnd)
			waiting, candidates = slices.Insert(waiting, at, candidates[0]), candidates[1:]
		}
		isDue := i%(len(ordered)/probesSpread+1) == 0 || len(ordered)-i <= probesLast
		if isDue && len(waiting) > 1 && !m.isImmutable(state) {
			if by := p.branch(state, waiting[:min(len(waiting), rivalsMax)]); by != nil {
				return by
			}
		}
		possible := i < len(ordered) && ended() == StopNone
		if possible {
			possible, state = m.step(state, ordered[i])
		}
		if !possible {
			break
		}
		waiting = slices.DeleteFunc(waiting, func(c candidate) bool { return c.operation == ordered[i] })
	}
	return nil
}

// probe watches the states of a caller's model.
type probe struct {
	ended   func() StopReason
	machine *machine
	hasher  hasher
}

// noteShared keeps the hash from following the pointers in the initial state. One of them may lead
// to a logger or a counter, whose changes are no concern of the search.
func (p *probe) noteShared(v reflect.Value, depth int) {
	if v.Kind() == reflect.Pointer {
		p.hasher.shared[v.Pointer()] = true
	} else if v.IsValid() && depth > 0 && contentOf(v.Type()) == withPointers {
		eachPart(v, func(part reflect.Value) { p.noteShared(part, depth-1) })
	}
}

func (p *probe) print(state any) uint64 {
	return p.hasher.within(reflect.ValueOf(state), valueDepth, printedValues)
}

// branch takes each operation from one state. It returns one whose result a later step has changed,
// or the first if the steps have changed that state itself, or nil.
func (p *probe) branch(state any, rivals []candidate) *Operation {
	type result struct {
		of    *Operation
		state any
		print uint64
	}
	var results []result
	before := p.print(state)
	for i, c := range rivals {
		if p.ended() != StopNone {
			return nil
		}
		possible, next := p.machine.step(state, c.operation)
		if possible && i < len(rivals)-1 && !p.machine.same(state, next) {
			results = append(results, result{c.operation, next, p.print(next)})
		}
	}
	for _, r := range results {
		if p.print(r.state) != r.print {
			return r.of
		}
	}
	if p.print(state) != before {
		return rivals[0].operation
	}
	return nil
}
