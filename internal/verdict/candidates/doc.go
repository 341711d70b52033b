// Package candidates is the search of trace validation.
//
// A recorded event rarely determines the state of a model. A validator therefore keeps every
// candidate that fits the trace so far, and advances all of them by each event. The trace is
// rejected at the first event that leaves no candidate.
package candidates

import "github.com/viewstamp/viewstamp/internal/util/lists"

// Max is the number of candidates beyond which a validator gives up as undecided.
const Max = 4096

// Advance returns the candidates after an event. explain returns those that follow from one
// candidate. Of candidates with equal keys, the first is kept.
func Advance[C any](now []C, explain func(C) []C, key func(C) string) []C {
	var next []C
	for _, c := range now {
		next = append(next, explain(c)...)
	}
	if len(next) < 2 {
		return next
	}
	return lists.Distinct(next, key)
}
