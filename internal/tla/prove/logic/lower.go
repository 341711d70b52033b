package logic

import (
	"slices"
	"strconv"
)

// The solver knows numbers, records and unknown functions, but no sets or sequences. This file
// replaces those by unknown functions, and states facts about them. For example:
//
//	Len(log)          len(log)     with  \A s : 0 <= len(s)
//	x \in S           member(x, S)
//	IsQuorum({a, b})  IsQuorum(c)  with  \A y : member(y, c) <=> y = a \/ y = b
//
// This is sound because each fact is true of real finite sets and sequences. A real state that
// violated an obligation would satisfy the script, with len read as Len, member as \in and c as {a,
// b}. If the solver shows that nothing satisfies the script, there is no such state.
//
// The facts are not complete. A true claim that needs more, such as induction over a sequence,
// stays unproved.

// The operators that only the lowering makes.
const (
	opForall    = "forall"    // A lambda, and then a trigger if one is prescribed.
	opIdentical = "identical" // The solver's equality, without extensionality.
)

// lowering turns terms into first-order terms. Sequences, finite sets and functions become unknown
// sorts with unknown accessors. Each remaining constructor becomes a symbol with a fact that
// defines it. The facts in this file and in counting.go are all that the solver knows of them.
type lowering struct {
	// unfold has the names whose definitions the solver gets.
	unfold []string
	// done has the result for each term that was lowered.
	done map[*Expr]*Expr
	// names has the symbol for each closed lambda, or named one.
	names map[*Expr]string
	// stated has the symbols whose facts are stated, each with placeholders as its arguments.
	stated map[*Expr]bool
	// facts has what the script asserts besides the caller's formulas.
	facts []*Expr
	// counting adds the facts of counting.go.
	counting bool
	// isRetry adds the facts that few proofs need, and that slow down a large one.
	isRetry bool
	// inGoal is set while the goal of a [CountingScript] is lowered.
	inGoal bool
}

func newLowering(unfold []string) *lowering {
	return &lowering{
		unfold: unfold, done: map[*Expr]*Expr{}, names: map[*Expr]string{}, stated: map[*Expr]bool{},
	}
}

// lower returns the first-order form of a term, and states the facts about the symbols in it.
func (l *lowering) lower(t *Expr) *Expr {
	if l.done[t] == nil {
		l.done[t] = l.lowerNew(t)
	}
	return l.done[t]
}

func (l *lowering) lowerNew(t *Expr) *Expr {
	switch t.op {
	case opVariable, opLiteral:
		return t
	case opExists:
		return l.quantifier(t)
	case opNamed:
		return l.named(t)
	case opNot, opAnd, opOr:
		return t.with(mapped(t.args, l.lower))
	case opIte:
		if t.sort == boolSort {
			return t.with([]*Expr{l.operand(t.args[0]), l.lower(t.args[1]), l.lower(t.args[2])})
		}
	case opEqual:
		if !t.args[0].sort.isPlain() {
			return l.accessor("same", t, sameFact)
		}
	case opMod:
		if t.args[1].op != opLiteral {
			return l.accessor("remainder", t, remainderFact)
		}
	case opCard:
		if l.counting {
			return l.count(t)
		}
		return l.accessor(t.op, t, cardFact)
	case opLen:
		return l.accessor(t.op, t, func(n *Expr) *Expr { return node(opAtMost, boolSort, Int(0), n) })
	case opAt, opApply, opDomain, opMember, opUndefined:
		return l.accessor(t.op, t, nil)
	case opSymbol, opIdentical, opAtMost, opPlus, opMinus, opTimes, opDiv, opRecord, opField:
	default:
		return l.define(t)
	}
	return t.with(mapped(t.args, l.operand))
}

// operand lowers an argument of a function, where no quantifier may stand.
func (l *lowering) operand(t *Expr) *Expr {
	if t.sort == boolSort && hasQuantifier(t) {
		return l.define(t)
	}
	return l.lower(t)
}

// hasQuantifier reports whether a formula has a quantifier that only connectives enclose.
func hasQuantifier(t *Expr) bool {
	connective := t.op == opNot || t.op == opAnd || t.op == opOr || t.op == opIte
	return t.op == opExists || connective && slices.ContainsFunc(t.args, hasQuantifier)
}

