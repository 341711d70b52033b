package logic

import (
	"math/big"
	"slices"
)

// This file builds formulas and arithmetic. Each constructor simplifies, and each simplification is
// an equivalence:
//
//	p /\ ~p                           FALSE
//	\E x \in {a, b} : p(x)            p(a) \/ p(b)
//	\E x \in A \cup B : p(x)          (\E x \in A : p(x)) \/ (\E x \in B : p(x))
//	\E x \in {y \in S : q(y)} : p(x)  \E x \in S : q(x) /\ p(x)
//	\E x \in S : x = e /\ p(x)        e \in S /\ p(e)
//
// The purpose is to leave few quantifiers, over plain sets, because the solver must guess the terms
// for each one that remains. There is only one quantifier: \A x \in S : p is written ~\E x \in S :
// ~p, so that each rule serves both.

// Not returns ~t.
func Not(t *Expr) *Expr {
	t = As(t, boolSort)
	switch t.op {
	case opLiteral:
		return Bool(t == False)
	case opNot:
		return t.args[0]
	}
	return node(opNot, boolSort, t)
}

// And returns the conjunction.
func And(operands ...*Expr) *Expr { return junction(opAnd, True, operands) }

// Or returns the disjunction.
func Or(operands ...*Expr) *Expr { return junction(opOr, False, operands) }

// Implies returns a => b.
func Implies(a, b *Expr) *Expr { return Not(And(a, Not(b))) }

// junction builds a conjunction or a disjunction. unit is the operand that changes nothing, which
// is TRUE for a conjunction. It flattens the operands, drops repeated ones, and notices one beside
// its negation.
func junction(op string, unit *Expr, operands []*Expr) *Expr {
	var flat []*Expr
	seen := map[*Expr]bool{unit: true}
	for _, operand := range operands {
		for _, t := range operandsOf(op, As(operand, boolSort)) {
			if !seen[t] {
				seen[t] = true
				flat = append(flat, t)
			}
		}
	}
	contradicted := func(t *Expr) bool { return t.op == opNot && seen[t.args[0]] }
	switch {
	case seen[Not(unit)] || slices.ContainsFunc(flat, contradicted):
		return Not(unit)
	case len(flat) == 0:
		return unit
	case len(flat) == 1:
		return flat[0]
	}
	return node(op, boolSort, flat...)
}

// operandsOf returns the conjuncts or the disjuncts of t.
func operandsOf(op string, t *Expr) []*Expr {
	switch {
	case t.op == op:
		return t.args
	case t.op == opNot && (t.args[0].op == opAnd || t.args[0].op == opOr) && t.args[0].op != op:
		return mapped(t.args[0].args, Not)
	}
	return []*Expr{t}
}

// Conjuncts returns the formulas whose conjunction t is.
func Conjuncts(t *Expr) []*Expr { return operandsOf(opAnd, t) }

// Split returns formulas whose conjunction is equivalent to t. It splits conjunctions, also under
// \A and on the right of =>.
func Split(t *Expr) (parts []*Expr) {
	conjuncts, disjuncts := Conjuncts(t), operandsOf(opOr, t)
	switch {
	case len(conjuncts) > 1:
		for _, c := range conjuncts {
			parts = append(parts, Split(c)...)
		}
		return parts
	case len(disjuncts) > 1:
		last := len(disjuncts) - 1
		others := Or(disjuncts[:last]...)
		return mapped(Split(disjuncts[last]), func(part *Expr) *Expr { return Or(others, part) })
	case t.op == opNot && t.args[0].op == opExists:
		set, test := t.args[0].args[0], t.args[0].args[1]
		x := Variable(set.sort.elem)
		return mapped(Split(Not(Call(test, x))), func(part *Expr) *Expr {
			return Forall(set, Abstract(x, part))
		})
	}
	return []*Expr{t}
}

// Prune returns an equivalent formula without the parts that an earlier conjunct has decided.
func Prune(t *Expr) *Expr { return prune(t, map[*Expr]bool{}) }

