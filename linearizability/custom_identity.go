package linearizability

import (
	"reflect"
	"slices"

	"github.com/anishathalye/porcupine"
)

// finder returns the index of an operation that the model's Partition has returned.
type finder func(porcupine.Operation) (index int, found bool)

// identified returns the operations for the model's Partition, with their finder.
//
// The index travels in Metadata, unless the caller uses that field. A Partition may then read it,
// so the operations stay as they are and are recognized by their content.
func (h *customHistory) identified() ([]porcupine.Operation, finder) {
	given := slices.Clone(h.operations)
	if slices.ContainsFunc(given, func(o porcupine.Operation) bool { return o.Metadata != nil }) {
		return given, h.finderByContent()
	}
	for i := range given {
		given[i].Metadata = i
	}
	return given, func(o porcupine.Operation) (int, bool) {
		i, ok := o.Metadata.(int)
		return i, ok
	}
}

// finderByContent returns a function that finds each operation once.
func (h *customHistory) finderByContent() finder {
	byTimes := map[[2]int64][]int{}
	for i, o := range h.operations {
		times := [2]int64{o.Call, o.Return}
		byTimes[times] = append(byTimes[times], i)
	}
	return func(o porcupine.Operation) (int, bool) {
		times := [2]int64{o.Call, o.Return}
		left := byTimes[times]
		at := slices.IndexFunc(left, func(i int) bool {
			return len(left) == 1 || reflect.DeepEqual(h.operations[i], o)
		})
		if at < 0 {
			return 0, false
		}
		index := left[at]
		byTimes[times] = slices.Delete(left, at, at+1)
		return index, true
	}
}
