package plain

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/anishathalye/porcupine"
)

// Replay checks that an order is a linearization of the operations of one object. It trusts nothing
// about that order. placeOf returns the position of an operation in it. Only an operation that has
// never returned may lack a position.
//
// An operation precedes the next one of its ClientId even if their times touch.
func Replay(
	model porcupine.Model, operations []porcupine.Operation,
	placeOf func(*porcupine.Operation) (int, bool),
) error {
	type placed struct {
		*porcupine.Operation

		place int
	}
	order := make([]placed, 0, len(operations))
	for i := range operations {
		if place, found := placeOf(&operations[i]); found {
			order = append(order, placed{&operations[i], place})
		} else if operations[i].Return != math.MaxInt64 {
			return fmt.Errorf("its order lacks %s", label(&operations[i]))
		}
	}
	slices.SortStableFunc(order, func(a, b placed) int { return cmp.Compare(a.place, b.place) })
	state := model.Init()
	lastCall, lastOfClient := int64(math.MinInt64), map[int]*porcupine.Operation{}
	for _, o := range order {
		if lastCall = max(lastCall, o.Call); lastCall > o.Return {
			return fmt.Errorf("its order puts %s, which returned at %d, after a call at %d",
				label(o.Operation), o.Return, lastCall)
		}
		last := lastOfClient[o.ClientId]
		if last != nil && last.Call == o.Return && o.Call < last.Return {
			return fmt.Errorf("its order puts %s after that client's next call", label(o.Operation))
		}
		if last == nil || o.Call >= last.Call {
			lastOfClient[o.ClientId] = o.Operation
		}
		possible, next := model.Step(state, o.Input, o.Output)
		if !possible {
			return fmt.Errorf("the model rejects %s at its place in the order", label(o.Operation))
		}
		state = next
	}
	return nil
}

func label(o *porcupine.Operation) string {
	return fmt.Sprintf("the call at %d of client %d", o.Call, o.ClientId)
}

// Search gives the operations of one object to Porcupine. Each call of Step or Equal is a step.
// After stepsMax steps every operation is impossible, so that the search unwinds, and the result is
// [porcupine.Unknown].
func Search(
	model porcupine.Model, operations []porcupine.Operation, stepsMax int,
) porcupine.CheckResult {
	steps, bounded := 0, porcupine.Model{Init: model.Init, Hash: model.Hash}
	bounded.Step = func(state, input, output any) (bool, any) {
		if steps++; steps > stepsMax {
			return false, state
		}
		return model.Step(state, input, output)
	}
	bounded.Equal = func(a, b any) bool {
		if steps++; model.Equal == nil {
			return a == b
		}
		return model.Equal(a, b)
	}
	switch {
	case porcupine.CheckOperations(bounded, operations):
		return porcupine.Ok
	case steps > stepsMax:
		return porcupine.Unknown
	}
	return porcupine.Illegal
}
