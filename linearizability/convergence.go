package linearizability

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
)

// Many sets and counters promise only that their replicas agree once the updates stop. They are not
// linearizable, by design. The verdict is still about linearizability. This file adds a note that
// says whether the history converges, which means that its final reads reflect all acknowledged
// adds.

const weakPromise = "Maelstrom's broadcast, g-set and counter workloads promise only " +
	"convergence, which is less than linearizability"

func (r *Result) noteConvergence(initial Value) {
	reads := 0
	for _, p := range partitionsOf(r.Source.History) {
		final := r.Source.finalReads(p.operations)
		adds := filter(p.operations, func(o *Operation) bool { return o.Kind == Add })
		if len(final) == 0 {
			r.addNote("%s; convergence cannot be judged, because no read began after the last add",
				weakPromise)
			return
		}
		judge := setConverges(adds)
		if r.Source.History.Model == Counter {
			judge = counterConverges(adds, initial)
		}
		for _, read := range final {
			if problem := judge(read); problem != "" {
				r.addNote("the reads do not converge either: the final read of %s (%s) %s",
					r.Source.clientName(read.Client), placeOf(read), problem)
				r.retractLate(final)
				return
			}
		}
		differs := func(read *Operation) bool { return !haveSameResult(read, final[0]) }
		if i := slices.IndexFunc(final, differs); i >= 0 {
			r.addNote("the final reads of %s (%s) and of %s (%s) differ",
				r.Source.clientName(final[0].Client), placeOf(final[0]),
				r.Source.clientName(final[i].Client), placeOf(final[i]))
			return
		}
		reads += len(final)
	}
	subject := "the final read is"
	if reads > 1 {
		subject = fmt.Sprintf("all %d final reads are", reads)
	}
	r.addNote("the reads converge: %s right; %s", subject, weakPromise)
}

// haveSameResult compares two reads of a counter or of a set.
func haveSameResult(a, b *Operation) bool {
	members := func(read *Operation) []string {
		return slices.Compact(slices.Sorted(slices.Values(read.Output.Values)))
	}
	return a.Output.Number == b.Output.Number && slices.Equal(members(a), members(b))
}

// retractLate corrects the explanation of a set's violation, given the final reads. Suppose that a
// read lacks an acknowledged element, but the last read of the history contains it. The explanation
// then calls that element late, and not lost. That is misleading if the final read of another
// client still lacks the element. retractLate then rewrites the explanation, and names that client.
func (r *Result) retractLate(final []*Operation) {
	w := r.Witness
	if w == nil || r.Source.History.Model != Set {
		return
	}
	first, rest, more := strings.Cut(w.Reason, "; ")
	if !strings.Contains(first, " late: ") {
		return
	}
	adds := filter(w.pointers(), func(o *Operation) bool { return o.Kind == Add })
	for _, read := range final {
		missing := filter(adds, func(o *Operation) bool {
			return endOf(o) < read.Call && !slices.Contains(read.Output.Values, o.Input.Value.Text)
		})
		if len(missing) == 0 {
			continue
		}
		w.Reason = fmt.Sprintf("%s never %s %s: added before its final read, which lacks %s",
			valuesOf("element", missing), plural(len(missing), "reaches", "reach"),
			r.Source.clientName(read.Client), plural(len(missing), "it", "them"))
		if more {
			w.Reason += "; " + rest
		}
		return
	}
}

// finalReads returns the reads that the history marks as final. Without such marks, a read is final
// if it is its client's last operation, and was called after all acknowledged adds had returned.
func (s *Source) finalReads(operations []*Operation) []*Operation {
	marked := filter(operations, func(o *Operation) bool {
		return s.finals[o.Call] && constrains(o)
	})
	if len(marked) > 0 {
		return marked
	}
	last, lastAddReturn := map[int]*Operation{}, int64(math.MinInt64)
	for _, o := range operations {
		if last[o.Client] = o; o.Kind == Add && !o.Open {
			lastAddReturn = max(lastAddReturn, o.Return)
		}
	}
	return filter(operations, func(o *Operation) bool {
		return last[o.Client] == o && constrains(o) && o.Call > lastAddReturn
	})
}

// setConverges returns a function that says what is wrong with a final read of a set, or "".
func setConverges(adds []*Operation) func(read *Operation) string {
	added := map[string]bool{}
	for _, o := range adds {
		added[o.Input.Value.Text] = true
	}
	return func(read *Operation) string {
		has := map[string]bool{}
		for _, member := range read.Output.Values {
			if !added[member] {
				return fmt.Sprintf("has %s, which was never added", brief(Text(member)))
			}
			has[member] = true
		}
		lost := filter(adds, func(o *Operation) bool {
			return endOf(o) < read.Call && !has[o.Input.Value.Text]
		})
		if len(lost) > 0 {
			return "lacks " + valuesOf("element", lost)
		}
		return ""
	}
}

// counterConverges returns a function that says what is wrong with a final read of a counter, or
// "". Any subset of the adds of unknown outcome may count.
func counterConverges(adds []*Operation, initial Value) func(read *Operation) string {
	const sumsMax = 10_000 // With more possible sums, only the bounds are compared.
	sum, _ := parsedValue(initial).Int()
	// sum becomes the total of the acknowledged adds. extras has each amount that a subset of the
	// pending adds could contribute, and low and high bound those amounts.
	low, high, extras := int64(0), int64(0), map[int64]bool{0: true}
	for _, o := range adds {
		n := o.Input.Number.Value
		if !o.Open {
			sum += n
			continue
		}
		if low, high = low+min(n, 0), high+max(n, 0); len(extras) <= sumsMax {
			for _, extra := range slices.Collect(maps.Keys(extras)) {
				extras[extra+n] = true
			}
		}
	}
	return func(read *Operation) string {
		n := read.Output.Number.Value
		if extra := n - sum; extras[extra] || len(extras) > sumsMax && low <= extra && extra <= high {
			return ""
		}
		problem := fmt.Sprintf("returned %d, but the acknowledged adds give %d", n, sum)
		if low < high {
			problem += ", and those of unknown outcome do not explain the difference"
		}
		return problem
	}
}
