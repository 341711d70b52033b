package steplog

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/internal/util/suggest"
	"github.com/viewstamp/viewstamp/internal/verdict/account"
)

// A name in a mapping may match no line. With read = "Get", a short log may have no read, and it
// must pass, also if it has a line "ready". No spelling tells such a word from a slip, so a similar
// name alone is only a suspicion. The result is undecided if a dropped line has more in common with
// the step: the arguments of the action, or the value of a condition under another field.

// mention is a name that a mapping or a line has.
type mention struct {
	// among is actionNames, pathNames, or a path at which name is the value as JSON.
	among string
	name  string
}

// The values of [mention.among] that are no paths.
const (
	actionNames = "\x00actions"
	pathNames   = "\x00paths"
)

// census has the names that some lines mention, by [mention.among].
type census map[string]map[string]bool

// censusMax bounds the paths of a census, since the keys of an object may be data. The other names
// need no bound, because each line adds only a few.
const censusMax = 10_000

func (c census) add(m mention) {
	if c[m.among] == nil {
		c[m.among] = map[string]bool{}
	}
	c[m.among][m.name] = true
}

func (c census) addLine(fields map[string]any, mentions []mention) {
	for _, m := range mentions {
		c.add(m)
	}
	if len(c[pathNames]) < censusMax {
		c.addPaths("", fields)
	}
}

func (c census) addPaths(prefix string, object map[string]any) {
	for key, value := range object { //nolint:maporder // It only fills a set.
		c.add(mention{pathNames, prefix + key})
		if inner, isObject := value.(map[string]any); isObject {
			c.addPaths(prefix+key+".", inner)
		}
	}
}

// match notes which paths and values of the rules' conditions a line has. It returns the line's
// values at those paths.
func (m *Mapping) match(fields map[string]any) (values []mention) {
	for _, r := range m.Rules {
		for _, wanted := range r.wanted {
			path := wanted.among
			isKnown := slices.ContainsFunc(values, func(v mention) bool { return v.among == path })
			if value := lookUp(fields, path); value != nil && !isKnown {
				values = append(values, mention{path, Text(value)})
				m.matched[mention{pathNames, path}] = true
			}
			if slices.Contains(values, wanted) {
				m.matched[wanted] = true
			}
		}
	}
	return values
}

// firstAlike returns the first of some names that is like the given one, or "".
func firstAlike(name string, names []string, isAlike func(a, b string) bool) string {
	for _, other := range names {
		if isAlike(strings.Trim(name, `"`), strings.Trim(other, `"`)) {
			return other
		}
	}
	return ""
}

// rivals returns the names of a census that a mention may have been meant for. A value that the
// mapping has too is none, since its author has told the two apart.
func (m *Mapping) rivals(c census, of mention) []string {
	return lists.Filter(slices.Sorted(maps.Keys(c[of.among])), func(name string) bool {
		return name != of.name && (of.among == pathNames || !m.matched[mention{of.among, name}])
	})
}

// nearest returns the end of a sentence that names what the logs have in place of a mention.
func (m *Mapping) nearest(to mention) string {
	names := slices.Concat(m.rivals(m.dropped, to), m.rivals(m.kept, to))
	if len(names) == 0 {
		return ""
	}
	return fmt.Sprintf(" (the nearest is %.80s)", suggest.Nearest(to.name, names))
}

// Account says what became of each rule and name, once all logs have been read.
func (m *Mapping) Account(names *Vocabulary) (l account.Ledger) {
	if m == nil {
		return l
	}
	for _, logged := range slices.Sorted(maps.Keys(m.Actions)) {
		action := m.Actions[logged]
		part := l.Enter("action", fmt.Sprintf("%s = %q", logged, action), m.path)
		m.judge(part, mention{actionNames, logged})
		arity := len(names.Actions[action])
		calls := slices.Sorted(maps.Keys(m.droppedCalls[arity]))
		switch meant := firstAlike(logged, calls, suggest.IsSlip); {
		case part.Status != account.Excused:
		case meant != "" && arity > 1: // One argument is no evidence: every line may name its node.
			part.Invalidate(aboutDropped(meant))
		case !names.isAction(action) && !names.isInitial(action):
			part.Suspect(names.UnknownAction(action).Error())
		case len(calls) > 0:
			part.Suspect(aboutDropped(suggest.Nearest(logged, calls)))
		}
	}
	for i, r := range m.Rules {
		part := l.Enter("rule", fmt.Sprint(i+1), m.path)
		part.Check()
		if r.lines == 0 {
			part.Excuse("it applies to no line")
		}
		enter := func(kind, name string) *account.Part {
			return l.Enter(kind, fmt.Sprintf("%s of rule %d", name, i+1), m.path)
		}
		m.accountForConditions(r, names, enter)
		m.accountForTemplate(r, names, enter)
	}
	return l
}