// prune is [Prune] under some formulas that are known to hold. For example, p /\ (p => q) becomes p
// /\ q.
func prune(t *Expr, known map[*Expr]bool) *Expr {
	switch {
	case known[t] || known[Not(t)]:
		return Bool(known[t])
	case t.op == opNot:
		return Not(prune(t.args[0], known))
	case t.op == opOr:
		return Not(prune(And(mapped(t.args, Not)...), known))
	case t.op == opIte:
		return prune(And(Implies(t.args[0], t.args[1]), Implies(Not(t.args[0]), t.args[2])), known)
	case t.op == opExists:
		return Exists(t.args[0], func(x *Expr) *Expr { return prune(Call(t.args[1], x), known) })
	case t.op != opAnd:
		return t
	}
	var pruned []*Expr
	for _, c := range t.args {
		pruned = append(pruned, prune(c, known))
		if !known[c] {
			known[c] = true
			defer delete(known, c)
		}
	}
	return And(pruned...)
}

// Ite returns IF c THEN a ELSE b.
func Ite(c, a, b *Expr) *Expr {
	c = As(c, boolSort)
	a, b = unify(a, b)
	switch {
	case c == True || a == b:
		return a
	case c == False:
		return b
	case a == True:
		return Or(c, b)
	case a == False:
		return And(Not(c), b)
	case b == True:
		return Implies(c, a)
	case b == False:
		return And(c, a)
	}
	return node(opIte, a.sort, c, a, b)
}

// inBranches applies f to both branches of an IF.
func inBranches(t *Expr, f func(*Expr) *Expr) *Expr {
	return Ite(t.args[0], f(t.args[1]), f(t.args[2]))
}

// Equal returns a = b.
//
// Two compound values are equal if their parts are, so {x} = S becomes x \in S /\ \A y \in S : y =
// x. Values of different types are an error and not unequal, because TLA+ does not say whether 1 =
// "a".
func Equal(a, b *Expr) *Expr {
	a, b = unify(a, b)
	if a.op == opLiteral {
		a, b = b, a
	}
	switch {
	case a == b:
		return True
	case a.op == opLiteral:
		return False
	case a.sort == boolSort:
		return And(Implies(a, b), Implies(b, a))
	case a.op == opIte && b.op == opLiteral && a.args[1].op == opLiteral:
		return inBranches(a, func(x *Expr) *Expr { return Equal(x, b) })
	case a.sort.kind == kindSeq && (Len(a) == Int(0) || Len(b) == Int(0)):
		return Equal(Len(a), Len(b))
	case a.sort.kind != kindSeq && (a.isConstructed() || b.isConstructed()):
		return equalParts(a, b)
	}
	return node(opEqual, boolSort, a, b)
}

// isConstructed reports whether t is a compound value whose parts are written out.
func (t *Expr) isConstructed() bool {
	switch t.op {
	case opIte:
		return t.args[1].isConstructed() || t.args[2].isConstructed()
	case opRecord, opSeq, opFunction, opListed, opInterval, opAll, opUnion, opFilter,
		opFlatMap, opPowerset, opSeqs, opRecords, opFunctions:
		return true
	}
	return false
}

// equalParts says that two compound values of one sort have equal parts.
func equalParts(a, b *Expr) *Expr {
	switch a.sort.kind {
	case kindSet:
		return And(Subset(a, b), Subset(b, a))
	case kindSeq:
		same := func(i *Expr) *Expr { return Equal(at(a, i), at(b, i)) }
		return And(Equal(Len(a), Len(b)), Forall(Domain(a), same))
	case kindFunction:
		same := func(x *Expr) *Expr { return Equal(apply(a, x), apply(b, x)) }
		return And(Equal(Domain(a), Domain(b)), Forall(plainer(Domain(a), Domain(b)), same))
	}
	same := func(name string) *Expr { return Equal(Field(a, name), Field(b, name)) }
	return And(mapped(a.sort.fields, same)...)
}

// plainer returns one of two equal domains, for a quantifier to range over. The solver rarely meets
// a membership in the domain of an unknown function, so it would not instantiate one over that.
func plainer(a, b *Expr) *Expr {
	if a.op == opDomain {
		return b
	}
	return a
}

