package logic

import (
	"slices"
	"strconv"
)

// This file decides formulas about the sizes of sets, for sets of any size.
//
// Take the sets A and B inside 1..N. Each number lies in one region of their Venn diagram, and the
// region says whether x \in A, x \in B, x >= 1 and x >= N + 1 hold. Give each region an unknown
// count. Cardinality(A) is then a sum of counts, and \E x \in A : x \notin B says that a sum is
// positive. What remains is arithmetic without quantifiers.
//
// The translation is sound: if the formula can hold, so can the arithmetic. Take the real size of
// each region as its count, and 1 for an infinite region. No infinite region is part of a set whose
// size the formula takes, and a quantifier only asks whether a region is empty. A term or a
// property of x that the translation does not understand becomes a further unknown. That keeps it
// sound, but a solution of the arithmetic then need not stand for real sets.

// atomsMax limits the properties of one sort of elements. Each one doubles the regions.
const atomsMax = 10

// Venn translates closed formulas into arithmetic.
type Venn struct {
	// IsExact says that the translation has understood all that it has met, so that each solution of
	// the arithmetic stands for real sets.
	IsExact bool
	// Witnesses has a symbol for each \E that [Venn.Assertion] has removed.
	Witnesses []*Expr

	// diagrams has one diagram for each sort of elements.
	diagrams []*diagram
	// images has the images that the formulas speak of (venn_images.go).
	images []image
	// done has the translation of each term.
	done map[*Expr]*Expr
	// facts has what is known of the images.
	facts []*Expr
	// unknowns counts the symbols that were made, to give each a name of its own.
	unknowns int
}

// diagram is the Venn diagram of one sort of elements.
type diagram struct {
	// x is the variable that stands for an element.
	x *Expr
	// atoms has the properties that divide the elements into regions.
	atoms []atom
	// flags has a variable for the truth of each atom. A condition is a formula over these.
	flags []*Expr
	// counts has each symbol that stands for a number of elements, with their condition.
	counts [][2]*Expr
}

// atom is a property of an element x.
type atom struct {
	// kind says which property it is.
	kind atomKind
	// of is the bound, the value, the set or the formula.
	of *Expr
}

type atomKind int

const (
	atomAtLeast atomKind = iota + 1 // x >= of.
	atomEqual                       // x = of.
	atomMember                      // x \in of, for a finite set.
	atomOther                       // The formula of, which is not understood.
)

// NewVenn returns an empty translation.
func NewVenn() *Venn { return &Venn{IsExact: true, done: map[*Expr]*Expr{}} }

// IsCountable reports whether [Venn] understands all of a closed formula.
func IsCountable(t *Expr) bool {
	v := NewVenn()
	v.Term(t)
	return v.IsExact
}

// Assertion translates a formula that is asserted. A quantifier over sets is understood only if it
// says that some set exists.
func (v *Venn) Assertion(t *Expr) *Expr {
	keep := func(t *Expr) bool { return IsCountable(t) || collision(t) != nil }
	return v.Term(skolemize(t, keep, func(sort *Sort) *Expr {
		v.Witnesses = append(v.Witnesses, v.unknown(sort))
		return v.Witnesses[len(v.Witnesses)-1]
	}))
}

func (v *Venn) unknown(sort *Sort) *Expr {
	v.unknowns++
	return Symbol("venn "+strconv.Itoa(v.unknowns), sort)
}

// Term translates a closed number, string or formula.
func (v *Venn) Term(t *Expr) *Expr {
	if v.done[t] == nil {
		v.done[t] = v.term(t)
	}
	return v.done[t]
}

func (v *Venn) term(t *Expr) *Expr {
	switch t.op {
	case opLiteral:
		return t
	case opNot, opAnd, opOr, opIte, opAtMost, opPlus, opMinus, opTimes, opDiv, opMod:
		return rebuild(t, mapped(t.args, v.Term))
	case opSymbol:
		if len(t.args) == 0 {
			return t
		}
	case opEqual:
		if t.args[0].sort.IsScalar() {
			return rebuild(t, mapped(t.args, v.Term))
		} else if t.args[0].sort.kind == kindSet {
			return v.Term(equalParts(t.args[0], t.args[1]))
		}
	case opCard:
		return v.count(t.args[0].sort.elem, func(x *Expr) *Expr { return Member(x, t.args[0]) })
	case opMember:
		if sort := t.args[0].sort; sort.IsScalar() {
			return Less(Int(0), v.count(sort, func(x *Expr) *Expr {
				return And(Equal(x, t.args[0]), Member(x, t.args[1]))
			}))
		}
	case opExists:
		if throughImage := v.existsInImage(t); throughImage != nil {
			return throughImage
		} else if sort := t.args[0].sort.elem; sort.elem == nil {
			return Less(Int(0), v.count(sort, func(x *Expr) *Expr {
				return And(Member(x, t.args[0]), Call(t.args[1], x))
			}))
		}
	}
	v.IsExact = false
	return v.unknown(t.sort)
}

func (v *Venn) diagramOf(sort *Sort) *diagram {
	i := slices.IndexFunc(v.diagrams, func(d *diagram) bool { return d.x.sort == sort })
	if i < 0 {
		i, v.diagrams = len(v.diagrams), append(v.diagrams, &diagram{x: Variable(sort)})
	}
	v.IsExact = v.IsExact && (sort == intSort || sort == textSort) // Others may have few values.
	return v.diagrams[i]
}

