package linearizability

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"sort"
	"strings"

	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// This file decides the history of a grow-only set without a search.

// element is one element of a set with its adds, sorted by call time.
type element struct {
	adds []*Operation
	// acknowledged is the add that returned first.
	acknowledged *Operation
	// lastRead is the read in which checkRead last found the element. placed is set once the method
	// order has put the element's add into the linearization.
	lastRead *Operation
	placed   bool
}

// setHistory is the history of one grow-only set.
type setHistory struct {
	byValue  map[string]*element
	elements []*element // Sorted by the return of their acknowledged adds.
	reads    []*Operation
}

// decideSet decides a set without a search, in time linear in its size apart from sorting. It first
// compares each read with the adds, and then tries to build a linearization. The set only grows, so
// the sizes of the reads give their order. Each element enters between the last read that lacks it
// and the first that has it.
func decideSet(operations []*Operation, _ longBounds) (longResult, bool) {
	h := &setHistory{byValue: map[string]*element{}}
	for _, o := range operations {
		if o.Kind != Add {
			if constrains(o) {
				h.reads = append(h.reads, o)
			}
			continue
		}
		e := h.byValue[o.Input.Value.Text]
		if e == nil {
			e = &element{acknowledged: o}
			h.byValue[o.Input.Value.Text], h.elements = e, append(h.elements, e)
		}
		e.adds = append(e.adds, o)
		if endOf(o) < endOf(e.acknowledged) {
			e.acknowledged = o
		}
	}
	slices.SortStableFunc(h.elements, func(a, b *element) int {
		return byReturn(a.acknowledged, b.acknowledged)
	})
	slices.SortStableFunc(h.reads, byReturn)
	for i, read := range h.reads {
		if found := h.checkRead(read); found.verdict == Violation {
			// Also report a fault of the last read. Otherwise a merely stale read would hide a lost element.
			if last := h.reads[len(h.reads)-1]; i < len(h.reads)-1 {
				if final := h.checkRead(last); final.verdict == Violation {
					found.reason += "; in the last read: " + final.reason
				}
			}
			return found, true
		}
	}
	slices.SortStableFunc(h.reads, func(a, b *Operation) int {
		return cmp.Compare(len(a.Output.Values), len(b.Output.Values))
	})
	return h.order(), true
}

// checkRead compares one read with the adds. The read must list each element whose add returned
// before the read was called. It must list no element twice, and none whose adds were all called
// after the read returned.
func (h *setHistory) checkRead(read *Operation) longResult {
	// The read must list all of h.elements[:due]. missing counts those that have not been found yet.
	due := sort.Search(len(h.elements), func(i int) bool {
		return endOf(h.elements[i].acknowledged) >= read.Call
	})
	missing := due
	for _, member := range read.Output.Values {
		e := h.byValue[member]
		switch {
		case e == nil:
			return refuted(of(read), "a read returned %s, which was never added", brief(Text(member)))
		case e.lastRead == read:
			return refuted(of(e.adds[0], read), "a read returned %s twice", brief(Text(member)))
		case read.Return < e.adds[0].Call:
			return refuted(of(read, e.adds[0]), "a read returned %s before it was added",
				brief(Text(member)))
		case endOf(e.acknowledged) < read.Call:
			missing--
		}
		e.lastRead = read
	}
	if missing == 0 {
		return longResult{verdict: Linearizable}
	}
	var lost []*Operation
	for _, e := range h.elements[:due] {
		if e.lastRead != read {
			lost = append(lost, e.acknowledged)
		}
	}
	return missed(lost, read, h.reads[len(h.reads)-1])
}

// missed returns the violation for a read that lacks the elements of some acknowledged adds. last
// is the last read of the history. The reason calls an element lost if that read lacks the element
// too, and late otherwise.
func missed(adds []*Operation, read, last *Operation) longResult {
	atLast := map[string]bool{}
	for _, member := range last.Output.Values {
		atLast[member] = true
	}
	lost := filter(adds, func(o *Operation) bool { return !atLast[o.Input.Value.Text] })
	if len(lost) == 0 {
		them := plural(len(adds), "it", "them")
		return lacking(read, adds, "%s %s late: added before a read that lacks %s, but the "+
			"last read has %s", valuesOf("element", adds), plural(len(adds), "is", "are"), them, them)
	}
	return lacking(read, lost, "lost %s, added before a read that lacks %s",
		valuesOf("element", lost), plural(len(lost), "it", "them"))
}

