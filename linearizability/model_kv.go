package linearizability

import "strings"

// kvSpecification: one string, which append extends, put replaces and delete empties.
var kvSpecification = specification{
	model:   KV,
	initial: Text(""),
	admit: func(all []Operation) *fault {
		for i := range all {
			if literal, is := all[i].Input.Value.Literal(); is && all[i].Kind == Append {
				return &fault{at: i, expected: "a string to append", got: shorten(literal)}
			}
		}
		return nil
	},
	step:      stepKV,
	explains:  func(answer, v Value) bool { return strings.Contains(answer.Text, v.Text) },
	observers: func() observers { return &kvObservers{texts: map[string]int{}} },
}

func stepKV(state Value, o *Operation) (bool, Value) {
	switch o.Kind { //nolint:exhaustive // The other kinds belong to other models.
	case Get:
		return !constrains(o) || state == o.Output.Value, state
	case Put, Delete:
		return true, Text(o.Input.Value.Text)
	case Append:
		return true, Text(state.Text + o.Input.Value.Text)
	}
	return false, state
}

// kvObservers holds the texts that gets returned. Whatever a put or an append
// brought is part of the text until the next put, so a get that could tell has it
// somewhere in its answer.
type kvObservers struct {
	texts map[string]int
}

func (s *kvObservers) add(o *Operation) {
	if constrains(o) {
		s.texts[o.Output.Value.Text]++
	}
}

func (s *kvObservers) sees(v Value) bool {
	for text := range s.texts {
		if strings.Contains(text, v.Text) {
			return true
		}
	}
	return false
}
