package explore

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/steplog"
	"github.com/viewstamp/viewstamp/internal/util/input"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// This file parses the entries of a recorded trace for [Follow], and compares their values with the
// model's. ITF is the Informal Trace Format, the JSON format for traces of TLA+ tools.

// entry is one entry of a recorded trace.
type entry struct {
	// label names the action, with or without its arguments. It may be empty.
	label string
	// action is the action's name without arguments. It is set only if the entry gives its arguments
	// as an array, which is then in args.
	action string
	// args has a value for each argument. A nil value matches any argument.
	args []any
	// fields has the arguments that the entry gives by name. Each key is a field of the action's Go
	// struct, and that field must have the given value.
	fields itfObject
	// values has the variables that the entry gives.
	values itfObject
	// isForbidden says that the system refused the action, so that its state is unchanged.
	isForbidden bool
	// isITF says that the entry is a state of the Informal Trace Format.
	isITF bool
	// isWhole is set while fits compares a value that is wrapped in {"#whole":...}. Such a value must
	// give all fields of a record, or all entries of a function. Other values may give only some.
	isWhole bool
	// place names the entry in a message.
	place string
	// record is the entry as it was read.
	record itfObject
}

func (e entry) isEmpty() bool { return e.label == "" && len(e.values) == 0 }

// actionFields are the fields in which an entry may name its action.
var actionFields = []string{itfAction, "mbt::actionTaken", "action", "event"}

const traceForms = "a trace in the Informal Trace Format, JSON objects with variables and an " +
	`"action", or one action on each line`

// readValues splits a log into JSON values or lines. If the log is truncated, cutAt is the number
// of the incomplete line, and otherwise 0.
func readValues(log Log) (values []any, cutAt int, err error) {
	text, err := io.ReadAll(input.Decode(log.Reader))
	if err != nil && !errors.Is(err, input.ErrTruncated) {
		return nil, 0, err
	}
	if err != nil || log.IsTruncated {
		text = text[:bytes.LastIndexByte(text, '\n')+1]
		cutAt = 1 + bytes.Count(text, []byte("\n"))
	}
	text = bytes.TrimRight(text, " \t\r\n\x00") // A crash can leave zeros.
	if start := bytes.TrimSpace(text); len(start) > 0 && !bytes.ContainsAny(start[:1], `{["`) {
		for line := range strings.Lines(string(text)) {
			if line = strings.TrimSpace(line); line != "" {
				values = append(values, line)
			}
		}
		return values, cutAt, nil
	}
	values, brokenAt, err := readJSONValues(text)
	if err != nil {
		return nil, 0, fmt.Errorf("expected %s: %w", traceForms, err)
	}
	return values, cmp.Or(brokenAt, cutAt), nil
}

// recordsOf returns the values of a trace as objects. isITF says that they were the states of ITF.
func recordsOf(values []any) (records []itfObject, isITF bool, err error) {
	// A single value may hold the whole trace, as an ITF document or as an array.
	if len(values) == 1 {
		document, _ := values[0].(itfObject)
		if states, ok := document["states"].([]any); ok {
			values, isITF = states, true
		} else if list, ok := values[0].([]any); ok {
			values = list
		}
	}
	for i, value := range values {
		switch value := value.(type) {
		case string:
			records = append(records, itfObject{itfAction: value})
		case itfObject, nil:
			record, _ := value.(itfObject)
			records = append(records, record)
		default:
			return nil, false, fmt.Errorf("entry %d is no object; expected %s", i+1, traceForms)
		}
	}
	return records, isITF, nil
}

// readJSONValues decodes a sequence of JSON values. If the text ends within a value that begins on
// its last line, cutAt is the number of that line, and otherwise 0.
func readJSONValues(text []byte) (values []any, cutAt int, err error) {
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.UseNumber() // A float64 would round large numbers.
	for {
		var value any
		if err := decoder.Decode(&value); errors.Is(err, io.EOF) {
			return values, 0, nil
		} else if err != nil {
			rest := bytes.TrimLeft(text[decoder.InputOffset():], " \t\r\n")
			line := 1 + bytes.Count(text[:len(text)-len(rest)], []byte("\n"))
			if errors.Is(err, io.ErrUnexpectedEOF) && !bytes.Contains(rest, []byte("\n")) {
				return values, line, nil
			}
			return nil, 0, fmt.Errorf("line %d: %w", line, err)
		}
		values = append(values, value)
	}
}

