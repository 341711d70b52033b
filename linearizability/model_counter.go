package linearizability

import "fmt"

var counterSpecification = specification{model: Counter, opaque: true, machine: newCounter(0)}

// newCounter returns a counter to which clients add signed amounts.
func newCounter(initial int64) *machine {
	return &machine{
		initial: initial, twins: true,
		step: func(state any, o *Operation) (bool, any) {
			if o.Kind == Add {
				return true, state.(int64) + o.Input.Number.Value
			}
			return state.(int64) == o.Output.Number.Value, state
		},
		hash:     func(state any) uint64 { return uint64(state.(int64)) },
		describe: func(state any) string { return fmt.Sprint(state) },
	}
}
