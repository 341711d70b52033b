package linearizability

import (
	"cmp"
	"math/bits"
	"slices"
	"sort"
)

// descentStepBytes estimates the memory that the depth-first search (descend) keeps for each
// accepted step: one order and one choice.
const descentStepBytes = 176

// choice is one operation of a descent's order, with the data needed to undo it.
type choice struct {
	// taken is the index of the chosen candidate (an operation to be ordered). tried counts the
	// attempts at this position, so that the search can resume after backtracking.
	taken, tried int32
	// called is the number of candidates that had been called before the choice.
	called int32
	// placed is a hash of the set of candidates that precede the choice.
	placed uint64
}

// newDescent returns a searcher that has only the empty order so far.
func newDescent(
	ended func() StopReason, spec *specification, bounds limits, empty *order,
) *searcher {
	return &searcher{
		spec: spec, ended: ended, limits: bounds, stepBytes: descentStepBytes, stop: StopNone,
		deepest: empty,
	}
}

// descend reports whether it found a valid order of all candidates, depth first from the empty
// order at. moves has the precomputed facts about each candidate. Most histories have such an
// order. For n operations, Porcupine stores n/8 bytes at each step, so that it can prove that no
// order exists. The descent remembers only hashes of its dead ends, so an order that it finds is
// valid, but its failure proves nothing.
//
// It tries reads first, and then the write that must take effect soonest.
func (s *searcher) descend(at *order, candidates []candidate, moves []move) bool {
	byCall := func(a, b candidate) int { return cmp.Compare(a.operation.Call, b.operation.Call) }
	if !slices.IsSortedFunc(candidates, byCall) {
		return false
	}
	var waiting []int32 // The candidates that may come next, sorted by their end.
	var c choice
	path, dead := make([]choice, 0, len(candidates)), map[uint64]bool{}
	for s.stop == StopNone {
		for ; int(c.called) < len(candidates); c.called++ {
			next := candidates[c.called]
			if len(waiting) > 0 && next.operation.Call > candidates[waiting[0]].until {
				break
			}
			place := sort.Search(len(waiting), func(i int) bool {
				return candidates[waiting[i]].until > next.until
			})
			waiting = slices.Insert(waiting, place, c.called)
		}
		n := int32(len(waiting))
		if n == 0 {
			return true
		}
		var next *order
		for ; next == nil && c.tried < 2*n; c.tried++ { // One pass for reads, one for the rest.
			c.taken = waiting[c.tried%n]
			if moves[c.taken].reads == (c.tried < n) {
				next = s.step(at, &moves[c.taken])
			}
			if next != nil && len(dead) > 0 && dead[c.after()^s.hash(next)] {
				next = nil
			}
		}
		switch {
		case next != nil:
			waiting = slices.DeleteFunc(waiting, func(i int32) bool { return i == c.taken })
			path, at, c = append(path, c), next, choice{called: c.called, placed: c.after()}
		case len(path) == 0:
			return false
		default:
			// No candidate fits. Record the dead end, and undo the last choice.
			dead[c.placed^s.hash(at)] = true
			path, at, c = path[:len(path)-1], at.before, path[len(path)-1]
			waiting = slices.DeleteFunc(waiting, func(i int32) bool { return i >= c.called })
			waiting = slices.Insert(waiting, int(c.tried-1)%(len(waiting)+1), c.taken)
		}
	}
	return false
}

// after returns the hash of the placed candidates with the one that was taken.
func (c choice) after() uint64 { return c.placed + hashOfCandidate(c.taken) }

// hashOfCandidate hashes an index. The hash of a set is the sum for its members.
func hashOfCandidate(index int32) uint64 {
	const odd = 0x9e37_79b9_7f4a_7c15
	high, low := bits.Mul64(uint64(index+1)*odd, odd)
	return high ^ low
}