// judge says whether a name has matched a line, and otherwise what that has cost.
func (m *Mapping) judge(part *account.Part, name mention) {
	switch near := firstAlike(name.name, m.rivals(m.dropped, name), suggest.IsNear); {
	case m.matched[name]:
		part.Check()
	case near != "":
		part.Suspect(aboutDropped(near))
	default:
		part.Excuse("no line has it" + m.nearest(name))
	}
}

// drop notes a line that has not become a step, although no rule skips it.
func (m *Mapping) drop(fields map[string]any, mentions []mention) {
	m.dropped.addLine(fields, mentions)
	for _, r := range m.Rules {
		lacksField := func(w mention) bool { return !m.matched[mention{pathNames, w.among}] }
		if !r.Skip && slices.ContainsFunc(r.wanted, lacksField) {
			maps.Copy(r.missed, r.misplacedIn(fields))
		}
	}
}

// dropCall notes the action of a dropped line, if the line has a value for each argument.
func (m *Mapping) dropCall(action string, args map[string]any) {
	if len(args) == 0 || nullsIn(args) > 0 {
		return
	}
	if m.droppedCalls[len(args)] == nil {
		m.droppedCalls[len(args)] = map[string]bool{}
	}
	m.droppedCalls[len(args)][action] = true
}

// misplacedIn returns the entries of [rule.missed] for a line. It is empty unless the rule would
// apply if its conditions named other fields.
func (r *rule) misplacedIn(fields map[string]any) map[string]string {
	misplaced := map[string]string{}
	for path := range r.When { //nolint:maporder // Any mismatch gives the same result.
		switch value := lookUp(fields, path); {
		case value == nil:
			if misplaced[path] = r.standIn(path, fields); misplaced[path] == "" {
				return nil
			}
		case !slices.Contains(r.wanted, mention{path, Text(value)}):
			return nil
		}
	}
	return misplaced
}

// standIn returns a field of a line that has a value which the rule wants at a path, or "". Numbers
// and booleans recur by chance, so for those the field must also have a similar name.
func (r *rule) standIn(path string, fields map[string]any) string {
	flat := flatten("", fields)
	for _, other := range slices.Sorted(maps.Keys(flat)) {
		_, isString := flat[other].(string)
		value := Text(flat[other])
		if slices.Contains(r.wanted, mention{path, value}) && (isString || suggest.IsNear(path, other)) {
			return other + " = " + value
		}
	}
	return ""
}

func aboutDropped(name string) string {
	return fmt.Sprintf("no line has it, and the lines with %.80s have dropped out; correct the name, "+
		"or give those lines a rule with skip = true", name)
}

func (m *Mapping) accountForConditions(
	r *rule, names *Vocabulary, enter func(kind, name string) *account.Part,
) {
	for _, wanted := range r.wanted {
		part := enter("condition", wanted.among+" = "+wanted.name)
		if path := (mention{pathNames, wanted.among}); !m.matched[path] {
			if field := r.missed[wanted.among]; field != "" {
				part.Invalidate(aboutDropped(field))
				continue
			}
			wanted = path
		}
		m.judge(part, wanted)
		switch meant := firstAlike(wanted.name, m.rivals(m.kept, wanted), suggest.IsNear); {
		case part.Status == account.Checked:
		case r.Skip: // Its lines were not meant to be checked.
			part.Excuse("no line has it" + m.nearest(wanted))
		case part.Status == account.Excused && meant != "" &&
			!m.isAction(strings.Trim(wanted.name, `"`), names):
			part.Suspect("no line has it, so the rule passes over the steps with " + meant)
		}
	}
	for _, path := range r.Ignore {
		if name := (mention{pathNames, path}); r.lines > 0 && !m.matched[name] {
			enter("ignored path", path).Excuse("no line has it" + m.nearest(name))
		}
	}
}

// accountForTemplate lists an action that the specification lacks, and each path that none of the
// rule's lines has. The value that was meant has then not been checked.
func (m *Mapping) accountForTemplate(
	r *rule, names *Vocabulary, enter func(kind, name string) *account.Part,
) {
	action, isName := r.Action.(string)
	if isName && !strings.HasPrefix(action, "$") && !m.isAction(action, names) {
		part, reason := enter("action", action), names.UnknownAction(action).Error()
		if m.dropped[actionNames][action] {
			part.Invalidate("its lines have dropped out, because " + reason)
		} else {
			part.Suspect(reason)
		}
	}
	for _, path := range slices.Sorted(maps.Keys(r.found)) {
		if !r.found[path] {
			enter("path", "$"+path).Leave("no line to which the rule applies has it" +
				m.nearest(mention{pathNames, path}) + "; correct the path, or remove it")
		}
	}
}
