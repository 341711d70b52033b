package linearizability

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/viewstamp/viewstamp/linearizability/history"
)

// identity distinguishes an operation of a valid history from all others.
type identity struct {
	client int
	id     uint64
}

func identityOf(o *Operation) identity { return identity{client: o.Client, id: o.ID} }

func label(o *Operation) string {
	return fmt.Sprintf("client %d's %s (id %d)", o.Client, o, o.ID)
}

// pendingCopy returns the operation as it was before its return.
func pendingCopy(o *Operation) *Operation {
	pending := *o
	pending.Open, pending.Return, pending.Output = true, 0, Output{}
	return &pending
}

func of(operations ...*Operation) []*Operation { return operations }

func byReturn(a, b *Operation) int { return cmp.Compare(endOf(a), endOf(b)) }

func validate(model Model, operations ...Operation) *fault {
	err := (&History{Model: model, Unit: Steps, Operations: operations}).Validate()
	if invalid, ok := errors.AsType[*history.InvalidError](err); ok {
		return &fault{at: invalid.Index, expected: invalid.Expected, got: invalid.Got}
	}
	return nil
}

func byCall(a, b *Operation) int {
	if a.Call != b.Call { // The usual case. It avoids loading a second cache line.
		return cmp.Compare(a.Call, b.Call)
	}
	return cmp.Or(cmp.Compare(a.Client, b.Client), cmp.Compare(a.ID, b.ID))
}

// partition is the part of a history that concerns one key.
type partition struct {
	key        string
	operations []*Operation // Sorted by call time.
}

// partitionsOf splits a history by key, in the order of the keys. A history is linearizable if and
// only if each of its partitions is (Herlihy and Wing, locality).
func partitionsOf(h *History) []partition {
	byKey := map[string][]*Operation{}
	for i := range h.Operations {
		o := &h.Operations[i]
		list := byKey[o.Key]
		if len(list) == cap(list) { // Doubling leaves less garbage than append does.
			list = slices.Grow(list, len(list))
		}
		byKey[o.Key] = append(list, o)
	}
	result := make([]partition, 0, len(byKey))
	for key, operations := range byKey {
		if !slices.IsSortedFunc(operations, byCall) { // Files are usually sorted already.
			slices.SortStableFunc(operations, byCall)
		}
		result = append(result, partition{key: key, operations: operations})
	}
	slices.SortFunc(result, func(a, b partition) int { return cmp.Compare(a.key, b.key) })
	return result
}
