package steplog

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/lists"
	"github.com/viewstamp/viewstamp/internal/suggest"
)

// Vocabulary is the names that the logs of one specification may use.
type Vocabulary struct {
	// Actions has the names of the parameters of each action.
	Actions map[string][]string
	// Choices has the names that each action binds with \E.
	Choices map[string][]string
	// Variables lists the variables in order.
	Variables []string
	// Functions lists the definitions without parameters that depend on the state.
	Functions []string
	// Initial lists the specification's own names for its initial predicate.
	Initial []string
}

// Log is one file.
type Log struct {
	Path   string
	Events []*Event
	// Ignored counts, by name, the fields of events that mean nothing to the specification.
	Ignored map[string]int
	// OtherLines counts the lines that have neither an action nor a variable.
	OtherLines int
	// CutAt is the line in which the file breaks off, or 0 if it is whole.
	CutAt int
	// IsBehaviour says that the file was generated, and is therefore a whole run.
	IsBehaviour bool
}

// Read reads a file, a pipe or standard input. An error names the file and the line.
func Read(path string, names *Vocabulary) (*Log, error) {
	records, cutAt, err := readRecords(path)
	if err != nil {
		return nil, err
	}
	log := &Log{Path: path, CutAt: cutAt, Ignored: map[string]int{}}
	for _, r := range records {
		if err := log.add(r, names); err != nil {
			return nil, fmt.Errorf("%s:%d: %w", path, r.line, err)
		}
	}
	return log, nil
}

func (l *Log) add(r record, names *Vocabulary) error {
	if format, _ := r.fields["format"].(string); format == BehaviourFormat {
		if version := Text(r.fields["version"]); version != Text(BehaviourVersion) {
			return fmt.Errorf("found version %.20s of %s, expected %d; use a newer viewstamp", version,
				format, BehaviourVersion)
		}
		l.IsBehaviour = true
		delete(r.fields, "format")
		delete(r.fields, "version")
	} else if strings.HasPrefix(format, "viewstamp.") {
		return fmt.Errorf("found the format %.40q, which is for VSR; remove --spec", format)
	}
	e := &Event{File: l.Path, Line: r.line}
	if err := names.fill(e, r.fields); err != nil {
		return err
	}
	if e.Action == "" && len(e.State) == 0 {
		l.OtherLines++
		return nil
	}
	if e.IsInitial && slices.ContainsFunc(l.Events, func(before *Event) bool {
		return before.Node == e.Node && !before.IsInitial
	}) {
		return fmt.Errorf("found %s after a step, expected it only at the start; log a restart as an "+
			"action of the spec, and give each run its own file", e.Action)
	}
	for name := range r.fields {
		l.Ignored[name]++
	}
	l.Events = append(l.Events, e)
	return nil
}

// take removes and returns the first of some fields that has a value of type T.
func take[T any](fields map[string]any, names ...string) (value T, ok bool) {
	for _, name := range names {
		if value, ok = fields[name].(T); ok {
			delete(fields, name)
			break
		}
	}
	return value, ok
}

// fill moves the fields that have a meaning into an event.
func (v *Vocabulary) fill(e *Event, fields map[string]any) (err error) {
	if err := v.takeAction(e, fields); err != nil {
		return err
	}
	e.IsForbidden, _ = take[bool](fields, "forbidden")
	e.State, err = v.TakeState(fields)
	if err != nil || e.Action == "" && len(e.State) == 0 {
		return err
	}
	return e.TakeOrigin(fields)
}

// TakeOrigin moves the node and the clocks from the fields of a line into the event.
func (e *Event) TakeOrigin(fields map[string]any) (err error) {
	if name, ok := take[string](fields, "node"); ok {
		e.Node = name
	} else if number, ok := take[json.Number](fields, "node"); ok {
		e.Node = number.String()
	}
	e.Clock, err = takeClock(fields)
	return err
}

