package logic

import (
	"slices"
	"strconv"
	"strings"
)

// This file has the operations on the explicit values of [Finite]. An explicit value has a fixed
// number of parts, although those may be unknown. A set is a bag of entries, each with a condition:
//
//	{x \in {1, 2} : x > n}    is the bag    (1 > n, 1), (2 > n, 2)
//
// A sequence is a list with a length and room for its longest value. A function is a table with a
// bag of keys, and a value for each. Two entries of a bag may turn out to be equal, so a size
// counts only the first of them, and a lookup takes the first.

// entry is a value that is present if a condition holds.
type entry struct{ when, value *Expr }

// entries returns those of a bag.
func entries(set *Expr) []entry {
	all := make([]entry, len(set.args)/2)
	for i := range all {
		all[i] = entry{set.args[2*i], set.args[2*i+1]}
	}
	return all
}

func conditions(all []entry) []*Expr { return mapped(all, func(e entry) *Expr { return e.when }) }

// bag returns the set of some entries. It joins those with the same term, and drops those that are
// certainly absent.
func bag(sort *Sort, all []entry) *Expr {
	var args []*Expr
	position := map[*Expr]int{}
	for _, e := range all {
		if i, seen := position[e.value]; seen {
			args[i] = Or(args[i], e.when)
		} else if e.when != False {
			position[e.value] = len(args)
			args = append(args, e.when, e.value)
		}
	}
	return node(opBag, sort, args...)
}

// keys returns the arguments of a list or table, each with the condition that it is in the domain.
func keys(t *Expr) []entry {
	if t.op == opTable {
		return entries(t.args[0])
	}
	all := make([]entry, len(t.args)-1)
	for i := range all {
		all[i] = entry{AtMost(Int(int64(i+1)), t.args[0]), Int(int64(i + 1))}
	}
	return all
}

// pairs returns the values of a list or table, with the conditions of [keys].
func pairs(t *Expr) []entry {
	all := keys(t)
	for i := range all {
		all[i].value = t.args[i+1]
	}
	return all
}

// blank returns some value of a sort.
func blank(sort *Sort) *Expr {
	switch sort.kind {
	case kindRecord:
		return record(sort.fields, mapped(sort.sorts, blank))
	case kindSet:
		return node(opBag, sort)
	case kindSeq:
		return node(opList, sort, Int(0))
	case kindFunction:
		return node(opTable, sort, blank(setSort(sort.key)))
	}
	return intern(Expr{op: opLiteral, sort: sort})
}

// lookup returns t[x] for a list or table. Outside the domain it returns some value of the right
// sort.
func (f *Finite) lookup(t, x *Expr) *Expr {
	// An Append reads each item. With the loop below, one step on a log of 2,000 items takes seconds.
	if t.op == opList && x.op == opLiteral && 1 <= x.number && x.number < int64(len(t.args)) {
		return t.args[x.number]
	}
	value := blank(t.sort.elem)
	for i, key := range slices.Backward(keys(t)) {
		if t.op == opList {
			key.when = True // Beyond the length any value will do.
		}
		value = f.either(And(key.when, f.equal(key.value, x)), t.args[i+1], value)
	}
	return value
}

// has says that one of the entries is present and equals x.
func (f *Finite) has(all []entry, x *Expr) *Expr {
	return Or(mapped(all, func(e entry) *Expr { return And(e.when, f.equal(e.value, x)) })...)
}

// count returns the number of different values among the entries that are present.
func (f *Finite) count(all []entry) *Expr {
	count := Int(0)
	for i, e := range all {
		count = Plus(count, Ite(And(e.when, Not(f.has(all[:i], e.value))), Int(1), Int(0)))
	}
	return count
}

// equal says that two explicit values of one sort are equal. Two bags are if each has the members
// of the other.
func (f *Finite) equal(a, b *Expr) *Expr {
	if a == b || a.sort.IsScalar() {
		return Equal(a, b)
	}
	f.spend(1)
	var same []*Expr
	switch a.op {
	case opRecord:
		for i := range a.args {
			same = append(same, f.equal(a.args[i], b.args[i]))
			if same[i] == False {
				return False
			}
		}
	case opBag:
		for _, sides := range [][2]*Expr{{a, b}, {b, a}} {
			for _, e := range entries(sides[0]) {
				same = append(same, Implies(e.when, f.has(entries(sides[1]), e.value)))
			}
		}
	default:
		same = append(same, f.equal(a.args[0], b.args[0]))
		for _, key := range keys(a) {
			same = append(same, Implies(key.when, f.equal(f.lookup(a, key.value), f.lookup(b, key.value))))
		}
	}
	return And(same...)
}