// AtMost returns a <= b.
func AtMost(a, b *Expr) *Expr { return arithmetic(opAtMost, a, b) }

// Less returns a < b.
func Less(a, b *Expr) *Expr { return Not(AtMost(b, a)) }

// Plus returns a + b.
func Plus(a, b *Expr) *Expr { return arithmetic(opPlus, a, b) }

// Minus returns a - b.
func Minus(a, b *Expr) *Expr { return arithmetic(opMinus, a, b) }

// Times returns a * b.
func Times(a, b *Expr) *Expr { return arithmetic(opTimes, a, b) }

// Div returns a \div b, which is defined for b > 0.
func Div(a, b *Expr) *Expr { return arithmetic(opDiv, a, b) }

// Mod returns a % b, which is defined for b > 0.
func Mod(a, b *Expr) *Expr { return arithmetic(opMod, a, b) }

// folds computes the operators on literals. Div and Mod of package big round as TLA+ does for a
// positive divisor, so -1 \div 2 is -1.
var folds = map[string]func(z, x, y *big.Int) *big.Int{
	opPlus: (*big.Int).Add, opMinus: (*big.Int).Sub, opTimes: (*big.Int).Mul,
	opDiv: (*big.Int).Div, opMod: (*big.Int).Mod,
}

// arithmetic builds an operator on two numbers. It computes that of two literals, unless the result
// is too large for a literal. The solver's numbers have no bound, so nothing overflows.
func arithmetic(op string, a, b *Expr) *Expr {
	a, b = As(a, intSort), As(b, intSort)
	literal := a.op == opLiteral && b.op == opLiteral
	switch {
	case op == opAtMost && (literal || a == b):
		return Bool(a == b || a.number <= b.number)
	case op == opAtMost && a == Int(0) && b.op == opLen:
		return True
	case op == opAtMost:
		return node(op, boolSort, a, b)
	case (op == opDiv || op == opMod) && b.op == opLiteral && b.number <= 0:
		return undefined(intSort)
	case (op == opPlus || op == opMinus) && b == Int(0):
		return a
	case literal:
		if z := folds[op](new(big.Int), big.NewInt(a.number), big.NewInt(b.number)); z.IsInt64() {
			return Int(z.Int64())
		}
	}
	return node(op, intSort, a, b)
}

// atLeastZero returns the larger of n and 0.
func atLeastZero(n *Expr) *Expr { return Ite(AtMost(Int(0), n), n, Int(0)) }

// Exists returns \E x \in set : f(x).
func Exists(set *Expr, f func(x *Expr) *Expr) *Expr {
	if ElementSort(set) == never {
		return False
	}
	return exists(set, Bind(set.sort.elem, func(x *Expr) *Expr { return As(f(x), boolSort) }))
}

// Forall returns \A x \in set : f(x).
func Forall(set *Expr, f func(x *Expr) *Expr) *Expr {
	return Not(Exists(set, func(x *Expr) *Expr { return Not(f(x)) }))
}

// exists takes the set apart, so that the remaining quantifiers range over simple sets.
func exists(set, test *Expr) *Expr {
	if test.body() == False {
		return False
	}
	passes := func(x *Expr) *Expr { return Call(test, x) }
	within := func(part *Expr) *Expr { return exists(part, test) }
	switch set.op {
	case opListed:
		return Or(mapped(set.args, passes)...)
	case opUnion:
		return Or(mapped(set.args, within)...)
	case opIte:
		return inBranches(set, within)
	case opFilter:
		return Exists(set.args[0], func(x *Expr) *Expr { return And(Call(set.args[1], x), passes(x)) })
	case opFlatMap:
		return Exists(set.args[0], func(x *Expr) *Expr { return within(Call(set.args[1], x)) })
	case opInterval:
		nonempty := AtMost(set.args[0], set.args[1])
		if nonempty == False || !test.body().mentions(test.args[0]) {
			return And(nonempty, passes(set.args[0]))
		}
	}
	if test.body() != True && !test.body().mentions(test.args[0]) {
		// The solver would invent a witness for each value of the unused variable.
		return And(hasMember(set), passes(Undefined()))
	}
	if x := onlyCandidate(test); x != nil {
		return And(Member(x, set), passes(x))
	}
	RequireFiniteMembers(set)
	return node(opExists, boolSort, set, test)
}

