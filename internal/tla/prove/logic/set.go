package logic

import "slices"

// This file builds sets. Most never reach the solver, because [Member] replaces a membership by the
// definition of its set:
//
//	x \in A \cup B           x \in A \/ x \in B
//	x \in {y \in S : p(y)}   x \in S /\ p(x)
//	x \in SUBSET S           \A y \in x : y \in S
//	x \in 1..n               1 <= x /\ x <= n
//
// Only memberships in unknown sets remain, such as the value of a variable.
//
// The solver is told facts that hold only of finite sets, such as that a set of numbers has a
// greatest member (lower.go). Applied to Nat, that would be a contradiction, from which anything
// follows. So an unknown or a variable always stands for a finite set. Nat may appear on the right
// of \in or as the range of a quantifier. The functions whose names begin with Require refuse it
// wherever it could become such a value.

// ElementSort returns the sort of a set's elements.
func ElementSort(set *Expr) *Sort {
	if set.sort == never {
		return never
	}
	if set.sort.kind != kindSet {
		fail("found a value of type %s, expected a set", set.sort)
	}
	return set.sort.elem
}

// toSet gives a term the sort of a set. It fails if the term is of another type.
func toSet(t *Expr) *Expr { return As(t, setSort(ElementSort(t))) }

// IsUntyped reports whether the set is {} and nothing tells the type of its elements.
func IsUntyped(set *Expr) bool { return ElementSort(set) == never }

// Listed returns {a, b, ...}.
func Listed(elements ...*Expr) *Expr {
	sort := never
	for _, x := range elements {
		sort = join(sort, x.sort)
	}
	converted := mapped(elements, func(x *Expr) *Expr { return As(x, sort) })
	return node(opListed, setSort(sort), converted...)
}

// Interval returns a..b.
func Interval(a, b *Expr) *Expr {
	return node(opInterval, setSort(intSort), As(a, intSort), As(b, intSort))
}

// Integers returns Int.
func Integers() *Expr { return node(opAll, setSort(intSort)) }

// Strings returns STRING.
func Strings() *Expr { return node(opAll, setSort(textSort)) }

// Naturals returns Nat.
func Naturals() *Expr {
	return Filter(Integers(), func(x *Expr) *Expr { return AtMost(Int(0), x) })
}

func (t *Expr) isEmptySet() bool { return t.op == opListed && len(t.args) == 0 }

// Union returns a \cup b.
func Union(a, b *Expr) *Expr {
	a, b = unify(toSet(a), toSet(b))
	switch {
	case a.isEmptySet():
		return b
	case b.isEmptySet() || a == b:
		return a
	}
	return node(opUnion, a.sort, a, b)
}

// Filter returns {x \in set : f(x)}.
func Filter(set *Expr, f func(x *Expr) *Expr) *Expr {
	if IsUntyped(set) {
		return toSet(set)
	}
	return filter(set, Bind(set.sort.elem, func(x *Expr) *Expr { return As(f(x), boolSort) }))
}

// filter is [Filter] for a lambda. It drops a test that all members pass, or that none does.
func filter(set, test *Expr) *Expr {
	if IsFinite(set) {
		passes := func(x *Expr) *Expr { return Call(test, x) }
		if Forall(set, passes) == True {
			return set
		}
		if exists(set, test) == False {
			return node(opListed, set.sort)
		}
	}
	return node(opFilter, set.sort, set, test)
}

// FlatMap returns UNION {f(x) : x \in set}.
func FlatMap(set *Expr, f func(x *Expr) *Expr) *Expr {
	if IsUntyped(set) {
		return toSet(set)
	}
	parts := Bind(set.sort.elem, func(x *Expr) *Expr { return toSet(f(x)) })
	if set.isEmptySet() {
		return node(opListed, parts.sort)
	}
	return node(opFlatMap, parts.sort, set, parts)
}

// Image returns {f(x) : x \in set}.
func Image(set *Expr, f func(x *Expr) *Expr) *Expr {
	return FlatMap(set, func(x *Expr) *Expr { return Listed(f(x)) })
}

