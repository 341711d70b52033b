package linearizability

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/util/lists"
)

func admitUnknownInitial(model Model, options CheckOptions) error {
	switch {
	case options.Initial.Present:
		return errors.New("the initial value cannot be both given and unknown; choose one")
	case model != Register && model != KV && model != MultiRegister:
		return fmt.Errorf("model %s cannot start with an unknown value; only register, kv and "+
			"multi-register can", model)
	}
	return nil
}

// checkFromAnyInitial checks a register or KV history whose keys may start with any value. Only a
// few initial values could make a key's history pass, so it tries each of them with the ordinary
// methods.
func checkFromAnyInitial(
	ctx context.Context, h *History, spec *specification, options CheckOptions,
) Report {
	started := now()
	whole := Report{Operations: len(h.Operations), spec: spec}
	options.Order = options.Order && len(h.Operations) <= OrderOperationsMax
	partitions := partitionsOf(h)
	for _, p := range partitions {
		part := &History{Model: h.Model, Unit: h.Unit}
		part.Operations = lists.Map(p.operations, func(o *Operation) Operation { return *o })
		var best Report
		for _, initial := range initialCandidates(p.operations, options.NilReadUnknown) {
			from := *spec
			from.initial = initial
			tried := check(ctx, part, &from, options)
			if tried.Witness != nil {
				tried.Witness.assume(initial)
			}
			if best.Verdict == 0 || tried.better(best) {
				best = tried
			}
			if best.Verdict == Linearizable || best.Stop == StopTime {
				break
			}
		}
		whole.Partitions = append(whole.Partitions, best.Partitions...)
		whole.tiesPartial = whole.tiesPartial || best.tiesPartial
		if best.Verdict == Violation {
			whole.Witness, whole.spec = best.Witness, best.spec
			break
		}
	}
	whole.decide()
	whole.tiesPartial = whole.tiesPartial || clientOrderOf(h).entangled(partitions) != nil
	whole.Seconds = now().Sub(started).Seconds()
	return whole
}

// better reports whether the report r, for one initial value, explains more of a key's history than
// the report for another initial value. A pass is best, and an undecided check is better than a
// violation. Of two violations, the later one is better.
func (r Report) better(other Report) bool {
	if r.Verdict != Violation || other.Verdict != Violation {
		return r.Verdict == Linearizable || other.Verdict == Violation
	}
	a, b := r.Witness, other.Witness
	if a == nil || b == nil || a.First == nil || b.First == nil {
		return false
	}
	return cmp.Or(byReturn(a.First, b.First), compareBool(constrains(a.First), constrains(b.First)),
		byCall(a.First, b.First)) > 0
}

// unnamedValue stands for an initial value that differs from all that a history names.
var unnamedValue = literalOf("#unknown nil")

// assume records that the witness holds for one of several possible initial values. With another
// one, the object may have held other values.
func (w *Witness) assume(initial Value) {
	w.assumed, w.expected.isComplete = &initial, false
	w.expected.values = slices.DeleteFunc(w.expected.values, func(v Value) bool {
		return strings.HasPrefix(v.Text, unnamedValue.Text) // Appends may follow it.
	})
}

// initialCandidates returns the initial values to try for a key. If any initial value makes the
// key's operations linearizable, one of these does.
//
// Take the first operation that observes the initial value, in a valid order. It precedes every
// write that replaces the value, and every other read. So it was called no later than the earliest
// return of such a write or read. Only the operations that were called by then supply candidates.
func initialCandidates(operations []*Operation, nilUnknown bool) []Value {
	reads := func(o *Operation) bool {
		return (o.Kind == Read || o.Kind == Get) && constrains(o) &&
			(o.Output.Value.Present || !nilUnknown)
	}
	until := int64(never)
	for _, o := range operations {
		if _, replaces := writtenBy(o); reads(o) || replaces && o.Kind != Append {
			until = min(until, endOf(o))
		}
	}
	appends := filter(operations, func(o *Operation) bool { return o.Kind == Append })
	var candidates []Value
	for _, o := range operations {
		switch {
		case o.Call > until:
		case o.Kind == CAS && (o.Open || o.Output.OK):
			candidates = append(candidates, o.Input.From)
		case reads(o) && len(appends) == 0:
			candidates = append(candidates, o.Output.Value)
		case reads(o):
			candidates = append(candidates, beforeAppends(o, appends)...)
		}
	}
	// A failed compare-and-set may need a value that differs from all that the history names.
	candidates = append(candidates, unnamedValue)
	return lists.Unique(candidates)
}

// beforeAppends returns the initial values that could explain the result of a get, the shortest
// first. Each is a prefix of the result whose remainder, which may be empty, consists of appended
// values.
func beforeAppends(get *Operation, appends []*Operation) []Value {
	text := get.Output.Value.Text
	possible := map[int]bool{len(text): true} // By length.
	var texts []Value
	for length := len(text); length >= 0; length-- {
		if !possible[length] {
			continue
		}
		texts = append([]Value{Text(text[:length])}, texts...)
		for _, o := range appends {
			if rest, ok := strings.CutSuffix(text[:length], o.Input.Value.Text); ok && o.Call <= get.Return {
				possible[len(rest)] = true
			}
		}
	}
	return texts
}
