package linearizability

import "slices"

// This file is the quick search, the first search for a model that the caller supplies. Most
// histories are linearizable, in an order that is close to the order of their returns. The lazy
// search (lazy.go) tries each running operation in each new state, because it must be able to prove
// a violation. The quick search only looks for an order. Its failure proves nothing.
//
// At each step it tries the operation that returns first. If the model rejects that operation,
// there are two explanations. The operation may have read an earlier state within its interval, and
// the search then places it at that state. Or another running operation must change the state
// first. The search backtracks only to steps that have changed the state, and gives up once it
// takes many steps for little progress. A "timeout" in this file is an operation whose outcome its
// client never learned (quickSearch.isTimeout).

const (
	// The search may take quickStepsEach steps for each operation of its longest order, and
	// quickStepsMin more.
	quickStepsEach, quickStepsMin = 8, 200
	// quickReach is how many steps the search can look back or backtrack. It forgets older states.
	quickReach = 256
	// quickTimeouts is how many of the most recently called timeouts the search tries, to see whether
	// one of them makes a rejected operation possible.
	quickTimeouts = 4
)

// turn is one operation of the quick search's order, with the data needed to undo it.
type turn struct {
	// state is the model's state before the turn.
	state any
	// taken is the index of the candidate that this turn adds to the order. That candidate takes
	// effect in the state of path[at]. The index at is normally this turn's own, but is lower if the
	// candidate reads an earlier state.
	taken, at int32
	// called is the number of candidates that had been called before the turn.
	called int32
	// tried counts the alternatives that were tried from the state.
	tried int32
	// isBlocked is set if the operation that returns first is impossible in this state, and cannot be
	// placed at an earlier one either.
	isBlocked bool
}

// quickSearch is the quick search of one partition: the operations on one key.
type quickSearch struct {
	searcher
	// candidates has the operations to be ordered, sorted by call.
	candidates []candidate
	// after maps an operation to the operations of its client that returned at the time of its call,
	// and so must precede it.
	after map[*Operation][]*Operation
	// isTimeout is set for each pending candidate. It is also set for one that returns after all calls
	// and looks like a timeout (lazy_late.go).
	isTimeout []bool
	// path is the order so far.
	path []turn
	// forgotten counts the first turns of the path, whose states are gone.
	forgotten int
	// running and timeouts have the candidates that have been called and not taken. timeouts has those
	// with isTimeout, sorted by call. running has the others, sorted by end.
	running, timeouts []int32
	// dead has the dead ends: the states from which the search has backtracked. Its key is the hash of
	// the set of taken candidates, and takenHash is that hash for the current path.
	dead      map[uint64][]any
	takenHash uint64
	// deadStates counts the states in dead.
	deadStates int
}

// searchQuickly runs the quick search. It returns Linearizable with an order, or else the zero
// outcome.
func searchQuickly(
	ended func() StopReason, spec *specification, candidates []candidate, bounds limits,
) outcome {
	defer func() { _ = recover() }() // Give up if Step panics, and let the other searches decide.
	q := &quickSearch{
		searcher:   searcher{spec: spec, ended: ended, limits: bounds, stop: StopNone},
		candidates: candidates, after: spec.ties.predecessors(candidates),
		path: make([]turn, 0, len(candidates)),
	}
	q.isTimeout = findTimeouts(candidates, awaitedIn(q.after))
	state, found := q.run()
	if !found {
		return outcome{}
	}
	ordered, found := q.complete(state)
	if !found {
		return outcome{}
	}
	return outcome{verdict: Linearizable, stop: StopNone, steps: q.steps, ordered: ordered}
}

// run looks for an order of all operations, except that it may leave out timeouts. It leaves the
// order in q.path, and returns the state after it.
func (q *quickSearch) run() (state any, found bool) {
	current, longest := turn{state: q.spec.machine.start()}, 0
	for !q.stopped() && q.steps <= quickStepsMin+quickStepsEach*uint64(longest) {
		if q.addCalls(&current); len(q.running) == 0 {
			return current.state, true
		}
		next, possible := q.advance(&current)
		if !possible {
			if current, possible = q.turnBack(current); !possible {
				break
			}
			continue
		}
		q.take(current)
		if len(q.path) > longest {
			longest = len(q.path)
			q.memory = q.stateBytes(current.state, next, q.operation(current.taken)) *
				uint64(min(longest, quickReach)+q.deadStates)
			if longest > quickReach {
				q.path[q.forgotten].state = nil
				q.forgotten++
			}
		}
		// If the operation that returns first was impossible and the state is unchanged, it is still
		// impossible. The next turn then skips that alternative.
		isBlocked := current.isBlocked && q.isUnchanged(current.state, next)
		if current = (turn{state: next, called: current.called, isBlocked: isBlocked}); isBlocked {
			current.tried = 1
		}
	}
	return nil, false
}

