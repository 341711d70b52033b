package logcheck

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// Verdict is what a check found.
type Verdict uint8

const (
	// Linearizable means that some order of the operations explains all answers.
	Linearizable Verdict = iota + 1
	// Violation means that no order explains all answers.
	Violation
	// Undecided means that the caller has ended the check.
	Undecided
)

// Report is the result of [Sweep].
type Report struct {
	Verdict Verdict
	// Reason describes the contradiction, if the sweep found a violation.
	Reason string
	// Witness is a part of the history that is a violation by itself. In a minimal witness, no poll
	// can be dropped and no append can be made open (pending).
	Witness []Operation
	// Base is the offset at which the witness's log begins. The offsets in Witness are relative to
	// Base, and its polls have only the records that matter.
	Base int64
	// Minimal is false if the shrinking reached its limit before it finished.
	Minimal bool
}

// Options control [Sweep]. The zero value sets no limit, and computes a witness.
type Options struct {
	// Ended is polled to ask whether the sweep should give up. Nil means never.
	Ended func() bool
	// SkipWitness computes only the verdict and its reason.
	SkipWitness bool
	// Name returns a record's name for messages. If it is nil, messages show the record's number.
	Name func(value uint64) string
	// Offset maps an offset to the number that reports show for it, for a caller that has renumbered a
	// log with gaps. If it is nil, reports show the offset itself.
	Offset func(offset int64) int64
}

func (o Options) ended() bool { return o.Ended != nil && o.Ended() }

// Sweep decides the operations of one partition without a search. If appended values repeat, it can
// detect only two violations: an offset that is out of range, and polls of one client that
// contradict each other. If it finds neither, it returns false. The verdict is Undecided only if
// Options.Ended returned true.
//
// Operations must have Call <= Return, and polls Max >= 1. An offset below 0 is a violation.
func Sweep(operations []Operation, options Options) (Report, bool) {
	if options.Name == nil {
		options.Name = func(value uint64) string { return strconv.FormatUint(value, 10) }
	}
	if options.Offset == nil {
		options.Offset = func(offset int64) int64 { return offset }
	}
	pointers := lists.Pointers(operations)
	judge := func(part []*Operation) *fault { return decide(part, options) }
	if !unique(pointers) {
		judge = func(part []*Operation) *fault {
			if f := bounds(part); f != nil {
				return f
			}
			return goesBack(part)
		}
		if judge(pointers) == nil {
			return Report{}, false
		}
	}
	report := Report{Verdict: Undecided}
	if options.ended() {
		return report, true
	}
	found := judge(pointers)
	if found == nil {
		report.Verdict = Linearizable
		return report, true
	}
	report.Verdict, report.Reason = Violation, found.text
	if options.SkipWitness {
		return report, true
	}
	// Shrink only the operations on the offsets that the contradiction concerns, if those are a
	// violation by themselves.
	var smallest []*Operation
	if part, base := window(pointers, found); part != nil && judge(part) != nil {
		report.Base = base
		smallest, report.Minimal = shrink(part, judge, options)
	} else {
		smallest, report.Minimal = shrink(pointers, judge, options)
		report.Reason = judge(smallest).text
	}
	for _, o := range smallest {
		report.Witness = append(report.Witness, *o)
	}
	return report, true
}

// shrinkWorkMax bounds the work of one call of shrink: the sum of the sizes of all histories that
// it passes to judge.
const shrinkWorkMax = 20_000_000

// shrink reduces a violation to a smaller set of operations that judge still rejects, and reports
// whether it finished within its limits. It can drop a poll, which changes no state. It can make an
// append open, which constrains the order less. It must keep the append itself while the offsets of
// other appends depend on it.
func shrink(
	operations []*Operation, judge func([]*Operation) *fault, options Options,
) ([]*Operation, bool) {
	operations = withoutSpare(operations, judge)
	work := 0
	for chunk := max(len(operations)/2, 1); chunk >= 1; chunk /= 2 {
		for from := 0; from < len(operations); {
			to := min(from+chunk, len(operations))
			weaker := weaken(operations, from, to)
			if weaker == nil {
				from = to
				continue
			}
			if work += len(operations); work > shrinkWorkMax || options.ended() {
				return operations, false
			}
			if judge(weaker) == nil {
				from = to
				continue
			}
			operations = weaker
		}
	}
	return withoutSpare(operations, judge), true
}

// withoutSpare drops open appends whose values were never observed. Some of them may be needed to
// fill the offsets whose records nobody observed, so it keeps one for each such offset, the
// earliest calls first. If the rest is no longer a violation, it returns the operations unchanged.
func withoutSpare(operations []*Operation, judge func([]*Operation) *fault) []*Operation {
	seen, size := map[uint64]bool{}, int64(0)
	for _, o := range operations {
		switch {
		case o.Open:
		case o.Kind == Append:
			seen[o.Value], size = true, max(size, o.Offset+1)
		case len(o.Records) > 0:
			size = max(size, o.Offset+int64(len(o.Records)))
			for _, value := range o.Records {
				seen[value] = true
			}
		}
	}
	unseen := lists.Filter(operations, func(o *Operation) bool {
		return o.Kind == Append && !seen[o.Value]
	})
	slices.SortStableFunc(unseen, func(a, b *Operation) int { return cmp.Compare(a.Call, b.Call) })
	spare := map[*Operation]bool{}
	holes := max(0, int(size)-len(seen))
	for _, o := range unseen[min(holes, len(unseen)):] {
		spare[o] = true
	}
	kept := lists.Filter(operations, func(o *Operation) bool { return !spare[o] })
	if judge(kept) == nil {
		return operations
	}
	return kept
}

// weaken returns a copy of the operations with a weaker operations[from:to]: the polls there are
// dropped, and the appends are made open. It returns nil if that changes nothing.
func weaken(operations []*Operation, from, to int) []*Operation {
	result := slices.Clone(operations[:from])
	changed := false
	for _, o := range operations[from:to] {
		switch {
		case o.Kind == Poll:
			changed = true
			continue
		case !o.Open:
			open := *o
			open.Open, open.Offset, open.Return = true, 0, 0
			o, changed = &open, true
		}
		result = append(result, o)
	}
	if !changed {
		return nil
	}
	return append(result, operations[to:]...)
}