// Powerset returns SUBSET set.
func Powerset(set *Expr) *Expr { return node(opPowerset, setSort(toSet(set).sort), toSet(set)) }

// Seqs returns Seq(set).
func Seqs(set *Expr) *Expr { return node(opSeqs, setSort(seqSort(ElementSort(set))), toSet(set)) }

// Records returns [a : A, b : B, ...].
func Records(sets map[string]*Expr) *Expr {
	fields, args := sortedFields(sets)
	sorts := mapped(args, ElementSort)
	return node(opRecords, setSort(recordSort(fields, sorts)), mapped(args, toSet)...)
}

// Product returns A \X B \X ...
func Product(sets ...*Expr) *Expr {
	byName := map[string]*Expr{}
	for i, name := range tupleFields(len(sets)) {
		byName[name] = sets[i]
	}
	return Records(byName)
}

// Functions returns [domain -> values].
func Functions(domain, values *Expr) *Expr {
	sort := functionSort(ElementSort(domain), ElementSort(values))
	if isFromOne(domain) {
		sort = seqSort(sort.elem)
	}
	return node(opFunctions, setSort(sort), toSet(domain), toSet(values))
}

// Member returns x \in set.
func Member(x, set *Expr) *Expr {
	if IsUntyped(set) {
		return False
	}
	sort := join(x.sort, set.sort.elem)
	x, set = As(x, sort), As(set, setSort(sort))
	in := func(part *Expr) *Expr { return Member(x, part) }
	switch set.op {
	case opListed:
		return Or(mapped(set.args, func(y *Expr) *Expr { return Equal(x, y) })...)
	case opInterval:
		return And(AtMost(set.args[0], x), AtMost(x, set.args[1]))
	case opAll:
		return True
	case opUnion:
		return Or(mapped(set.args, in)...)
	case opIte:
		return inBranches(set, in)
	case opFilter:
		return And(in(set.args[0]), Call(set.args[1], x))
	case opFlatMap:
		return Exists(set.args[0], func(y *Expr) *Expr { return in(Call(set.args[1], y)) })
	case opPowerset:
		return Subset(x, set.args[0])
	case opSeqs:
		return valuesIn(x, set.args[0])
	case opFunctions:
		if sort.kind == kindSeq {
			return And(Equal(Len(x), Card(set.args[0])), valuesIn(x, set.args[1]))
		}
		fits := func(key *Expr) *Expr { return Member(Apply(x, key), set.args[1]) }
		return And(Equal(Domain(x), set.args[0]), Forall(plainer(Domain(x), set.args[0]), fits))
	case opRecords:
		var fields []*Expr
		for i, name := range sort.fields {
			fields = append(fields, Member(Field(x, name), set.args[i]))
		}
		return And(fields...)
	}
	return node(opMember, boolSort, x, set)
}

// valuesIn says that each value of a function or a sequence is in a set.
func valuesIn(f, set *Expr) *Expr {
	return Forall(Domain(f), func(x *Expr) *Expr { return Member(Apply(f, x), set) })
}

// Subset returns a \subseteq b.
func Subset(a, b *Expr) *Expr {
	if a == b {
		return True
	}
	return Forall(a, func(x *Expr) *Expr { return Member(x, b) })
}

// Card returns Cardinality(set).
//
// It computes the size where the form of the set tells it. That of {a, b} is 1 + (IF b = a THEN 0
// ELSE 1), because a and b may be equal.
func Card(set *Expr) *Expr {
	set = toSet(set)
	RequireFinite(set)
	switch {
	case set.op == opIte:
		return inBranches(set, Card)
	case isFromOne(set):
		return atLeastZero(set.args[1])
	case set.op == opInterval:
		return atLeastZero(Plus(Minus(set.args[1], set.args[0]), Int(1)))
	case set.op == opRecords:
		count := Card(set.args[0])
		for _, part := range set.args[1:] {
			count = Times(count, Card(part))
		}
		return count
	}
	listed, ok := listedSuperset(set)
	if !ok {
		return node(opCard, intSort, set)
	}
	count := Int(0)
	for i, x := range listed {
		isLeftOut := Or(Member(x, Listed(listed[:i]...)), Not(Member(x, set)))
		count = Plus(count, Ite(isLeftOut, Int(0), Int(1)))
	}
	return count
}

