package linearizability

// offsetsSpecification models the stored offset of one consumer, which may be absent. A store
// overwrites any earlier offset, even a higher one. A deletion fails if no offset is stored.
var offsetsSpecification = specification{
	model:  Offsets,
	step:   stepOffsets,
	opaque: true,
	note:   noteOffset,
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

// heldOffset returns the state in which the offset n is stored, or none if n is null.
func heldOffset(n Number) Value {
	if !n.Present {
		return Value{}
	}
	return Text(n.String())
}

// noteOffset records which stored values an operation may have observed, so that the checker can
// drop writes which nothing observes. A get observes the offset that it returned. A successful
// deletion observes that some offset was stored, and a failed one that none was.
func noteOffset(s *observed, o *Operation) {
	switch {
	case !constrains(o):
	case o.Kind == GetOffset:
		s.values[heldOffset(o.Output.Number)] = true
	case o.Kind == DeleteOffset && o.Output.OK:
		s.present = true
	case o.Kind == DeleteOffset:
		s.values[Value{}] = true
	}
}
