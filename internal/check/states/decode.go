package states

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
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
	s := State{*w.Status, *w.View, w.Log.log, *w.Commit, w.Executed, w.LogStart, nil}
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
