package linearizability

// registerSpecification: one value, read, written, or replaced if it is the one
// expected. A compare and set of unknown outcome takes effect if it can.
var registerSpecification = specification{
	model:     Register,
	step:      stepRegister,
	explains:  explainsWhole,
	long:      decideZones,
	longFrom:  zonesFrom,
	observers: observing(noteRegister),
}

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

// noteRegister records the value that a read returned or a compare-and-set expects. One that
// failed could owe its failure to any other value, so every value then counts as seen.
func noteRegister(s *observed, o *Operation) {
	switch {
	case o.Kind == CAS:
		s.values[o.Input.From] = true
		s.all = s.all || !o.Open && !o.Output.OK
	case constrains(o):
		s.values[o.Output.Value] = true
	}
}
