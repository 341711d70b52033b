package linearizability

import (
	"cmp"
	"maps"
	"slices"
	"sync/atomic"

	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// Intervals are closed, so two operations overlap if one returns at the time at which the other is
// called. That is right for operations of different clients. But a single client calls its next
// operation only after its previous one has returned, even if a coarse clock gives both events the
// same time. For example, this read must see the write:
//
//	client 0: write 1 [0, 5]
//	client 0: read    [5, 9]
//
// Two such operations are called tied. The checker could separate them by making up finer
// timestamps. But that fails if a second client has a tie at the same time. Any such timestamps
// would then also order an operation of one client before an operation of the other, which the
// history does not justify. So the search for a linearization takes ties as an additional
// constraint. The direct methods, which decide without a search and know only intervals, check one
// client's ties at a time.

// clientOrder is the order of the tied operations of a history.
type clientOrder struct {
	// ranks has a number for each tied operation. Of two operations of one client, the one with the
	// lower rank came first. Equal ranks mean that the order is unknown.
	ranks map[identity]int
	// timeouts has the tied operations that their client stopped waiting for. Such an operation must
	// follow the client's operation that returned at the time of its call. But it overlaps the
	// client's later operations, so it has no rank.
	timeouts map[identity]bool
	// extra has predecessors that neither the times nor the ranks express. Only a search obeys them.
	extra map[*Operation][]*Operation
	// partial is set if the simultaneous ties of several clients could not be checked together, for
	// example because the search reached a limit.
	partial atomic.Bool
}

// clientOrderOf finds the order of the history's tied operations. It returns nil if there are none.
func clientOrderOf(h *History) *clientOrder {
	if !mayHaveTies(h.Operations) {
		return nil
	}
	byClient := map[int][]*Operation{}
	for _, o := range lists.Pointers(h.Operations) {
		byClient[o.Client] = append(byClient[o.Client], o)
	}
	c := &clientOrder{ranks: map[identity]int{}, timeouts: map[identity]bool{}}
	lastCall := int64(never)
	if h.Model == customModel { // Only with a caller's model may a client go on after a timeout.
		lastCall = slices.MaxFunc(lists.Pointers(h.Operations), byInterval).Call
	}
	for _, operations := range byClient {
		others, timeouts := splitTimeouts(operations, lastCall)
		if c.rank(others) {
			c.noteTimeouts(others, timeouts)
		}
	}
	if len(c.ranks)+len(c.timeouts) == 0 {
		return nil
	}
	return c
}

// mayHaveTies is a quick test that rules out ties in most histories.
func mayHaveTies(operations []Operation) bool {
	lastEnd := map[int]int64{}
	for i := range operations {
		o := &operations[i]
		if end, seen := lastEnd[o.Client]; seen && o.Call <= end {
			return true
		}
		lastEnd[o.Client] = endOf(o)
	}
	return false
}

func byInterval(a, b *Operation) int { return cmp.Or(cmp.Compare(a.Call, b.Call), byReturn(a, b)) }

// orderWithinClient returns a function that compares two operations of one client. As a side
// effect, it reorders the slice.
//
// Times cannot order several operations that all begin and end at the same instant. The returned
// function orders those by id if the client's ids rise with time, or by line in the file if its
// lines rise with time. If both rise but disagree, or neither rises, those operations compare as
// equal.
func orderWithinClient(operations []*Operation) func(a, b *Operation) int {
	byID := func(a, b *Operation) int { return cmp.Compare(a.ID, b.ID) }
	byLine := func(a, b *Operation) int { return cmp.Compare(a.Line, b.Line) }
	slices.SortFunc(operations, func(a, b *Operation) int {
		return cmp.Or(byLine(a, b), byInterval(a, b), byID(a, b))
	})
	linesRise := slices.IsSortedFunc(operations, byInterval)
	agree := slices.IsSortedFunc(operations, byID)
	slices.SortFunc(operations, byID)
	switch idsRise := slices.IsSortedFunc(operations, byInterval); {
	case idsRise && (agree || !linesRise):
		return byID
	case linesRise && !idsRise:
		return func(a, b *Operation) int { return cmp.Or(byInterval(a, b), byLine(a, b)) }
	}
	return byInterval
}

// splitTimeouts separates the timeouts of one client from its other operations. A timeout ends
// after lastCall, and its client has called another operation without waiting for it. lastCall is
// the time of the history's last call, or the constant never if no operation may count as a
// timeout. Timeouts are set aside because [clientOrder.rank] gives up on a client whose operations
// overlap. Such overlaps also arise if several goroutines share one client number.
func splitTimeouts(operations []*Operation, lastCall int64) (others, timeouts []*Operation) {
	slices.SortStableFunc(operations, byInterval)
	for i, o := range operations {
		sharesCall := i > 0 && operations[i-1].Call == o.Call && endOf(operations[i-1]) > o.Call
		if endOf(o) > lastCall && (i+1 < len(operations) || sharesCall) {
			timeouts = append(timeouts, o)
		} else {
			others = append(others, o)
		}
	}
	return others, timeouts
}

// noteTimeouts records the timeouts of one client that were called at the return of another of its
// operations. others must be sorted, and must not overlap.
func (c *clientOrder) noteTimeouts(others, timeouts []*Operation) {
	for _, o := range timeouts {
		byEnd := func(other *Operation, call int64) int { return cmp.Compare(endOf(other), call) }
		if _, isTied := slices.BinarySearchFunc(others, o.Call, byEnd); isTied {
			c.timeouts[identityOf(o)] = true
		}
	}
}

// rank ranks the tied operations of one client. It returns false, and ranks none, if the client has
// several operations at a time.
func (c *clientOrder) rank(operations []*Operation) bool {
	order := orderWithinClient(operations)
	slices.SortFunc(operations, order)
	ranks, rank := map[identity]int{}, 0
	for i := 1; i < len(operations); i++ {
		a, b := operations[i-1], operations[i]
		if b.Call < endOf(a) {
			return false
		}
		before := rank
		if order(a, b) < 0 {
			rank++
		}
		if b.Call == endOf(a) {
			ranks[identityOf(a)], ranks[identityOf(b)] = before, rank
		}
	}
	maps.Copy(c.ranks, ranks)
	return true
}

// chain is the operations of one client that are tied at one time. Each group precedes the next.
// A group has several operations only if their order is unknown.
type chain struct {
	time   int64
	groups [][]*Operation
}

// chains returns the chains among the given operations, sorted by time and then by client. c may be
// nil.
func (c *clientOrder) chains(operations []*Operation) (all []chain) {
	if c == nil {
		return nil
	}
	tied := filter(operations, func(o *Operation) bool {
		_, ranked := c.ranks[identityOf(o)]
		return ranked
	})
	rank := func(o *Operation) int { return c.ranks[identityOf(o)] }
	slices.SortStableFunc(tied, func(a, b *Operation) int {
		return cmp.Or(cmp.Compare(a.Client, b.Client), cmp.Compare(rank(a), rank(b)))
	})
	var last *chain // The chain that ends with the previous operation.
	for i := 1; i < len(tied); i++ {
		a, b := tied[i-1], tied[i]
		if a.Client != b.Client || a.Open || a.Return != b.Call {
			last = nil
			continue
		}
		if last == nil || last.time != b.Call {
			all = append(all, chain{b.Call, [][]*Operation{{a}}})
			last = &all[len(all)-1]
		}
		if rank(a) < rank(b) {
			last.groups = append(last.groups, nil)
		}
		last.groups[len(last.groups)-1] = append(last.groups[len(last.groups)-1], b)
	}
	all = slices.DeleteFunc(all, func(ch chain) bool { return len(ch.groups) < 2 })
	slices.SortStableFunc(all, func(a, b chain) int { return cmp.Compare(a.time, b.time) })
	return all
}

// predecessors returns, for each tied operation among the candidates of a search, the operations
// that the search must place before it. c may be nil.
func (c *clientOrder) predecessors(candidates []candidate) map[*Operation][]*Operation {
	if c == nil {
		return nil
	}
	// Ignore the ties of a candidate that may take effect after its recorded end.
	var timed []*Operation
	for _, x := range candidates {
		if x.until <= endOf(x.operation) {
			timed = append(timed, x.operation)
		}
	}
	before := map[*Operation][]*Operation{}
	for _, ch := range c.chains(filter(timed, func(o *Operation) bool { return !o.Open })) {
		for i, group := range ch.groups[1:] {
			for _, o := range group {
				before[o] = ch.groups[i]
			}
		}
	}
	c.addPending(before, timed)
	if len(c.timeouts) > 0 {
		c.addTimeouts(before, timed)
	}
	for o, earlier := range c.extra {
		before[o] = slices.Concat(before[o], earlier)
	}
	return before
}

// moment is a time of one client.
type moment struct {
	client int
	time   int64
}

// addPending adds to before the predecessors of each pending operation. Such an operation precedes
// nothing, so it is left out of its chain. That matters in a prefix of a history, where an
// operation may be pending although its client has called the next one at the same time.
func (c *clientOrder) addPending(before map[*Operation][]*Operation, operations []*Operation) {
	called := map[moment][]*Operation{}
	for _, o := range operations {
		if o.Open {
			called[moment{o.Client, o.Call}] = append(called[moment{o.Client, o.Call}], o)
		}
	}
	for _, earlier := range operations {
		for _, o := range called[moment{earlier.Client, earlier.Return}] {
			if c.precedes(earlier, o) {
				before[o] = append(before[o], earlier)
			}
		}
	}
}

// addTimeouts adds to before the predecessor of each tied timeout. That is the operation of the
// same client that returned at the time of the timeout's call. An operation with a duration of zero
// does not count, because it may have come after that call.
func (c *clientOrder) addTimeouts(before map[*Operation][]*Operation, operations []*Operation) {
	returned := map[moment]*Operation{}
	for _, o := range operations {
		if !o.Open && o.Call < o.Return {
			returned[moment{o.Client, o.Return}] = o
		}
	}
	for _, o := range operations {
		if earlier := returned[moment{o.Client, o.Call}]; earlier != nil && c.timeouts[identityOf(o)] {
			before[o] = of(earlier)
		}
	}
}

// hasAll reports whether the partial linearization o contains all the operations. It walks the
// order backwards. The walk ends at an operation that returned before the wanted one was called,
// because the wanted operation cannot come earlier in the order than that.
func (o *order) hasAll(operations []*Operation) bool {
	for _, wanted := range operations {
		at := o
		for at.last != nil && at.last != wanted && endOf(at.last) >= wanted.Call {
			at = at.before
		}
		if at.last != wanted {
			return false
		}
	}
	return true
}

// precedes reports whether a had returned before b was called. c may be nil.
func (c *clientOrder) precedes(a, b *Operation) bool {
	if a.Open || a.Return != b.Call || c == nil || a.Client != b.Client {
		return !a.Open && a.Return < b.Call
	}
	if c.timeouts[identityOf(b)] {
		return a.Call < a.Return // See addTimeouts.
	}
	first, ranked := c.ranks[identityOf(a)]
	return ranked && first < c.ranks[identityOf(b)]
}
