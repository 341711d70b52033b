package linearizability

import (
	"fmt"
	"math"
	"slices"
	"sort"
	"strconv"
)

// counterSpecification is an integer that clients add to and read.
var counterSpecification = specification{
	model: Counter, opaque: true, machine: newCounter(0), long: boundCounter, longFrom: 1,
}

// boundCounter is a quick test that runs before the search for a linearization. For each read it
// computes the lowest and the highest total that the concurrent adds allow, and reports a violation
// if the read is outside that range. It returns false, so that the search decides, if all reads are
// in range or the sums may overflow.
func boundCounter(operations []*Operation, bounds longBounds) (longResult, bool) {
	initial, _ := parsedValue(bounds.initial).Int()
	adds := filter(operations, func(o *Operation) bool { return o.Kind == Add })
	returned, size := slices.SortedFunc(slices.Values(adds), byReturn), math.Abs(float64(initial))
	// sums returns, for each prefix of the adds, the sums of the negative and of the positive amounts.
	sums := func(adds []*Operation) (down, up []int64) {
		down, up = make([]int64, len(adds)+1), make([]int64, len(adds)+1)
		for i, o := range adds {
			n := o.Input.Number.Value
			down[i+1], up[i+1], size = down[i]+min(n, 0), up[i]+max(n, 0), size+math.Abs(float64(n))
		}
		return down, up
	}
	calledDown, calledUp := sums(adds)
	doneDown, doneUp := sums(returned)
	for _, o := range filter(operations, constrains) {
		called := sort.Search(len(adds), func(i int) bool { return adds[i].Call > o.Return })
		done := sort.Search(len(adds), func(i int) bool { return endOf(returned[i]) >= o.Call })
		// The lowest total has only the positive adds that returned before the read's call, and all
		// negative adds that were called by its return. The highest total is the reverse.
		low, high := initial+doneUp[done]+calledDown[called], initial+doneDown[done]+calledUp[called]
		if n := o.Output.Number.Value; (n < low || n > high) && size < math.MaxInt64 {
			found := refuted(append(adds[:called], o), "a read returned %d, but the adds allow only %s",
				n, rangeOf(low, high))
			found.minimal = false
			return found, true
		}
	}
	return longResult{}, false
}

func rangeOf(low, high int64) string {
	if low == high {
		return strconv.FormatInt(low, 10)
	}
	return fmt.Sprintf("%d to %d", low, high)
}

func newCounter(initial int64) *machine {
	return &machine{
		initial: initial, twins: true,
		step: func(state any, o *Operation) (bool, any) {
			if o.Kind == Add {
				total := state.(int64) + o.Input.Number.Value // Only counter_totals.go gives adds a result.
				return !o.Output.Number.Present || o.Output.Number.Value == total, total
			}
			return state.(int64) == o.Output.Number.Value, state
		},
		hash:     func(state any) uint64 { return uint64(state.(int64)) },
		describe: func(state any) string { return fmt.Sprint(state) },
	}
}
