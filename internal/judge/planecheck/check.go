package planecheck

import (
	"errors"
	"fmt"
	"hash/maphash"
	"math"
	"slices"
	"sort"

	"github.com/anishathalye/porcupine"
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
	switch legal, decided := search(history, math.MaxInt64, stepsMax); {
	case !decided:
		return fmt.Errorf("both planes: %w after %d steps on %d operations", ErrUndecided, stepsMax,
			len(history))
	case legal:
		return nil
	}
	first := sort.Search(len(returns)-1, func(i int) bool {
		legal, decided := search(history, returns[i], stepsMax)
		return decided && !legal
	})
	culprit := slices.IndexFunc(history, func(o Operation) bool {
		return o.Result != Unknown && o.Return == returns[first]
	})
	return fmt.Errorf("both planes: not linearizable: no order explains the %s", history[culprit])
}

// search decides the history as it was known at a time.
func search(history []Operation, until int64, stepsMax int) (legal, decided bool) {
	var operations []porcupine.Operation
	for _, o := range history {
		if o.Result == Unknown || o.Return > until {
			o.Result, o.Return = Unknown, math.MaxInt64
		}
		reads := o.Kind == Lookup || o.Kind == Poll || o.Kind == Load
		if o.Call <= until && (o.Result != Unknown || !reads) {
			operations = append(operations, porcupine.Operation{Input: &o, Call: o.Call, Return: o.Return})
		}
	}
	steps, seed := 0, maphash.MakeSeed()
	//nolint:forcetypeassert // Porcupine returns what it was given.
	legal = porcupine.CheckOperations(porcupine.Model{
		Init: func() any { return state{} },
		Step: func(s, o, _ any) (bool, any) {
			if steps++; steps > stepsMax {
				return false, s
			}
			return s.(state).step(o.(*Operation))
		},
		Equal: func(a, b any) bool { return a.(state).equal(b.(state)) },
		Hash:  func(s any) uint64 { return s.(state).hash(seed) },
	}, operations)
	return legal, legal || steps <= stepsMax
}
