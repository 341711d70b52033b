package steplog

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// rewriting applies the rules of a mapping to one line, and tracks what becomes of each field.
type rewriting struct {
	mapping *Mapping
	names   *Vocabulary
	// raw has the fields of the line as the file has them. It is never changed.
	raw map[string]any
	// set has the fields that the rules have made.
	set map[string]any
	// uses lists the values that the rules have put into set.
	uses []use
	// tested has the paths by which the rules have recognised the line.
	tested []string
	// ignored has the paths of the line that the rules ignore.
	ignored []string
	// lacking has the paths for which the line has no value, so that a rule has left a field out.
	lacking []string
	// rest is raw without the fields that only the rules may read. finish sets it.
	rest map[string]any
}

// use is a value that a rule has put into the line.
type use struct {
	// place is the path of the value in the rewritten line, such as state.data.a.
	place string
	value any
	// sources has the paths of the raw line from which the value and its place come.
	sources []string
}

func (w *rewriting) apply(r *rule) {
	filled, uses := w.fillObject(r, r.template, use{})
	w.set, w.uses = Merge(w.set, filled), append(w.uses, uses...)
	w.tested = append(w.tested, slices.Sorted(maps.Keys(r.When))...)
	for _, path := range r.Ignore {
		if _, isPresent := find(w.raw, path); isPresent {
			w.ignored = append(w.ignored, path)
			w.mapping.matched[mention{pathNames, path}] = true
		}
	}
}

// fill returns a template with the values of the line, and the paths that it has read. A path that
// the line lacks gives nil, which is an unknown value.
func (w *rewriting) fill(r *rule, template any) (value any, sources []string) {
	switch template := template.(type) {
	case string:
		if path, isPath := strings.CutPrefix(template, "$"); isPath {
			value = lookUp(w.raw, path)
			r.found[path] = r.found[path] || value != nil
			return value, []string{path}
		}
	case []any:
		items := []any{}
		for _, part := range template {
			item, read := w.fill(r, part)
			items, sources = append(items, item), append(sources, read...)
		}
		return items, sources
	case map[string]any:
		object, uses := w.fillObject(r, template, use{})
		if len(object) == 0 && len(template) > 0 { // {} would claim an empty value.
			return nil, sourcesOf(uses)
		}
		return object, sourcesOf(uses)
	}
	return template, nil
}

// fillObject is fill for an object. It leaves out each entry whose key or value is unknown. outer
// has the place of the object, and the sources of that place.
func (w *rewriting) fillObject(
	r *rule, template map[string]any, outer use,
) (object map[string]any, uses []use) {
	object = map[string]any{}
	for _, key := range slices.Sorted(maps.Keys(template)) {
		name, keySources := w.fill(r, key)
		value, inner := w.fillEntry(r, template[key], use{
			place:   strings.TrimPrefix(outer.place+"."+fmt.Sprint(name), "."),
			sources: slices.Concat(outer.sources, keySources),
		})
		if name == nil { // The value has no place, so its fields stay in the line and are counted.
			w.lacking = append(w.lacking, keySources...)
			uses = append(uses, use{sources: slices.Concat(outer.sources, keySources)})
			continue
		}
		uses = append(uses, inner...)
		if value != nil {
			object[fmt.Sprint(name)] = value
		}
	}
	return object, uses
}

// fillEntry returns the value of an entry of an object, or nil. at has the place of the entry.
func (w *rewriting) fillEntry(r *rule, template any, at use) (any, []use) {
	if nested, _ := template.(map[string]any); len(nested) > 0 {
		object, uses := w.fillObject(r, nested, at)
		if len(object) == 0 {
			return nil, uses
		}
		return object, uses
	}
	value, sources := w.fill(r, template)
	if value == nil {
		w.lacking = append(w.lacking, sources...)
	}
	return value, []use{{at.place, value, slices.Concat(at.sources, sources)}}
}

func sourcesOf(uses []use) (paths []string) {
	for _, u := range uses {
		paths = append(paths, u.sources...)
	}
	return lists.Unique(paths)
}

// finish gives a record the fields that the rules have made.
func (w *rewriting) finish(r *record) {
	w.rest, r.read = w.raw, slices.Clone(w.tested)
	for _, path := range sourcesOf(w.uses) {
		if w.hasOwnMeaning(path) {
			r.read = append(r.read, path)
		} else {
			w.rest = without(w.rest, path)
		}
	}
	for _, path := range w.ignored {
		w.rest = without(w.rest, path)
	}
	set := maps.Clone(w.set)
	r.unlogged, _ = take[map[string]any](set, unloggedField)
	r.fields = Merge(w.rest, set)
}

