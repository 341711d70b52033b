package linearizability

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/viewstamp/viewstamp/linearizability/internal/schema"
)

// shape says what the fields of one kind of operation are, in files and in memory, for
// the models that have more to say than one value.
type shape struct {
	kind          Kind
	input, output []slot
	// mutates says that the operation can change its object. Only what does not may
	// have an output of null.
	mutates bool
}

// shapesOf returns the kinds of a model and their fields.
func shapesOf(model Model) ([]Kind, map[Kind]shape) {
	slots := func(all []schema.Slot) (result []slot) {
		for _, s := range all {
			result = append(result, slot{
				name: s.Name, null: s.Null, optional: s.Optional,
				of: func(o *Operation) any { return fieldOf(o, s.Field) },
			})
		}
		return result
	}
	var kinds []Kind
	shapes := map[Kind]shape{}
	for _, s := range schema.Find(string(model)).Shapes {
		kinds = append(kinds, Kind(s.Kind))
		shapes[Kind(s.Kind)] = shape{
			kind: Kind(s.Kind), input: slots(s.Input), output: slots(s.Output), mutates: s.Mutates,
		}
	}
	return kinds, shapes
}

// fieldOf returns a pointer to a field: a *Value, *Number, *bool, *[]string or *Level.
func fieldOf(o *Operation, field schema.Field) any {
	return [...]any{
		schema.InputValue: &o.Input.Value, schema.InputFrom: &o.Input.From,
		schema.InputTo: &o.Input.To, schema.InputNumber: &o.Input.Number,
		schema.InputMax: &o.Input.Max, schema.InputLevel: &o.Input.Level,
		schema.OutputValue: &o.Output.Value, schema.OutputValues: &o.Output.Values,
		schema.OutputNumber: &o.Output.Number, schema.OutputOK: &o.Output.OK,
	}[field]
}

// slot is one field.
type slot struct {
	name string
	// null says that the field may hold null, optional that it may be left out.
	null, optional bool
	// of returns where the field is: a *Value, *Number, *bool, *[]string or *Level.
	of func(o *Operation) any
}

func (s shape) decode(o *Operation, wire wireOperation) *fault {
	if f := decodeSlots(s.input, o, wire.Input, "input"); f != nil {
		return f
	}
	switch {
	case o.Open && !isNull(wire.Output):
		return &fault{expected: "no output without a return", got: found(wire.Output)}
	case o.Open:
		return nil
	case isNull(wire.Output) && len(wire.Output) > 0 && !s.mutates:
		o.Output.Unknown = true
		return nil
	case isNull(wire.Output):
		return &fault{
			expected: "an output of an answered " + string(o.Kind), got: found(wire.Output),
		}
	}
	return decodeSlots(s.output, o, wire.Output, "output")
}

// decodeSlots fills the slots of an input or an output, and refuses other fields.
func decodeSlots(slots []slot, o *Operation, raw json.RawMessage, what string) *fault {
	expected := "an " + what + " " + outline(slots)
	fields := map[string]json.RawMessage{}
	if !isNull(raw) {
		if err := decodeStrictly(raw, &fields); err != nil {
			return &fault{expected: expected, got: found(raw)}
		}
	}
	known := 0
	for _, s := range slots {
		field, there := fields[s.name]
		if !there && !s.optional {
			return &fault{expected: expected, got: found(raw)}
		}
		if !there {
			continue
		}
		known++
		if f := s.decode(o, field); f != nil {
			return f
		}
	}
	if known < len(fields) {
		return &fault{expected: expected, got: found(raw)}
	}
	return nil
}

// outline shows what an object of these slots looks like.
func outline(slots []slot) string {
	names := make([]string, len(slots))
	for i, s := range slots {
		names[i] = fmt.Sprintf("%q:...", s.name)
	}
	return "{" + strings.Join(names, ",") + "}"
}

// decode fills one slot. Null stays the zero value.
func (s slot) decode(o *Operation, raw json.RawMessage) *fault {
	if isNull(raw) {
		if s.null {
			return nil
		}
		return &fault{expected: fmt.Sprintf("%q to be %s", s.name, s.wants(o)), got: "null"}
	}
	target := s.of(o)
	var into any
	switch target := target.(type) {
	case *Value:
		target.Present, into = true, &target.Text
	case *Number:
		target.Present, into = true, &target.Value
	default:
		into = target
	}
	if err := json.Unmarshal(raw, into); err != nil {
		return &fault{expected: fmt.Sprintf("%q to be %s", s.name, s.wants(o)), got: found(raw)}
	}
	return nil
}

// wants says what the slot holds, for people.
func (s slot) wants(o *Operation) string {
	switch s.of(o).(type) {
	case *Value:
		return "a text"
	case *Number:
		return "a whole number from 0"
	case *bool:
		return "true or false"
	case *[]string:
		return "a list of texts"
	}
	return fmt.Sprintf("%q or left out", LevelSerializable)
}

func (s shape) encode(o *Operation) (input, output json.RawMessage) {
	input = encodeSlots(s.input, o)
	switch {
	case o.Open:
		return input, nil
	case o.Output.Unknown:
		return input, json.RawMessage("null")
	}
	return input, encodeSlots(s.output, o)
}

func encodeSlots(slots []slot, o *Operation) json.RawMessage {
	var text bytes.Buffer
	text.WriteByte('{')
	for _, s := range slots {
		var value json.RawMessage
		switch field := s.of(o).(type) {
		case *Value:
			value = encodeValue(*field)
		case *Number:
			value = json.RawMessage(field.String())
		case *bool:
			value = encode(*field)
		case *[]string:
			value = encode(append([]string{}, *field...))
		case *Level:
			if *field == LevelLinearizable {
				continue
			}
			value = encode(*field)
		}
		if text.Len() > 1 {
			text.WriteByte(',')
		}
		fmt.Fprintf(&text, "%q:%s", s.name, value)
	}
	text.WriteByte('}')
	return text.Bytes()
}
