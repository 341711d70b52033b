package history

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/viewstamp/viewstamp/linearizability/internal/schema"
)

// InvalidError describes a malformed history.
type InvalidError struct {
	// Index is the position of the malformed operation, or -1 if the model or the unit is wrong.
	Index int
	// Expected and Got complete the sentence "expected ..., got ...".
	Expected, Got string
}

// Error returns the description in one line.
func (e *InvalidError) Error() string {
	place := ""
	if e.Index >= 0 {
		place = fmt.Sprintf("operation %d: ", e.Index)
	}
	return fmt.Sprintf("check history: %sexpected %s, got %s", place, e.Expected, e.Got)
}

func invalid(got any, expected string, args ...any) *InvalidError {
	return &InvalidError{Expected: fmt.Sprintf(expected, args...), Got: fmt.Sprint(got)}
}

// Validate returns an [*InvalidError] for the first defect of the history: an unknown model or
// unit, a kind of another model, a field that the kind does not have, a return before its call, a
// string that is not UTF-8, or a client that reuses an id or has two operations at a time. The
// models queue and kafka allow a client several operations at a time.
func (h *History) Validate() error {
	model := schema.Find(string(h.Model))
	if model == nil {
		var names []string
		for _, m := range schema.Models {
			names = append(names, m.Name)
		}
		return &InvalidError{
			Index: -1, Expected: "model " + oneOf(names), Got: strconv.Quote(string(h.Model)),
		}
	}
	if h.Unit != Nanoseconds && h.Unit != Steps {
		return &InvalidError{
			Index: -1, Expected: `unit "ns" or "step"`, Got: strconv.Quote(string(h.Unit)),
		}
	}
	for i := range h.Operations {
		if err := h.Operations[i].validate(model); err != nil {
			err.Index = i
			return err
		}
	}
	if len(h.Operations) < 2 {
		return nil
	}
	if err := validateClients(h.Operations, model.Concurrent); err != nil {
		return err
	}
	return nil
}

func oneOf(names []string) string {
	last := len(names) - 1
	if last == 0 {
		return strconv.Quote(names[0])
	}
	return `"` + strings.Join(names[:last], `", "`) + `" or "` + names[last] + `"`
}

func (o *Operation) validate(model *schema.Model) *InvalidError {
	shape := model.Shape(string(o.Kind))
	used := o.usedFields()
	switch {
	case o.Client < 0:
		return invalid(o.Client, "a client from 0")
	case shape == nil:
		var kinds []string
		for _, s := range model.Shapes {
			kinds = append(kinds, s.Kind)
		}
		return invalid(strconv.Quote(string(o.Kind)), "kind %s", oneOf(kinds))
	case o.Open && o.Return != 0:
		return invalid(o.Return, "no return time on a pending operation")
	case o.Open && (used >= 1<<schema.OutputValue || o.Output.Unknown):
		return invalid("one", "no output on a pending operation")
	case !o.Open && o.Return < o.Call:
		return invalid(o.Return, "a return at or after the call at %d", o.Call)
	case !utf8.ValidString(o.Key):
		return invalid(strconv.Quote(o.Key), "a key in UTF-8")
	case o.Output.Unknown && shape.Mutates:
		return invalid("a return", "a %s of unknown outcome to stay open", o.Kind)
	}
	output := shape.OutputOf(o.Input.Number.Present)
	if o.Open || o.Output.Unknown {
		output = nil
	}
	// Validate each field that the kind has, and clear its bit. A bit that remains belongs to a field
	// that must be zero.
	for _, slots := range [][]schema.Slot{shape.Input, output} {
		for i := range slots {
			if err := o.validateSlot(&slots[i]); err != nil {
				return err
			}
			used &^= 1 << slots[i].Field
		}
	}
	for _, field := range model.Ignored {
		used &^= 1 << field
	}
	switch {
	case used%(1<<schema.OutputValue) != 0:
		return invalid("other fields", "an input %s of this %s", schema.Outline(shape.Input), o.Kind)
	case used != 0:
		return invalid("other fields", "an output %s of this %s", schema.Outline(output), o.Kind)
	}
	return nil
}

// usedFields returns a bit mask with the bit 1<<field set for each [schema.Field] of the operation
// that is not zero. The input's bits are below 1<<schema.OutputValue, and the output's from there
// on.
func (o *Operation) usedFields() (bits uint) {
	in, out := &o.Input, &o.Output
	for field, used := range [...]bool{
		schema.InputValue: in.Value != Value{}, schema.InputFrom: in.From != Value{},
		schema.InputTo: in.To != Value{}, schema.InputNumber: in.Number != Number{},
		schema.InputMax: in.Max != Number{}, schema.InputLevel: in.Level != "",
		schema.OutputValue: out.Value != Value{}, schema.OutputValues: out.Values != nil,
		schema.OutputNumber: out.Number != Number{}, schema.OutputOK: out.OK,
	} {
		if used {
			bits |= 1 << field
		}
	}
	return bits
}

