package conform

import (
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/model/vsr"
	"github.com/viewstamp/viewstamp/traces"
)

// history holds the settled ops of a group: all replicas have executed them, and no step depends on
// them until a replica restarts (vsr.State.Settled). An explanation is a model state that fits the
// trace so far. When only one explanation is left, the checker puts the settled ops aside and
// renumbers the rest from 1. So the cost of an event depends on the ops in flight, and not on the
// length of the log. The checker brings the ops back when an event refers to one of them, as a
// restart does. It also does so before it rejects an event, so that the verdict and the report use
// the whole log.
type history struct {
	// gone is the number of ops that are permanently forgotten, because every replica has a checkpoint
	// that covers them. In the fields below, op 1 is the trace's op gone+1.
	gone vsr.Op
	// ops has the ops that were put aside, and is nil if there are none.
	ops *settledOps
	// last is the entry of the highest of those ops, if ops is not nil.
	last vsr.Entry
}

// settleEvery is how many ops must have settled before they are put aside.
const settleEvery = 128

func (c *checker) putAside() {
	if len(c.now) != 1 || c.every == 0 {
		return
	}
	x := &c.now[0]
	for r := range c.config.N {
		if x.state.CommitMin(r) < c.every {
			return // Cheap, and true of nearly all events.
		}
	}
	n := x.state.Settled()
	if n < c.every {
		return
	}
	if c.past.ops == nil {
		c.past.ops = &settledOps{}
	}
	asideOps := c.past.ops.head
	for op := vsr.Op(1); op <= n; op++ {
		e, _ := x.state.Log(0).At(op)
		e = e.Raised(asideOps)
		c.past.ops.extend(c.past.last, e)
		c.past.last = e
	}
	x.bound = x.bound.withoutFirst(n, asideOps, c.past.ops)
	for r := range c.config.N {
		var unsettled []vsr.Entry
		for _, e := range x.perhaps[r] {
			// x.perhaps has the entries whose bodies may have been stored just before a crash. Those at or
			// below n no longer matter, because the log up to n is settled.
			if e.Op > n {
				unsettled = append(unsettled, e.Lowered(n))
			}
		}
		x.perhaps[r] = unsettled
		x.hole[r] -= min(x.hole[r], n)
	}
	x.state = x.state.WithoutFirst(n)
	c.forget()
}

// forget drops the ops that were put aside and that every replica's checkpoint covers. An event
// whose log ends at a dropped op could not be checked. So forget keeps the last op that was put
// aside, unless a later op is committed. forget drops at least c.every ops at a time, because it
// must renumber the rest.
func (c *checker) forget() {
	x, low := &c.now[0], c.past.offset()
	if x.state.Acknowledged().Head() == 0 {
		low--
	}
	for r := range c.config.N {
		low = min(low, c.seen.floor[r])
	}
	if low < c.past.gone+c.every {
		return
	}
	n := low - c.past.gone
	c.past.gone, c.past.ops = low, c.past.ops.withoutFirst(n)
	c.past.last = c.past.last.Lowered(n)
	bound := *x.bound
	bound.past = c.past.ops
	x.bound = &bound
}

// bringBack restores the ops that were put aside to the logs of all explanations.
func (c *checker) bringBack() {
	if c.past.ops == nil {
		return
	}
	count, log := c.past.ops.head, c.past.ops.log()
	c.back(count, log, c.past.ops)
	c.past = history{gone: c.past.gone}
}

// bringBackAll is like bringBack, but also inserts placeholders for the forgotten ops. The report
// of a mismatch then has the trace's op numbers.
func (c *checker) bringBackAll() {
	c.bringBack()
	var log vsr.Log
	for op := vsr.Op(1); op <= c.past.gone; op++ {
		log = append(log, vsr.Entry{Op: op})
	}
	if len(log) > 0 {
		c.back(log.Head(), log, &settledOps{})
	}
	c.past = history{}
}

// back puts log, which has count entries, in front of the logs of every explanation, and renumbers
// the later ops. ops has the checksums of those entries.
func (c *checker) back(count vsr.Op, log vsr.Log, ops *settledOps) {
	for i := range c.now {
		x := &c.now[i]
		x.state = x.state.On(log)
		x.bound = x.bound.on(count, ops)
		for r := range c.config.N {
			x.perhaps[r] = lists.Map(x.perhaps[r], func(e vsr.Entry) vsr.Entry { return e.Raised(count) })
			if x.hole[r] > 0 {
				x.hole[r] += count
			}
		}
	}
}

