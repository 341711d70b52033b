package linearizability

import (
	"cmp"
	"math"
	"slices"
)

// zonesFrom is the number of operations from which the history of a key goes to decideZones first.
// For a shorter history, the general search (search.go) is fast enough.
const zonesFrom = 64

// zone describes when a register has to hold one value. The operations that write or read the value
// are the zone's cluster. The zone is the interval between their earliest return (first) and their
// latest call (last).
type zone struct {
	write       *Operation // Nil for the initial value.
	early, late *Operation // The operations with the first return and the last call.
	first, last int64
	shown       bool // Some read has returned the value.
}

// decideZones decides a partition (the operations on one key) of a register in O(n log n), with the
// zones of Gibbons and Korach (Testing Shared Memories, SIAM J. Computing 26(4), 1997). The method
// is exact if there is no compare and set, and each written value is unique and is neither null nor
// the initial value. Otherwise decideZones returns false, and another method must decide.
//
// In a forward zone (first < last), the register holds the value throughout, so two forward zones
// may share at most an endpoint. In a backward zone (last <= first) all operations overlap, so they
// can all take effect at one instant, which must not lie strictly inside a forward zone. If all
// zones meet these conditions, a linearization has the clusters of the forward zones in order, and
// those of the backward zones in the gaps.
//
// Open (pending) reads and reads of unknown outcome constrain nothing. An open write whose value is
// never read need not have happened.
//
// For a violation, the result has a witness: at most six operations that are a violation by
// themselves. For each of its reads, the witness includes the write of the value, if there is one.
func decideZones(operations []*Operation, bounds longBounds) (longResult, bool) {
	all, byValue, ok := writtenZones(operations, bounds.initial)
	if !ok {
		return longResult{}, false
	}
	zoneOf := func(v Value) *zone {
		if v == bounds.initial {
			return &all[0]
		} else if at, known := byValue[v.Text]; known && v.Present {
			return &all[at]
		}
		return nil
	}
	for _, o := range operations {
		if o.Kind != Read || !constrains(o) {
			continue
		}
		z := zoneOf(o.Output.Value)
		if z == nil {
			return longResult{verdict: Violation, witness: of(o)}, true
		}
		if z.write != nil && o.Return < z.write.Call {
			return longResult{verdict: Violation, witness: of(z.write, o)}, true
		}
		z.take(o)
	}
	if witness, violated := compareZones(all); violated {
		return longResult{verdict: Violation, witness: witness}, true
	}
	order := func() []*Operation { return zoneOrder(operations, all, zoneOf) }
	return longResult{verdict: Linearizable, order: order}, true
}

// zoneOrder returns a linearization. It sorts the zones by their earlier endpoint, and lists each
// zone's write followed by its reads.
func zoneOrder(operations []*Operation, all []zone, zoneOf func(Value) *zone) []*Operation {
	clusters := map[*zone][]*Operation{}
	for _, o := range operations {
		if o.Kind == Read && constrains(o) {
			clusters[zoneOf(o.Output.Value)] = append(clusters[zoneOf(o.Output.Value)], o)
		}
	}
	return inOrderOfZones(all, clusters)
}

// inOrderOfZones is zoneOrder, given the operations that follow the write of each zone.
func inOrderOfZones(all []zone, clusters map[*zone][]*Operation) []*Operation {
	var written []*zone
	for i := 1; i < len(all); i++ {
		if all[i].shown || !all[i].write.Open {
			written = append(written, &all[i])
		}
	}
	slices.SortStableFunc(written, func(a, b *zone) int {
		return cmp.Or(cmp.Compare(min(a.first, a.last), min(b.first, b.last)),
			cmp.Compare(a.last, b.last))
	})
	order := append([]*Operation{}, clusters[&all[0]]...)
	for _, z := range written {
		order = append(append(order, z.write), clusters[z]...)
	}
	return order
}

// writtenZones returns one zone for the initial value and one for each write, and a map from each
// written value to the index of its zone. It returns false if a value is written twice, is null or
// is the initial value, or if an operation is neither a read nor a write.
func writtenZones(operations []*Operation, initial Value) ([]zone, map[string]int32, bool) {
	all := make([]zone, 1, 1+len(operations)/2)
	all[0] = newZone(nil)
	byValue := make(map[string]int32, len(operations)/2)
	for _, o := range operations {
		switch {
		case o.Kind == Read:
			continue
		case o.Kind != Write || !o.Input.Value.Present || o.Input.Value == initial:
			return nil, nil, false
		}
		if _, twice := byValue[o.Input.Value.Text]; twice {
			return nil, nil, false
		}
		byValue[o.Input.Value.Text] = int32(len(all))
		all = append(all, newZone(o))
	}
	return all, byValue, true
}

// newZone returns the zone of a write alone. For nil, it returns that of the initial value.
func newZone(write *Operation) zone {
	if write == nil {
		return zone{first: math.MinInt64, last: math.MinInt64}
	}
	return zone{write: write, early: write, late: write, first: endOf(write), last: write.Call}
}

// take adds an operation to the zone's cluster, which may lower first and raise last. The operation
// is a read of the zone's value, or an append that extends that value (appends.go).
func (z *zone) take(o *Operation) {
	z.shown = true
	if endOf(o) < z.first {
		z.first, z.early = o.Return, o
	}
	if o.Call > z.last {
		z.last, z.late = o.Call, o
	}
}

// compareZones looks for two forward zones that overlap, or a backward zone that lies inside a
// forward zone. If it finds such a pair, it returns their operations as a witness, and true.
func compareZones(all []zone) ([]*Operation, bool) {
	var forward, backward []*zone
	for i := range all {
		z := &all[i]
		switch {
		case z.first < z.last:
			forward = append(forward, z)
		case z.write != nil && (z.shown || !z.write.Open):
			backward = append(backward, z)
		}
	}
	slices.SortFunc(forward, func(a, b *zone) int { return cmp.Compare(a.first, b.first) })
	for i := 1; i < len(forward); i++ {
		if forward[i].first < forward[i-1].last {
			return membersOf(forward[i-1], forward[i]), true
		}
	}
	for _, z := range backward {
		at, _ := slices.BinarySearchFunc(forward, z.last, func(f *zone, t int64) int {
			return cmp.Compare(f.first, t)
		})
		if at > 0 && z.first < forward[at-1].last {
			return membersOf(forward[at-1], z), true
		}
	}
	return nil, false
}

// membersOf returns the operations that bound two zones, and the zones' writes, sorted by call
// time. It calls refuted only to sort them, and to remove nil entries and duplicates.
func membersOf(a, b *zone) []*Operation {
	return refuted(of(a.write, a.early, a.late, b.write, b.early, b.late), "").witness
}
