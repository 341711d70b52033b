package steplog

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// A structured log has many fields that mean nothing to a specification, so unknown fields are
// ignored. But a field such as "Args" was plainly meant to be checked, and ignoring it would let a
// wrong log pass. This file finds such fields among those that the reader has left over.

// plain returns a name without its case and without the signs that differ between conventions. An
// @ stays, because it marks the fields of a logger: @version is not the variable version.
func plain(name string) string { return strings.ToLower(withoutSigns.Replace(name)) }

var withoutSigns = strings.NewReplacer("_", "", "-", "")

// resembles reports whether a field differs from one of some names at most in case and signs.
func resembles(field string, names ...string) bool {
	text := plain(field)
	return slices.ContainsFunc(names, func(name string) bool { return plain(name) == text })
}

// refuseSlips refuses the first field that was meant as a part of the step.
func (v *Vocabulary) refuseSlips(e *Event, fields map[string]any) error {
	for _, field := range slices.Sorted(maps.Keys(fields)) {
		if fields[field] == nil || slices.Contains(reserved, field) {
			continue
		}
		if meant := v.meaningOf(e, field, fields[field]); meant != "" {
			return fmt.Errorf("found the field %.80q, which would be ignored; expected %s", field, meant)
		}
	}
	return nil
}

// meaningOf says what should stand in the place of a field. It returns "" for an unrelated field.
func (v *Vocabulary) meaningOf(e *Event, field string, value any) string {
	text, _ := value.(string)
	params := v.Actions[e.Action]
	param := slices.IndexFunc(params, func(name string) bool { return resembles(field, name) })
	switch {
	case e.Action == "" && resembles(field, actionFields...) && v.isAction(text):
		return `"action"`
	case resembles(field, "state") && v.looksLikeState(value):
		return `"state" with an object`
	case slices.Contains(v.Functions, field):
		return `it inside "state"`
	case len(params) > 0 && len(e.Args) == 0 &&
		resembles(field, "args", "arg", "arguments", "params", "parameters"):
		return `"args"`
	case param >= 0 && (len(e.Args) == 0 || e.Args[param] == nil):
		return fmt.Sprintf(`the parameter inside "args", as in "args":{%q:...}`, params[param])
	case len(v.Choices[e.Action]) > 0 && resembles(field, "with"):
		return `"with" with an object`
	case slices.Contains(v.Choices[e.Action], field) && e.With[field] == nil:
		return fmt.Sprintf(`the choice inside "with", as in "with":{%q:...}`, field)
	case e.Action != "" && resembles(field, "forbidden"):
		return `"forbidden" with true or false`
	}
	return ""
}

func (v *Vocabulary) isAction(text string) bool {
	parts := label.FindStringSubmatch(text)
	if parts == nil {
		return false
	}
	_, known := v.Actions[parts[1]]
	return known || parts[1] == Init
}

// looksLikeState reports whether a value is an object with a variable, or the JSON text of one.
func (v *Vocabulary) looksLikeState(value any) bool {
	if text, isText := value.(string); isText {
		value, _, _ = Decode([]byte(text)) // Other text gives nil.
	}
	object, _ := value.(map[string]any)
	known := slices.Concat(v.Variables, v.Functions)
	for name := range object { //nolint:maporder // Any match gives the same result.
		if resembles(name, known...) {
			return true
		}
	}
	return false
}

// refuseVariableSlips refuses a field that resembles a variable for which the line has no value.
func (v *Vocabulary) refuseVariableSlips(fields, state map[string]any) error {
	for _, field := range slices.Sorted(maps.Keys(fields)) {
		for _, name := range v.Variables {
			if state[name] == nil && !slices.Contains(reserved, field) && resembles(field, name) {
				return fmt.Errorf("found the field %q, expected the variable %q; rename it", field, name)
			}
		}
	}
	return nil
}