// numberMax keeps the sum of an offset and a count from overflowing.
const numberMax = math.MaxInt64 / 4

func (o *Operation) validateSlot(s *schema.Slot) *InvalidError {
	switch s.Field {
	case schema.InputValue:
		return o.Input.Value.validate(s)
	case schema.InputFrom:
		return o.Input.From.validate(s)
	case schema.InputTo:
		return o.Input.To.validate(s)
	case schema.OutputValue:
		return o.Output.Value.validate(s)
	case schema.InputNumber:
		return o.Input.Number.validate(s, 0, numberMax)
	case schema.InputMax:
		return o.Input.Max.validate(s, 1, math.MaxInt32)
	case schema.OutputNumber:
		return o.Output.Number.validate(s, 0, numberMax)
	case schema.InputLevel:
		if level := o.Input.Level; level != LevelLinearizable && level != LevelSerializable {
			return invalid(strconv.Quote(string(level)), "%q to be %q or left out", s.Name,
				LevelSerializable)
		}
	case schema.OutputValues:
		for _, text := range o.Output.Values {
			if err := Text(text).validate(s); err != nil {
				return err
			}
		}
	case schema.OutputOK:
	}
	return nil
}

func (v Value) validate(s *schema.Slot) *InvalidError {
	switch {
	case !v.Present && v.Text != "":
		return invalid(strconv.Quote(v.Text), "no text in a null value")
	case !v.Present && !s.Null:
		return invalid(v, "%q to have a value", s.Name)
	case !utf8.ValidString(strings.TrimPrefix(v.Text, schema.LiteralMark)):
		return invalid(v, "%q in UTF-8", s.Name)
	}
	return nil
}

func (n Number) validate(s *schema.Slot, from, to int64) *InvalidError {
	if s.Signed {
		from = -to
	}
	if n == (Number{}) && s.Null || n.Present && from <= n.Value && n.Value <= to {
		return nil
	}
	return invalid(n, "%q to be a whole number from %d to %d", s.Name, from, to)
}

// end returns the last moment at which the operation can take effect.
func (o *Operation) end() int64 {
	if o.Open {
		return math.MaxInt64
	}
	return o.Return
}

// validateClients checks that each client has unique ids and, unless concurrent is set, one
// operation at a time.
func validateClients(operations []Operation, concurrent bool) *InvalidError {
	if oneByOne(operations) {
		return nil
	}
	type identity struct {
		client int
		id     uint64
	}
	used := make(map[identity]struct{}, len(operations))
	order := make([]int, len(operations))
	for i := range operations {
		o := &operations[i]
		order[i] = i
		if used[identity{o.Client, o.ID}] = struct{}{}; len(used) == i { // The map did not grow.
			return &InvalidError{
				Index:    i,
				Expected: fmt.Sprintf("an id that client %d has not used", o.Client),
				Got:      fmt.Sprintf("%d again", o.ID),
			}
		}
	}
	if concurrent {
		return nil
	}
	slices.SortFunc(order, func(a, b int) int { // Stable sorting takes four times as long.
		x, y := &operations[a], &operations[b]
		return cmp.Or(
			cmp.Compare(x.Client, y.Client),
			cmp.Compare(x.Call, y.Call),
			cmp.Compare(x.end(), y.end()),
			cmp.Compare(a, b),
		)
	})
	for i := 1; i < len(order); i++ {
		before, after := &operations[order[i-1]], &operations[order[i]]
		if before.Client == after.Client && after.Call < before.end() {
			return overlap(order[i], before, after)
		}
	}
	return nil
}

// oneByOne reports whether each client's operations appear in the slice one after another in time,
// with rising ids. Most recorders write them that way, and validateClients can then skip its sort.
func oneByOne(operations []Operation) bool {
	last := map[int]*Operation{}
	for i := range operations {
		o := &operations[i]
		if before := last[o.Client]; before != nil && (o.Call < before.end() || o.ID <= before.ID) {
			return false
		}
		last[o.Client] = o
	}
	return true
}

// overlap returns the error for two overlapping operations of one client. at is the index of the
// later one.
func overlap(at int, before, after *Operation) *InvalidError {
	err := invalid(fmt.Sprintf("a call at %d", after.Call),
		"client %d to have one operation at a time, id %d up to %d",
		before.Client, before.ID, before.Return)
	if before.Open {
		err.Expected = fmt.Sprintf("a new client number after client %d left id %d pending",
			before.Client, before.ID)
	}
	err.Index = at
	return err
}