// quantifier merges nested quantifiers into one, so that one trigger can bind all variables.
func (l *lowering) quantifier(t *Expr) *Expr {
	var variables, conditions []*Expr
	for pending := []*Expr{t}; len(pending) > 0; pending = pending[1:] {
		c := pending[0]
		if c.op != opExists {
			conditions = append(conditions, l.lower(c))
			continue
		}
		x := Variable(c.args[0].sort.elem)
		variables = append(variables, x)
		pending = append(pending, Conjuncts(And(Member(x, c.args[0]), Call(c.args[1], x)))...)
	}
	return Not(forall(variables, Not(And(conditions...))))
}

// forall returns a quantifier of the solver, which ranges over whole sorts. Without a trigger it
// drops the variables that the body does not use.
func forall(variables []*Expr, body *Expr, trigger ...*Expr) *Expr {
	variables = slices.DeleteFunc(slices.Clone(variables), func(v *Expr) bool {
		return !body.mentions(v) && len(trigger) == 0
	})
	if len(variables) == 0 {
		return body
	}
	lambda := node(opLambda, boolSort, append(variables, body)...)
	return node(opForall, boolSort, append([]*Expr{lambda}, trigger...)...)
}

// state records a fact about all applications of a symbol, once. The solver uses the fact for the
// applications that it meets.
func (l *lowering) state(application *Expr, fact func(application *Expr) *Expr) {
	signature := application.with(mapped(application.args, func(arg *Expr) *Expr {
		return undefined(arg.sort)
	}))
	if l.stated[signature] {
		return
	}
	l.stated[signature] = true
	variables := mapped(application.args, func(arg *Expr) *Expr { return Variable(arg.sort) })
	general := application.with(variables)
	lowered := l.lower(fact(general))
	l.facts = append(l.facts, forall(variables, lowered, general))
}

// accessor replaces an operator such as Len by an unknown function of its operands. fact, unless it
// is nil, says what holds of each application.
func (l *lowering) accessor(name string, t *Expr, fact func(*Expr) *Expr) *Expr {
	application := Symbol("$"+name, t.sort, mapped(t.args, l.operand)...)
	if fact != nil {
		l.state(application, fact)
	}
	return application
}

// sameFact is extensionality: values that are not equal differ in a part.
func sameFact(same *Expr) *Expr {
	a, b := same.args[0], same.args[1]
	return Ite(same, node(opIdentical, boolSort, a, b),
		And(Not(node(opIdentical, boolSort, a, b)), Not(equalParts(a, b))))
}

// cardFact says that the size of a finite set is positive if it has a member, and 0 otherwise.
func cardFact(n *Expr) *Expr {
	return Ite(hasMember(n.args[0]), Less(Int(0), n), Equal(n, Int(0)))
}

// hasMember says that a set is not empty.
func hasMember(set *Expr) *Expr { return Exists(set, func(*Expr) *Expr { return True }) }

// remainderFact bounds a % b, and gives its value for a from -b to 2b-1, as in a ring of processes.
func remainderFact(r *Expr) *Expr {
	a, b := r.args[0], r.args[1]
	below := Interval(Int(0), Minus(b, Int(1)))
	facts := []*Expr{Implies(Less(Int(0), b), Member(r, below))}
	for _, shifted := range []*Expr{a, Minus(a, b), Plus(a, b)} {
		facts = append(facts, Implies(Member(shifted, below), Equal(r, shifted)))
	}
	return And(facts...)
}

// nameOf returns the symbol for a lambda. Equal lambdas get the same one, and different ones never
// do.
func (l *lowering) nameOf(lambda *Expr, hint string) string {
	if l.names[lambda] == "" {
		l.names[lambda] = hint + "." + strconv.Itoa(len(l.names))
	}
	return l.names[lambda]
}

// named replaces the call of a [Named] definition by an unknown function. It states the definition
// only if the caller has asked for it.
func (l *lowering) named(t *Expr) *Expr {
	lambda := t.args[0]
	name := l.nameOf(t.with(t.args[:1]), "!"+t.name)
	application := Symbol(name, t.sort, mapped(t.args[1:], l.operand)...)
	if slices.Contains(l.unfold, t.name) {
		l.state(application, func(x *Expr) *Expr { return meaning(x, Call(lambda, x.args...)) })
	}
	return application
}

