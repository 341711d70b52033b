package linearizability

import (
	"slices"
	"sort"
)

// Suppose that twenty clients read at once. A caller's model does not say which operations only
// read, so Porcupine may try each of the million subsets of those reads. The lazy search branches
// only where the state changes.
//
// An operation is satisfied once it was possible in some state of its interval, and left that state
// equal. The order can have it there, and needs it nowhere else. It stays available until its
// return, because it may instead change a later state, as a write of the present value can. A
// pending operation need not happen at all, so it is satisfied from its call.
//
// A place is a state with the operations that are running. The search has two ways on from it. The
// operation that returns first may leave, if it is satisfied. Or any running operation may change
// the state, and leave.
//
// # Why a failure proves a violation
//
// Take any valid order, and follow it from its beginning. To reach its next operation, let those
// leave that had returned before that one's call. The order has them earlier, so each has left
// already or is satisfied. The next operation is then running in a place with the order's state. If
// it leaves that state equal, the search marks it as satisfied. Otherwise its change is a way on.
// So each valid order is a path of the search.
//
// The search skips a place only if it has entered another with an equal state, the same completed
// operations running, no fewer of them satisfied, and no fewer pending ones. Each path from the
// skipped place is then a path from the other, and is no longer.
//
// # What that assumes
//
// Step depends only on its arguments, and changes none of them. States that are Equal have one
// Hash, allow the same operations, and lead to Equal states. Porcupine asks for the same, but it
// compares only states that follow the same operations, so it forgives more. custom_search.go
// guards against the models that rely on that.

// slot is an operation that has been called, and has not left.
type slot struct {
	// candidate is its index.
	candidate int32
	// pending is set if its outcome is unknown.
	pending bool
	// satisfied is set if it may leave without a further step.
	satisfied bool
	// inert is set once it is known that it cannot change the place's state.
	inert bool
	// changes is set once it is known that it can.
	changes bool
}

// place is a node of the lazy search.
type place struct {
	// before is the place from which the search has come, or nil.
	before *place
	// alike is the previous place with the same key in lazySearch.entered, or nil.
	alike *place
	// state is the model's.
	state any
	// running is sorted by the operations' ends, and then by their calls.
	running []slot
	// changedBy is the candidate that has changed the state of the place before, or -1.
	changedBy int32
	// called is the number of candidates that have been called.
	called int32
	// tried counts the ways on that were tried: first that each slot leaves, then its change.
	tried int
	// leftHash is a hash of the set of completed operations that have left.
	leftHash uint64
	// stateHash is the model's hash of the state, or 0 if it has none.
	stateHash uint64
}

// These estimate the memory of a place with its entry in the map, and of each of its slots.
const (
	placeBytes = 176
	slotBytes  = 8
)

// lazySearch is one run of the lazy search.
type lazySearch struct {
	*searcher
	// candidates are sorted by call, and moves has the same order.
	candidates []candidate
	moves      []move
	// entered has the last place that was entered with each key.
	entered map[uint64]*place
	// furthest is the place whose next return is the latest, or the one that completes an order.
	furthest *place
}

// run searches depth first.
func (l *lazySearch) run() Verdict {
	at := &place{changedBy: -1}
	l.setState(at, l.spec.machine.start())
	l.entered, l.furthest = make(map[uint64]*place, len(l.candidates)), at
	l.enter(at)
	for {
		switch {
		case at != nil && at.due() < 0:
			l.furthest = at
			return Linearizable
		case l.stopped(): // A StepContext that is cancelled rejects every step, so this comes first.
			return Undecided
		case at == nil:
			return Violation
		case l.nextReturn(at) > l.nextReturn(l.furthest):
			l.furthest = at
		}
		if next := l.successor(at); next == nil {
			at = at.before
		} else if l.enter(next) {
			at = next
		}
	}
}

// due returns the index of the completed operation that returns first, or -1 if none is left.
func (p *place) due() int {
	return slices.IndexFunc(p.running, func(s slot) bool { return !s.pending })
}

func (l *lazySearch) operation(s slot) *Operation { return l.candidates[s.candidate].operation }

func (l *lazySearch) end(s slot) int64 { return l.candidates[s.candidate].until }

func (l *lazySearch) nextReturn(p *place) int64 { return l.end(p.running[p.due()]) }

func (l *lazySearch) setState(p *place, state any) {
	m := l.spec.machine
	p.state = state
	if m.hash != nil {
		p.stateHash = m.hash(state)
	}
	if m.bytes != nil {
		l.memory += m.bytes(state)
	}
	for i := range p.running {
		p.running[i].inert, p.running[i].changes = false, false
	}
}

