package planted

import (
	"slices"

	lin "github.com/viewstamp/viewstamp/linearizability"
)

// judgePair checks a sentence that offers another order. It is true if the times forbid that order,
// and if the history has a valid order once they allow it. A shorter move must not suffice.
func (j *judgement) judgePair() {
	m := wouldFit.FindStringSubmatch(j.result.Explanation())
	if m == nil {
		return
	}
	resolve := func(words string) lin.Operation {
		if at := place.FindStringSubmatch(words); at != nil {
			return j.find(at[1], at[2])
		}
		return j.first
	}
	moved, passed, isLater := resolve(m[1]), resolve(m[3]), m[2] == "after"
	isApart, gap := precedes(passed, moved), moved.Call-passed.Return
	if isLater {
		isApart, gap = precedes(moved, passed), passed.Call-moved.Return
	}
	j.mark("pair", true)
	j.mark("FALSE", !isApart || !j.passesAfterMove(moved, isLater, gap))
	j.mark("WIDER THAN NEEDED", gap > 0 && j.passesAfterMove(moved, isLater, gap-1))
}

// passesAfterMove reports whether the history passes up to the failing operation, if the return of
// an operation comes later by a distance, or its call earlier. At that end, the operation overlaps
// even those of its own client that touch it.
func (j *judgement) passesAfterMove(moved lin.Operation, isLater bool, distance int64) bool {
	changed := slices.Clone(j.operations)
	wide := &changed[moved.ID]
	if isLater {
		wide.Return += distance
	} else {
		wide.Call -= distance
	}
	known := j.upTo(changed, max(j.first.Return, wide.Return))
	return j.hasOrder(known, func(a, b lin.Operation) bool {
		if isLater && a.ID == wide.ID || !isLater && b.ID == wide.ID {
			return !a.Open && a.Return < b.Call
		}
		return precedes(a, b)
	})
}
