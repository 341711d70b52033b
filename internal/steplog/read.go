package steplog

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/internal/util/suggest"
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
	// Substitutes lists the definitions by which the cfg replaces others.
	Substitutes []string
}

// Log is one file.
type Log struct {
	Path   string
	Events []*Event
	// Unused counts the nulls, fields and lines that say nothing about the specification.
	Unused Unused
	// Skipped counts the fields and lines that a mapping has left out on purpose.
	Skipped Unused
	// Unread has the steps in the lines that skip_unknown has skipped.
	Unread []*Event
	// IsNamed says that the user has named the file itself, and not its folder.
	IsNamed bool
	// CutAt is the line in which the file breaks off, or 0 if it is whole.
	CutAt int
	// IsBehaviour says that the file was generated, and is therefore a whole run.
	IsBehaviour bool
	// IsITF says that the file is a trace in the Informal Trace Format, and begins with a state.
	IsITF bool
	// TimeUnit is the unit of the times that are numbers. [ReadTimes] sets it.
	TimeUnit TimeUnit
}

// Read reads a file, a pipe or standard input. An error names the file and the line.
func Read(path string, names *Vocabulary) (*Log, error) { return ReadMapped(path, names, nil) }

// ReadMapped is [Read] for a log that needs a mapping, which may be nil.
func ReadMapped(path string, names *Vocabulary, m *Mapping) (*Log, error) {
	allowed := noLines
	if m != nil && m.SkipUnknown {
		allowed = plainLines
	}
	records, cutAt, err := readRecords(path, allowed)
	if err != nil {
		return nil, err
	}
	log := &Log{Path: path, CutAt: cutAt}
	for _, r := range records {
		where := fmt.Sprintf("%s:%d", path, r.line)
		if r.repeated > 0 {
			log.Unused.excuse(KindField, "with a repeated key", where, "only the last value counts",
				r.repeated)
		}
		if m == nil {
			err = log.add(r, names)
		} else {
			err = m.add(log, r, names)
		}
		if err != nil {
			return nil, fmt.Errorf("%s: %w", where, err)
		}
	}
	if cutAt > 0 {
		where := fmt.Sprintf("%s:%d", path, cutAt)
		log.Unused.excuse(KindLine, "cut off", where, where+" is cut off, and was ignored", 1)
	}
	log.accountForFile(records)
	return log, ReadTimes([]*Log{log}, 0)
}

