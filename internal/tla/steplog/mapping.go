package steplog

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/check/account"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// Mapping says how to read a log that was not written for this tool. Suppose that a system logs
//
//	{"msg":"stored","req":{"key":"a","value":1}}
//
// This rule reads that line as {"action":"Put","args":["a",1]}:
//
//	[[rule]]
//	when = { msg = "stored" }
//	action = "Put"
//	args = ["$req.key", "$req.value"]
//
// A mapping cannot hide anything: each skipped line and each field that no rule takes is counted in
// the report. A nil mapping leaves all lines as they are.
type Mapping struct {
	// SkipUnknown skips each line whose action the specification lacks, and each line of plain text.
	SkipUnknown bool `toml:"skip_unknown"`
	// Actions has the specification's name for each action that the log calls otherwise.
	Actions map[string]string `toml:"actions"`
	// Rules apply in this order. A later one overrides what an earlier one has set.
	Rules []*rule `toml:"rule"`

	// path is the file of the mapping.
	path string
}

// rule rewrites some lines. Its fields from Action on are templates: in them, a string or a key
// such as "$req.key" stands for the value at that path of the line.
type rule struct {
	// When has a value, or an array of alternatives, for some paths. The rule applies to the lines
	// that have them all.
	When map[string]any `toml:"when"`
	// Skip leaves those lines out.
	Skip bool `toml:"skip"`
	// Ignore lists the paths of fields that must not be read, such as one named like a variable.
	Ignore []string `toml:"ignore"`

	Action    any `toml:"action"`
	Args      any `toml:"args"`
	With      any `toml:"with"`
	State     any `toml:"state"`
	Forbidden any `toml:"forbidden"`
	Node      any `toml:"node"`
	Clock     any `toml:"clock"`
	Time      any `toml:"time"`
	// Unlogged has "action", and perhaps "args" and "with", of steps that may precede the line.
	Unlogged any `toml:"unlogged"`

	// template has the fields above that are set, as decoded JSON.
	template map[string]any
	// lines counts the lines to which the rule has applied.
	lines int
	// found says, for each path of the template, whether one of those lines had it.
	found map[string]bool
}

// unloggedField is the key of a template for the steps before a line.
const unloggedField = "unlogged"

// Prepare checks a mapping that has been decoded from the file at path, and makes it ready for use.
func (m *Mapping) Prepare(path string) error {
	m.path = path
	for i, r := range m.Rules {
		if err := r.prepare(); err != nil {
			return fmt.Errorf("%s: rule %d: %w", path, i+1, err)
		}
	}
	return nil
}

// prepare gives the rule's values the types of decoded JSON.
func (r *rule) prepare() error {
	template := map[string]any{
		"action": r.Action, "args": r.Args, "with": r.With, "state": r.State, "node": r.Node,
		"forbidden": r.Forbidden, "clock": r.Clock, "time": r.Time, unloggedField: r.Unlogged,
	}
	maps.DeleteFunc(template, func(_ string, value any) bool { return value == nil })
	if len(template) == 0 && !r.Skip && len(r.Ignore) == 0 {
		return errors.New("it has no effect, expected skip, ignore or a field such as action")
	}
	text, err := json.Marshal([]any{template, flatten("", r.When)})
	if err != nil {
		return fmt.Errorf("expected values that JSON has too: %w", err)
	}
	both, _, _ := Decode(text) // It has just been encoded.
	r.template, _ = both.([]any)[0].(map[string]any)
	r.When, _ = both.([]any)[1].(map[string]any)
	r.found = map[string]bool{}
	return nil
}

// flatten turns the tables that TOML makes of req.op = "put" back into the path "req.op".
func flatten(prefix string, table map[string]any) map[string]any {
	paths := map[string]any{}
	for key, value := range table { //nolint:maporder // It only fills a map.
		if inner, isTable := value.(map[string]any); isTable {
			maps.Copy(paths, flatten(prefix+key+".", inner))
		} else {
			paths[prefix+key] = value
		}
	}
	return paths
}

