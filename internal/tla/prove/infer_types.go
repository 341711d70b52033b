package prove

import (
	"slices"

	"github.com/viewstamp/viewstamp/internal/tla/prove/clauses"
	"github.com/viewstamp/viewstamp/internal/tla/prove/logic"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// The type of a variable suggests atoms that together describe its value:
//
//	ready \in [Node -> BOOLEAN]         ready[n]
//	state \in [Node -> {"up", "down"}]  state[n] = "up", state[n] = "down"
//	links \subseteq Node \X Node        <<a, b>> \in links
//	term \in [Node -> Nat]              term[n] = 0, term[a] = term[b], term[a] <= term[b]
//	msgs \subseteq [to : Node, t : Nat] m.to = n, m.t <= term[n] and so on, for m \in msgs

// elementsMax bounds the patterns for the members of one set. Each becomes an atom.
const elementsMax = 64

// describer adds the atoms that the types suggest.
type describer struct {
	*vocabulary
	// numbers has the terms whose values are numbers. They are compared once all are known.
	numbers []*expr
}

func (v *vocabulary) addFromTypes() {
	d := describer{vocabulary: v}
	for _, name := range v.typed() {
		// A constant such as N or Nil matters only where the specification compares it.
		if name.isVariable || !unfolded(v.types[name.id]).is("Nat", "Int", `\`) {
			d.describe(name, v.types[name.id])
		}
	}
	if v.module.symbols[`\leq`] == "" {
		return
	}
	for _, domain := range v.domains {
		if unfolded(domain.text).is("..") {
			d.numbers = append(d.numbers, v.slot(domain))
		}
	}
	for i, a := range d.numbers {
		v.add(operation("=", a, numeral(0)), 1)
		for k, b := range d.numbers {
			b = v.renewed(b)
			v.add(operation(`\leq`, a, b), 1)
			if i <= k && v.slots[b.id] == nil { // Other atoms compare a term with a slot.
				v.add(operation("=", a, b), 1)
			}
		}
	}
}

// renewed returns a term with new slots, so that term[a] can be compared with term[b].
func (v *vocabulary) renewed(term *expr) *expr {
	s := substitution{}
	for _, slot := range v.slotsOf(term) {
		s[slot.id] = v.slot(v.slots[slot.id])
	}
	return s.apply(term)
}

// describe adds the atoms about a term whose value is in a set.
func (d *describer) describe(term, set *expr) {
	x, domain := unfolded(set), d.domainOf(set)
	switch {
	case x.is("BOOLEAN"):
		d.add(term, 1)
	case domain != nil && domain.base != nil:
		d.add(operation(`\in`, d.slot(domain.base), term), 1)
	case x.is("$SetOfFcns"):
		for _, key := range d.elements(x.args[0]) {
			d.describe(operation("$FcnApply", term, key), x.args[1])
		}
	case x.is("$SetOfRcds"):
		for _, pair := range x.args {
			d.describe(operation("$RcdSelect", term, pair.args[0]), pair.args[1])
		}
	case x.is("$CartesianProd"):
		for i, part := range x.args {
			d.describe(operation("$FcnApply", term, numeral(i+1)), part)
		}
	case x.is("SUBSET"):
		d.describeSet(term, x.args[0])
	case x.is("Seq"):
		d.describeSequence(term, x.args[0])
	default:
		for _, element := range d.elements(set) {
			d.add(operation("=", term, element), 1)
		}
		if isNumeric(x) {
			d.numbers = append(d.numbers, term)
		}
	}
}

// isNumeric reports whether a set is Nat, Int, an interval, or made from one of those.
func isNumeric(set *expr) bool {
	switch x := unfolded(set); {
	case x.is(`\union`):
		return slices.ContainsFunc(x.args, isNumeric)
	case x.is(`\`):
		return isNumeric(x.args[0])
	case x.is("$SubsetOf"):
		return isNumeric(x.bindings[0].to)
	default:
		return x.is("Nat", "Int", "..")
	}
}

// describeSet adds the atoms about a subset of base. No pattern can name a member with a field in
// Nat, so the members of that kind become a domain.
func (d *describer) describeSet(term, base *expr) {
	for _, element := range d.elements(base) {
		d.add(operation(`\in`, element, term), 1)
	}
	kinds := alternatives(base)
	for _, kind := range kinds {
		if len(d.elements(kind)) > 0 {
			continue
		}
		members := term
		if len(kinds) > 1 {
			members = d.membersOfKind(term, kind)
		}
		if meaning, _, ok := d.meaning(members, nil); ok && d.readsState(meaning.expr) {
			variable := &domain{text: members, set: meaning.expr, isVariable: true}
			d.addDomain(variable)
			d.describe(d.slot(variable), kind)
		}
	}
}

// alternatives returns the sets of which a set is the union.
func alternatives(set *expr) []*expr {
	if x := unfolded(set); x.is(`\union`) {
		return append(alternatives(x.args[0]), alternatives(x.args[1])...)
	}
	return []*expr{set}
}

// membersOfKind returns {m \in term : m.type = "vote"} for the kind [type : {"vote"}, ...]. It
// returns the whole term for a kind without such a field.
func (d *describer) membersOfKind(term, kind *expr) *expr {
	m := &expr{kind: kindParameter, name: "m", id: "member"}
	for _, pair := range unfolded(kind).args {
		if !pair.is("$Pair") || !unfolded(pair.args[1]).is("$SetEnumerate") {
			continue
		}
		field, tags := operation("$RcdSelect", m, pair.args[0]), unfolded(pair.args[1])
		if len(tags.args) == 1 {
			return quantified("$SubsetOf", m, term, operation("=", field, tags.args[0]))
		}
		return quantified("$SubsetOf", m, term, operation(`\in`, field, tags))
	}
	return term
}

// describeSequence adds atoms about the length of a sequence, its first item, and its items.
func (d *describer) describeSequence(term, items *expr) {
	d.numbers = append(d.numbers, operation("Len", term))
	isFilled := operation("/=", term, operation("$Tuple"))
	d.add(isFilled, 1)
	i := &expr{kind: kindParameter, name: "i", id: "position"}
	for _, item := range d.elements(items) {
		d.add(operation(`\land`, isFilled, operation("=", operation("Head", term), item)), 1)
		isAt := operation("=", operation("$FcnApply", term, i), item)
		d.add(quantified("$BoundedExists", i, operation("DOMAIN", term), isAt), compoundWeight)
	}
}

// elements returns patterns that together match the members of a set. For Value \cup {Nil} they are
// a slot v and Nil. For [type : {"ack"}, to : Node] the only one is [type |-> "ack", to |-> n].
func (v *vocabulary) elements(set *expr) []*expr {
	switch x, d := unfolded(set), v.domainOf(set); {
	case d != nil:
		return []*expr{v.slot(d)}
	case x.is("BOOLEAN"):
		return []*expr{operation("TRUE"), operation("FALSE")}
	case x.is("$SetEnumerate"):
		return x.args
	case x.is(`\union`):
		return slices.Concat(v.elements(x.args[0]), v.elements(x.args[1]))
	case x.is("$CartesianProd", "$SetOfRcds"):
		return v.combinations(x)
	}
	if around := v.domainAround(set); around != nil && logic.IsFinite(around.set) {
		return []*expr{v.slot(around)}
	}
	return nil
}

// combinations returns the patterns of a set of tuples or records.
func (v *vocabulary) combinations(set *expr) (all []*expr) {
	isRecord := set.is("$SetOfRcds")
	choices := lists.Map(set.args, func(part *expr) []*expr {
		if !isRecord {
			return v.elements(part)
		}
		return lists.Map(v.elements(part.args[1]), func(value *expr) *expr {
			return operation("$Pair", part.args[0], value)
		})
	})
	clauses.Tuples(lists.Map(choices, func(c []*expr) int { return len(c) }), func(tuple []int) {
		pattern := operation("$Tuple")
		if isRecord {
			pattern = operation("$RcdConstructor")
		}
		for i, k := range tuple {
			pattern.args = append(pattern.args, choices[i][k])
		}
		if len(all) < elementsMax {
			all = append(all, pattern)
		}
	})
	return all
}
