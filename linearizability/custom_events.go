package linearizability

import (
	"fmt"

	"github.com/anishathalye/porcupine"
)

// NewEventSource is [NewSource] for a history in the form that [porcupine.CheckEvents] takes. Each
// Id needs one call, and then one return. The model's PartitionEvent takes precedence over its
// Partition.
//
// In the results, an operation's ID is the number of calls before its own. Its Call and Return are
// positions in events.
func NewEventSource(model porcupine.Model, events []porcupine.Event) (*Source, error) {
	operations, indexOf, err := pairEvents(events)
	if err != nil {
		return nil, fmt.Errorf("check history: %w", err)
	}
	if partition := model.PartitionEvent; partition != nil {
		model.Partition = func(all []porcupine.Operation) (parts [][]porcupine.Operation) {
			for _, some := range partition(events) {
				var part []porcupine.Operation
				for _, e := range some {
					if i, known := indexOf[e.Id]; known && e.Kind == porcupine.CallEvent {
						part = append(part, all[i])
					}
				}
				parts = append(parts, part)
			}
			return parts
		}
	}
	return NewSource(model, operations)
}

// pairEvents returns the operations by call, and the index of each by the Id of its events.
func pairEvents(events []porcupine.Event) ([]porcupine.Operation, map[int]int, error) {
	const missing = -1
	var operations []porcupine.Operation
	indexOf := map[int]int{}
	for at, e := range events {
		i, isCalled := indexOf[e.Id]
		switch {
		case e.Kind == porcupine.CallEvent && isCalled:
			return nil, nil, fmt.Errorf("event %d is a second call with Id %d; give each operation "+
				"its own Id", at, e.Id)
		case e.Kind == porcupine.CallEvent:
			indexOf[e.Id] = len(operations)
			operations = append(operations, porcupine.Operation{
				ClientId: e.ClientId, Input: e.Value, Call: int64(at), Return: missing,
			})
		case !isCalled || operations[i].Return != missing:
			return nil, nil, fmt.Errorf("event %d is a return, but no call with Id %d is open; put "+
				"one return after each call", at, e.Id)
		default:
			operations[i].Output, operations[i].Return = e.Value, int64(at)
		}
	}
	for _, o := range operations {
		if o.Return == missing {
			return nil, nil, fmt.Errorf("event %d, the call with Id %d, has no return; append one "+
				"whose value the model takes for an unknown outcome", o.Call, events[o.Call].Id)
		}
	}
	return operations, indexOf, nil
}
