package steplog

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/viewstamp/viewstamp/internal/util/suggest"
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
	// matched has the names of the mapping that some line has had.
	matched map[mention]bool
	// kept describes the lines that became steps. dropped describes those that did not, although no
	// rule skips them.
	kept, dropped census
	// droppedCalls has the actions of the dropped lines that had a value for each argument, by the
	// number of those. Such a line looks like a step, whatever its name.
	droppedCalls map[int]map[string]bool
	// trial is the result of forTrials, once it is needed.
	trial *Mapping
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
	// wanted has the alternatives of When as JSON, sorted by path.
	wanted []mention
	// missed has, for a path of When, a field such as msg = "fetched" of a line that has dropped out
	// because it has the wanted value there, and lacks the path.
	missed map[string]string
}

// unloggedField is the key of a template for the steps before a line.
const unloggedField = "unlogged"

// Prepare checks a mapping that has been decoded from the file at path, and makes it ready for use.
func (m *Mapping) Prepare(path string) error {
	m.path, m.matched = path, map[mention]bool{}
	m.kept, m.dropped, m.droppedCalls = census{}, census{}, map[int]map[string]bool{}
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
	r.found, r.missed = map[string]bool{}, map[string]string{}
	for _, path := range slices.Sorted(maps.Keys(r.When)) {
		for _, value := range alternativesOf(r.When[path]) {
			r.wanted = append(r.wanted, mention{path, Text(value)})
		}
	}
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

func alternativesOf(wanted any) []any {
	if alternatives, isList := wanted.([]any); isList {
		return alternatives
	}
	return []any{wanted}
}

func (r *rule) appliesTo(fields map[string]any) bool {
	for path := range r.When { //nolint:maporder // Any mismatch gives the same result.
		if !slices.Contains(r.wanted, mention{path, Text(lookUp(fields, path))}) {
			return false
		}
	}
	return true
}

const skipReason = "the mapping skips them"

// add rewrites a record, and adds it to a log unless the mapping skips it.
func (m *Mapping) add(log *Log, r record, names *Vocabulary) error {
	where := fmt.Sprintf("%s:%d", log.Path, r.line)
	if r.isText {
		m.skipText(log, r, names, where)
		return nil
	}
	w := rewriting{mapping: m, names: names, raw: r.fields}
	tested := m.match(w.raw)
	for i, rule := range m.Rules {
		if !rule.appliesTo(w.raw) {
			continue
		}
		rule.lines++
		if rule.Skip {
			log.Skipped.excuse(KindLine, fmt.Sprint("of rule ", i+1), where, skipReason, 1)
			return nil
		}
		w.apply(rule)
	}
	w.finish(&r)
	if action, isSkipped := m.rename(r.fields, names); isSkipped {
		m.drop(w.raw, append(tested, mention{actionNames, action}))
		m.dropCall(action, asObject(r.fields["args"]))
		skipAction(log, action, names, where)
		if meant := m.inOtherCase(action, names); meant != "" {
			for _, field := range actionFields {
				if r.fields[field] == action {
					r.fields = Merge(r.fields, map[string]any{field: meant})
				}
			}
			log.Unread = append(log.Unread, (*Mapping)(nil).stepsOf(log.Path, r, names)...)
		}
		return nil
	}
	w.account(log, where)
	before := len(log.Events)
	err := log.add(r, names)
	if len(log.Events) > before {
		m.kept.addLine(w.raw, tested)
	} else {
		m.drop(w.raw, tested)
	}
	return err
}

// skipText counts a line of plain text. It may be a step behind a prefix, such as a date.
func (m *Mapping) skipText(log *Log, r record, names *Vocabulary, where string) {
	isTaken := false
	for _, fields := range r.within {
		isTaken = isTaken || slices.ContainsFunc(m.Rules, func(rule *rule) bool {
			return !rule.Skip && len(rule.When) > 0 && rule.appliesTo(fields)
		})
		for _, value := range flatten("", fields) { //nolint:maporder // Any match gives the same result.
			isTaken = isTaken || m.isAction(value, names)
		}
	}
	log.Unread = append(log.Unread, m.stepsOf(log.Path, r, names)...)
	if isTaken {
		log.Skipped.suspect(KindLine, "with text before a step in "+log.Path, where,
			"they count as plain text; remove the text before each {")
	} else {
		log.Skipped.excuse(KindLine, "of plain text", where, skipReason, 1)
	}
}

// skipAction counts a line whose action the specification lacks.
func skipAction(log *Log, action string, names *Vocabulary, where string) {
	name := fmt.Sprintf("with the action %.40q", action)
	known := slices.Sorted(maps.Keys(names.Actions))
	if meant := firstAlike(action, known, suggest.IsSlip); meant != "" {
		log.Skipped.suspect(KindLine, name, where, fmt.Sprintf("%s, but the spec has %s; name them "+
			"under [actions], or in a rule with skip = true", skipReason, meant))
	} else {
		log.Skipped.excuse(KindLine, name, where, skipReason, 1)
	}
}

// isAction reports whether a value is the log's or the specification's name for an action.
func (m *Mapping) isAction(value any, names *Vocabulary) bool {
	name, isName := value.(string)
	return isName && (m.Actions[name] != "" || names.isAction(name) || names.isInitial(name))
}

// rename replaces the name of a line's action. It returns the name as the line had it.
func (m *Mapping) rename(fields map[string]any, names *Vocabulary) (action string, isSkipped bool) {
	for _, field := range actionFields {
		name, isName := fields[field].(string)
		if !isName || field == "event" && slices.Contains(names.Variables, field) {
			continue
		}
		if other := m.Actions[name]; other != "" {
			fields[field], m.matched[mention{actionNames, name}] = other, true
		}
		return name, m.SkipUnknown && !m.isAction(name, names)
	}
	return "", false
}
