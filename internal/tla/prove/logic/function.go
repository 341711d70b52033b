package logic

import (
	"slices"
	"strconv"
)

// This file builds records, tuples, sequences and functions. A constructed function is a domain and
// a lambda, and a sequence is a length and a lambda. Reading one calls the lambda, so the update
// disappears:
//
//	[f EXCEPT ![a] = v][x]    IF x = a THEN v ELSE f[x]
//	Append(s, v)[i]           IF i <= Len(s) THEN s[i] ELSE v
//
// Both sides are equal wherever the left one has a value. Outside the domain they may differ: the
// second rule gives v for each i beyond the end. That is harmless, because the caller proves that
// no read is outside its domain.

// Record returns [a |-> x, b |-> y, ...].
func Record(values map[string]*Expr) *Expr { return record(sortedFields(values)) }

func record(fields []string, values []*Expr) *Expr {
	sorts := mapped(values, func(value *Expr) *Sort { return value.sort })
	return node(opRecord, recordSort(fields, sorts), values...)
}

// Field returns r.name, which is defined if [HasField] holds.
func Field(r *Expr, name string) *Expr {
	switch {
	case r.sort != never && r.sort.kind != kindRecord:
		fail("found a value of type %s, expected a record", r.sort)
	case r.sort.field(name) == nil:
		return Undefined()
	case r.op == opRecord:
		return r.args[slices.Index(r.sort.fields, name)]
	case r.op == opIte:
		return fieldOfBranches(r, name)
	}
	return intern(Expr{op: opField, name: name, sort: r.sort.field(name), args: []*Expr{r}})
}

// fieldOfBranches returns a field of an IF, and drops the IF if the field does not depend on it.
//
// Take the step f' = [f EXCEPT ![x].log = e]. Then f'[y].view is IF y = x THEN f[x].view ELSE
// f[y].view, which is f[y].view in both cases. A claim about the views alone is thus the same term
// before and after the step, and needs no solver.
func fieldOfBranches(r *Expr, name string) *Expr {
	test, then, otherwise := r.args[0], Field(r.args[1], name), Field(r.args[2], name)
	if test.op == opEqual && replace(otherwise, test.args[0], test.args[1]) == then {
		return otherwise
	}
	return Ite(test, then, otherwise)
}

// HasField says that the record has a field.
func HasField(r *Expr, name string) *Expr {
	if r.sort.field(name+"?") != nil {
		return Field(r, name+"?")
	}
	return Bool(r.sort.field(name) != nil)
}

// Tuple returns <<a, b, ...>>.
func Tuple(values ...*Expr) *Expr {
	if len(values) < 2 {
		return listedSeq(values)
	}
	return record(tupleFields(len(values)), values)
}

// listedSeq returns the sequence of some values, which must have a common sort.
func listedSeq(values []*Expr) *Expr {
	return sequence(Int(int64(len(values))), Bind(intSort, func(i *Expr) *Expr {
		if len(values) == 0 {
			return Undefined()
		}
		value := values[0]
		for k, next := range values[1:] {
			value = Ite(Equal(i, Int(int64(k+2))), next, value)
		}
		return value
	}))
}

// sequence returns a sequence of a length that is not negative.
func sequence(length, values *Expr) *Expr {
	return node(opSeq, seqSort(values.sort), length, values)
}

func function(domain, values *Expr) *Expr {
	return node(opFunction, functionSort(domain.sort.elem, values.sort), domain, values)
}

// isFromOne reports whether a set is written 1..n.
func isFromOne(set *Expr) bool { return set.op == opInterval && set.args[0] == Int(1) }

// Function returns [x \in domain |-> f(x)]. If the domain is written 1..n, that is a sequence.
func Function(domain *Expr, f func(x *Expr) *Expr) *Expr {
	if IsUntyped(domain) {
		return Tuple()
	}
	if isFromOne(domain) {
		return sequence(Card(domain), Bind(intSort, f))
	}
	return function(domain, Bind(domain.sort.elem, f))
}

// asSeq returns a tuple as a sequence, and a sequence unchanged. It fails for any other term.
func asSeq(t *Expr) *Expr {
	switch {
	case t.sort == never:
		return undefined(seqSort(never))
	case t.sort.isTuple():
		return listedSeq(mapped(t.sort.fields, func(name string) *Expr { return Field(t, name) }))
	case t.sort.kind != kindSeq:
		fail("found a value of type %s, expected a sequence", t.sort)
	}
	return t
}