func (r *rule) appliesTo(fields map[string]any) bool {
	for path, wanted := range r.When { //nolint:maporder // Any mismatch gives the same result.
		alternatives, isList := wanted.([]any)
		if !isList {
			alternatives = []any{wanted}
		}
		value := Text(lookUp(fields, path))
		if !slices.ContainsFunc(alternatives, func(one any) bool { return Text(one) == value }) {
			return false
		}
	}
	return true
}

// fill returns a template with the values of a line, and adds the paths that it reads to taken. A
// path that the line lacks gives nil, which is an unknown value.
func (r *rule) fill(template any, fields map[string]any, taken *[]string) any {
	switch template := template.(type) {
	case string:
		path, isPath := strings.CutPrefix(template, "$")
		if !isPath {
			return template
		}
		value := lookUp(fields, path)
		r.found[path], *taken = r.found[path] || value != nil, append(*taken, path)
		return value
	case []any:
		return append([]any{}, lists.Map(template, func(part any) any {
			return r.fill(part, fields, taken)
		})...)
	case map[string]any:
		object := map[string]any{}
		for _, key := range slices.Sorted(maps.Keys(template)) {
			var read []string
			name, value := r.fill(key, fields, taken), r.fill(template[key], fields, &read)
			if name == nil { // The value has no place, so its fields stay in the line and are counted.
				continue
			}
			*taken = append(*taken, read...)
			if value != nil {
				object[fmt.Sprint(name)] = value
			}
		}
		if len(object) > 0 || len(template) == 0 { // {} would claim an empty value.
			return object
		}
		return nil
	}
	return template
}

// rewrite applies the rules to a record. It returns the name under which the line is skipped, or
// "".
func (m *Mapping) rewrite(r *record, names *Vocabulary, unused *Unused, where string) string {
	if m == nil {
		return ""
	} else if r.isText {
		return "of plain text"
	}
	set, taken := map[string]any{}, []string(nil)
	for i, rule := range m.Rules {
		if !rule.appliesTo(r.fields) {
			continue
		}
		rule.lines++
		if rule.Skip {
			return fmt.Sprint("of rule ", i+1)
		}
		filled, _ := rule.fill(rule.template, r.fields, &taken).(map[string]any)
		set = Merge(set, filled)
		for _, path := range rule.Ignore {
			if lookUp(r.fields, path) != nil {
				unused.excuse(KindField, path, where, "the mapping ignores it", 1)
				taken = append(taken, path)
			}
		}
		r.tested = append(r.tested, slices.Sorted(maps.Keys(rule.When))...)
	}
	for _, path := range taken {
		r.fields = without(r.fields, path)
	}
	r.unlogged, _ = take[map[string]any](set, unloggedField)
	r.fields = Merge(r.fields, set)
	return m.rename(r.fields, names)
}

// rename replaces the name of a line's action. It returns the name under which the line is skipped,
// or "".
func (m *Mapping) rename(fields map[string]any, names *Vocabulary) string {
	for _, field := range actionFields {
		name, isName := fields[field].(string)
		if !isName || field == "event" && slices.Contains(names.Variables, field) {
			continue
		}
		if other := m.Actions[name]; other != "" {
			fields[field] = other
		} else if m.SkipUnknown && !names.isAction(name) && !names.isInitial(name) {
			return fmt.Sprintf("with the action %.40q", name)
		}
		break
	}
	return ""
}

// Account says what became of each rule, once all logs have been read. A path that none of a rule's
// lines has is probably misspelt, and the value that was meant has then not been checked.
func (m *Mapping) Account() (l account.Ledger) {
	if m == nil {
		return l
	}
	for i, r := range m.Rules {
		entry := l.Enter("rule", fmt.Sprint(i+1), m.path)
		entry.Check()
		if r.lines == 0 {
			entry.Excuse("it applies to no line")
		}
		for _, path := range slices.Sorted(maps.Keys(r.found)) {
			if !r.found[path] {
				l.Enter("path", fmt.Sprintf("$%s of rule %d", path, i+1), m.path).
					Leave("no line to which the rule applies has it; correct the path, or remove it")
			}
		}
	}
	return l
}