// define replaces a term by a function of its free variables.
//
// The fact about that function only gives a name to a value that exists, so it cannot introduce a
// contradiction. That is why [meaning] requires a set to be finite, and says nothing of a CHOOSE
// without a witness.
func (l *lowering) define(t *Expr) *Expr {
	lambda := Lambda(t.free, t)
	application := Symbol(l.nameOf(lambda, "#"+t.op), t.sort, t.free...)
	l.state(application, func(x *Expr) *Expr {
		value := Call(lambda, x.args...)
		if l.counting && value.op == opFilter {
			return And(meaning(x, value), complementFact(x, value))
		}
		if l.isRetry && value.op == opBest {
			return And(meaning(x, value), greatestFact(x, value.args[0], value.args[1]))
		}
		return meaning(x, value)
	})
	return application
}

// meaning says that x, the application of a symbol, is the value of t.
func meaning(x, t *Expr) *Expr {
	switch {
	case t.op == opChoose:
		return Implies(exists(t.args[0], t.args[1]), And(Member(x, t.args[0]), Call(t.args[1], x)))
	case t.op == opBest:
		return bestFact(x, t.args[0], t.args[1])
	case t.op == opSelect:
		return selectFact(x, t.args[0], t.args[1])
	case t.sort.elem == nil || !t.isConstructed():
		return Equal(x, t)
	}
	RequireFinite(t)
	return And(equalParts(x, t), formFact(x, t))
}

// formFact states what the form of t tells of x = t, where the solver would not find it: the last
// element of a sequence, and the size of two kinds of sets.
func formFact(x, t *Expr) *Expr {
	switch {
	case t.op == opSeq:
		return Implies(Less(Int(0), Len(t)), Equal(at(x, Len(t)), at(t, Len(t))))
	case t.op == opFilter && t.args[0].op == opInterval:
		whole := Forall(t.args[0], func(i *Expr) *Expr { return Call(t.args[1], i) })
		return Implies(whole, Equal(Card(x), Card(t.args[0])))
	case t.op == opUnion && t.args[1].op == opListed && len(t.args[1].args) == 1:
		added := Ite(Member(t.args[1].args[0], t.args[0]), Int(0), Int(1))
		return Equal(Card(x), Plus(Card(t.args[0]), added))
	}
	return True
}

// bestFact says that a finite set that is not empty has a greatest element in a total preorder.
func bestFact(x, set, below *Expr) *Expr {
	RequireFinite(set)
	greatest := Forall(set, func(y *Expr) *Expr { return Call(below, y, x) })
	return Implies(And(hasMember(set), IsOrder(set, below)), And(Member(x, set), greatest))
}

// greatestFact is the meaning of CHOOSE itself: if some member is greatest, then x is. It does not
// need a total order, which \subseteq is not.
func greatestFact(x, set, below *Expr) *Expr {
	if isNumberOrder(below) {
		return True
	}
	isGreatest := func(x *Expr) *Expr {
		return Forall(set, func(y *Expr) *Expr { return Call(below, y, x) })
	}
	return Implies(Exists(set, isGreatest), And(Member(x, set), isGreatest(x)))
}

// selectFact describes x = SelectSeq(s, test). It is complete only where the elements that pass
// are the last ones of s.
func selectFact(x, s, test *Expr) *Expr {
	passes := func(i *Expr) *Expr { return Call(test, at(s, i)) }
	skipped := Symbol(x.name+".skipped", intSort, x.args...) // The elements before the first to pass.
	first := Plus(skipped, Int(1))
	return And(
		Member(skipped, Interval(Int(0), Len(s))),
		Forall(Interval(Int(1), skipped), func(i *Expr) *Expr { return Not(passes(i)) }),
		Or(Equal(skipped, Int(0)), Not(passes(skipped))),
		Or(Equal(skipped, Len(s)),
			And(passes(first), Less(Int(0), Len(x)), Equal(at(x, Int(1)), at(s, first)))),
		AtMost(Len(x), Minus(Len(s), skipped)),
		Forall(Domain(x), func(i *Expr) *Expr { return Call(test, at(x, i)) }),
		Implies(Forall(Interval(first, Len(s)), passes), equalParts(x, SubSeq(s, first, Len(s)))),
	)
}
