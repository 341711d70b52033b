package linearizability

import (
	"reflect"
	"slices"
	"strconv"

	"github.com/anishathalye/porcupine"

	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// Suppose that a Partition gives each timeout the latest return, or turns a scan into one read for
// each key. Porcupine checks what Partition returns, and so does this package. To find out which
// recorded operation a returned one stands for only gives it the ID, client and line of that one.
//
// The client matters, because an operation precedes the next one of its client even if their times
// touch. A Partition that builds its own operations often leaves ClientId unset. So the check uses
// only the times, as Porcupine does, if it cannot determine the client of an operation.

// partition replaces the operations by those that the model's Partition returns. Each gets the
// number of its part as its key.
func (s *Source) partition() {
	h, recorded := s.custom, s.History.Operations
	origins := newOrigins(h.operations)
	parts := h.model.Partition(origins.marked())
	h.operations = make([]porcupine.Operation, len(recorded))
	var added []Operation
	for number, part := range parts {
		key := strconv.Itoa(number)
		for _, own := range part {
			i, found := origins.take(own)
			if !found {
				o := Operation{Client: own.ClientId, ID: uint64(len(h.operations)), Kind: customKind, Key: key}
				added, h.operations = append(added, withTimes(o, own)), append(h.operations, own)
				continue
			}
			h.operations[i], recorded[i].Key = own, key
			if own.Call <= own.Return { // Other times are no interval, so the recorded ones stay.
				recorded[i] = withTimes(recorded[i], own)
			}
		}
	}
	h.withoutClients = h.withoutClients || added != nil || origins.mayConfuseClients
	kept := slices.DeleteFunc(recorded, func(o Operation) bool { return !origins.taken[o.ID] })
	h.leftOut = len(recorded) - len(kept)
	s.History.Operations, s.Counts.OK, s.Counts.Pending = append(kept, added...), 0, 0
	for i := range s.History.Operations {
		s.Counts.count(&s.History.Operations[i])
	}
}

// position is the index of a recorded operation. It travels through Partition as the Metadata.
type position int

// origins finds the recorded operation for one that Partition has returned.
type origins struct {
	// recorded has the operations as the caller gave them.
	recorded []porcupine.Operation
	// taken is set for each of them that has been found.
	taken []bool
	// byCall lists their indexes for each time of a call. It is built when it is first needed.
	byCall map[int64][]int
	// mayConfuseClients is set once an operation has another ClientId than the one that it was taken
	// for, and several were called at its time.
	mayConfuseClients bool
}

func newOrigins(recorded []porcupine.Operation) *origins {
	return &origins{recorded: recorded, taken: make([]bool, len(recorded))}
}

// marked returns a copy of the operations for Partition. Each has its position as its Metadata,
// unless the caller uses that field, which Partition may then read.
func (s *origins) marked() []porcupine.Operation {
	copies := slices.Clone(s.recorded)
	if !slices.ContainsFunc(copies, func(o porcupine.Operation) bool { return o.Metadata != nil }) {
		for i := range copies {
			copies[i].Metadata = position(i)
		}
	}
	return copies
}

// take returns the index of the recorded operation. It finds each of those only once.
func (s *origins) take(o porcupine.Operation) (index int, found bool) {
	at, found := o.Metadata.(position)
	if index = int(at); !found {
		index, found = s.mostAlike(o)
	}
	if !found || s.taken[index] {
		return 0, false
	}
	s.taken[index] = true
	return index, true
}

// mostAlike chooses among the operations with the same time of call that have not been taken. It
// prefers an equal operation, then one of the same client, and then one with the same return.
func (s *origins) mostAlike(o porcupine.Operation) (index int, found bool) {
	if s.byCall == nil {
		s.byCall = map[int64][]int{}
		for i, recorded := range s.recorded {
			s.byCall[recorded.Call] = append(s.byCall[recorded.Call], i)
		}
	}
	together := s.byCall[o.Call]
	left := lists.Filter(together, func(i int) bool { return !s.taken[i] })
	for _, isAlike := range []func(i int) bool{
		func(i int) bool { return len(left) > 1 && reflect.DeepEqual(s.recorded[i], o) },
		func(i int) bool { return s.recorded[i].ClientId == o.ClientId },
		func(i int) bool { return s.recorded[i].Return == o.Return },
	} {
		if at := slices.IndexFunc(left, isAlike); at >= 0 {
			if len(together) > 1 && s.recorded[left[at]].ClientId != o.ClientId {
				s.mayConfuseClients = true
			}
			return left[at], true
		}
	}
	return 0, false
}
