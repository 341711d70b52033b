package linearizability

import (
	"fmt"
	"reflect"
	"slices"
	"strconv"

	"github.com/anishathalye/porcupine"
)

// finder returns the index of an operation that the model's Partition has returned.
type finder func(porcupine.Operation) (index int, found bool)

// partition gives each operation the number of its part as its key.
//
// A Partition may read the caller's Metadata, so it first gets such operations as they are. If it
// changes them, or if there is no Metadata, that field carries each operation's index.
func (h *customHistory) partition(operations []Operation) error {
	place := func(given []porcupine.Operation, indexOf finder) (placed int) {
		for number, part := range h.model.Partition(given) {
			for _, o := range part {
				if i, ok := indexOf(o); ok {
					operations[i].Key = strconv.Itoa(number)
					placed++
				}
			}
		}
		return placed
	}
	hasMetadata := func(o porcupine.Operation) bool { return o.Metadata != nil }
	if slices.ContainsFunc(h.operations, hasMetadata) &&
		place(slices.Clone(h.operations), h.finderByContent()) == len(operations) {
		return nil
	}
	indexed := slices.Clone(h.operations)
	for i := range indexed {
		indexed[i].Metadata = i
	}
	placed := place(indexed, func(o porcupine.Operation) (int, bool) {
		i, ok := o.Metadata.(int)
		return i, ok
	})
	if placed != len(operations) {
		return fmt.Errorf("check history: the model's Partition returned %d of the %d operations "+
			"unchanged, expected all", placed, len(operations))
	}
	return nil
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
