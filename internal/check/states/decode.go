package states

import (
	"bytes"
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
	// Adapters that are older than these two fields may use their names for something else.
	Hollow    json.RawMessage `json:"hollow"`
	Untrusted json.RawMessage `json:"untrusted"`
}

// disk returns the fields hollow and untrusted, and the names of those that have another type.
func (w *Wire) disk() (hollow []int, untrusted bool, ignored []string) {
	if w.Hollow != nil &&
		(json.Unmarshal(w.Hollow, &hollow) != nil || len(hollow) > 0 && slices.Min(hollow) < 1) {
		hollow, ignored = nil, append(ignored, "hollow")
	}
	if w.Untrusted != nil && json.Unmarshal(w.Untrusted, &untrusted) != nil {
		ignored = append(ignored, "untrusted")
	}
	return hollow, untrusted, ignored
}

// Ignored names the fields that [Wire.State] leaves out, because their values have another type.
func (w *Wire) Ignored() []string {
	_, _, ignored := w.disk()
	return ignored
}

// IgnoredNote tells the user that an optional field was ignored, and what it should be.
func IgnoredNote(field string) string {
	expected := map[string]string{
		"hollow": "a list of op numbers, such as [2,3]", "untrusted": "true or false",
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
	s.Hollow, s.Untrusted, _ = w.disk()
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
		if want == "" {
			want = "an integer"
		}
		field := strings.TrimPrefix(wrong.Field, "Wire.")
		return fmt.Errorf("%q has a JSON %.40s; expected %s", field, wrong.Value, want)
	}
	if _, ok := errors.AsType[*json.SyntaxError](err); ok {
		return fmt.Errorf("%w (%w)", ErrSyntax, err)
	}
	return err
}
