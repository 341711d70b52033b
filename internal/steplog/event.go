package steplog

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// Init is the action of a line that describes the initial state.
const Init = "Init"

// The first line of a generated behaviour names this format and version.
const (
	BehaviourFormat  = "viewstamp.behaviour"
	BehaviourVersion = 1
)

// Call is an action with what is known of its arguments. Nil is an unknown value.
type Call struct {
	// Action is the action of the step. If it is empty, the line stands for any step, or none.
	Action string `json:"action,omitempty"`
	// Args is empty, or has a value for each parameter.
	Args []any `json:"args,omitempty"`
	// With has values of the names that the action itself binds with \E.
	With map[string]any `json:"with,omitempty"`
}

// Event is one line of a log that says something about the specification.
type Event struct {
	// File is the path of the log.
	File string `json:"-"`
	// Line is the line of the file, from 1.
	Line int `json:"-"`
	// Node is the node that the line names. It may be empty.
	Node string `json:"-"`
	// Clock is the line's logical and wall-clock time.
	Clock Clock `json:"-"`
	// Likely is nil unless the line has a clock under another name.
	Likely *LikelyClock `json:"-"`
	// IsInitial says that the line describes the initial state, and is no step.
	IsInitial bool `json:"-"`
	// Unlogged is a step that may occur before this one without a line, or nil. Only a [Mapping]
	// sets it.
	Unlogged *Event `json:"-"`

	Call
	// IsForbidden says that the action was offered and refused, so the state has not changed.
	IsForbidden bool `json:"forbidden,omitempty"`
	// State has values of variables and state functions after the step.
	State map[string]any `json:"state,omitempty"`
}

// Where returns the file and the line, as in n1.jsonl:12.
func (e *Event) Where() string { return fmt.Sprintf("%s:%d", e.File, e.Line) }

// Label returns the call as text, such as Grant("n3", _) or Send(1) with to = 2.
func (c Call) Label() string {
	text := cmp.Or(c.Action, "a step without an action")
	if len(c.Args) > 0 {
		text += "(" + lists.Join(c.Args, ", ", Brief) + ")"
	}
	if len(c.With) > 0 {
		text += " with " + lists.Join(slices.Sorted(maps.Keys(c.With)), ", ", func(name string) string {
			return name + " = " + Brief(c.With[name])
		})
	}
	return text
}

// Behaviour returns the file of a generated behaviour. The first event must be Init.
func Behaviour(events []*Event) []byte {
	first := struct {
		Format  string `json:"format"`
		Version int    `json:"version"`
		*Event
	}{BehaviourFormat, BehaviourVersion, events[0]}
	text := []byte(Text(first) + "\n")
	for _, e := range events[1:] {
		text = append(append(text, Text(e)...), '\n')
	}
	return text
}

// Text returns a value as JSON.
func Text(value any) string {
	var text strings.Builder
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false)
	if err := encoder.Encode(value); err != nil {
		panic(err) // Every value comes from decoded JSON.
	}
	return strings.TrimSuffix(text.String(), "\n")
}

// briefMax is the number of characters of a value that a message shows.
const briefMax = 200

// Brief returns a value as JSON that is short enough for a message. An unknown value is _.
// A value that has a text of its own, as a term of TLA+ does, keeps that text.
func Brief(value any) string {
	value, _ = Unmarked(value)
	if value == nil {
		return "_"
	}
	var text string
	if own, ok := value.(fmt.Stringer); ok {
		text = own.String()
	} else {
		text = Text(value)
	}
	if start := fmt.Sprintf("%.*s", briefMax, text); start != text {
		return start + "..."
	}
	return text
}

// Constrains reports whether a logged value says more than that it exists. For example,
// {"n1":null} does not. An array does, because it gives a length.
func Constrains(value any) bool {
	object, isObject := value.(map[string]any)
	if !isObject || len(object) == 0 {
		return value != nil
	}
	if inner, isWhole := Unmarked(value); isWhole {
		return inner != nil
	}
	if members, ok := object["#has"].([]any); ok {
		return len(members) > 0
	}
	for _, part := range object {
		if Constrains(part) {
			return true
		}
	}
	return false
}