func (q *quickSearch) operation(i int32) *Operation { return q.candidates[i].operation }

// addCalls adds the operations that are called no later than the next return.
func (q *quickSearch) addCalls(t *turn) {
	for ; int(t.called) < len(q.candidates); t.called++ {
		if len(q.running) > 0 && q.operation(t.called).Call > q.candidates[q.running[0]].until {
			return
		}
		q.add(t.called)
	}
}

func (q *quickSearch) add(i int32) {
	if q.isTimeout[i] {
		at, _ := slices.BinarySearch(q.timeouts, i)
		q.timeouts = slices.Insert(q.timeouts, at, i)
		return
	}
	end, at := q.candidates[i].until, len(q.running)
	for ; at > 0; at-- {
		other := q.running[at-1]
		if until := q.candidates[other].until; until < end || until == end && other < i {
			break
		}
	}
	q.running = slices.Insert(q.running, at, i)
}

func (q *quickSearch) take(t turn) {
	list := &q.running
	if q.isTimeout[t.taken] {
		list = &q.timeouts
	}
	at := slices.Index(*list, t.taken)
	*list = slices.Delete(*list, at, at+1)
	q.path, q.takenHash = append(q.path, t), q.takenHash+hashOfCandidate(t.taken)
}

// turnBack backtracks. It undoes turns from the end of the path, up to and including the last one
// that has changed the state, and returns that turn. It records the states that it leaves as dead
// ends.
func (q *quickSearch) turnBack(current turn) (earlier turn, found bool) {
	if q.dead == nil || q.deadStates > quickReach { // Forget old dead ends, to bound the memory.
		q.dead, q.deadStates = map[uint64][]any{}, 0
	}
	for len(q.path) > q.forgotten {
		q.dead[q.takenHash] = append(q.dead[q.takenHash], current.state)
		q.deadStates++
		earlier, q.path = q.path[len(q.path)-1], q.path[:len(q.path)-1]
		isLater := func(i int32) bool { return i >= earlier.called }
		q.running = slices.DeleteFunc(q.running, isLater)
		q.timeouts = slices.DeleteFunc(q.timeouts, isLater)
		q.add(earlier.taken)
		q.takenHash -= hashOfCandidate(earlier.taken)
		if !q.isUnchanged(earlier.state, current.state) {
			return earlier, true
		}
		current = earlier
	}
	return turn{}, false
}

// advance finds the next untried candidate that is possible in the turn's state, records it in the
// turn, and returns the resulting state. It tries the running operations in the order of their
// returns, and then the newest timeouts. If the model rejects the first of them, advance tries to
// place it at an earlier state (lookBack).
func (q *quickSearch) advance(t *turn) (next any, possible bool) {
	here, running := int32(len(q.path)), int32(len(q.running))
	for ways := running + int32(min(len(q.timeouts), quickTimeouts)); t.tried < ways; {
		way := t.tried
		t.tried++
		t.at = here
		if way < running {
			t.taken = q.running[way]
		} else {
			t.taken = q.timeouts[int32(len(q.timeouts))-1-(way-running)]
		}
		if q.mustWait(t.taken) {
			continue
		}
		possible, next = q.ask(t.state, t.taken)
		switch {
		case way == 0 && !possible:
			next = t.state
			t.at, possible = q.lookBack(t.taken)
			t.isBlocked = !possible
		case way >= running && possible:
			possible = q.enablesAnother(t.state, next)
		}
		if possible && !q.isDead(t.taken, next) {
			return next, true
		}
	}
	return nil, false
}

// enablesAnother reports whether the operation that returns first is possible in the state to, but
// not in the state from. Without that test, the search would take each timeout that it meets at a
// dead end.
func (q *quickSearch) enablesAnother(from, to any) bool {
	possibleAfter, _ := q.ask(to, q.running[0])
	if !possibleAfter {
		return false
	}
	possibleBefore, _ := q.ask(from, q.running[0])
	return !possibleBefore
}

