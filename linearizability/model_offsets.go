package linearizability

// offsetsSpecification: the offset that one consumer has stored, or none. To store says
// nothing of what was there: an offset may go back. A deletion fails where there is none.
var offsetsSpecification = specification{
	model:     Offsets,
	step:      stepOffsets,
	opaque:    true,
	observers: func() observers { return &offsetObservers{values: map[Value]int{}} },
}

func stepOffsets(state Value, o *Operation) (bool, Value) {
	switch o.Kind { //nolint:exhaustive // The other kinds belong to other models.
	case GetOffset:
		return !constrains(o) || state == heldOffset(o.Output.Number), state
	case StoreOffset:
		return true, heldOffset(o.Input.Number)
	case DeleteOffset:
		return o.Open || o.Output.OK == state.Present, Value{}
	}
	return false, state
}

// heldOffset is what the object holds if n is stored.
func heldOffset(n Number) Value {
	if !n.Present {
		return Value{}
	}
	return Text(n.String())
}

// offsetObservers counts who can tell that a value, or none, was there: a get that
// returned it; a deletion that succeeded sees any value, one that failed sees none.
type offsetObservers struct {
	values map[Value]int
	some   int
}

func (s *offsetObservers) add(o *Operation) {
	switch {
	case !constrains(o):
	case o.Kind == GetOffset:
		s.values[heldOffset(o.Output.Number)]++
	case o.Kind == DeleteOffset && o.Output.OK:
		s.some++
	case o.Kind == DeleteOffset:
		s.values[Value{}]++
	}
}

func (s *offsetObservers) sees(v Value) bool {
	return s.values[v] > 0 || v.Present && s.some > 0
}
