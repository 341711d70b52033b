package stepper

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/steplog"
	"github.com/viewstamp/viewstamp/internal/tla/sany"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/internal/util/suggest"
)

// EntryKind is what an entry of --assume stands for.
type EntryKind int

// The kinds of entry. An entry has the first kind that fits.
const (
	EntryAction    EntryKind = iota + 1 // It exempts the guards of that action.
	EntryChoice                         // An action binds it with \E. It exempts no guard.
	EntryVariable                       // It exempts the guards that mention it, as the next two do.
	EntryBoundName                      // It is a parameter, or another quantifier binds it.
	EntrySymbol                         // It is a constant or a definition.
	EntryText                           // It exempts the guards with that text.
)

// Exemption is an entry of --assume with the guards that it exempts.
type Exemption struct {
	Entry  string
	Kind   EntryKind
	Guards []ActionGuard
}

// Resolve finds an entry of --assume in the syntax tree. Its error begins with the entry.
func (o *Outline) Resolve(spec *Spec, entry string) (Exemption, error) {
	e := Exemption{Entry: entry, Kind: o.kindOf(entry)}
	fits := func(g ActionGuard) bool {
		switch e.Kind {
		case EntryAction: // A leaf that another leaf calls does not exempt the guards of that one.
			return g.Action == entry || !slices.Contains(o.Leaves, entry) && slices.Contains(g.calls, entry)
		case EntryVariable, EntryBoundName, EntrySymbol:
			return slices.ContainsFunc(g.text, func(x *sany.Node) bool { return o.mentions(x, entry) })
		case EntryText:
			return isSameFormula(spec.Quote(g.Place), entry)
		case EntryChoice:
		}
		return false
	}
	var add func(guards []ActionGuard)
	add = func(guards []ActionGuard) {
		for _, g := range guards {
			if fits(g) {
				e.Guards = append(e.Guards, g)
			} else {
				add(g.conjuncts)
			}
		}
	}
	add(o.ActionGuards())
	if e.Kind == EntryText && len(e.Guards) == 0 {
		return e, fmt.Errorf("%.200q is no action, constant, variable, definition, bound name or "+
			"guard of the spec%s", entry, o.offerFor(spec, entry))
	}
	return e, nil
}

func (o *Outline) kindOf(entry string) EntryKind {
	has := func(is func(*sany.Node) bool) bool {
		return slices.ContainsFunc(o.tree.Entries, func(d *sany.Node) bool {
			return is(d) && hasName(d, entry)
		})
	}
	_, isAction := o.Actions[entry]
	switch {
	case isAction:
		return EntryAction
	case slices.ContainsFunc(o.Leaves, func(action string) bool {
		return action != o.Next && slices.Contains(o.Choices[action], entry)
	}):
		return EntryChoice
	case has((*sany.Node).IsVariable):
		return EntryVariable
	case has(isSymbol):
		return EntrySymbol
	case slices.ContainsFunc(o.tree.Below(o.reader.next), func(x *sany.Node) bool {
		bound := o.tree.Entry(x.ID())
		return x.Tag() == "FormalParamNodeRef" && bound.Name() == entry
	}):
		return EntryBoundName
	}
	return EntryText
}

func isSymbol(entry *sany.Node) bool { return entry.IsDefinition() || entry.Tag() == "OpDeclNode" }

// hasName reports whether an entry of the tree has a name, with or without that of its instance.
func hasName(entry *sany.Node, name string) bool {
	return name != "" && (entry.Name() == name || strings.HasSuffix(entry.Name(), "!"+name))
}

// mentions reports whether the text of an expression uses a name. It does not look into the
// definitions that the expression uses. A string or a field is no name.
func (o *Outline) mentions(x *sany.Node, name string) bool {
	if hasName(o.tree.Operator(x), name) {
		return true
	}
	if x.Tag() == "LetInNode" { // Its definitions are part of its text.
		for _, ref := range x.Find("opDefs").Children {
			if o.mentions(o.tree.Entry(ref.ID()).Body(), name) {
				return true
			}
		}
	}
	return slices.ContainsFunc(x.Children, func(child *sany.Node) bool {
		return o.mentions(child, name)
	})
}

// offersMax is the number of guards that an error quotes.
const offersMax = 5

// offerFor ends the error about an entry. It quotes the guards that have the entry in their text,
// as a field, a string or a part of the formula.
func (o *Outline) offerFor(spec *Spec, entry string) string {
	words := lists.Map(strings.Fields(entry), regexp.QuoteMeta)
	within, err := regexp.Compile(`(^|\W)` + strings.Join(words, `\s*`) + `(\W|$)`)
	var texts, offers []string
	for guards := o.ActionGuards(); len(guards) > 0; guards = guards[1:] {
		text := spec.Quote(guards[0].Place)
		texts, guards = append(texts, text), append(slices.Clip(guards), guards[0].conjuncts...)
		if err == nil && len(words) > 0 && within.MatchString(text) {
			offers = append(offers, "'"+text+"'")
		}
	}
	if offers = lists.Unique(offers); len(offers) > 0 {
		return "; to exempt a guard that contains it, give the whole text of that guard: " +
			strings.Join(offers[:min(len(offers), offersMax)], " or ")
	}
	var symbols []string
	for _, d := range o.tree.Entries {
		if isSymbol(d) && d.Standard() == "" {
			symbols = append(symbols, d.Name())
		}
	}
	return ", " + suggest.Hint(entry, lists.Unique(slices.Concat(texts, symbols)))
}

// isSameFormula reports whether two texts differ only in their spaces.
func isSameFormula(a, b string) bool {
	return strings.Join(strings.Fields(a), "") == strings.Join(strings.Fields(b), "")
}

// Split makes [Stepper.Offers] name the false conjuncts of a definition in place of its call, if
// some entry exempts only a part of that definition. It must precede the first such query.
func (s *Stepper) Split(exemptions []Exemption) error {
	var calls, whole []Place
	for _, e := range exemptions {
		for _, g := range e.Guards {
			calls = append(calls, g.within...)
			if e.Kind != EntryAction {
				whole = append(whole, g.Place)
			}
		}
	}
	var words []any
	for _, at := range lists.Unique(calls) {
		if !slices.Contains(whole, at) {
			words = append(words, fmt.Sprintf("%s:%d:%d-%d:%d", at.Module, at.Line, at.Column,
				at.LastLine, at.LastColumn))
		}
	}
	return s.ask(request("split", 0, Query{Call: steplog.Call{Args: words}}), &struct{}{})
}