// listedSuperset returns terms among which are all members of a set, if its form lists such terms.
func listedSuperset(set *Expr) (listed []*Expr, ok bool) {
	for set.op == opFilter {
		set = set.args[0]
	}
	return set.args, set.op == opListed
}

// IsFinite reports whether the form of t shows that it is, or contains, only finite sets. Symbols
// and variables stand for finite sets only.
func IsFinite(t *Expr) bool {
	switch t.op {
	case opAll, opSeqs:
		return false
	case opFilter, opSelect:
		return IsFinite(t.args[0])
	case opIte:
		return IsFinite(t.args[1]) && IsFinite(t.args[2])
	case opLambda, opSeq:
		return IsFinite(t.body())
	case opRecord, opFunction, opListed, opUnion, opFlatMap, opPowerset, opRecords, opFunctions,
		opNamed:
		return !slices.ContainsFunc(t.args, func(arg *Expr) bool { return !IsFinite(arg) })
	}
	return true
}

// RequireFinite fails unless [IsFinite] holds.
func RequireFinite(t *Expr) {
	if !IsFinite(t) {
		fail("this set may be infinite; build it from a finite set, such as an interval")
	}
}

// IsFiniteSet returns the formula of that name. It fails unless the set is known to be finite.
//
// Take \A S \in SUBSET Nat : IsFiniteSet(S). The quantifier must be refused, because a variable
// stands only for finite sets. But it is built after its body, and a body of TRUE would make it
// vanish unchecked. So for a set with a variable, the result is a true fact about the set's size.
// That keeps the variable in the formula.
func IsFiniteSet(set *Expr) *Expr {
	set = toSet(set)
	RequireFinite(set)
	if slices.ContainsFunc(set.free, func(v *Expr) bool { return !v.sort.isPlain() }) {
		return AtMost(Int(0), Card(set))
	}
	return True
}

// RequireFiniteMembers fails if a member of the set may be infinite, as one of SUBSET Nat is. A
// variable could not stand for that member.
func RequireFiniteMembers(set *Expr) {
	switch set.op {
	case opPowerset, opListed:
		RequireFinite(set)
	case opFunctions:
		RequireFinite(set.args[0])
		RequireFiniteMembers(set.args[1])
	case opFilter:
		RequireFiniteMembers(set.args[0])
	case opFlatMap:
		RequireFiniteMembers(set.args[0])
		RequireFiniteMembers(set.args[1].body())
	case opUnion, opIte, opSeqs, opRecords:
		for _, part := range set.args {
			RequireFiniteMembers(part)
		}
	}
}

// Unknown returns a term that can stand for each member of shape that has only finite sets. A shape
// is the set of the possible values of a variable, such as [Nodes -> Nat]. The domains of the
// term's functions are those of the shape.
func Unknown(name string, shape *Expr, args ...*Expr) *Expr {
	if IsUntyped(shape) {
		fail("%s can have no value", name)
	}
	if shape.op != opFunctions {
		return Symbol(name, shape.sort.elem, args...)
	}
	return Function(shape.args[0], func(x *Expr) *Expr {
		return Unknown(name, shape.args[1], append(slices.Clone(args), x)...)
	})
}

// Stored converts a value for a variable of a shape. It fails unless [Unknown] can stand for it.
func Stored(value, shape *Expr) *Expr {
	value = As(value, ElementSort(shape))
	part := value
	for ; shape.op == opFunctions; shape = shape.args[1] {
		part = Apply(part, Variable(ElementSort(shape.args[0])))
	}
	RequireFinite(part)
	return value
}

// Size returns a number itself, the number of elements of a finite set or a sequence, and nil for
// any other term.
func Size(t *Expr) *Expr {
	switch {
	case t.sort == intSort:
		return t
	case t.sort.kind == kindSeq:
		return Len(t)
	case t.sort.kind == kindSet && IsFinite(t):
		return Card(t)
	}
	return nil
}