func (v *Vocabulary) takeAction(e *Event, fields map[string]any) error {
	text, ok := take[string](fields, "action", "action_taken", "mbt::actionTaken")
	if !ok && !slices.Contains(v.Variables, "event") {
		text, _ = take[string](fields, "event")
	}
	if text == "" {
		if other := fields["action"]; other != nil && !slices.Contains(v.Variables, "action") {
			return fmt.Errorf(`found "action":%s, expected the name of an action`, Brief(other))
		}
		return nil
	}
	args, _ := take[any](fields, "args", "event_args")
	e.Action = text
	if parts := label.FindStringSubmatch(text); parts != nil {
		e.Action = parts[1]
		if parts[2] != "" {
			args = labelArgs(parts[2])
		}
	}
	params, known := v.Actions[e.Action]
	if !known && (strings.EqualFold(e.Action, Init) || slices.Contains(v.Initial, e.Action)) {
		e.IsInitial = true
		return nil
	} else if !known {
		return v.UnknownAction(e.Action)
	}
	var err error
	e.Args, err = arguments(args, params)
	if err != nil {
		return fmt.Errorf("%s(%s): %w", e.Action, strings.Join(params, ", "), err)
	}
	e.With, _ = take[map[string]any](fields, "with")
	maps.DeleteFunc(e.With, func(_ string, value any) bool { return value == nil })
	for _, name := range slices.Sorted(maps.Keys(e.With)) {
		if !slices.Contains(v.Choices[e.Action], name) {
			return fmt.Errorf(`%s binds no name %.80q with \E, %s`, e.Action, name,
				suggest.Hint(name, v.Choices[e.Action]))
		}
	}
	return nil
}

// UnknownAction returns the error for a name that is no action.
func (v *Vocabulary) UnknownAction(name string) error {
	return fmt.Errorf("the spec's next-state relation has no action %.80q, %s", name,
		suggest.Hint(name, slices.Sorted(maps.Keys(v.Actions))))
}

// labelArgs reads the arguments in a label. They are JSON, or words such as n1 and TRUE.
func labelArgs(text string) any {
	if args, _, err := Decode([]byte("[" + text + "]")); err == nil {
		return args
	}
	return lists.Map(strings.Split(text, ","), func(word string) any {
		if word = strings.TrimSpace(word); word == "TRUE" || word == "FALSE" {
			return word == "TRUE"
		} else if json.Valid([]byte(word)) {
			value, _, _ := Decode([]byte(word))
			return value
		}
		return word
	})
}

// arguments returns a value for each parameter, from an array or from an object with their names.
func arguments(logged any, params []string) ([]any, error) {
	switch logged := logged.(type) {
	case nil:
		return nil, nil
	case []any:
		if len(logged) != len(params) && len(logged) > 0 {
			return nil, fmt.Errorf("found an array of length %d, expected %d; write null for an "+
				"unknown argument", len(logged), len(params))
		}
		return logged, nil
	case map[string]any:
		args := make([]any, len(params))
		for _, name := range slices.Sorted(maps.Keys(logged)) {
			i := slices.Index(params, name)
			if i < 0 {
				return nil, fmt.Errorf("unknown parameter %.80q, %s", name, suggest.Hint(name, params))
			}
			args[i] = logged[name]
		}
		return args, nil
	}
	return arguments([]any{logged}, params)
}

// reserved are the fields that have their own meaning in this format or in a structured log. A
// variable with such a name must stand inside "state".
var reserved = slices.Concat([]string{"node", "msg", "level"}, logicalFields, wallFields)

// TakeState removes the state from the fields of a line. It is the object "state", and the fields
// beside it that are variables. An unknown name is an error inside "state", and stays outside it.
func (v *Vocabulary) TakeState(fields map[string]any) (map[string]any, error) {
	state := map[string]any{}
	known := slices.Concat(v.Variables, v.Functions)
	nested, isObject := fields["state"].(map[string]any)
	names := slices.Sorted(maps.Keys(nested))
	isKnown := func(name string) bool { return slices.Contains(known, name) }
	// If the specification has a variable "state", only the keys show which of the two is meant.
	if isObject && (!isKnown("state") || len(names) == 0 || slices.ContainsFunc(names, isKnown)) {
		delete(fields, "state")
		for _, name := range names {
			if !isKnown(name) {
				return nil, fmt.Errorf("the spec has no variable or state function %.80q, %s", name,
					suggest.Hint(name, known))
			}
			state[name] = nested[name]
		}
	}
	for _, name := range v.Variables {
		if value, ok := fields[name]; ok && !slices.Contains(reserved, name) {
			state[name] = value
			delete(fields, name)
		}
	}
	maps.DeleteFunc(state, func(_ string, value any) bool { return value == nil })
	return state, v.refuseSlips(fields, state)
}

// refuseSlips refuses a field that differs from a variable only in case or underscores. Ignoring
// it would silently weaken the check.
func (v *Vocabulary) refuseSlips(fields, state map[string]any) error {
	plain := func(name string) string { return strings.ToLower(strings.ReplaceAll(name, "_", "")) }
	for _, field := range slices.Sorted(maps.Keys(fields)) {
		for _, name := range v.Variables {
			if state[name] == nil && !slices.Contains(reserved, field) && plain(field) == plain(name) {
				return fmt.Errorf("found the field %q, expected the variable %q; rename it", field, name)
			}
		}
	}
	return nil
}
