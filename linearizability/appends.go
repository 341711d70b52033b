package linearizability

import (
	"cmp"
	"fmt"
	"slices"
	"sort"
	"strings"

	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// This file decides the history of one key of a key-value store with put, append and get, without a
// search.
//
// Twenty concurrent appends have 20! orders, and each gives another text, so a search cannot merge
// them. But if each value is written once, a get of "abc" shows the order itself: "a", "b", "c".
//
// The gets thus link the writes into runs. A run begins with a put or with the initial value, and
// continues with the appends that were seen after it. Each get is ordered directly after the last
// write that it shows. An append that no get shows is a run of its own. It acts like a put of a
// value that is never read: no get can follow it until the next put.
//
// In any linearization the operations of a run are contiguous. So a key's history is linearizable
// exactly if the order within each run agrees with the call and return times, and the runs can be
// ordered among themselves. For the second question, a run acts like a unique write of a register
// together with its reads. zones.go answers it from each run's zone: its earliest return and its
// latest call.

const (
	// appendsFrom is the number of operations from which the method is tried. With fewer, the general
	// search (search.go) is fast even if all operations overlap.
	appendsFrom = 8
	// shrunkMax is the size of the largest witness that is passed on to the shrinker. A witness is a
	// subset of the operations that demonstrates a violation, and the shrinker minimizes it with the
	// slow general search. A larger witness consists mostly of appends that its gets show, which the
	// shrinker could not drop anyway.
	shrunkMax = 16
)

// link is a write, with its place in a run.
type link struct {
	// write is nil for the initial value.
	write *Operation
	// before and after are the previous and the next write of the run, or nil.
	before, after *link
	// linkedBy is a get whose result shows this write directly after before.write.
	linkedBy *Operation
	// gets has the gets whose result ends with this write, sorted by call time.
	gets []*Operation
}

// runs holds the writes of one key, and links them into runs.
type runs struct {
	// links has one link for the initial value, and then one for each write, sorted by call time.
	links []*link
	// starts has the values with which the result of a get can begin: those of the puts and deletes,
	// and the initial value. appends has the appended values. Both map a value to its link.
	starts, appends pieces
	// opening is a put or a delete that precedes all other operations, or nil. If there is one, no get
	// can show the initial value, so that value is left out of starts. Otherwise a test that begins by
	// clearing its key would seem to write "" twice.
	opening *Operation
	// deletes and empty are set only if "" is written several times. deletes has those writes, sorted
	// by return time. The result of a get does not show which of those writes it begins with. So it is
	// linked to the placeholder in the field empty, which is not in links. See appends_deletes.go.
	deletes []*link
	empty   *link
}

// decideAppends decides the operations of one key of a key-value store. It returns false if the
// method does not apply. The method has four conditions. No value other than "" is put twice. No
// value is appended twice. No append is empty. And no result splits into the written values in two
// ways.
func decideAppends(operations []*Operation, bounds longBounds) (longResult, bool) {
	gets := filter(operations, func(o *Operation) bool { return o.Kind == Get && constrains(o) })
	found, applies := decideGets(operations, gets, bounds)
	if found.verdict != Violation || bounds.skipWitness {
		return found, applies
	}
	// Look for a smaller witness. Later gets repeat a violation with longer results, so find the
	// earliest get at which the history fails. Then try that get without all other gets.
	slices.SortStableFunc(gets, byReturn)
	adopt := func(fewer []*Operation) bool {
		smaller, _ := decideGets(operations, fewer, bounds)
		if smaller.verdict == Violation {
			found = smaller
		}
		return smaller.verdict == Violation
	}
	first := sort.Search(len(gets)-1, func(i int) bool { return adopt(gets[:i+1]) })
	adopt(gets[first : first+1])
	return found, true
}

// decideGets decides the history that consists of the given gets and of all writes in operations.
// It returns false if the method does not apply.
func decideGets(operations, gets []*Operation, bounds longBounds) (longResult, bool) {
	r, repeated := newRuns(operations, bounds.initial)
	if repeated != nil {
		return longResult{obstacle: placed(repeated) + " writes no value of its own"}, false
	}
	// Sort the results in descending order, so that "ab" comes after "abc". A result that is a prefix
	// of an earlier one can then reuse the earlier one's split into written values.
	gets = slices.SortedFunc(slices.Values(gets), func(a, b *Operation) int {
		return cmp.Or(strings.Compare(b.Output.Value.Text, a.Output.Value.Text), byCall(a, b))
	})
	var current *split
	for _, get := range gets {
		text := get.Output.Value.Text
		if current == nil || !strings.HasPrefix(current.text, text) {
			current = r.split(text, bounds.ended)
		}
		switch end := current.ends[len(text)]; {
		case bounds.ended() != StopNone:
			return longResult{verdict: Undecided}, true
		case end == nil:
			// If the opening write is lost, the result begins with the initial value. The witness must
			// then have the appends that follow, or the get would seem to show what nothing wrote.
			r.starts.add(bounds.initial.Text, r.links[0])
			return r.refute(of(get), "no sequence of the writes gives the result of %s", placed(get)), true
		case end.isAmbiguous:
			obstacle := "the result of " + placed(get) + " splits into the written values in two ways"
			return longResult{obstacle: obstacle}, false
		default:
			if other := end.attach(get, r.empty); other != nil {
				return r.refuteResults(other, get), true
			}
		}
	}
	return r.compareWithTimes(bounds.ended)
}

// newRuns returns the writes without any links. A write that repeats a value, or appends "", could
// not be identified from the result of a get. If there is such a write, newRuns returns it as
// repeated instead.
func newRuns(operations []*Operation, initial Value) (r *runs, repeated *Operation) {
	r = &runs{links: []*link{{}}}
	addStart := func(text string, l *link) bool {
		if text == "" {
			r.deletes = append(r.deletes, l)
			return true
		}
		return r.starts.add(text, l)
	}
	if len(operations) > 1 && endOf(operations[0]) < operations[1].Call &&
		(operations[0].Kind == Put || operations[0].Kind == Delete) {
		r.opening = operations[0]
	} else {
		addStart(initial.Text, r.links[0])
	}
	for _, o := range filter(operations, func(o *Operation) bool { return o.Kind != Get }) {
		l, text := &link{write: o}, o.Input.Value.Text
		var isUnique bool
		if o.Kind == Append {
			isUnique = text != "" && r.appends.add(text, l)
		} else {
			isUnique = addStart(text, l)
		}
		if !isUnique {
			return nil, o
		}
		r.links = append(r.links, l)
	}
	if len(r.deletes) == 1 {
		r.starts.add("", r.deletes[0])
		r.deletes = nil
	} else if len(r.deletes) > 1 {
		r.empty = &link{}
		r.starts.add("", r.empty)
		slices.SortStableFunc(r.deletes, func(a, b *link) int {
			return cmp.Compare(newZone(a.write).first, newZone(b.write).first)
		})
	}
	return r, nil
}

// attach links the writes that a get shows, and puts the get after the last of them. b marks the
// end of that last write in the get's result (appends_split.go). If an earlier get has shown
// another neighbour for one of those writes, attach returns that earlier get, and otherwise nil.
// Only the link empty may have several successors.
func (b *boundary) attach(get *Operation, empty *link) (contradicting *Operation) {
	b.link.gets = append(b.link.gets, get)
	for ; b.before != nil && !b.isLinked; b = b.before {
		earlier, later := b.before.link, b.link
		switch {
		case later.before != nil && later.before != earlier:
			return later.linkedBy
		case earlier != empty && earlier.after != nil && earlier.after != later:
			return earlier.after.linkedBy
		}
		earlier.after, later.before, later.linkedBy, b.isLinked = later, earlier, get, true
	}
	return nil
}

// compareWithTimes checks the linked runs against the call and return times: first the order within
// each run, and then whether the runs can be ordered among themselves.
func (r *runs) compareWithTimes(ended func() StopReason) (longResult, bool) {
	isHead := func(l *link) bool { return l.before == nil || l.before == r.empty }
	heads := lists.Filter(r.links, isHead)
	zones, clusters := make([]zone, len(heads)), map[*zone][]*Operation{}
	for i, head := range heads {
		z := &zones[i]
		*z = newZone(head.write)
		// z.last is the latest call in the run so far, that of z.late. No later operation of the run may
		// return before it.
		for _, group := range head.followers() {
			isTooEarly := func(o *Operation) bool { return endOf(o) < z.last }
			if at := slices.IndexFunc(group, isTooEarly); at >= 0 {
				return r.refuteOrder(group[at], z.late), true
			}
			for _, o := range group {
				z.take(o)
			}
			clusters[z] = append(clusters[z], group...)
		}
	}
	// The run of the initial value comes first, so no other run may have a return (z.first) before its
	// latest call. compareZones would also find an operation that contradicts that, but this loop
	// gives a simpler message.
	for _, z := range zones[1:] {
		if z.first < zones[0].last {
			return r.refuteOrder(z.early, zones[0].late), true
		}
	}
	if members, isViolated := compareZones(zones); isViolated {
		return r.refute(members, "the times and the results allow no order of %s",
			lists.Join(members, ", ", placed)), true
	}
	if r.empty != nil {
		return r.matchDeletes(heads, zones, clusters, ended)
	}
	order := func() []*Operation { return inOrderOfZones(zones, clusters) }
	return longResult{verdict: Linearizable, order: order}, true
}

// followers returns the operations of a run after its first write l, in consecutive groups. A group
// is either one append, or the gets that end with the same write. The operations of one group may
// be ordered in any way among themselves.
func (l *link) followers() [][]*Operation {
	groups := [][]*Operation{l.gets}
	for next := l.after; next != nil; next = next.after {
		groups = append(groups, of(next.write), next.gets)
	}
	return groups
}

// refuteResults returns the violation in which the results of the gets a and b contradict each
// other. If a and b are the same get, its result contradicts itself.
func (r *runs) refuteResults(a, b *Operation) longResult {
	if a == b {
		return r.refute(of(a), "the result of %s has one append twice", placed(a))
	}
	return r.refute(of(a, b), "no order of the appends gives both the result of %s and that of %s",
		placed(a), placed(b))
}

// refuteOrder returns the violation in which first returned before second was called, although the
// results require the opposite order.
func (r *runs) refuteOrder(first, second *Operation) longResult {
	return r.refute(of(first, second), "the results need %s before %s, but the times rule that out",
		placed(second), placed(first))
}

// refute returns a violation that the operations in members cause. It adds to the witness what a
// reader needs to verify it. For each linked append in members, it adds a get that shows the
// append's position. For each get in the witness, it then adds the writes that the get's result
// shows, and the deletes with which that result may begin.
func (r *runs) refute(members []*Operation, reason string, args ...any) longResult {
	witness := slices.Clone(members)
	for _, l := range r.links {
		if l.before != nil && slices.Contains(members, l.write) {
			witness = append(witness, l.nextGet())
		}
	}
	for _, get := range filter(witness, func(o *Operation) bool { return o.Kind == Get }) {
		writes := r.writesIn(get.Output.Value.Text)
		witness = append(witness, writes...)
		// The writes are listed backwards. A text that begins at r.empty has nil as its last entry.
		if shown := append(of(get), writes...); shown[len(shown)-1] == nil {
			for _, l := range r.deletesBefore(shown[len(shown)-2]) {
				witness = append(witness, l.write)
			}
		}
	}
	found := refuted(append(witness, r.opening), reason, args...)
	// A witness that is marked as exact is not passed to the shrinker.
	found.exact = len(found.witness) > shrunkMax
	return found
}

// nextGet returns the get with the shortest result that shows the write l. l must be linked to a
// predecessor, which guarantees that such a get exists.
func (l *link) nextGet() *Operation {
	for len(l.gets) == 0 {
		l = l.after
	}
	return l.gets[0]
}

// placed names an operation in a sentence. It leaves out the result, which may be very long.
func placed(o *Operation) string {
	if o.Input.Value.Present {
		return fmt.Sprintf("the %s of %s (%s)", o.Kind, brief(o.Input.Value), placeOf(o))
	}
	return fmt.Sprintf("the %s (%s)", o.Kind, placeOf(o))
}
