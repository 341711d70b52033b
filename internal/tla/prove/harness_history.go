package prove

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/viewstamp/viewstamp/internal/tla/prove/logic"
	"github.com/viewstamp/viewstamp/internal/tla/sany"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// The invariant of a proof may read history variables, to which the user's Next gives no value. TLC
// could then take no step. This file writes a second Next for it. With Next == \E n \in Nodes :
// Vote(n), and a history variable voted, it adds:
//
//	zote(n) == Vote(n) /\ HistoryOfVote(n)
//	zext == \E n \in Nodes : zote(n)
//
// The odd names have the lengths of the originals, because the columns of a list of conjuncts
// matter in TLA+.

// copier writes a Next that also assigns the history variables. It copies the text of the
// definitions that choose among actions, and replaces each action A in them by one that is defined
// as A /\ HistoryOfA. The actions themselves remain the user's text.
type copier struct {
	*system
	// names has the name of each copy, by that of its original.
	names map[string]string
	// definitions holds the texts of the copies, each after those that it uses.
	definitions []string
}

// word matches a name. It also matches strings and fields, so that they are not taken for names.
var word = regexp.MustCompile(`"[^"\n]*"|[.!]?\w+`)

// copy returns the name of the copy of a definition.
func (c *copier) copy(d *definition) string {
	if c.names[d.name] != "" {
		return c.names[d.name]
	}
	isInline := func(st step) bool { return st.call == nil && st.action == d.name }
	if c.module.definitions[d.name] != d || d.body.kind == kindInstance ||
		slices.ContainsFunc(c.steps, isInline) {
		panic(logic.Error("TLC can follow history variables only if each step of " + d.name +
			" is a call of an action, outside any LET or INSTANCE"))
	}
	c.names[d.name] = c.freshName(d.name)
	var text string
	if slices.Contains(c.actions, d.name) {
		text = c.recording(d)
	} else {
		first, last := d.source.Lines()
		lines := strings.Split(string(c.module.files[d.source.Module()+".tla"]), "\n")
		if last > len(lines) {
			panic(logic.Error(d.name + " is defined in a library"))
		}
		text = word.ReplaceAllStringFunc(strings.Join(lines[first-1:last], "\n"), func(w string) string {
			if c.entered[w] != nil || w == d.name {
				return c.copy(cmp.Or(c.entered[w], d))
			}
			return w
		})
	}
	c.definitions = append(c.definitions, text)
	return c.names[d.name]
}

// recording defines the copy of an action.
func (c *copier) recording(action *definition) string {
	params := ""
	if n := len(action.params); n > 0 {
		params = "(" + lists.Join(lists.Span(1, n), ", ", func(i int) string {
			return "viewstamp" + strconv.Itoa(i)
		}) + ")"
	}
	text := c.names[action.name] + params + " == " + action.name + params
	history, kept := defHistory+"Of"+action.name, slices.Clone(c.history)
	if c.module.definitions[history] != nil {
		text += ` /\ ` + history + params
	}
	for _, assignment := range c.module.conjuncts(history) {
		kept = slices.DeleteFunc(kept, func(name string) bool {
			return assignment.args[0].reaches(func(x *expr) bool { return x.name == name })
		})
	}
	return text + ` /\ UNCHANGED <<` + strings.Join(kept, ", ") + ">>"
}

// freshName returns an unused name of the same length, which keeps the copied lists aligned.
func (c *copier) freshName(name string) string {
	taken := slices.Collect(maps.Values(c.names))
	for letter := 'z'; letter >= 'a'; letter-- {
		fresh := string(letter) + name[1:]
		isUse := func(entry *sany.Node) bool { return entry.Name() == fresh }
		if !slices.Contains(taken, fresh) && !slices.ContainsFunc(c.module.tree.Entries, isUse) {
			return fresh
		}
	}
	panic(logic.Error("no name is free for a copy of " + name))
}
