package vsr

import (
	"cmp"
	"slices"

	"github.com/viewstamp/viewstamp/impl/wire"
)

// journal is the set of stored bodies above the checkpoint (R3). An op can have bodies from several
// views.
//
// A replica with a new disk has no checkpoint, and its first body may be that of op 4 billion. So
// the journal lists what it has, and keeps no slot for the ops between.
type journal struct {
	// base is the op of the checkpoint.
	base wire.Op
	// stored is sorted by op.
	stored []wire.PrepareID
}

// search returns the index of the first body of op or of a later one.
func (j journal) search(op wire.Op) int {
	if n := len(j.stored); n > 0 { // Most journals have one body for each op.
		if op > j.stored[n-1].Op {
			return n
		}
		guess := op - j.stored[0].Op
		if 0 < guess && guess < wire.Op(n) && j.stored[guess].Op == op && j.stored[guess-1].Op < op {
			return int(guess)
		}
	}
	i, _ := slices.BinarySearchFunc(j.stored, op, func(id wire.PrepareID, op wire.Op) int {
		return cmp.Compare(id.Op, op)
	})
	return i
}

// at returns the bodies of op.
func (j journal) at(op wire.Op) []wire.PrepareID {
	first := j.search(op)
	end := first
	for end < len(j.stored) && j.stored[end].Op == op {
		end++
	}
	return j.stored[first:end]
}

func (j journal) has(id wire.PrepareID) bool { return slices.Contains(j.at(id.Op), id) }

// hasOther reports whether the op has a body, but of another prepare.
func (j journal) hasOther(id wire.PrepareID) bool { return len(j.at(id.Op)) > 0 && !j.has(id) }

func (j *journal) add(id wire.PrepareID) {
	if id.Op > j.base && !j.has(id) {
		j.stored = slices.Insert(j.stored, j.search(id.Op+1), id)
	}
}

// remove forgets a body that cannot be read any more.
func (j *journal) remove(id wire.PrepareID) {
	j.stored = slices.DeleteFunc(j.stored, func(stored wire.PrepareID) bool { return stored == id })
}

// release forgets everything up to op.
func (j *journal) release(op wire.Op) {
	if op > j.base {
		j.base, j.stored = op, slices.Clone(j.stored[j.search(op+1):])
	}
}