// inHindsight returns a corrected reason for the violation w, which was found by checking only a
// prefix of a set's history. An element that seems lost in the prefix may only be late, so
// inHindsight consults the last read of the whole history.
func inHindsight(w *Witness, whole []*Operation) string {
	if !strings.HasPrefix(w.Reason, "lost ") {
		return w.Reason
	}
	adds := filter(w.pointers(), func(o *Operation) bool { return o.Kind == Add })
	last := slices.MaxFunc(filter(whole, constrains), byReturn)
	return missed(adds, lastResult(w.Operations), last).reason
}

// valuesOf lists the values that some writes carry: "2 elements (4, 7)".
func valuesOf(noun string, writes []*Operation) string {
	const listedMax = 20
	written := func(o *Operation) string { return brief(o.Input.Value) }
	names := lists.Map(writes[:min(len(writes), listedMax)], written)
	if len(writes) == 1 {
		return noun + " " + names[0]
	}
	if len(writes) > listedMax {
		names = append(names, "...")
	}
	return fmt.Sprintf("%d %ss (%s)", len(writes), noun, strings.Join(names, ", "))
}

// order builds a linearization, or returns a violation if the times allow none. h.reads must be
// sorted by size. Before each read, it places the adds of the elements that this read is the first
// to list. Each operation takes effect as early as possible.
func (h *setHistory) order() longResult {
	// The linearization alternates between groups of adds and groups of equal reads, and the order
	// within a group is free. latest is the placed operation with the latest call. floor is the
	// operation with the latest call in all earlier groups. No operation of the current group can take
	// effect before that call.
	latest := &Operation{Call: math.MinInt64}
	floor, previous, size := latest, (*Operation)(nil), 0
	var line timeline
	place := func(o *Operation) {
		if line.add(o, floor.Call); o.Call > latest.Call {
			latest = o
		}
	}
	// enter places a group of adds. It returns an add that returned before floor's call, or nil.
	enter := func(elements []*element) *Operation {
		floor = latest
		for _, e := range elements {
			if endOf(e.acknowledged) < floor.Call {
				return e.acknowledged
			}
			place(e.adds[0])
			for _, again := range e.adds[1:] {
				line.add(again, floor.Call)
			}
		}
		floor = latest
		return nil
	}
	for _, read := range h.reads {
		var fresh []*element
		for _, member := range read.Output.Values {
			if e := h.byValue[member]; !e.placed {
				e.placed, fresh = true, append(fresh, e)
			}
		}
		// size counts the elements of this read and of all smaller ones. If this read has fewer, it lacks
		// an element of the previous read.
		if size += len(fresh); size != len(read.Output.Values) {
			return refuted(of(previous, read), "each of two reads has an element that the other "+
				"lacks: %s and %s", onlyIn(previous, read), onlyIn(read, previous))
		}
		if len(fresh) > 0 {
			if late := enter(fresh); late != nil {
				return overtaken(late, floor, previous)
			}
		}
		if read.Return < floor.Call {
			return refuted(of(read, floor), "a read lacks %s, which an earlier read returned",
				onlyIn(read, floor))
		}
		place(read)
		previous = read
	}
	// An acknowledged add that no read lists must come after all reads.
	unread := slices.DeleteFunc(h.elements, func(e *element) bool {
		return e.placed || e.acknowledged.Open
	})
	if late := enter(unread); late != nil {
		return overtaken(late, floor, previous)
	}
	return longResult{verdict: Linearizable, order: line.order}
}

// overtaken returns the violation in which a read sees two adds out of order. first and second are
// the adds. first had returned before second was called, but the read has only the element of
// second.
func overtaken(first, second, read *Operation) longResult {
	return refuted(of(first, second, read), "a read has %s but lacks %s, which was added before it",
		brief(second.Input.Value), brief(first.Input.Value))
}

// onlyIn names an element that one read returned and the other did not.
func onlyIn(read, other *Operation) string {
	sorted := slices.Sorted(slices.Values(other.Output.Values))
	for _, member := range read.Output.Values {
		if _, found := slices.BinarySearch(sorted, member); !found {
			return brief(Text(member))
		}
	}
	return "none"
}