// either returns IF c THEN a ELSE b.
func (f *Finite) either(c, a, b *Expr) *Expr {
	if c.op == opLiteral || a == b || a.sort.IsScalar() {
		return Ite(c, a, b)
	}
	f.spend(1)
	switch a.op {
	case opBag:
		all := make([]entry, max(len(a.args), len(b.args))/2)
		for i := range all {
			x, y := entryAt(a, b, i), entryAt(b, a, i)
			all[i] = entry{Ite(c, x.when, y.when), f.either(c, x.value, y.value)}
		}
		return bag(a.sort, all)
	case opTable:
		var domain []*Expr
		for i, key := range append(keys(a), keys(b)...) {
			domain = append(domain, And(key.when, Equal(c, Bool(i < len(keys(a))))), key.value)
		}
		first := []*Expr{node(opBag, a.args[0].sort, domain...)}
		return node(opTable, a.sort, slices.Concat(first, a.args[1:], b.args[1:])...)
	}
	parts := make([]*Expr, max(len(a.args), len(b.args)))
	for i := range parts {
		switch {
		case i >= len(a.args):
			parts[i] = b.args[i]
		case i >= len(b.args):
			parts[i] = a.args[i]
		default:
			parts[i] = f.either(c, a.args[i], b.args[i])
		}
	}
	return a.with(parts)
}

// entryAt returns entry i of a bag. If only the other bag has one, it is that one, absent.
func entryAt(set, other *Expr, i int) entry {
	if 2*i < len(set.args) {
		return entry{set.args[2*i], set.args[2*i+1]}
	}
	return entry{False, other.args[2*i+1]}
}

// ExplicitSeq returns a sequence of a sort with these items.
func ExplicitSeq(sort *Sort, items []*Expr) *Expr {
	return node(opList, sort, append([]*Expr{Int(int64(len(items)))}, items...)...)
}

// Smaller returns the explicit values that have one element less than t, or one number closer to 0.
func Smaller(t *Expr) (all []*Expr) {
	replace := func(i int, with ...*Expr) {
		for _, part := range with {
			all = append(all, t.with(slices.Replace(slices.Clone(t.args), i, i+1, part)))
		}
	}
	switch {
	case t.sort == intSort && t.number != 0:
		return []*Expr{Int(t.number / 2)}
	case t.op == opBag:
		for i, e := range entries(t) {
			if e.when == True {
				replace(2*i, False)
				replace(2*i+1, Smaller(e.value)...)
			}
		}
	case t.op == opList || t.op == opTable:
		if t.op == opList && t.args[0] != Int(0) {
			replace(0, Minus(t.args[0], Int(1)))
		}
		for i, e := range pairs(t) {
			if e.when == True {
				replace(i+1, Smaller(e.value)...)
			}
		}
	case t.op == opRecord:
		for i, field := range t.args {
			replace(i, Smaller(field)...)
		}
	}
	return all
}

// Format writes an explicit value of literals in TLA+.
func Format(t *Expr) string {
	var parts []string
	switch {
	case t.sort == boolSort:
		return strings.ToUpper(strconv.FormatBool(t == True))
	case t.sort == textSort:
		return strconv.Quote(t.name)
	case t.sort == intSort:
		return strconv.FormatInt(t.number, 10)
	case t.op == opBag:
		parts = slices.Sorted(slices.Values(present(entries(t))))
		return "{" + strings.Join(slices.Compact(parts), ", ") + "}"
	case t.op == opList:
		return "<<" + strings.Join(present(pairs(t)), ", ") + ">>"
	case t.op == opTable:
		return formatTable(t)
	}
	for i, name := range t.sort.fields {
		if t.sort.isTuple() {
			parts = append(parts, Format(t.args[i]))
		} else if HasField(t, name) == True && !strings.HasSuffix(name, "?") {
			parts = append(parts, name+" |-> "+Format(t.args[i]))
		}
	}
	if t.sort.isTuple() {
		return "<<" + strings.Join(parts, ", ") + ">>"
	}
	slices.Sort(parts)
	return "[" + strings.Join(parts, ", ") + "]"
}

// present returns the texts of the entries that are certainly present.
func present(all []entry) (texts []string) {
	for _, e := range all {
		if e.when == True {
			texts = append(texts, Format(e.value))
		}
	}
	return texts
}

// formatTable writes a function as TLC does, such as (1 :> "a" @@ 2 :> "b").
func formatTable(t *Expr) string {
	var parts []string
	arguments, values := present(keys(t)), present(pairs(t))
	for i, argument := range arguments {
		if !slices.Contains(arguments[:i], argument) {
			parts = append(parts, argument+" :> "+values[i])
		}
	}
	if len(parts) == 0 {
		return "<<>>"
	}
	slices.Sort(parts)
	return "(" + strings.Join(parts, " @@ ") + ")"
}