// onlyCandidate returns the only value that can pass a test with a conjunct x = e, or k * x = e for
// a literal k > 0. For any other test it returns nil.
func onlyCandidate(test *Expr) *Expr {
	x := test.args[0]
	for _, c := range Conjuncts(test.body()) {
		for i, side := range c.args {
			if c.op != opEqual || c.args[1-i].mentions(x) {
				continue
			}
			if side == x {
				return c.args[1-i]
			}
			if k := factorOf(x, side); k != nil {
				return Div(c.args[1-i], k)
			}
		}
	}
	return nil
}

// factorOf returns k if t is k * x or x * k for a literal k > 0, and else nil.
func factorOf(x, t *Expr) *Expr {
	for i, k := range t.args {
		if t.op == opTimes && t.args[1-i] == x && k.op == opLiteral && k.number > 0 {
			return k
		}
	}
	return nil
}

// Choose returns CHOOSE x \in set : test(x), which is defined if there is such an x.
func Choose(set, test *Expr) *Expr {
	RequireFiniteMembers(set)
	return node(opChoose, set.sort.elem, set, test)
}

// Best returns CHOOSE x \in set : \A y \in set : below(y, x), for a finite set. It is defined if
// there is such an x. That is so if the set is not empty and [IsOrder] holds of below.
func Best(set, below *Expr) *Expr {
	RequireFiniteMembers(set)
	larger := func(a, b *Expr) *Expr { return Ite(Call(below, a, b), b, a) }
	switch {
	case isNumberOrder(below) && set.op == opInterval:
		return larger(set.args[0], set.args[1])
	case isNumberOrder(below) && set.op == opListed && len(set.args) > 0:
		best := set.args[0]
		for _, x := range set.args[1:] {
			best = larger(best, x)
		}
		return best
	}
	return node(opBest, set.sort.elem, set, below)
}

// isNumberOrder reports whether below is <= or >=.
func isNumberOrder(below *Expr) bool {
	y, x := below.args[0], below.args[1]
	return x.sort == intSort && (below.body() == AtMost(y, x) || below.body() == AtMost(x, y))
}

// IsOrder says that a lambda of two variables is total and transitive on a set.
func IsOrder(set, below *Expr) *Expr {
	if isNumberOrder(below) {
		return True
	}
	return Forall(set, func(a *Expr) *Expr {
		return Forall(set, func(b *Expr) *Expr {
			return Forall(set, func(c *Expr) *Expr { return orders(below, a, b, c) })
		})
	})
}

// orders says that below is total and transitive on three elements.
func orders(below, a, b, c *Expr) *Expr {
	total := Or(Call(below, a, b), Call(below, b, a))
	return And(total, Implies(And(Call(below, a, b), Call(below, b, c)), Call(below, a, c)))
}

// Skolemize replaces the variable of each \E that a closed formula asserts by a new symbol, which
// fresh must return. The result can hold if and only if the formula can.
func Skolemize(t *Expr, fresh func(*Sort) *Expr) *Expr {
	return skolemize(t, func(*Expr) bool { return false }, fresh)
}

// skolemize is [Skolemize], but leaves each \E that keep selects.
func skolemize(t *Expr, keep func(*Expr) bool, fresh func(*Sort) *Expr) *Expr {
	inParts := func(op string) []*Expr {
		return mapped(operandsOf(op, t), func(part *Expr) *Expr { return skolemize(part, keep, fresh) })
	}
	switch {
	case t.op == opExists && !keep(t):
		x := fresh(t.args[0].sort.elem)
		return And(Member(x, t.args[0]), skolemize(Call(t.args[1], x), keep, fresh))
	case len(operandsOf(opAnd, t)) > 1:
		return And(inParts(opAnd)...)
	case len(operandsOf(opOr, t)) > 1:
		return Or(inParts(opOr)...)
	}
	return t
}