// Len returns Len(s).
func Len(s *Expr) *Expr {
	if s.sort.isTuple() {
		return Int(int64(len(s.sort.fields)))
	}
	s = asSeq(s)
	switch {
	case s.op == opSeq:
		return s.args[0]
	case s.sort.elem == never:
		return Int(0)
	case s.op == opIte:
		return inBranches(s, Len)
	}
	return node(opLen, intSort, s)
}

// at returns s[i] for a sequence.
func at(s, i *Expr) *Expr {
	switch {
	case s.op == opSeq:
		return Call(s.args[1], i)
	case s.sort.elem == never:
		return Undefined()
	case s.op == opIte:
		return inBranches(s, func(x *Expr) *Expr { return at(x, i) })
	}
	return node(opAt, s.sort.elem, s, As(i, intSort))
}

// apply returns f[x] for a function that is no sequence.
func apply(f, x *Expr) *Expr {
	switch f.op {
	case opFunction:
		return Call(f.args[1], x)
	case opIte:
		return inBranches(f, func(g *Expr) *Expr { return apply(g, x) })
	}
	return node(opApply, f.sort.elem, f, As(x, f.sort.key))
}

// fieldOf returns the field of the record or tuple f that the literal x selects.
func fieldOf(f, x *Expr) (name string, ok bool) {
	switch {
	case x.op != opLiteral:
		return "", false
	case x.sort == intSort:
		return strconv.FormatInt(x.number, 10), f.sort.isTuple()
	}
	return x.name, x.sort == textSort && (f.sort.kind == kindRecord || f.sort == never)
}

// Apply returns f[x], which is defined if [InDomain] holds.
func Apply(f, x *Expr) *Expr {
	if name, ok := fieldOf(f, x); ok {
		return Field(f, name)
	}
	switch {
	case f.sort == never:
		return f
	case f.sort.kind == kindFunction:
		return apply(f, x)
	case f.sort.kind != kindSeq && !f.sort.isTuple():
		fail("found a value of type %s, expected a function or a sequence", f.sort)
	}
	return at(asSeq(f), x)
}

// InDomain returns x \in DOMAIN f.
func InDomain(f, x *Expr) *Expr {
	if name, ok := fieldOf(f, x); ok {
		return HasField(f, name)
	}
	return Member(x, Domain(f))
}

// Domain returns DOMAIN f, for a function or a sequence.
func Domain(f *Expr) *Expr {
	switch {
	case f.sort.kind != kindFunction:
		return Interval(Int(1), Len(f))
	case f.op == opFunction:
		return f.args[0]
	case f.op == opIte:
		return inBranches(f, Domain)
	}
	return node(opDomain, setSort(f.sort.key), f)
}

// Except returns [f EXCEPT ![x] = value], for x in the domain of f.
func Except(f, x, value *Expr) *Expr {
	if name, ok := fieldOf(f, x); ok {
		values := map[string]*Expr{}
		for _, field := range f.sort.fields {
			values[field] = Field(f, field)
		}
		if values[name] == nil {
			return f
		}
		values[name] = value
		return Record(values)
	}
	changed := func(y *Expr) *Expr { return Ite(Equal(y, x), value, Apply(f, y)) }
	if f.sort.kind == kindFunction {
		return function(Domain(f), Bind(f.sort.key, changed))
	}
	return sequence(Len(f), Bind(intSort, changed))
}

// Concat returns a \o b.
func Concat(a, b *Expr) *Expr {
	a, b = asSeq(a), asSeq(b)
	return sequence(Plus(Len(a), Len(b)), Bind(intSort, func(i *Expr) *Expr {
		return Ite(AtMost(i, Len(a)), at(a, i), at(b, Minus(i, Len(a))))
	}))
}

// SubSeq returns SubSeq(s, from, to), which is defined if from..to is within the domain of s.
func SubSeq(s, from, to *Expr) *Expr {
	s, skipped := asSeq(s), Minus(from, Int(1))
	if skipped == Int(0) && to == Len(s) {
		return s
	}
	value := func(i *Expr) *Expr { return at(s, Plus(i, skipped)) }
	return sequence(atLeastZero(Minus(to, skipped)), Bind(intSort, value))
}

// SelectSeq returns SelectSeq(s, f).
func SelectSeq(s *Expr, f func(x *Expr) *Expr) *Expr {
	s = asSeq(s)
	if s.sort.elem == never {
		return s
	}
	test := Bind(s.sort.elem, func(x *Expr) *Expr { return As(f(x), boolSort) })
	return node(opSelect, s.sort, s, test)
}