// accountForFile lists a file that adds nothing to its run. That is usual for an idle node, but a
// file without any JSON is probably in another format.
func (l *Log) accountForFile(records []record) {
	if len(l.Events) > 0 {
		return
	}
	part := l.Skipped.Enter("file", l.Path, "")
	if len(records) == 0 || slices.ContainsFunc(records, func(r record) bool { return !r.isText }) {
		part.Excuse("none of its lines is a step")
	} else {
		part.Suspect("it has only plain text; convert its steps to JSON, or leave the file out")
	}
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
	if err := names.fill(e, r, &l.Unused); err != nil {
		return err
	}
	if e.Action == "" && len(e.State) == 0 {
		l.Unused.excuse(KindLine, "without a step", e.Where(), "they have no action and no variable", 1)
		return nil
	}
	if r.isITF && r.line == 1 && len(l.Events) == 0 && e.Action == "" {
		l.IsITF, e.IsInitial = true, true
	}
	if e.IsInitial && slices.ContainsFunc(l.Events, func(before *Event) bool {
		return before.Node == e.Node && !before.IsInitial
	}) {
		return fmt.Errorf("found %s after a step, expected it only at the start; log a restart as an "+
			"action of the spec, and give each run its own file", e.Action)
	}
	for _, path := range r.read {
		r.fields = without(r.fields, path)
	}
	l.Unused.addFields(r.fields, e.Where())
	l.Events = append(l.Events, e)
	if r.unlogged == nil {
		return nil
	}
	e.Unlogged = &Event{File: e.File, Line: e.Line}
	if err := names.takeAction(e.Unlogged, r.unlogged, &l.Unused); err != nil {
		return fmt.Errorf("the mapping's unlogged step: %w", err)
	} else if e.Unlogged.Action == "" || e.Unlogged.IsInitial || len(r.unlogged) > 0 {
		return errors.New("the mapping's unlogged step needs an action, and may have args and with")
	}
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
func (v *Vocabulary) fill(e *Event, r record, unused *Unused) (err error) {
	if r.isITF {
		v.nestITF(r.fields)
	}
	if err := v.takeAction(e, r.fields, unused); err != nil {
		return err
	}
	e.IsForbidden, _ = take[bool](r.fields, "forbidden")
	e.State, err = v.takeState(r.fields, unused, e.Where())
	if err != nil {
		return err
	}
	if err := refuseLargeNumbers([]any{e.Args, e.With, e.State}); err != nil {
		return err
	}
	if r.isITF {
		MarkWhole(e.State)
	}
	if err := v.refuseSlips(e, r.fields); err != nil || e.Action == "" && len(e.State) == 0 {
		return err
	}
	err = e.TakeOrigin(r.fields)
	e.Likely = e.Clock.takeLikely(r.fields)
	return err
}

// unnamedAction is what TLC calls a step of [][A]_vars if A has no name.
const unnamedAction = "Action"

// nestITF moves the variables of a state of ITF into "state". A variable may then have the name of
// any field of a line, such as time or action. Where "viewstamp check" has written a value as a
// string for the sake of its type, #meta has the exact one.
func (v *Vocabulary) nestITF(fields map[string]any) {
	state := map[string]any{}
	for _, name := range v.Variables {
		if value, ok := fields[name]; ok {
			if exact := lookUp(fields, "#meta.exact."+name); exact != nil {
				value = exact
			}
			state[name] = value
			delete(fields, name)
		}
	}
	delete(fields, "#meta")
	// TLC names a step of a replaced action after its substitute. The states suffice for such a step.
	name, _ := fields["action_taken"].(string)
	if name == unnamedAction || slices.Contains(v.Substitutes, name) {
		if _, isDefined := v.Actions[name]; !isDefined {
			delete(fields, "action_taken")
		}
	}
	if len(state) > 0 && fields["state"] == nil {
		fields["state"] = state
	} else {
		maps.Copy(fields, state)
	}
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

// actionFields are the fields that may name the action. The last one may also be a variable.
var actionFields = []string{"action", "action_taken", "mbt::actionTaken", "event"}

func (v *Vocabulary) takeAction(e *Event, fields map[string]any, unused *Unused) error {
	text, ok := take[string](fields, actionFields[:len(actionFields)-1]...)
	if !ok && !slices.Contains(v.Variables, "event") {
		text, _ = take[string](fields, "event")
	}
	if text == "" {
		if other := fields["action"]; other != nil && !slices.Contains(v.Variables, "action") {
			return fmt.Errorf(`found "action":%s, expected the name of an action`, Brief(other))
		}
		return nil
	}
	inLabel := ""
	e.Action = text
	if parts := label.FindStringSubmatch(text); parts != nil {
		e.Action, inLabel = parts[1], parts[2]
	}
	_, known := v.Actions[e.Action]
	if !known && v.isInitial(e.Action) {
		e.IsInitial = true
		return nil
	} else if !known {
		return fmt.Errorf("%w; --map can rename such lines, or skip them", v.UnknownAction(e.Action))
	}
	if err := v.takeArguments(e, fields, inLabel, unused); err != nil {
		return err
	}
	return v.takeChoices(e, fields, unused)
}

func (v *Vocabulary) isInitial(name string) bool {
	return strings.EqualFold(name, Init) || slices.Contains(v.Initial, name)
}

// takeArguments reads the arguments from "args", or from their text in a label such as Set(1).
func (v *Vocabulary) takeArguments(
	e *Event, fields map[string]any, inLabel string, unused *Unused,
) (err error) {
	params := v.Actions[e.Action]
	_, isGiven := fields["args"]
	args, _ := take[any](fields, "args", "event_args")
	if fields["args"] == nil {
		delete(fields, "args")
	}
	switch {
	case inLabel != "" && args != nil && Text(args) != Text(labelArgs(inLabel)):
		return fmt.Errorf(`found the arguments (%.80s) and "args":%s, expected only one of them`,
			inLabel, Brief(args))
	case inLabel != "":
		args = labelArgs(inLabel)
	}
	if args != nil || isGiven && len(params) > 0 {
		unused.AddNulls("args", args, e.Where())
	}
	e.Args, err = arguments(args, params)
	if err != nil {
		return fmt.Errorf("%s(%s): %w", e.Action, strings.Join(params, ", "), err)
	}
	return nil
}

func (v *Vocabulary) takeChoices(e *Event, fields map[string]any, unused *Unused) error {
	e.With, _ = take[map[string]any](fields, "with")
	unused.AddNulls("with", e.With, e.Where())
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

// TakeAnswer returns the state in the answer of a program. It leaves the other fields, and counts
// them as unused. where is the line that the program has answered.
func (v *Vocabulary) TakeAnswer(
	fields map[string]any, unused *Unused, where string,
) (map[string]any, error) {
	state, err := v.takeState(fields, unused, where)
	if err != nil {
		return nil, err
	}
	unused.addFields(fields, where)
	return state, v.refuseSlips(&Event{}, fields)
}

// takeState removes the state from the fields of a line. It is the object "state", and the fields
// beside it that are variables. An unknown name is an error inside "state", and stays outside it.
func (v *Vocabulary) takeState(
	fields map[string]any, unused *Unused, where string,
) (map[string]any, error) {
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
			if inside := state[name]; inside != nil && Text(inside) != Text(value) {
				return nil, fmt.Errorf(`found two values of %s, inside "state" and beside it; remove or `+
					"rename one", name)
			}
			state[name] = value
			delete(fields, name)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(state)) {
		unused.AddNulls(name, state[name], where)
	}
	maps.DeleteFunc(state, func(_ string, value any) bool { return value == nil })
	for _, name := range reserved {
		if fields[name] != nil && state[name] == nil && slices.Contains(v.Variables, name) {
			unused.excuse("variable", name, where, `beside "state", the field of this name is the line's `+
				`own; put the variable inside "state"`, 1)
		}
	}
	return state, v.refuseVariableSlips(fields, state)
}
