package linearizability

// registerSpecification models a register with read, write and compare-and-set. A compare-and-set
// of unknown outcome swaps if the register holds the expected value at its point in the order.
var registerSpecification = specification{
	model:    Register,
	step:     stepRegister,
	explains: explainsWhole,
	long:     decideZones,
	longFrom: zonesFrom,
	note:     noteRegister,
}

// explainsWhole reports whether a write of v explains one of the results, which are values that
// operations have observed. It removes that result from the map, because in a register one write
// explains a result completely.
func explainsWhole(results map[Value]bool, v Value) bool {
	isShown := results[v]
	delete(results, v)
	return isShown
}

func stepRegister(state Value, o *Operation) (bool, Value) {
	if o.Kind == Read {
		return !constrains(o) || state == o.Output.Value, state
	}
	if o.Kind == Write {
		return true, o.Input.Value
	}
	if o.Kind != CAS {
		return false, state
	}
	swapped := state == o.Input.From
	possible := o.Open || swapped == o.Output.OK
	if swapped {
		return possible, o.Input.To
	}
	return possible, state
}

// noteRegister records the value that a read returned or a compare-and-set expects, so that the
// checker can drop writes which nothing observes. A failed compare-and-set may have failed because
// of any other value, so every value then counts as observed.
func noteRegister(s *observed, o *Operation) {
	switch {
	case o.Kind == CAS:
		s.values[o.Input.From] = true
		s.all = s.all || !o.Open && !o.Output.OK
	case constrains(o):
		s.values[o.Output.Value] = true
	}
}
