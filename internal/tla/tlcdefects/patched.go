package tlcdefects

import (
	"slices"

	"github.com/viewstamp/viewstamp/internal/tla/sany"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// TLC loses the changes of a formula only if it converts that very function to a sequence. In
// [[n \in N |-> <<0>>] EXCEPT ![n] = Tail(@)], it converts an item, and loses nothing. So the
// search for such a function keeps track of the part of a value that it is about.

// isPatched reports whether a value can be a formula with changes. A part is marked if an EXCEPT
// changes one of its items on its way to the conversion.
func (f flow) isPatched(x *sany.Node) (found bool) {
	f.Trace(x, func(source *sany.Node, p sany.Part) []sany.Part {
		if found = found || p.IsMarked && len(p.Path) == 0 && f.canBeLazy(source); found {
			return nil
		}
		origins, isKnown := f.Origins(source, p)
		if !isKnown {
			return append(f.boundTo(source, p), f.builtFrom(source, p)...)
		}
		if f.Calls(source, "$Except") && changesItem(source, p) {
			origins[len(origins)-1].IsMarked = true
		}
		return origins
	})
	return found
}

// boundTo returns the origins of a part of x, if x is an @ or a bound name.
func (f flow) boundTo(x *sany.Node, p sany.Part) []sany.Part {
	if x.Tag() == "AtNode" { // It ends with the function of its EXCEPT, and the path in that.
		base, path := x.Children[len(x.Children)-2], x.Find("*")
		return []sany.Part{p.In(f.seenByAt(base), sany.KeysOf(path.Operands()...)...)}
	}
	return lists.Map(f.bound[f.tree.Operator(x)], func(from sany.Part) sany.Part {
		return p.In(from.Value, from.Path...)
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

// builtFrom returns the origins of a part of x, if x builds its value from others.
func (f flow) builtFrom(x *sany.Node, p sany.Part) []sany.Part {
	operands := x.Operands()
	switch {
	case f.Calls(x, "'"):
		return []sany.Part{p.In(operands[0])}
	case len(p.Path) == 0 && !p.OrBelow:
		return nil
	case f.isFormula(x), f.Calls(x, "$SetOfAll", "$Tuple", "$SetEnumerate"):
		return p.WithinEach(operands)
	case f.Calls(x, "$SubsetOf"):
		return []sany.Part{p.In(x.Find("boundSymbols", "*", "*"))}
	case f.Calls(x, "Append"):
		return append(p.Within(operands[1], sany.AnyKey), p.In(operands[0]))
	case f.Calls(x, sequenceOperators...), f.Calls(x, `\union`, `\intersect`, `\`, "@@"):
		return p.InEach(operands)
	}
	// Another operator may put any part of an operand anywhere.
	return sany.Part{OrBelow: true, IsMarked: p.IsMarked}.InEach(operands)
}

// changesItem reports whether an EXCEPT changes an item of a part. A sequence has no fields, so a
// change of a field does not count.
func changesItem(except *sany.Node, p sany.Part) bool {
	return slices.ContainsFunc(except.Operands()[1:], func(pair *sany.Node) bool {
		keys := sany.KeysOf(pair.Operands()[0].Operands()...)
		return len(keys) > len(p.Path) && p.Agrees(keys) &&
			(keys[len(p.Path)] == sany.AnyKey || p.OrBelow && slices.Contains(keys, sany.AnyKey))
	})
}
