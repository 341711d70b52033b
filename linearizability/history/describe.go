package history

import (
	"slices"
	"strings"
)

// String describes the operation and its result without times, as in
// `cas(x, "1" -> "2") -> failed`. An unknown result is shown as "?".
func (o Operation) String() string {
	return o.request() + o.answer()
}

func (o Operation) request() string {
	var arguments []string
	if o.Key != "" {
		arguments = append(arguments, o.Key)
	}
	if o.Kind == CAS {
		arguments = append(arguments, o.Input.From.String()+" -> "+o.Input.To.String())
	}
	if o.Kind == Txn && !o.Open { // The result repeats the argument.
		return "txn(" + strings.Join(arguments, ", ") + ")"
	}
	if o.Input.Value.Present || slices.Contains([]Kind{Write, Put, Append}, o.Kind) {
		arguments = append(arguments, o.Input.Value.String())
	}
	if o.isConditional() {
		arguments = append(arguments, "if version "+o.Input.Number.String())
	} else if o.Input.Number.Present {
		arguments = append(arguments, o.Input.Number.String())
	}
	if o.Input.Max.Present {
		arguments = append(arguments, "max "+o.Input.Max.String())
	}
	if o.Input.Level != LevelLinearizable {
		arguments = append(arguments, string(o.Input.Level))
	}
	return string(o.Kind) + "(" + strings.Join(arguments, ", ") + ")"
}

// isConditional reports whether the operation is a put or a delete that expects a version.
func (o Operation) isConditional() bool {
	return (o.Kind == Put || o.Kind == Delete) && o.Input.Number.Present
}

func (o Operation) answer() string {
	switch {
	case o.Open || o.Output.Unknown:
		return " -> ?"
	case o.Kind == Poll && o.Input.Max.Present || o.Kind == Members:
		values := make([]string, len(o.Output.Values))
		for i, text := range o.Output.Values {
			values[i] = Text(text).String()
		}
		return " -> [" + strings.Join(values, " ") + "]"
	case (o.Kind == Get || o.Kind == Put || o.isConditional()) && o.Output.Number.Present:
		version := o.Output.Number
		o.Output.Number = Number{}
		return o.answer() + ", version " + version.String()
	case slices.Contains([]Kind{GetOffset, Create, Lookup, Execute, Count}, o.Kind),
		o.Output.Number.Present:
		return " -> " + o.Output.Number.String()
	case slices.Contains([]Kind{Read, Get, NameOf, Dequeue, Txn, Poll, "generate"}, o.Kind):
		return " -> " + o.Output.Value.String()
	case o.Output.OK:
		return " -> ok"
	case o.Kind == CAS || o.Kind == DeleteOffset || o.Kind == Delete && o.Input.Value.Present,
		o.isConditional():
		return " -> failed"
	}
	return ""
}
