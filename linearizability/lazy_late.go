package linearizability

// Many tests give a timeout a return after all calls, and a history of events has no other way to
// record one. No operation has to follow such a late return. It differs from a pending operation
// only in that it must take effect, with its recorded output.
//
// So the lazy search takes it for pending. That only allows more orders, so a failure still proves
// a violation. If the search finds an order, the late operations that it has not used go to the
// end. If one is impossible there, the search begins again, and takes that one for completed.

// lateFactor tells a timeout from one of the last ordinary operations, which also return after all
// calls. A timeout has taken longer than each operation that returned in time, or lateFactor times
// as long as their mean. A wrong guess costs only time.
const lateFactor = 8

// findOptional marks the candidates that are pending, or have a late return.
func (l *lazySearch) findOptional() []bool {
	optional := make([]bool, len(l.candidates))
	if len(l.candidates) == 0 {
		return optional
	}
	lastCall := l.candidates[len(l.candidates)-1].operation.Call
	isLast := func(c candidate) bool { return c.until >= lastCall && !l.awaited[c.operation] }
	duration := func(c candidate) float64 { return float64(c.until) - float64(c.operation.Call) }
	var timely, sum, longest float64
	for _, c := range l.candidates {
		if !isLast(c) {
			timely, sum, longest = timely+1, sum+duration(c), max(longest, duration(c))
		}
	}
	for i, c := range l.candidates {
		isSlow := timely > 0 && duration(c) > min(longest, lateFactor*sum/timely)
		optional[i] = c.operation.Open || isLast(c) && isSlow
	}
	return optional
}

// appendLate appends the late operations that a complete order has not used. It returns false if
// one is impossible there. The search takes that one for completed from then on.
func (l *lazySearch) appendLate(path *lazyPath) bool {
	state, isComplete := l.furthest.state, true
	for _, i := range path.unused {
		o := l.candidates[i].operation
		if o.Open {
			continue
		}
		var next any
		if l.holds(func() (possible bool) { possible, next = l.ask(state, i); return possible }) {
			state, path.ordered = &knownState{value: next}, append(path.ordered, o)
		} else {
			l.optional[i], isComplete = false, false
		}
	}
	return isComplete
}