// entryOf picks the action and the variables from a record. It adds the names of the other fields
// to ignored.
func entryOf(
	record itfObject, action reflect.Type, variables []string, ignored map[string]bool,
) entry {
	fields := maps.Clone(record)
	// take removes a field that has a special meaning, and returns its value. A field that is a
	// variable of the model has no special meaning, so take leaves it and returns nil.
	take := func(name string) any {
		if slices.Contains(variables, name) {
			return nil
		}
		defer delete(fields, name)
		return fields[name]
	}
	if nested, ok := fields["state"].(itfObject); ok && take("state") != nil {
		maps.Copy(fields, nested)
	}
	e := entry{values: itfObject{}, fields: itfObject{}, record: record}
	for _, name := range actionFields {
		if label, ok := fields[name].(string); ok && e.label == "" && take(name) != nil {
			e.label = label
		}
	}
	if isForbidden, ok := fields["forbidden"].(bool); ok && take("forbidden") != nil {
		e.isForbidden = isForbidden
	}
	// "args" and "event_args" may give the action's arguments as an array. Those two fields, and
	// "with", may give the arguments by name, as an object.
	for _, name := range []string{"args", "event_args", "with"} {
		if e.label == "" || slices.Contains(variables, name) {
			continue
		}
		if args, ok := fields[name].([]any); ok && name != "with" && e.action == "" {
			delete(fields, name)
			e.action, e.args = e.label, args
			e.label += "(" + lists.Join(args, ",", argumentText) + ")"
		} else if named, ok := fields[name].(itfObject); ok && takeFields(action, named, e.fields) {
			delete(fields, name)
		}
	}
	for name, value := range fields {
		switch {
		case value == nil || name == "#meta":
		case slices.Contains(variables, name):
			e.values[name] = value
		default:
			ignored[name] = true
		}
	}
	return e
}

func (e entry) differing(state itfObject) []string {
	return lists.Filter(slices.Sorted(maps.Keys(e.values)), func(name string) bool {
		return !e.fits(e.values[name], state[name])
	})
}

// fits reports whether a recorded value agrees with the model's. Besides ITF it accepts plain JSON:
// an array for a set or for a function on 0..n-1, and an object for some fields of a record or some
// entries of a function. docs/conformance/logs.md lists the forms.
func (e entry) fits(recorded, value any) bool {
	if recorded == nil || itfText(recorded) == itfText(value) {
		return true
	}
	if inner, isWhole := steplog.Unmarked(recorded); isWhole {
		e.isWhole = true
		return e.fits(inner, value)
	}
	entries := map[string]any{}
	for _, pair := range itfEntries(value) {
		entries[itfText(pair[0])] = pair[1]
	}
	has := func(key string, part any) bool { return entries[key] != nil && e.fits(part, entries[key]) }
	switch recorded := recorded.(type) {
	case []any:
		if itfKind(value) == "#set" {
			return e.setFits(recorded, itfMembers(value))
		}
		// An array stands for a function on 1..n, or on 0..n-1 if the model's value has the key 0.
		first := 1
		if entries["0"] != nil {
			first = 0
		}
		for i, element := range recorded {
			if !has(fmt.Sprint(first+i), element) {
				return false
			}
		}
		return itfKind(value) == "function" && len(recorded) == len(entries)
	case itfObject:
		// {"#has":[...]} gives some members of a set.
		if some, ok := recorded["#has"].([]any); ok && len(recorded) == 1 {
			return itfKind(value) == "#set" && e.areAmong(some, itfMembers(value))
		}
		// Outside ITF, a #map may list only some entries. In ITF it must list all, which the comparison
		// of texts above has handled.
		if some := itfEntries(recorded); recorded["#map"] != nil && len(some) > 0 && !e.isITF {
			asList := func(pair [2]any) any { return pair[:] }
			given, all := lists.Map(some, asList), lists.Map(itfEntries(value), asList)
			return e.areAmong(given, all) && (!e.isWhole || e.setFits(given, all))
		}
		for _, key := range slices.Sorted(maps.Keys(recorded)) {
			if !has(key, recorded[key]) {
				return false
			}
		}
		// An empty object fits only an empty function, which the comparison of texts above has handled.
		return len(recorded) > 0 && (!e.isWhole || len(recorded) == len(entries))
	}
	return false
}

func (e entry) areAmong(recorded, values []any) bool {
	for _, r := range recorded {
		if !slices.ContainsFunc(values, func(value any) bool { return e.fits(r, value) }) {
			return false
		}
	}
	return true
}

// setFits reports whether each recorded member fits a member of the set, and the reverse.
func (e entry) setFits(recorded, members []any) bool {
	covered := make([]bool, len(members))
	for _, r := range recorded {
		found := false
		for i, member := range members {
			if e.fits(r, member) {
				covered[i], found = true, true
			}
		}
		if !found {
			return false
		}
	}
	return len(recorded) >= len(members) && !slices.Contains(covered, false)
}
