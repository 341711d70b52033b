package guards

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/tla/sany"
	"github.com/viewstamp/viewstamp/internal/tla/tlccfg"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/internal/util/suggest"
)

// If the specification never has the string "bakng", then at[s] = "bakng" is false in every state.
// That alone is no mistake: at[t] # "burnt" may be the very claim. But in
// ~(s # t /\ at[s] = "bakng"), the comparison makes another part of the claim count for nothing.
// This file finds such comparisons from the text alone, and the spelling of a string decides
// nothing.

// Empty is a comparison that makes a conjunct of an invariant true, whatever its other parts say.
type Empty struct {
	Site
	// Invariant is the name in the cfg.
	Invariant string
	// Text is the string that the specification lacks. Nearest is one like it that it has, or "".
	Text, Nearest string
}

// scope says what a formula's names stand for.
type scope struct {
	// in names the definition that has the formula.
	in string
	// bound has the argument of each parameter, and the set from which each bound variable comes.
	bound map[*sany.Node]binding
	// depth counts the calls around the formula.
	depth int
}

type binding struct {
	node  *sany.Node
	scope scope
	// isArgument says that the name has the value of the node, and not that of one of its members.
	isArgument bool
}

// callsMax ends the reading of a recursive definition, and visitsMax that of a huge invariant.
const (
	callsMax  = 20
	visitsMax = 100_000
)

// fixed is the value of a formula that has the same one in every state. The zero value stands for
// any other formula. A set is fixed if it is always empty.
type fixed struct {
	// cause is the comparison that fixes the value.
	cause  *Empty
	isTrue bool
	// hides says that another part of the formula has no effect on the value.
	hides bool
}

type emptiness struct {
	*finder
	// produced has the strings of the specification.
	produced map[string]bool
	cfg      string
	visits   int
}

// emptyClaims finds at most one comparison for each invariant. It finds none if the specification
// can make strings that its text does not have.
func (f *finder) emptyClaims(config tlccfg.Config, module string) (all []Empty) {
	e := emptiness{finder: f, produced: map[string]bool{}, cfg: config.Text}
	roots := config.Roots(f.tree, module, "SPECIFICATION", "INIT", "NEXT", "CONSTANT")
	for _, n := range f.tree.Below(roots...) {
		if e.makesStrings(n) {
			return nil
		}
		if n.Tag() == "StringNode" {
			e.produced[n.Find("StringValue").Text] = true
		}
	}
	for _, root := range config.Roots(f.tree, module, tlccfg.Invariant) {
		e.visits = 0
		if d := f.meaningOf(root); d.IsDefinition() {
			if cause := e.emptyConjunct(d.Body(), scope{in: d.Name()}); cause != nil {
				cause.Invariant = root.Name()
				all = append(all, *cause)
			}
		}
	}
	return all
}

func (e *emptiness) makesStrings(n *sany.Node) bool {
	operator := e.tree.Operator(n)
	if name := operator.Standard(); name == `\o` || name == "SubSeq" {
		return slices.ContainsFunc(n.Operands(), func(x *sany.Node) bool {
			_, isString := e.literal(x, scope{})
			return isString
		})
	}
	return operator.Standard() == "ToString" || operator.IsDefinition() &&
		slices.Contains([]string{"Json", "IOUtils", "CSV"}, operator.Body().Module())
}

// resolve returns the expression for which a call or a parameter stands.
func (e *emptiness) resolve(n *sany.Node, s scope) (*sany.Node, string, scope) {
	for s.depth < callsMax {
		n, _ = e.open(n)
		if b := s.bound[e.tree.Operator(n)]; b.isArgument && len(n.Operands()) == 0 {
			n, s = b.node, b.scope
			continue
		}
		d := e.meaningOf(e.tree.Operator(n))
		if !d.IsDefinition() || n.Tag() != "OpApplNode" {
			break
		}
		inner := s.with(d.Name())
		for i, param := range d.Find("params").Children {
			name := e.tree.Entry(param.Find("FormalParamNodeRef").ID())
			inner.bound[name] = binding{node: n.Operands()[i], scope: s, isArgument: true}
		}
		n, s = d.Body(), inner
	}
	n, operator := e.open(n)
	return n, operator, s
}

func (s scope) with(in string) scope {
	inner := scope{in: in, bound: map[*sany.Node]binding{}, depth: s.depth + 1}
	maps.Copy(inner.bound, s.bound)
	return inner
}

// inside returns the scope within a quantifier or a set, and the sets of its bound variables.
func (e *emptiness) inside(n *sany.Node, s scope) (inner scope, sets []*sany.Node) {
	inner = s.with(s.in)
	for _, bound := range n.Find("boundSymbols").Children {
		set := bound.Find("*")
		sets = append(sets, set)
		for _, name := range bound.Children {
			if name.Tag() == "FormalParamNodeRef" {
				inner.bound[e.tree.Entry(name.ID())] = binding{node: set, scope: s}
			}
		}
	}
	return inner, sets
}

// emptyConjunct returns the cause of the first empty conjunct of a claim, or nil.
func (e *emptiness) emptyConjunct(n *sany.Node, s scope) *Empty {
	if v := e.value(n, s); v.isTrue && v.hides {
		return v.cause
	}
	n, operator, s := e.resolve(n, s)
	if operator == "$BoundedForall" {
		s, _ = e.inside(n, s)
	} else if operator != `\land` {
		return nil
	}
	for _, x := range n.Operands() {
		if cause := e.emptyConjunct(x, s); cause != nil {
			return cause
		}
	}
	return nil
}