// count returns a symbol for the number of elements that pass a test.
func (v *Venn) count(sort *Sort, test func(x *Expr) *Expr) *Expr {
	d := v.diagramOf(sort)
	return v.countIn(d, v.condition(d, test(d.x)))
}

// countIn returns a symbol for the number of elements that satisfy a condition over the flags.
func (v *Venn) countIn(d *diagram, condition *Expr) *Expr {
	n := v.unknown(intSort)
	d.counts = append(d.counts, [2]*Expr{n, condition})
	return n
}

// condition translates a formula about d.x into one over the flags.
func (v *Venn) condition(d *diagram, t *Expr) *Expr {
	if t.IsClosed() {
		return v.Term(t)
	}
	if t.isConnective() {
		return rebuild(t, mapped(t.args, func(arg *Expr) *Expr { return v.condition(d, arg) }))
	}
	if len(t.args) == 2 && slices.Contains(t.args, d.x) &&
		t.args[0].IsClosed() != t.args[1].IsClosed() {
		isLeft := t.args[0] == d.x
		other := t.args[1-slices.Index(t.args, d.x)]
		switch {
		case t.op == opAtMost && isLeft:
			return Not(d.flag(atom{atomAtLeast, Plus(v.Term(other), Int(1))}))
		case t.op == opAtMost:
			return d.flag(atom{atomAtLeast, v.Term(other)})
		case t.op == opEqual && other.sort.IsScalar():
			return d.flag(atom{atomEqual, v.Term(other)})
		case t.op == opMember && isLeft && other.op == opSymbol:
			v.IsExact = v.IsExact && len(other.args) == 0 // f[a] and f[b] may be the same set.
			return d.flag(atom{atomMember, other})
		}
	}
	if set, f := preimage(t, d.x); f != nil {
		return v.imageOf(set, f).flag
	}
	v.IsExact = false
	return d.flag(atom{atomOther, t})
}

func (t *Expr) isConnective() bool {
	return t.op == opNot || t.op == opAnd || t.op == opOr || t.op == opIte && t.sort == boolSort
}

// flag returns the variable for the truth of an atom, and adds the atom if it is new.
func (d *diagram) flag(a atom) *Expr {
	if !slices.Contains(d.atoms, a) {
		d.atoms, d.flags = append(d.atoms, a), append(d.flags, Variable(boolSort))
	}
	return d.flags[slices.Index(d.atoms, a)]
}

// Facts returns what ties the symbols of the translated terms to the regions. It returns nil if
// there are too many regions.
func (v *Venn) Facts() *Expr {
	facts := slices.Clone(v.facts)
	for _, d := range v.diagrams {
		if len(d.atoms) > atomsMax {
			return nil
		}
		regions := make([]*Expr, 1<<len(d.atoms))
		for i := range regions {
			regions[i] = v.unknown(intSort)
			facts = append(facts, AtMost(Int(0), regions[i]))
		}
		size := func(condition *Expr) *Expr { return d.sum(regions, condition) }
		for _, count := range d.counts {
			facts = append(facts, Equal(count[0], size(count[1])))
		}
		facts = append(facts, d.knownSizes(size)...)
	}
	return And(facts...)
}

// sum adds the regions that satisfy a condition. Bit k of a region's index is the truth of atom k.
func (d *diagram) sum(regions []*Expr, condition *Expr) *Expr {
	terms := []*Expr{Int(0), Int(0)} // The solver's + needs two operands.
	for i, region := range regions {
		values := map[*Expr]*Expr{}
		for k, flag := range d.flags {
			values[flag] = Bool(i>>k&1 == 1)
		}
		if holds := substitute(condition, values); holds != False {
			terms = append(terms, Ite(holds, region, Int(0)))
		}
	}
	return node(opPlus, intSort, terms...)
}

// knownSizes states how many elements lie between two bounds, that x = c holds of one element, and
// that there are numbers and strings outside all finite sets.
func (d *diagram) knownSizes(size func(condition *Expr) *Expr) (facts []*Expr) {
	isOneIf := func(holds, condition *Expr) {
		facts = append(facts, Equal(size(condition), Ite(holds, Int(1), Int(0))))
	}
	above, below := True, True
	for i, a := range d.atoms {
		switch a.kind {
		case atomAtLeast:
			above, below = And(above, d.flags[i]), And(below, Not(d.flags[i]))
		case atomEqual, atomMember:
			above, below = And(above, Not(d.flags[i])), And(below, Not(d.flags[i]))
		case atomOther:
		}
		for k, b := range d.atoms {
			switch {
			case a.kind == atomAtLeast && b.kind == atomAtLeast && i != k:
				between := size(And(d.flags[i], Not(d.flags[k])))
				facts = append(facts, Equal(between, atLeastZero(Minus(b.of, a.of))))
			case a.kind == atomEqual && b.kind == atomAtLeast:
				isOneIf(AtMost(b.of, a.of), And(d.flags[i], d.flags[k]))
			case a.kind == atomEqual && b.kind == atomEqual && i <= k:
				isOneIf(Equal(a.of, b.of), And(d.flags[i], d.flags[k]))
			}
		}
	}
	if d.x.sort == intSort || d.x.sort == textSort {
		facts = append(facts, Less(Int(0), size(above)), Less(Int(0), size(below)))
	}
	return facts
}

// Magnitude returns the sum of the positive ones among some numbers.
func Magnitude(numbers []*Expr) *Expr {
	sum := Int(0)
	for _, n := range numbers {
		sum = Plus(sum, atLeastZero(n))
	}
	return sum
}
