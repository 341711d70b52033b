package linearizability

import "slices"

// This file merges the linearizations of single keys into one. Two operations of a client are tied
// if one returns at the timestamp at which the next is called (see client_order.go).
//
// Each key has passed with an order of its own. The history passes if those orders fit into one
// that also keeps the order of each client's tied operations. They usually do, and merging them is
// far cheaper than searching all keys as one object.
//
// The orders were chosen independently, so two of them can close a cycle by chance. Suppose that
// the order of key x has a before b, and that of key y has c before d. One client's tie puts b
// before c, and another client's tie puts d before a. The merge then lets b overtake a, or d
// overtake c, if the model allows that. If neither works it gives up, which proves nothing.

const (
	// mergeStepsEach bounds the merge, in steps for each operation.
	mergeStepsEach = 32
	// companionsMax is how many of the operations that follow an overtaking operation may move along
	// with it. For example, a write may have to take its reads along.
	companionsMax = 8
)

// keyOrder is the order of one key during a merge.
type keyOrder struct {
	// operations is the order. It is a copy, which the merge may change from the index next on.
	operations []*Operation
	// next is the index of the first operation that is not yet in the merged order.
	next int
	// state is the model's state after operations[:stepped]. It is nil while stepped is 0.
	state any
	// stepped counts the operations that have been applied to state. It is at most next.
	stepped int
	// keepsEnd is set if the order leaves out pending operations that must take effect after it. The
	// search has checked them in the order's final state, so the merge must not change that state.
	keepsEnd bool
	// isChanged is set once an operation has overtaken another.
	isChanged bool
}

// merger merges the orders of the keys.
type merger struct {
	// ended reports whether the time is up.
	ended func() StopReason
	// machine is the model of one key.
	machine *machine
	// keys has the order of each key.
	keys map[string]*keyOrder
	// after maps each tied operation to the earlier operations of its client, which it must come
	// after.
	after map[*Operation][]*Operation
	// taken has the operations of the merged order.
	taken map[*Operation]bool
	// waiting has the operations for which takePredecessors is in progress. It detects cycles.
	waiting map[*Operation]bool
	// stepsLeft bounds the work on cycles.
	stepsLeft int
}

// mergesOrders tries to merge the linearizations of all keys into one that keeps the ties, and
// reports whether it has succeeded. Each key must have passed. mergesOrders handles only models
// that are plain state machines (machine.go), and returns false for others.
func (r *Report) mergesOrders(ended func() StopReason) bool {
	if r.spec.machine == nil {
		return false
	}
	m := &merger{
		ended: ended, machine: r.spec.machine.forgiving(), keys: map[string]*keyOrder{},
		taken: make(map[*Operation]bool, r.Operations), waiting: map[*Operation]bool{},
		stepsLeft: mergeStepsEach * r.Operations,
	}
	var all []*Operation
	for _, p := range r.Partitions {
		if p.prefix == nil && p.Searched > 0 { // The key passed without a search, so it has no order.
			return false
		}
		m.keys[p.Key] = &keyOrder{
			operations: slices.Clone(p.prefix),
			keepsEnd:   r.spec.requiresPending && len(p.prefix) < p.Searched,
		}
		all = append(all, p.prefix...)
	}
	m.after = r.spec.ties.predecessors(recorded(all))
	// Each operation that must precede an operation o was called before o's end. So taking the
	// operations by their ends keeps the order of real time.
	slices.SortStableFunc(all, byReturn)
	for _, o := range all {
		if !m.take(o) {
			return false
		}
	}
	return !slices.ContainsFunc(r.Partitions, func(p PartitionReport) bool {
		k := m.keys[p.Key]
		return k.isChanged && !m.accepts(k.operations)
	})
}

// take adds an operation to the merged order, after all that must precede it. It returns false if a
// cycle prevents that.
func (m *merger) take(o *Operation) bool {
	k := m.keys[o.Key]
	for !m.taken[o] {
		first := k.operations[k.next]
		if m.takePredecessors(first) {
			if k.next < len(k.operations) && k.operations[k.next] == first { // Nothing has overtaken it.
				m.taken[first] = true
				k.next++
			}
		} else if first == o || m.taken[o] || !m.overtake(k, o) {
			return m.taken[o]
		}
	}
	return true
}

// takePredecessors adds to the merged order the operations that o must follow because of a tie. It
// reports false if one of them must itself wait for o, which is a cycle, or if the budget is used
// up.
func (m *merger) takePredecessors(o *Operation) bool {
	if len(m.after[o]) == 0 {
		return true
	}
	m.stepsLeft--
	if m.waiting[o] || m.stepsLeft < 0 {
		return false
	}
	m.waiting[o] = true
	defer delete(m.waiting, o)
	return !slices.ContainsFunc(m.after[o], func(earlier *Operation) bool { return !m.take(earlier) })
}

// overtake tries to move o ahead of all operations of its key that are not yet merged, and reports
// whether it succeeded. Some of its neighbours may move with it.
func (m *merger) overtake(k *keyOrder, o *Operation) bool {
	if k.stepped == 0 {
		k.state = m.machine.start()
	}
	for ; k.stepped < k.next; k.stepped++ {
		_, k.state = m.machine.step(k.state, k.operations[k.stepped])
	}
	rest := k.operations[k.next:]
	at := slices.Index(rest, o)
	for end := at + 1; end <= min(at+1+companionsMax, len(rest)); end++ {
		for start := at; start > 0 && m.stepsLeft > 0; start-- {
			m.stepsLeft--
			moved := slices.Concat(rest[start:end], rest[:start])
			if m.mayPrecede(rest[start:end], rest[:start]) && m.mayReplace(k, moved) {
				copy(rest, moved)
				k.isChanged = true
				return true
			}
		}
	}
	return false
}

// mayPrecede reports whether real time and the ties allow every operation in front to precede every
// operation in back.
func (m *merger) mayPrecede(front, back []*Operation) bool {
	return !slices.ContainsFunc(front, func(o *Operation) bool {
		return slices.ContainsFunc(back, func(other *Operation) bool {
			return endOf(other) < o.Call || slices.Contains(m.after[o], other)
		})
	})
}

// mayReplace tests a change to the unmerged rest of a key's order. The slice beginning is a
// permutation of the first operations of that rest. mayReplace reports whether the model accepts
// the rest with that permutation. It steps through the old and the new order side by side, until
// they reach the same state after the replaced part.
func (m *merger) mayReplace(k *keyOrder, beginning []*Operation) bool {
	state, old := k.state, k.state
	for i, o := range k.operations[k.next:] {
		if i >= len(beginning) && m.machine.same(state, old) {
			break
		}
		instead := o
		if i < len(beginning) {
			instead = beginning[i]
		}
		var possible bool
		m.stepsLeft--
		if possible, state = m.machine.step(state, instead); !possible || m.ended() != StopNone {
			return false
		}
		_, old = m.machine.step(old, o)
	}
	return !k.keepsEnd || m.machine.same(state, old)
}

// accepts replays a whole order from the initial state, and reports whether the model accepts it.
// mayReplace alone is no proof for a model that the caller supplies: its Step may modify a state in
// place, and its Equal may ignore a part of the state.
func (m *merger) accepts(order []*Operation) bool {
	state, possible := m.machine.start(), true
	for i := 0; i < len(order) && possible; i++ {
		possible, state = m.machine.step(state, order[i])
		possible = possible && m.ended() == StopNone
	}
	return possible
}
