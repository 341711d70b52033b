package sany

import (
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// This file follows a part of a value back to the expressions from which it comes. For example, the
// value of state[n].log comes from the field log of an item of state.

const (
	// AnyKey stands for an item of a function or a member of a set. Other keys name a field.
	AnyKey = "*"
	// pathMax bounds a path, which a recursion would let grow without end.
	pathMax = 4
)

// Part is a part of the value of an expression.
type Part struct {
	// Value is the expression.
	Value *Node
	// Path has the keys that lead from its value to the part.
	Path []string
	// OrBelow says that each part of that part is meant too.
	OrBelow bool
	// IsMarked is free for the caller of [Flow.Trace]. It stays set from one origin to the next.
	IsMarked bool
}

// In returns the same part, if the value of p is found at some keys of a whole.
func (p Part) In(whole *Node, keys ...string) Part {
	p.Value, p.Path = whole, slices.Concat(keys, p.Path)
	if len(p.Path) > pathMax {
		p.Path, p.OrBelow = p.Path[:pathMax], true
	}
	return p
}

// InEach returns the same part of each of some expressions.
func (p Part) InEach(wholes []*Node, keys ...string) []Part {
	return lists.Map(wholes, func(whole *Node) Part { return p.In(whole, keys...) })
}

// Within returns the same part, if an item is what the value of p has at some keys. It returns
// nothing if p is outside that item.
func (p Part) Within(item *Node, keys ...string) []Part {
	if !p.Agrees(keys) || len(keys) > len(p.Path) && !p.OrBelow {
		return nil
	}
	p.Value, p.Path = item, p.Path[min(len(keys), len(p.Path)):]
	return []Part{p}
}

// WithinEach is [Part.Within] for the items of a function, a tuple or a set.
func (p Part) WithinEach(items []*Node) (parts []Part) {
	for _, item := range items {
		parts = append(parts, p.Within(item, AnyKey)...)
	}
	return parts
}

// Agrees reports whether the path and some keys can be equal as far as both go.
func (p Part) Agrees(keys []string) bool {
	for i, key := range keys[:min(len(keys), len(p.Path))] {
		if key != p.Path[i] && key != AnyKey && p.Path[i] != AnyKey {
			return false
		}
	}
	return true
}

// KeysOf returns the keys that some indexes select.
func KeysOf(indexes ...*Node) []string {
	return lists.Map(indexes, func(index *Node) string {
		if index.Tag() == "StringNode" {
			return "." + index.Find("StringValue").Text
		}
		return AnyKey
	})
}

// Trace calls origins with each source of the value of start, and goes on with each part that
// origins returns. It visits a part only once.
func (f *Flow) Trace(start *Node, origins func(source *Node, p Part) []Part) {
	type visit struct {
		value             *Node
		path              string
		orBelow, isMarked bool
	}
	seen := map[visit]bool{}
	for pending := []Part{{Value: start}}; len(pending) > 0; pending = pending[1:] {
		p := pending[0]
		v := visit{p.Value, strings.Join(p.Path, " "), p.OrBelow, p.IsMarked}
		if seen[v] {
			continue
		}
		seen[v] = true
		for _, source := range f.Sources(p.Value) {
			pending = append(pending, origins(source, p)...)
		}
	}
}

// Origins returns the origins of a part of x, if x selects from a larger value, builds a record, or
// is an EXCEPT. For other expressions, isKnown is false. The last origin of an EXCEPT is its base.
func (f *Flow) Origins(x *Node, p Part) (origins []Part, isKnown bool) {
	switch operands := x.Operands(); {
	case f.Calls(x, "$FcnApply", "$RcdSelect"):
		return []Part{p.In(operands[0], KeysOf(operands[1])...)}, true
	case f.Calls(x, "Head"):
		return []Part{p.In(operands[0], AnyKey)}, true
	case f.Calls(x, "$BoundedChoose"):
		return []Part{p.In(x.Find("boundSymbols", "*", "*"), AnyKey)}, true
	case f.Calls(x, "$RcdConstructor"):
		for _, pair := range operands {
			origins = append(origins, p.Within(pair.Operands()[1], KeysOf(pair.Operands()[0])...)...)
		}
		return origins, true
	case f.Calls(x, "$Except"):
		for _, pair := range operands[1:] {
			keys := KeysOf(pair.Operands()[0].Operands()...)
			origins = append(origins, p.Within(pair.Operands()[1], keys...)...)
		}
		return append(origins, p.In(operands[0])), true
	}
	return nil, false
}
