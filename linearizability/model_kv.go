package linearizability

import "strings"

// kvSpecification models one key of a key-value store. The key holds one string, which append
// extends, put replaces and delete empties.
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
	step:     stepKV,
	explains: explainsText,
	long:     decideAppends,
	longFrom: appendsFrom,
	note:     noteKV,
}

// explainsText is specification.explains for kv. The empty text of a delete is a part of every
// result, so it explains only an empty result, and only once.
func explainsText(results map[Value]bool, v Value) bool {
	if v.Text == "" {
		return explainsWhole(results, v)
	}
	return isPartOfAny(results, v)
}

// isPartOfAny reports whether the text of v is a substring of any of the results.
func isPartOfAny(results map[Value]bool, v Value) bool {
	for whole := range results {
		if strings.Contains(whole.Text, v.Text) {
			return true
		}
	}
	return false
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

// noteKV records the text that a get returned, so that the checker can drop writes which no get has
// observed. A written value stays in the key's text until the next put or delete. So a get can have
// observed a write only if the value is a substring of its result.
func noteKV(s *observed, o *Operation) {
	if constrains(o) {
		s.values[o.Output.Value], s.parts = true, true
	}
}
