package planecheck

import (
	"errors"
	"fmt"
	"hash/maphash"
	"math"
	"slices"
	"sort"

	"github.com/anishathalye/porcupine"

	"github.com/viewstamp/viewstamp/internal/judge/plain"
)

// ErrUndecided is in the tree of an error of [Check] that is no violation.
var ErrUndecided = errors.New("undecided")

// Check returns nil if a history is linearizable. The history begins without the topic and with
// the restricted user denied.
//
// Errors: [ErrUndecided] if nothing was answered or a search needs more than stepsMax steps. Any
// other error is a violation, and names the first answer that no order explains.
func Check(history []Operation, stepsMax int) error {
	var returns []int64
	for _, o := range history {
		if o.Result != Unknown {
			returns = append(returns, o.Return)
		}
	}
	if len(returns) == 0 {
		return fmt.Errorf("both planes: %w: no operation was answered", ErrUndecided)
	}
	slices.Sort(returns)
	whole := knownAt(history, math.MaxInt64)
	switch last, decided := search(whole, stepsMax); {
	case !decided:
		return fmt.Errorf("both planes: %w after %d steps on %d operations", ErrUndecided, stepsMax,
			len(history))
	case last != nil:
		return replay(whole, last)
	}
	first := sort.Search(len(returns)-1, func(i int) bool {
		last, decided := search(knownAt(history, returns[i]), stepsMax)
		return decided && last == nil
	})
	culprit := slices.IndexFunc(history, func(o Operation) bool {
		return o.Result != Unknown && o.Return == returns[first]
	})
	return fmt.Errorf("both planes: not linearizable: no order explains the %s", history[culprit])
}

// knownAt returns the history as it was known at a time. The input of each operation is its
// *Operation. Each has a ClientId of its own, because the times alone order them.
func knownAt(history []Operation, until int64) (operations []porcupine.Operation) {
	for _, o := range history {
		if o.Result == Unknown || o.Return > until {
			o.Result, o.Return = Unknown, math.MaxInt64
		}
		reads := o.Kind == Lookup || o.Kind == Poll || o.Kind == Load
		if o.Call <= until && (o.Result != Unknown || !reads) {
			operations = append(operations, porcupine.Operation{
				ClientId: len(operations), Input: &o, Call: o.Call, Return: o.Return,
			})
		}
	}
	return operations
}

// order is a sequence of operations, as a list from its end to its beginning.
type order struct {
	// state is the one after the sequence.
	state state
	// last is nil in the empty sequence.
	last *Operation
	// before is the sequence without last.
	before *order
	// length counts the operations.
	length int
}

// search returns a linearization of the operations, or nil if there is none.
func search(operations []porcupine.Operation, stepsMax int) (found *order, decided bool) {
	seed, empty := maphash.MakeSeed(), &order{}
	found = empty
	result := plain.Search(porcupine.Model{
		Init: func() any { return empty },
		Step: func(before, input, _ any) (bool, any) {
			from, o := before.(*order), input.(*Operation)
			possible, next := from.state.step(o)
			if !possible {
				return false, from
			}
			found = &order{next, o, from, from.length + 1} // The last step of a pass ends its order.
			return true, found
		},
		Equal: func(a, b any) bool { return a.(*order).state.equal(b.(*order).state) },
		Hash:  func(o any) uint64 { return o.(*order).state.hash(seed) },
	}, operations, stepsMax)
	if result != porcupine.Ok {
		found = nil
	}
	return found, result != porcupine.Unknown
}

// replay runs the order of a pass on the model alone. That needs neither the search, nor the
// comparison of states by which it skips orders.
func replay(operations []porcupine.Operation, found *order) error {
	places := make(map[*Operation]int, found.length)
	for o := found; o.last != nil; o = o.before {
		places[o.last] = o.length
	}
	err := plain.Replay(porcupine.Model{
		Init: func() any { return state{} },
		Step: func(s, o, _ any) (bool, any) { return s.(state).step(o.(*Operation)) },
	}, operations, func(o *porcupine.Operation) (int, bool) {
		place, isPlaced := places[o.Input.(*Operation)]
		return place, isPlaced
	})
	if err != nil {
		return fmt.Errorf("both planes: the search has passed the history, but %w", err)
	}
	return nil
}