// successor returns the next way on from a place, or nil. It puts each change off as long as it
// can.
func (l *lazySearch) successor(p *place) *place {
	n, due := len(p.running), p.due()
	for p.tried < n {
		i := p.tried
		p.tried++
		if p.running[i].satisfied && (i == due || l.holdsUpItsClient(p, p.running[i])) {
			return p.without(i)
		}
	}
	for p.tried < 2*n {
		i := p.tried - n
		p.tried++
		if p.running[i].inert {
			continue
		}
		if state, changes := l.try(p, &p.running[i]); changes {
			next := p.without(i)
			next.changedBy = p.running[i].candidate
			l.setState(next, state)
			return next
		}
	}
	return nil
}

// without returns the place after one operation has left.
func (p *place) without(i int) *place {
	next := &place{
		before: p, state: p.state, changedBy: -1, called: p.called, leftHash: p.leftHash,
		stateHash: p.stateHash, running: slices.Delete(slices.Clone(p.running), i, i+1),
	}
	if gone := p.running[i]; !gone.pending {
		next.leftHash += hashOfCandidate(gone.candidate)
	}
	return next
}

// precedes reports whether a is an earlier operation of b's client, although their times touch.
func (l *lazySearch) precedes(a, b slot) bool {
	return slices.Contains(l.moves[b.candidate].after, l.operation(a))
}

// holdsUpItsClient reports whether a running operation waits for this one to leave.
func (l *lazySearch) holdsUpItsClient(p *place, s slot) bool {
	return l.spec.ties != nil && l.end(s) == l.nextReturn(p) &&
		slices.ContainsFunc(p.running, func(other slot) bool { return l.precedes(s, other) })
}

// try asks the model about an operation, unless an earlier one of its client is still running.
func (l *lazySearch) try(p *place, s *slot) (state any, changes bool) {
	mustWait := l.moves[s.candidate].after != nil &&
		slices.ContainsFunc(p.running, func(other slot) bool { return l.precedes(other, *s) })
	if mustWait || l.stopped() {
		return nil, false
	}
	l.steps++
	possible, state := l.spec.machine.step(p.state, l.operation(*s))
	changes = possible && !l.spec.machine.same(state, p.state)
	s.changes, s.inert, s.satisfied = changes, !changes, s.satisfied || possible && !changes
	return state, changes
}

// enter completes a new place, and reports whether it can lead anywhere that no other does.
func (l *lazySearch) enter(p *place) bool {
	l.addCalls(p)
	key := p.leftHash ^ p.stateHash
	p.alike = l.entered[key]
	for earlier := p.alike; earlier != nil; earlier = earlier.alike {
		if l.stopped() || l.covers(earlier, p) {
			return false
		}
		l.countCollision()
	}
	l.entered[key] = p
	l.memory += placeBytes + slotBytes*uint64(cap(p.running))
	for i, s := range p.running {
		if !s.satisfied && !s.inert && !s.changes {
			l.try(p, &p.running[i])
		}
	}
	return true
}

// addCalls adds the operations that are called before the next return.
func (l *lazySearch) addCalls(p *place) {
	for ; int(p.called) < len(l.candidates); p.called++ {
		c := l.candidates[p.called]
		if len(p.running) > 0 && c.operation.Call > l.end(p.running[0]) {
			return
		}
		i := sort.Search(len(p.running), func(i int) bool { return l.end(p.running[i]) > c.until })
		added := slot{candidate: p.called, pending: c.operation.Open, satisfied: c.operation.Open}
		p.running = slices.Insert(p.running, i, added)
	}
}

// covers reports whether each path from b is also one from a.
func (l *lazySearch) covers(a, b *place) bool {
	rest := b.running
	for _, s := range a.running {
		if len(rest) > 0 && rest[0].candidate == s.candidate && (s.satisfied || !rest[0].satisfied) {
			rest = rest[1:]
		} else if !s.pending {
			return false
		}
	}
	return len(rest) == 0 && a.called == b.called && l.spec.machine.same(a.state, b.state)
}

// furthestOrder returns the order that leads to the furthest place. An operation stands where it
// has changed the state. A completed one that has not stands where it was first satisfied.
func (l *lazySearch) furthestOrder() (result []*Operation) {
	var path []*place
	placed := make([]bool, len(l.candidates))
	for p := l.furthest; p != nil; p = p.before {
		path = append(path, p)
		if p.changedBy >= 0 {
			placed[p.changedBy] = true
		}
	}
	for _, p := range slices.Backward(path) {
		if p.changedBy >= 0 {
			result = append(result, l.candidates[p.changedBy].operation)
		}
		for _, s := range p.running {
			if s.satisfied && !s.pending && !placed[s.candidate] {
				result, placed[s.candidate] = append(result, l.operation(s)), true
			}
		}
	}
	return result
}
