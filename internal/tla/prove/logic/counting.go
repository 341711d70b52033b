package logic

// This file has further facts about the sizes of finite sets, which [CountingScript] adds. Without
// them the solver knows little more than whether a size is 0. It could not show that a quorum stays
// one when it gains members, which needs A \subseteq B => |A| <= |B|.
//
// That follows from |A| - |A \ B| = |B| - |B \ A|, where both sides count the common members. Each
// fact here is true of all finite sets. They compare each set that the goal counts with each other
// set, which is too costly for a large proof.

// count lowers Cardinality(S), and states the facts about the sizes of the sets of its sort.
func (l *lowering) count(t *Expr) *Expr {
	size := l.accessor(opCard, t, func(n *Expr) *Expr {
		return And(cardFact(n), enumerationFact(n, n.args[0]))
	})
	if !l.inGoal {
		return size
	}
	return l.accessor("goal-"+opCard, t, func(n *Expr) *Expr {
		l.compareSizes(n, size)
		return Equal(n, size.with(n.args))
	})
}

// compareSizes states that |A| - |A \ B| = |B| - |B \ A|, for each A that the goal counts and each
// B that anything counts. The size of a difference is a symbol of its own. If it were a
// Cardinality, the solver would compare the differences too, without end.
func (l *lowering) compareSizes(inGoal, anywhere *Expr) {
	a, b := Variable(inGoal.args[0].sort), Variable(inGoal.args[0].sort)
	sizeA, sizeB := inGoal.with([]*Expr{a}), anywhere.with([]*Expr{b})
	excess := func(a, b *Expr) *Expr { return Symbol("$excess", intSort, a, b) }
	l.state(excess(a, b), func(n *Expr) *Expr {
		return enumerationFact(n, Filter(n.args[0], func(x *Expr) *Expr {
			return Not(Member(x, n.args[1]))
		}))
	})
	common := Equal(Minus(sizeA, excess(a, b)), Minus(sizeB, excess(b, a)))
	l.facts = append(l.facts, forall([]*Expr{a, b}, common, sizeA, sizeB))
}

// enumerationFact says that the members of a set have different numbers from 1 to its size n, and
// that the numbers 1 and 2 are taken if n reaches them. The term n is the application of a symbol.
func enumerationFact(n, set *Expr) *Expr {
	with := func(x *Expr) []*Expr { return append([]*Expr{x}, n.args...) }
	number := func(x *Expr) *Expr { return Symbol(n.name+".number", intSort, with(x)...) }
	member := func(i *Expr) *Expr { return Symbol(n.name+".member", set.sort.elem, with(i)...) }
	facts := []*Expr{AtMost(Int(0), n), Forall(set, func(x *Expr) *Expr {
		return And(Member(number(x), Interval(Int(1), n)), Equal(member(number(x)), x))
	})}
	for _, i := range []*Expr{Int(1), Int(2)} {
		isTaken := And(Member(member(i), set), Equal(number(member(i)), i))
		facts = append(facts, Implies(AtMost(i, n), isTaken))
	}
	return And(facts...)
}

// complementFact says of x = {y \in S : p} that x and {y \in S : ~p} are together as large as S.
func complementFact(x, t *Expr) *Expr {
	rest := Filter(t.args[0], func(y *Expr) *Expr { return Not(Call(t.args[1], y)) })
	return Equal(Plus(Card(x), Card(rest)), Card(t.args[0]))
}
