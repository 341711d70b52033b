package states

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
)

// Wire is a [State] as it is read, so that a missing field is told from a zero.
type Wire struct {
	Status   *string `json:"status"`
	View     *int    `json:"view"`
	Log      entries `json:"log"`
	Commit   *int    `json:"commit"`
	Executed *int    `json:"executed"`
	LogStart int     `json:"log_start"`
	Applied  applied `json:"applied"`
	// Adapters that are older than these fields may use their names for something else.
	Hollow    json.RawMessage `json:"hollow"`
	Untrusted json.RawMessage `json:"untrusted"`
	Unstored  json.RawMessage `json:"unstored"`
}

// readDisk sets the fields hollow, unstored and untrusted of a state. It returns the names of those
// that have another type. A list of anything but op numbers is an error.
func (w *Wire) readDisk(s *State) (ignored []string, err error) {
	ops := func(name string, value json.RawMessage) (numbers []int) {
		isMalformed := value != nil &&
			(json.Unmarshal(value, &numbers) != nil || len(numbers) > 0 && slices.Min(numbers) < 1)
		switch {
		case !isMalformed:
			return numbers
		case IsList(value):
			err = fmt.Errorf("%q is a list of something else than op numbers; expected whole numbers "+
				"from 1 on, such as [2,3]; rename the field if it means something else", name)
		default:
			ignored = append(ignored, name)
		}
		return nil
	}
	s.Hollow, s.Unstored = ops("hollow", w.Hollow), ops("unstored", w.Unstored)
	if w.Untrusted != nil && json.Unmarshal(w.Untrusted, &s.Untrusted) != nil {
		ignored = append(ignored, "untrusted")
	}
	return ignored, err
}

// IsList reports whether a JSON value is a list.
func IsList(value json.RawMessage) bool { return bytes.HasPrefix(value, []byte("[")) }

// Ignored names the fields that [Wire.State] leaves out, because their values have another type.
func (w *Wire) Ignored() []string {
	ignored, _ := w.readDisk(&State{}) // State returns the error.
	return ignored
}

// IgnoredNote tells the user that an optional field was ignored, and what it should be.
func IgnoredNote(field string) string {
	const ops = "a list of op numbers, such as [2,3]"
	expected := map[string]string{
		"hollow": ops, "unstored": ops, "untrusted": "true or false",
		"damage": `a list such as ["body","tail","disk"]`,
	}[field]
	return fmt.Sprintf("%q was ignored where it was not %s", field, expected)
}

// Union returns the names of both lists in order, each once.
func Union(names, more []string) []string {
	if len(more) == 0 {
		return names
	}
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(names, more))))
}

// entries is a log. A null is an empty log, as encoders write a nil slice.
type entries struct {
	present bool
	log     []string
}

// UnmarshalJSON records that the field is present.
func (e *entries) UnmarshalJSON(b []byte) error {
	e.present = true
	if json.Unmarshal(b, &e.log) != nil {
		return errors.New(`"log" is not a list of strings; expected entries such as ["a.1","b.1"]`)
	}
	if !slices.Contains(e.log, NoHeader) {
		return nil
	}
	var written []*string
	_ = json.Unmarshal(b, &written) // It has just been read as a list of strings.
	if slices.ContainsFunc(written, func(entry *string) bool { return entry != nil && *entry == "" }) {
		return errors.New(`"log" has an empty entry; expected a request such as "a.1", "noop", ` +
			`or null for an op whose header the replica lacks`)
	}
	return nil
}

// applied is the content of a state machine.
type applied entries

// UnmarshalJSON ignores a number. Adapters that are older than the field may use its name for an op
// number of their own, because unknown fields are ignored.
func (a *applied) UnmarshalJSON(b []byte) error {
	if json.Unmarshal(b, &a.log) == nil {
		a.present = true
	} else if json.Unmarshal(b, new(float64)) != nil {
		return errors.New(`"applied" is not a list of strings; expected requests such as ["a.1","b.1"]`)
	}
	return nil
}

// State returns the state, or what is missing or out of range.
func (w *Wire) State() (State, error) {
	for i, present := range []bool{w.Status != nil, w.View != nil, w.Log.present, w.Commit != nil} {
		if !present {
			return State{}, fmt.Errorf(`the state has no %q; it needs "status", "view", "log" and `+
				`"commit"`, []string{"status", "view", "log", "commit"}[i])
		}
	}
	s := State{
		Status: *w.Status, View: *w.View, Log: w.Log.log, Commit: *w.Commit, Executed: w.Executed,
		LogStart: w.LogStart,
	}
	if _, err := w.readDisk(&s); err != nil {
		return State{}, err
	}
	if w.Applied.present {
		s.Applied = &w.Applied.log
	}
	return s, s.Validate()
}

// ErrSyntax reports text that is not one JSON object.
var ErrSyntax = errors.New("not a JSON object")

// Decode reads one JSON object into value. Its errors name fields, and no Go types.
func Decode(text []byte, value any) error {
	if !bytes.HasPrefix(bytes.TrimSpace(text), []byte("{")) {
		return ErrSyntax
	}
	err := json.Unmarshal(text, value)
	if wrong, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
		//nolint:exhaustive // The other keys have no entry.
		want := map[reflect.Kind]string{
			reflect.String: "a string", reflect.Slice: "a list", reflect.Struct: "an object",
			reflect.Bool: "true or false",
		}[wrong.Type.Kind()]
		field := strings.TrimPrefix(wrong.Field, "Wire.")
		return fmt.Errorf("%q has a JSON %.40s; expected %s", field, wrong.Value,
			cmp.Or(want, "an integer"))
	}
	if _, ok := errors.AsType[*json.SyntaxError](err); ok {
		return fmt.Errorf("%w (%w)", ErrSyntax, err)
	}
	return err
}
