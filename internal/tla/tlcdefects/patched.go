package tlcdefects

import (
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/tla/sany"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// TLC loses the changes of a formula only if it converts that very function to a sequence. In
// [[n \in N |-> <<0>>] EXCEPT ![n] = Tail(@)], it converts an item, and loses nothing. So the
// search for such a function keeps track of the part of a value that it is about.

const (
	// anyKey stands for an item of a function or a member of a set. Other keys name a field.
	anyKey = "*"
	// pathMax bounds a path, which a recursion would let grow without end.
	pathMax = 4
)

// place is a part of the value of an expression.
type place struct {
	value *sany.Node
	path  []string
	// orBelow says that each part of that part is meant too.
	orBelow bool
	// isChanged says that an EXCEPT changes an item of the part on its way to the conversion.
	isChanged bool
}

// in returns the same part, if the value of p is found at some keys of a whole.
func (p place) in(whole *sany.Node, keys ...string) place {
	p.value, p.path = whole, slices.Concat(keys, p.path)
	if len(p.path) > pathMax {
		p.path, p.orBelow = p.path[:pathMax], true
	}
	return p
}

// within returns the same part, if an item is what the value of p has at some keys. It returns
// nothing if p is outside that item.
func (p place) within(item *sany.Node, keys ...string) []place {
	if !p.agrees(keys) || len(keys) > len(p.path) && !p.orBelow {
		return nil
	}
	p.value, p.path = item, p.path[min(len(keys), len(p.path)):]
	return []place{p}
}

// agrees reports whether the path and some keys can be equal as far as both go.
func (p place) agrees(keys []string) bool {
	for i, key := range keys[:min(len(keys), len(p.path))] {
		if key != p.path[i] && key != anyKey && p.path[i] != anyKey {
			return false
		}
	}
	return true
}

func keyOf(index *sany.Node) string {
	if index.Tag() == "StringNode" {
		return "." + index.Find("StringValue").Text
	}
	return anyKey
}

// isPatched reports whether a value can be a formula with changes.
func (f flow) isPatched(x *sany.Node) bool {
	type visit struct {
		value              *sany.Node
		path               string
		orBelow, isChanged bool
	}
	seen := map[visit]bool{}
	for pending := []place{{value: x}}; len(pending) > 0; pending = pending[1:] {
		p := pending[0]
		v := visit{p.value, strings.Join(p.path, " "), p.orBelow, p.isChanged}
		if seen[v] {
			continue
		}
		seen[v] = true
		for _, source := range f.Sources(p.value) {
			if p.isChanged && len(p.path) == 0 && f.canBeLazy(source) {
				return true
			}
			pending = append(pending, f.selectedFrom(source, p)...)
			pending = append(pending, f.builtFrom(source, p)...)
		}
	}
	return false
}

// selectedFrom returns the places of a part of x, if x selects its value from a larger one.
func (f flow) selectedFrom(x *sany.Node, p place) []place {
	switch operands := x.Operands(); {
	case f.Calls(x, "$FcnApply", "$RcdSelect"):
		return []place{p.in(operands[0], keyOf(operands[1]))}
	case f.Calls(x, "Head"):
		return []place{p.in(operands[0], anyKey)}
	case f.Calls(x, "$BoundedChoose"):
		return []place{p.in(x.Find("boundSymbols", "*", "*"), anyKey)}
	case x.Tag() == "AtNode": // It ends with the function of its EXCEPT, and the path in that.
		base, path := x.Children[len(x.Children)-2], x.Find("*")
		return []place{p.in(f.seenByAt(base), lists.Map(path.Operands(), keyOf)...)}
	}
	return lists.Map(f.bound[f.tree.Operator(x)], func(from place) place {
		return p.in(from.value, from.path...)
	})
}

// seenByAt returns the value from which an @ selects. In an EXCEPT with several changes of base,
// that value has the earlier ones.
func (f flow) seenByAt(base *sany.Node) *sany.Node {
	for _, n := range f.Nodes {
		if operands := n.Operands(); len(operands) > 2 && operands[0].Span() == base.Span() &&
			n.Module() == base.Module() && f.Calls(n, "$Except") {
			return n
		}
	}
	return base
}

// builtFrom returns the places of a part of x, if x builds its value from others.
func (f flow) builtFrom(x *sany.Node, p place) (places []place) {
	switch operands := x.Operands(); {
	case f.Calls(x, "$Except"):
		return changedFrom(x, p)
	case f.Calls(x, "'"):
		return []place{p.in(operands[0])}
	case len(p.path) == 0 && !p.orBelow, f.Calls(x, "$FcnApply", "$RcdSelect", "Head"):
		return nil
	case f.isFormula(x), f.Calls(x, "$SetOfAll", "$Tuple", "$SetEnumerate"):
		for _, item := range operands {
			places = append(places, p.within(item, anyKey)...)
		}
	case f.Calls(x, "$RcdConstructor"):
		for _, pair := range operands {
			places = append(places, p.within(pair.Operands()[1], keyOf(pair.Operands()[0]))...)
		}
	case f.Calls(x, "$SubsetOf"):
		return []place{p.in(x.Find("boundSymbols", "*", "*"))}
	case f.Calls(x, "Append"):
		return append(p.within(operands[1], anyKey), p.in(operands[0]))
	case f.Calls(x, sequenceOperators...), f.Calls(x, `\union`, `\intersect`, `\`, "@@"):
		return lists.Map(operands, func(operand *sany.Node) place { return p.in(operand) })
	default: // Another operator may put any part of an operand anywhere.
		for _, operand := range operands {
			places = append(places, place{value: operand, orBelow: true, isChanged: p.isChanged})
		}
	}
	return places
}

// changedFrom returns the places of a part of an EXCEPT.
func changedFrom(except *sany.Node, p place) (places []place) {
	base := p.in(except.Operands()[0])
	for _, pair := range except.Operands()[1:] {
		keys := lists.Map(pair.Operands()[0].Operands(), keyOf)
		places = append(places, p.within(pair.Operands()[1], keys...)...)
		if len(keys) > len(p.path) && p.agrees(keys) {
			// A sequence has no fields.
			isItem := keys[len(p.path)] == anyKey || p.orBelow && slices.Contains(keys, anyKey)
			base.isChanged = base.isChanged || isItem
		}
	}
	return append(places, base)
}