// hasOwnMeaning reports whether the format reads a path too. With args = ["$node"], the line still
// belongs to that node. A field has no such meaning if a rule sets it, or if it has another form
// than in the format, as "clock":"fast" has.
func (w *rewriting) hasOwnMeaning(path string) bool {
	field, rest, _ := split(w.raw, path)
	value := w.raw[field]
	switch {
	case field == "state":
		return w.isState(rest)
	case w.set[field] != nil:
		return false
	case slices.Contains(logicalFields, field):
		return w.set["clock"] == nil && logicalTime(value) != nil
	case slices.Contains(wallFields, field):
		return w.set["time"] == nil && isTime(value)
	case slices.Contains(actionFields, field):
		return w.set["action"] == nil && w.mapping.isAction(value, w.names)
	case field == "args":
		return fitsSome(w.names.Actions, value)
	case field == "with":
		return fitsSome(w.names.Choices, value)
	}
	_, isTruth := value.(bool)
	return field == "node" || field == "forbidden" && isTruth
}

// isState reports whether a path inside "state" is in a variable that no rule sets.
func (w *rewriting) isState(path string) bool {
	name, _, _ := strings.Cut(path, ".")
	isKnown := slices.Contains(w.names.Variables, name) || slices.Contains(w.names.Functions, name)
	return isKnown && lookUp(w.set["state"], name) == nil
}

// fitsSome reports whether a value can give the parameters or the choices of some action.
func fitsSome(actions map[string][]string, value any) bool {
	for _, names := range actions { //nolint:maporder // Any match gives the same result.
		if _, err := arguments(value, names); err == nil {
			return true
		}
	}
	return false
}

// account counts the fields that are lost before the format's reader sees the line.
func (w *rewriting) account(log *Log, where string) {
	for _, path := range lists.Unique(w.ignored) {
		log.Skipped.excuse(KindField, path, where, "the mapping ignores it", 1)
	}
	for _, path := range lists.Unique(w.lacking) {
		if _, isNull := find(w.raw, path); isNull && !slices.Contains(w.ignored, path) {
			log.Unused.AddNulls(path, nil, where)
		} else if !isNull {
			log.Skipped.excuse("missing field", path, where, "a rule reads it, but these lines lack it", 1)
		}
	}
	var replaced []string
	for _, u := range w.uses {
		place := throughObjects(w.rest, u.place)
		if replaces(lookUp(w.set, place), lookUp(w.rest, place)) && !slices.Contains(w.tested, place) {
			replaced = append(replaced, place)
		}
	}
	for _, place := range lists.Unique(replaced) {
		log.Skipped.excuse(KindField, place, where, "a rule puts another value in its place", 1)
	}
	w.accountForSources(log, where)
}

// accountForSources counts the fields that a rule has read, but that are not checked as they seem.
func (w *rewriting) accountForSources(log *Log, where string) {
	effective := sourcesOf(lists.Filter(w.uses, func(u use) bool {
		final := lookUp(w.set, u.place)
		isKept := final != nil && throughObjects(w.set, u.place) == u.place
		return u.value != nil && isKept && !replaces(final, u.value)
	}))
	for _, path := range sourcesOf(w.uses) {
		field, _, _ := split(w.raw, path)
		switch {
		case lookUp(w.raw, path) == nil, lookUp(w.rest, path) != nil, slices.Contains(w.ignored, path):
		case !slices.Contains(effective, path) && !slices.Contains(w.tested, path):
			log.Skipped.excuse(KindField, path, where,
				"a later rule overrides its use, or it is the key of a missing value", 1)
		case w.isUncheckedVariable(field):
			log.Skipped.suspect("variable", field, where, "a rule reads the field of this name as "+
				"something else; map it to state too, or list it under ignore")
		}
	}
}

// isUncheckedVariable reports whether a field would give a variable without the mapping, and the
// rewritten line has no value of that variable.
func (w *rewriting) isUncheckedVariable(field string) bool {
	return slices.Contains(w.names.Variables, field) && !slices.Contains(reserved, field) &&
		lookUp(w.set["state"], field) == nil && lookUp(w.rest["state"], field) == nil
}

func isObject(value any) bool {
	_, is := value.(map[string]any)
	return is
}

// throughObjects cuts a path where it reaches an array or a scalar. [Merge] replaces such a value
// as a whole.
func throughObjects(object map[string]any, path string) string {
	key, rest, goesOn := strings.Cut(path, ".")
	if !goesOn || object[key] == nil {
		return path
	}
	if !isObject(object[key]) {
		return key
	}
	return key + "." + throughObjects(asObject(object[key]), rest)
}

// replaces reports whether [Merge] loses a part of an earlier value to a later one.
func replaces(later, earlier any) bool {
	if later == nil || earlier == nil {
		return false
	}
	if !isObject(later) || !isObject(earlier) {
		return !reflect.DeepEqual(later, earlier)
	}
	old := asObject(earlier)
	for key, value := range asObject(later) { //nolint:maporder // Any loss gives the same result.
		if replaces(value, old[key]) {
			return true
		}
	}
	return false
}