// lookBack returns the latest earlier turn at which candidate i could have taken effect as a read.
// The candidate must have been called by then, be possible in that turn's state, and leave that
// state unchanged.
func (q *quickSearch) lookBack(i int32) (at int32, found bool) {
	predecessors := q.after[q.operation(i)]
	for at := len(q.path) - 1; at >= q.forgotten && i < q.path[at].called; at-- {
		t := &q.path[at]
		if slices.Contains(predecessors, q.operation(t.taken)) {
			break
		}
		if int(t.at) != at { // That turn has looked back itself, and kept the state.
			continue
		}
		if possible, next := q.ask(t.state, i); possible && q.isUnchanged(t.state, next) {
			return int32(at), true
		}
	}
	return 0, false
}

// mustWait reports whether an earlier operation of a candidate's client is still running.
func (q *quickSearch) mustWait(i int32) bool {
	predecessors := q.after[q.operation(i)]
	return predecessors != nil && slices.ContainsFunc(q.running, func(other int32) bool {
		return slices.Contains(predecessors, q.operation(other))
	})
}

func (q *quickSearch) isDead(taken int32, state any) bool {
	return q.dead != nil && slices.ContainsFunc(q.dead[q.takenHash+hashOfCandidate(taken)],
		func(dead any) bool { return q.isUnchanged(dead, state) })
}

// isUnchanged reports whether two states are equal. The model's Equal may ignore a part of a state,
// so that a write could be mistaken for a read. With mutable states, the final replay in complete
// catches that mistake. With immutable states there is no such replay, so isUnchanged compares
// those with ==.
func (q *quickSearch) isUnchanged(a, b any) bool {
	m := q.spec.machine
	if !m.isImmutable(a) {
		return m.same(a, b)
	}
	if set, is := a.([]any); is {
		other, _ := b.([]any)
		return slices.Equal(set, other)
	}
	return a == b
}

// ask calls the model's Step for candidate i, and counts the step. Once a limit is reached, it
// reports every step as impossible.
func (q *quickSearch) ask(state any, i int32) (possible bool, next any) {
	if q.stopped() {
		return false, nil
	}
	q.steps++
	q.hasMutable = q.hasMutable || !q.spec.machine.isImmutable(state)
	return q.spec.machine.step(state, q.operation(i))
}

// complete returns the order of the path, and adds the timeouts that must take effect but are not
// on the path. state is the model's state after the path.
func (q *quickSearch) complete(state any) (ordered []*Operation, found bool) {
	ordered = q.order()
	var late []*Operation
	for _, i := range q.timeouts {
		if o := q.operation(i); !q.spec.mayOmit(o) {
			late = append(late, o)
		}
	}
	// Many timeouts in a row can be slow to check, so first try to put each soon after its call.
	if len(late) > appendedMax {
		if all := spread(ordered, late); q.accepts(q.spec.machine.start(), all) {
			return all, true
		}
	}
	// A step that was tried and discarded may have modified a state of the path, so replay the whole
	// order.
	if q.hasMutable && q.steps > uint64(len(ordered)) {
		ordered = append(ordered, late...)
		return ordered, q.accepts(q.spec.machine.start(), ordered)
	}
	return append(ordered, late...), q.accepts(state, late)
}

// order returns the operations of the path in the order in which they take effect.
func (q *quickSearch) order() []*Operation {
	// A turn that has looked back goes before the turn whose state it has read. So turn i has the rank
	// 2i+1, and a turn that has looked back to turn i has the rank 2i.
	ranks := make([]int32, 0, len(q.path))
	ordered := make([]*Operation, 0, len(q.candidates))
	for i, t := range q.path {
		rank, at := 2*t.at, i
		if int(t.at) == i {
			rank++
		}
		for at > 0 && ranks[at-1] > rank {
			at--
		}
		ranks, ordered = slices.Insert(ranks, at, rank), slices.Insert(ordered, at, q.operation(t.taken))
	}
	return ordered
}

// accepts reports whether the model accepts the operations in this order, starting from state.
func (q *quickSearch) accepts(state any, operations []*Operation) bool {
	for _, o := range operations {
		if q.ended() != StopNone {
			return false
		}
		possible, next := q.spec.machine.step(state, o)
		if !possible {
			return false
		}
		state = next
	}
	return true
}
