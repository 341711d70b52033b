//go:build linux

package main

import (
	"fmt"
	"maps"
	"slices"
	"time"
)

// resumeMax is the time within which writes must resume after a lasting fault of a minority begins.
const resumeMax = 5 * time.Second

// A machine whose processors are saturated stalls writes by itself. A miss of the verdict is then
// undecided, unless it is far beyond what such a machine causes.
const (
	saturated          = 0.95
	resumeMaxSaturated = 3 * resumeMax
	downMaxSaturated   = 0.5
)

// stallGap is the longest time between two acknowledgements of a group that is not a stall. All of
// a longer gap counts as down.
const stallGap = 500 * time.Millisecond

// availability has the figures of the worst group for each.
type availability struct {
	// Resumed is the time from the fault to the end of the first stall, or 0 if no stall began within
	// resumeMax.
	Resumed time.Duration
	// Down is the share of the remaining time that stalls took.
	Down float64
	// SlowestGroup and WorstGroup are the groups that these two figures are of.
	SlowestGroup, WorstGroup string
}

// measure rates the times of each group's acknowledgements, in ascending order, during a fault.
func measure(successes map[string][]time.Time, from, to time.Time) (a availability) {
	for _, group := range slices.Sorted(maps.Keys(successes)) {
		resumed, down := measureGroup(successes[group], from, to)
		if resumed > a.Resumed {
			a.Resumed, a.SlowestGroup = resumed, group
		}
		if down > a.Down {
			a.Down, a.WorstGroup = down, group
		}
	}
	return a
}

func measureGroup(
	successes []time.Time, from, to time.Time,
) (resumed time.Duration, down float64) {
	during := slices.DeleteFunc(slices.Clone(successes), func(at time.Time) bool {
		return at.Before(from) || at.After(to)
	})
	var stalled time.Duration
	last := from
	for _, at := range append(during, to) {
		switch gap := at.Sub(last); {
		case gap <= stallGap:
		case resumed == 0 && last.Sub(from) < resumeMax:
			resumed = at.Sub(from)
		default:
			stalled += gap
		}
		last = at
	}
	rest := to.Sub(from) - resumed
	if rest <= 0 {
		return resumed, 1
	}
	return resumed, stalled.Seconds() / rest.Seconds()
}

// longestGap returns the longest time between two acknowledgements of a group, among the gaps that
// overlap a period.
func longestGap(successes map[string][]time.Time, from, to time.Time) (longest time.Duration) {
	for _, times := range successes {
		for i := 1; i < len(times) && times[i-1].Before(to); i++ {
			if times[i].After(from) {
				longest = max(longest, times[i].Sub(times[i-1]))
			}
		}
	}
	return longest
}

// mayBeOverload reports whether a miss may be the fault of a machine that was so busy.
func (a availability) mayBeOverload(busy float64) bool {
	return busy >= saturated && a.Resumed <= resumeMaxSaturated && a.Down <= downMaxSaturated
}

// problems is empty if the figures keep the promise, which allows a share of downtime.
func (a availability) problems(allowed float64) (problems []string) {
	if a.Resumed > resumeMax {
		problems = append(problems, fmt.Sprintf("the first stall of %s ended %.1f s after the "+
			"fault, expected at most %s", a.SlowestGroup, a.Resumed.Seconds(), resumeMax))
	}
	if a.Down > allowed {
		problems = append(problems, fmt.Sprintf("%s was down for %.1f %% of the time, expected at "+
			"most %.0f %%", a.WorstGroup, 100*a.Down, 100*allowed))
	}
	return problems
}
