package steplog

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/check/account"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/internal/util/suggest"
)

// A name in a mapping may match no line. With fetched = "Get", a short log may simply have no read,
// and it must pass. With fetchd = "Get", the reads are there and drop out. This file tells the two
// cases apart: it looks for a line that has nearly the name, and that has not become a step.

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
		switch withArguments := m.droppedCalls[len(names.Actions[action])]; {
		case part.Status != account.Excused:
		case !names.isAction(action) && !names.isInitial(action):
			part.Suspect(names.UnknownAction(action).Error())
		case withArguments != "":
			part.Suspect(aboutDropped(withArguments))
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
	rivals := m.rivals(m.dropped, name)
	slip := firstAlike(name.name, rivals, suggest.IsSlip)
	switch near := firstAlike(name.name, rivals, suggest.IsNear); {
	case m.matched[name]:
		part.Check()
	case slip != "":
		part.Invalidate(aboutDropped(slip))
	case near != "":
		part.Suspect(aboutDropped(near))
	default:
		part.Excuse("no line has it" + m.nearest(name))
	}
}

// droppedAt returns a path at which only dropped lines have a string, or "". A rule that looks for
// "fetched" under a path that no line has was then meant for those lines.
func (m *Mapping) droppedAt(value string) string {
	for _, path := range slices.Sorted(maps.Keys(m.dropped)) {
		if strings.HasPrefix(value, `"`) && m.dropped[path][value] && !m.kept[path][value] {
			return path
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
			if other := m.droppedAt(wanted.name); other != "" && !r.Skip {
				part.Invalidate(aboutDropped(other + " = " + wanted.name))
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
