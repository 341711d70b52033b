package linearizability

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// longBounds are the parameters of a direct method. A direct method decides the history of one key
// without a search, so it suits long histories. Hence the prefix "long" in this file.
type longBounds struct {
	ended       func() StopReason
	skipWitness bool
	initial     Value
}

// longResult is the result of a direct method.
type longResult struct {
	verdict Verdict
	// witness is a subset of the operations that demonstrates a violation. exact is set if the witness
	// is final, so that the shrinker need not make it smaller. In that case minimal, reason and base
	// become the fields of those names in the [Witness].
	witness        []*Operation
	exact, minimal bool
	reason         string
	base           int64
	// order, if set, computes a linearization.
	order func() []*Operation
	// obstacle is an optional message that says why the method does not apply.
	obstacle string
}

// refuted returns a violation whose witness needs no shrinking. It sorts the witness by call, and
// removes nil entries and duplicates. Duplicates still count towards the size up to which the
// witness is reported as minimal.
func refuted(witness []*Operation, reason string, args ...any) longResult {
	witness = filter(witness, func(o *Operation) bool { return o != nil })
	slices.SortFunc(witness, byCall)
	const fewest = 4 // A witness of at most this size is reported as minimal.
	return longResult{
		verdict: Violation, witness: slices.Compact(witness), exact: true,
		minimal: len(witness) <= fewest, reason: fmt.Sprintf(reason, args...),
	}
}

// lacking returns the violation of a read that lacks the effects of some writes. Each of those
// writes would be a witness by itself, so the witness is minimal only if it has one write.
func lacking(read *Operation, writes []*Operation, reason string, args ...any) longResult {
	found := refuted(append(slices.Clip(writes), read), reason, args...)
	found.minimal = len(writes) == 1
	return found
}

// timeline collects linearization points: the moments at which operations take effect.
type timeline []point

type point struct {
	moment    int64
	operation *Operation
}

// add lets an operation take effect at its call, but not before earliest. Operations of the same
// moment keep the order in which they were added.
func (t *timeline) add(o *Operation, earliest int64) {
	*t = append(*t, point{moment: max(o.Call, earliest), operation: o})
}

func (t timeline) order() []*Operation {
	slices.SortStableFunc(t, func(a, b point) int { return cmp.Compare(a.moment, b.moment) })
	return lists.Map(t, func(p point) *Operation { return p.operation })
}

// longBytes estimates how many bytes the model's direct method keeps for each operation.
func longBytes(model Model) uint64 {
	if model == Register || model == Counter {
		return 100
	}
	return 400
}

// decideLong decides each partition (the operations on one key) to which the model's direct method
// applies. It reports whether it found a violation, which decides the whole history.
func (r *rounds) decideLong() bool {
	violation := false
	for i, p := range r.partitions {
		if r.spec.long == nil || len(p.operations) < r.spec.longFrom ||
			r.options.SearchAlways && r.spec.searchable() {
			continue
		}
		report := &r.reports[i]
		if stop := r.ended(); stop != StopNone {
			report.Stop, report.Searched = stop, len(p.operations)
			continue
		}
		if uint64(len(p.operations))*longBytes(r.spec.model) > r.options.MemoryMaxBytes {
			report.Stop, report.Searched = StopMemory, len(p.operations)
			continue
		}
		found, applies := r.spec.long(p.operations, longBounds{
			ended: r.ended, skipWitness: r.options.SkipWitness, initial: r.spec.initial,
		})
		if !applies {
			report.obstacle = found.obstacle
			continue
		}
		// Only the first violation decides the history, so only that one needs a second opinion.
		if found.verdict == Violation && !violation &&
			r.isDisputed(r.ended, p.operations, found.witness) {
			report.Stop, report.Searched = StopDisputed, len(p.operations)
			continue
		}
		report.Searched, report.Verdict, report.Stop = len(p.operations), found.verdict, StopNone
		switch found.verdict {
		case Violation:
			r.violations[i], r.long[i], violation = found.witness, found, true
		case Linearizable:
			report.Linearized = report.Searched
			if r.options.Order && found.order != nil {
				report.Order = found.order()
			}
		case Undecided:
			report.Stop = StopTime
		}
	}
	if violation {
		for i := range r.reports {
			if r.reports[i].Verdict == Undecided {
				r.reports[i].Stop = StopElsewhere
			}
		}
	}
	return violation
}

// findOrders sets the order in the report of each partition of a linearizable history. Where
// neither a direct method nor the search has given one, a bounded search looks for one. A long
// partition may thus stay without an order.
func (r *rounds) findOrders() {
	const searchedMax = 5_000
	for i, p := range r.partitions {
		switch report := &r.reports[i]; {
		case report.Order != nil:
		case report.prefix != nil:
			report.Order = report.prefix
		case len(p.operations) <= searchedMax:
			found := search(r.ended, r.spec, reduce(r.spec, p.operations), limits{
				steps: firstRoundSteps * uint64(len(p.operations)+1), memoryBytes: r.options.MemoryMaxBytes,
			})
			if found.verdict == Linearizable {
				report.Order = found.deepest.effective()
			}
		}
	}
}

// report makes the witness of a violation that needs no shrinking.
func (l longResult) report(key string) *Witness {
	return &Witness{
		Key: key, Operations: copiesOf(l.witness), Minimal: l.minimal, Reason: l.reason, Base: l.base,
	}
}