// offset returns the number of ops that were put aside or forgotten. It is the difference between
// an op number of the trace and that of the explanations.
func (h *history) offset() vsr.Op {
	if h.ops == nil {
		return h.gone
	}
	return h.gone + h.ops.head
}

// take returns the explanations after an event. It renumbers the event's ops to match the
// explanations, and brings settled ops back if it needs them.
func (c *checker) take(e traces.Event) []explanation {
	if c.past.holds(e) {
		e.Args = traces.Args{} // holds has already checked the arguments.
		e.Action = actionSettled
	}
	// First try without the ops that were put aside. If that fails, bring them back and try again.
	if offset := c.past.offset(); offset > 0 {
		if renumbered, ok := lowered(e, uint64(offset)); ok {
			if next := c.explain(renumbered); len(next) > 0 {
				return next
			}
		}
		c.bringBack()
	}
	if c.past.gone == 0 {
		return c.explain(e)
	}
	// A message may carry a commit number among the forgotten ops, which adds no information.
	if e.Args.Commit <= uint64(c.past.gone) {
		e.Args.Commit = 0
	}
	if op := vsr.Op(e.Args.Op); op <= c.past.gone && c.landsLate(e, op) {
		e.Args, e.Action, e.Stutter = traces.Args{}, actionSettled, true
	}
	renumbered, ok := lowered(e, uint64(c.past.gone))
	if !ok {
		return nil // The event refers to a forgotten op.
	}
	return c.explain(renumbered)
}

// actionSettled replaces the action of an event about an op that was put aside or forgotten. Such
// an event changes nothing.
const actionSettled = "SettledCheckpoint"

// holds reports whether the event takes a checkpoint at an op that was put aside, and has that op's
// checksum.
func (h *history) holds(e traces.Event) bool {
	op := vsr.Op(e.Args.Op)
	if h.ops == nil || !namesCheckpoint(e) || op <= h.gone || op > h.offset() {
		return false
	}
	entry, named := h.ops.entry(e.Args.Checksum)
	return named && entry.Op == op-h.gone && e.Action == traces.EventTakeCheckpoint
}

// lowered returns the event with n subtracted from its op numbers. It returns false if the event
// refers to one of the first n ops. A field that marks the end of a prefix, such as commit_min, may
// equal n.
func lowered(e traces.Event, n uint64) (traces.Event, bool) {
	ok := true
	lower := func(op *uint64, lowest uint64) {
		ok = ok && *op >= n+lowest
		*op -= n
	}
	field := func(name string, op *uint64, lowest uint64) {
		if e.Says(name) {
			lower(op, lowest)
		}
	}
	field("op_head", &e.After.OpHead, 1)
	field("contiguous", &e.After.Contiguous, 0)
	field("commit_min", &e.After.CommitMin, 0)
	field("commit_max", &e.After.CommitMax, 0)
	for _, op := range []*uint64{&e.Args.Op, &e.Args.Commit} {
		if *op != 0 && (!e.Stutter || ofCheckpoints(e)) { // 0 means that the argument is absent.
			lower(op, 1)
		}
	}
	for _, ops := range []*[]uint64{&e.After.Hollow, &e.After.Pipeline} {
		*ops = append([]uint64{}, *ops...)
		for i := range *ops {
			lower(&(*ops)[i], 1)
		}
	}
	return e, ok
}

// withoutFirst returns the binding (the map from checksums to entries) without the first n ops, and
// with the rest renumbered. It moves the checksums of those n ops into past. earlier is the number
// of ops that past held before them.
func (b *binding) withoutFirst(n, earlier vsr.Op, past *settledOps) *binding {
	c := newBinding()
	c.past = past
	all := b.flattened()
	for checksum, e := range all.entries { //nolint:maporder // Into maps.
		if e.Op <= n {
			past.name(checksum, e.Raised(earlier))
			continue
		}
		e = e.Lowered(n)
		c.entries[checksum], c.checksums[e] = e, checksum
	}
	return c
}

// on is the inverse of withoutFirst: it raises all ops by count, and adds the checksums in past.
func (b *binding) on(count vsr.Op, past *settledOps) *binding {
	c := newBinding()
	all := b.flattened()
	for checksum, e := range all.entries { //nolint:maporder // Into maps.
		e = e.Raised(count)
		c.entries[checksum], c.checksums[e] = e, checksum
	}
	past.each(func(checksum string, e vsr.Entry) {
		c.entries[checksum], c.checksums[e] = e, checksum
	})
	return c
}