func (e *emptiness) value(n *sany.Node, s scope) fixed {
	e.visits++
	if e.visits > visitsMax {
		return fixed{}
	}
	n, operator, s := e.resolve(n, s)
	switch x := n.Operands(); operator {
	case `\lnot`:
		return e.value(x[0], s).negated()
	case `\land`:
		return combine(false, lists.Map(x, func(part *sany.Node) fixed { return e.value(part, s) }))
	case `\lor`, "$DisjList":
		return combine(true, lists.Map(x, func(part *sany.Node) fixed { return e.value(part, s) }))
	case "=>": // A true conclusion may be the very claim, as in open => at # "burnt".
		conclusion := e.value(x[1], s)
		if premise := e.value(x[0], s); premise.cause != nil && !premise.isTrue {
			return fixed{cause: premise.cause, isTrue: true, hides: !e.isFalse(x[1])}
		} else if conclusion.isTrue {
			return conclusion
		}
	case "$BoundedForall", "$BoundedExists", "$SubsetOf", "$SetOfAll":
		return e.quantified(n, operator, s)
	case "=", `\in`:
		return e.comparison(n, operator == "=", s)
	case "/=", `\notin`:
		return e.comparison(n, operator == "/=", s).negated()
	case `\leq`, "<":
		return e.boundOnSize(n, operator, s)
	}
	return fixed{}
}

func (e *emptiness) isFalse(n *sany.Node) bool { return e.tree.Operator(n).Standard() == "FALSE" }

func (v fixed) negated() fixed {
	v.isTrue = v.cause != nil && !v.isTrue
	return v
}

// combine returns the value of a disjunction if decisive is true, or else of a conjunction.
func combine(decisive bool, parts []fixed) (all fixed) {
	for _, v := range parts {
		if v.cause != nil && v.isTrue == decisive {
			v.hides = v.hides || len(parts) > 1
			return v
		}
	}
	for _, v := range parts {
		if v.cause == nil {
			return fixed{}
		} else if all.cause == nil || v.hides && !all.hides {
			all = v
		}
	}
	return all
}

// quantified returns the value of a quantifier, or of a set with bound variables.
func (e *emptiness) quantified(n *sany.Node, operator string, s scope) fixed {
	inner, sets := e.inside(n, s)
	isAll, body := operator == "$BoundedForall", n.Operands()[0]
	for _, set := range sets {
		if v := e.value(set, s); v.cause != nil {
			isBare := operator == "$SetOfAll" || e.isFalse(body) ||
				e.tree.Operator(body).Standard() == "TRUE"
			return fixed{cause: v.cause, isTrue: isAll, hides: v.hides || !isBare}
		}
	}
	if operator == "$SetOfAll" {
		return fixed{}
	}
	if v := e.value(body, inner); v.isTrue == isAll {
		return v
	}
	return fixed{}
}

// boundOnSize returns the value of Cardinality(S) <= n. With n = 0, the empty set is the very
// claim.
func (e *emptiness) boundOnSize(n *sany.Node, operator string, s scope) fixed {
	size, name, sizeScope := e.resolve(n.Operands()[0], s)
	bound, _, _ := e.resolve(n.Operands()[1], s)
	number := bound.Find("IntValue").Text
	if name != "Cardinality" || number == "" || number == "0" || operator == "<" && number == "1" {
		return fixed{}
	}
	if v := e.value(size.Operands()[0], sizeScope); v.cause != nil {
		return fixed{cause: v.cause, isTrue: true, hides: true}
	}
	return fixed{}
}

// comparison returns the value of a = b, or of a \in b.
func (e *emptiness) comparison(n *sany.Node, isEquality bool, s scope) fixed {
	a, b := n.Operands()[0], n.Operands()[1]
	text, isForeign := e.foreign(a, s, b, s)
	if set, operator, inner := e.resolve(b, s); !isForeign && isEquality {
		text, isForeign = e.foreign(b, s, a, s)
	} else if !isForeign && operator == "$SetEnumerate" {
		for _, member := range set.Operands() {
			if text, isForeign = e.foreign(member, inner, a, s); !isForeign {
				break
			}
		}
	} else if !isForeign {
		return e.value(b, s) // Nothing is in an empty set.
	}
	if !isForeign {
		return fixed{}
	}
	near := lists.Filter(slices.Sorted(maps.Keys(e.produced)), func(other string) bool {
		return suggest.IsNear(text, other)
	})
	return fixed{cause: &Empty{Site: Site{n, s.in}, Text: text, Nearest: cmp.Or(near...)}}
}

func (e *emptiness) literal(n *sany.Node, s scope) (text string, isString bool) {
	n, _, _ = e.resolve(n, s)
	return n.Find("StringValue").Text, n.Tag() == "StringNode"
}

// foreign returns the string for which n stands, and whether another expression, which depends on
// the state, can never have that string.
func (e *emptiness) foreign(n *sany.Node, s scope, other *sany.Node, of scope) (string, bool) {
	text, isString := e.literal(n, s)
	if !isString || e.produced[text] || strings.Contains(e.cfg, `"`+text+`"`) {
		return "", false
	}
	isVariable := func(x *sany.Node) bool { return e.tree.Operator(x).IsVariable() }
	return text, e.reads(other, of, isVariable) && !e.reads(other, of, func(x *sany.Node) bool {
		return x.Tag() == "StringNode" && x.Find("StringValue").Text == text || e.makesStrings(x)
	})
}

// reads is [sany.Tree.Has], also through the arguments and the sets of bound variables.
func (e *emptiness) reads(n *sany.Node, s scope, match func(*sany.Node) bool) bool {
	return e.tree.Has(n, func(x *sany.Node) bool {
		b := s.bound[e.tree.Operator(x)]
		return match(x) || b.node != nil && e.reads(b.node, b.scope, match)
	})
}
