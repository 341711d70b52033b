package planted

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	lin "github.com/viewstamp/viewstamp/linearizability"
)

// A history cannot say that an operation overlaps its client's previous one, and still precedes the
// next one at the same time. So the judge has a search of its own, which takes any relation of
// precedence. It shares no code with the checker.

// hasReturned is false for a pending operation, also in the form that [world.upTo] gives one of a
// caller's model.
func hasReturned(o lin.Operation) bool { return !o.Open && o.Return != math.MaxInt64 }

// precedes reports whether the times or a client's own order put a before b.
func precedes(a, b lin.Operation) bool {
	return hasReturned(a) && (a.Return < b.Call || a.Client == b.Client && a.ID < b.ID)
}

// hasOrder reports whether the completed operations and some of the pending ones have a valid
// order, in which a comes before b wherever isBefore says so.
func (w world) hasOrder(operations []lin.Operation, isBefore func(a, b lin.Operation) bool) bool {
	type point struct {
		placed string
		state  state
	}
	earlier := make([][]int, len(operations))
	for i, b := range operations {
		for k, a := range operations {
			if isBefore(a, b) {
				earlier[i] = append(earlier[i], k)
			}
		}
	}
	placed, seen := make([]byte, len(operations)), map[point]bool{}
	isMissing := func(i int) bool { return placed[i] == 0 }
	var extend func(s state) bool
	extend = func(s state) bool {
		at := point{string(placed), s}
		if seen[at] {
			return false
		}
		seen[at] = true
		isComplete := true
		for i, o := range operations {
			isComplete = isComplete && (!hasReturned(o) || !isMissing(i))
			if !isMissing(i) || slices.ContainsFunc(earlier[i], isMissing) {
				continue
			}
			if next, isPossible := w.step(s, o); isPossible {
				placed[i] = 1
				if extend(next) {
					return true
				}
				placed[i] = 0
			}
		}
		return isComplete
	}
	return extend(state{})
}

// step returns the state after an operation, and whether the operation can have its result. It
// follows w.run, except where the model also covers requests that a correct run never has, or
// allows several results.
func (w world) step(s state, o lin.Operation) (next state, isPossible bool) {
	next, output := w.run(s, o.Kind, o.Input)
	switch {
	case w.model == lin.Mutex:
		return next, next != s
	case o.Kind == lin.Execute:
		return stepExecute(s, o)
	case w.model == lin.Metadata && o.Kind != lin.Delete:
		return stepName(s, o)
	}
	return next, o.Open || sameOutput(output, o.Output)
}

// stepExecute answers a repeated request from memory, and refuses an older one. A session's cell
// has its newest request in the upper half, and the position of that request in the lower half.
func stepExecute(s state, o lin.Operation) (next state, isPossible bool) {
	at, _ := strconv.Atoi(o.Input.Value.Text)
	var position lin.Number
	switch request, newest := o.Input.Number.Value, s.cell[at]>>32; {
	case request == newest:
		position = lin.Int(s.cell[at] - newest<<32)
	case request > newest:
		position = lin.Int(s.n)
		s.cell[at], s.n = request<<32+s.n, s.n+1
	}
	return s, o.Open || o.Output.Number == position
}

// stepName lets a new name have any id that was never used. The text lists the used ids.
func stepName(s state, o lin.Operation) (next state, isPossible bool) {
	const absent, unseen = 0, -1
	at, _ := strconv.Atoi(o.Input.Value.Text)
	id, isCreate := o.Output.Number, o.Kind == lin.Create
	switch {
	case isCreate && s.cell[at] != absent, !isCreate && s.cell[at] == absent:
		return s, !id.Present
	case isCreate && o.Open:
		s.cell[at] = unseen
		return s, true
	case !isCreate && s.cell[at] != unseen:
		return s, id == lin.Int(s.cell[at])
	}
	word := fmt.Sprintf("<%d>", id.Value)
	isPossible = id.Present && !strings.Contains(s.text, word)
	s.cell[at], s.text = id.Value, s.text+word
	return s, isPossible
}
