package prove

import (
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/tla/prove/logic"
)

// This file translates the operators of TLA+ and of the standard modules. Each rule gives a result,
// and the condition under which the expression has one (translate.go):
//
//	Expression            It has a value if its operands have, and
//	a + b, a \in S        always
//	f[x]                  x \in DOMAIN f
//	a \div b              b > 0
//	CHOOSE x \in S : p    some x \in S satisfies p
//
// Some operators do not need all their operands. Len(s) > 0 /\ s[1] = 3 has a value for the empty
// sequence too. That is sound whatever <<>>[1] may be, because FALSE /\ p is FALSE for each p. The
// same holds for \/, =>, IF and CASE.
//
// An operator without a rule is refused.

func unary(f func(a smt) smt) func([]smt) smt {
	return func(x []smt) smt { return f(x[0]) }
}

func binary(f func(a, b smt) smt) func([]smt) smt {
	return func(x []smt) smt { return f(x[0], x[1]) }
}

func negated(f func(a, b smt) smt) func([]smt) smt {
	return func(x []smt) smt { return logic.Not(f(x[0], x[1])) }
}

func variadic(f func(x ...smt) smt) func([]smt) smt {
	return func(x []smt) smt { return f(x...) }
}

// zero and one are the literal numbers.
var zero, one = logic.Int(0), logic.Int(1)

// strict has the operators that evaluate all their operands, by SANY's names.
var strict = map[string]func(x []smt) smt{
	"TRUE":    func([]smt) smt { return logic.True },
	"FALSE":   func([]smt) smt { return logic.False },
	"BOOLEAN": func([]smt) smt { return logic.Listed(logic.False, logic.True) },
	"Nat":     func([]smt) smt { return logic.Naturals() },
	"Int":     func([]smt) smt { return logic.Integers() },
	"STRING":  func([]smt) smt { return logic.Strings() },
	`\lnot`:   unary(logic.Not),
	`\equiv`:  func(x []smt) smt { return logic.Equal(logic.Not(x[0]), logic.Not(x[1])) },
	"=":       binary(logic.Equal),
	"/=":      negated(logic.Equal),

	"+":    binary(logic.Plus),
	"-":    binary(logic.Minus),
	"-.":   func(x []smt) smt { return logic.Minus(zero, x[0]) },
	"*":    binary(logic.Times),
	`\div`: binary(logic.Div),
	"%":    binary(logic.Mod),
	`\leq`: binary(logic.AtMost),
	"<":    binary(logic.Less),
	`\geq`: negated(logic.Less),
	">":    negated(logic.AtMost),
	"..":   binary(logic.Interval),

	`\in`:       binary(logic.Member),
	`\notin`:    negated(logic.Member),
	`\subseteq`: binary(logic.Subset),
	`\union`:    binary(logic.Union),
	`\intersect`: func(x []smt) smt {
		return logic.Filter(x[0], func(e smt) smt { return logic.Member(e, x[1]) })
	},
	`\`: func(x []smt) smt {
		return logic.Filter(x[0], func(e smt) smt { return logic.Not(logic.Member(e, x[1])) })
	},
	"UNION": func(x []smt) smt {
		return logic.FlatMap(x[0], func(e smt) smt { return e })
	},
	"SUBSET":         unary(logic.Powerset),
	"Cardinality":    unary(logic.Card),
	"IsFiniteSet":    unary(logic.IsFiniteSet),
	"$SetEnumerate":  variadic(logic.Listed),
	"$CartesianProd": variadic(logic.Product),
	"$SetOfFcns":     binary(logic.Functions),

	"$FcnApply":  binary(logic.Apply),
	"$RcdSelect": binary(logic.Apply),
	"DOMAIN":     unary(logic.Domain),
	"$Tuple":     variadic(logic.Tuple),
	"Seq":        unary(logic.Seqs),
	"Len":        unary(logic.Len),
	`\o`:         binary(logic.Concat),
	"Append":     func(x []smt) smt { return logic.Concat(x[0], logic.Tuple(x[1])) },
	"Head":       func(x []smt) smt { return logic.Apply(x[0], one) },
	"Tail":       func(x []smt) smt { return logic.SubSeq(x[0], logic.Int(2), logic.Len(x[0])) },
	"SubSeq":     func(x []smt) smt { return logic.SubSeq(x[0], x[1], x[2]) },
}

// preconditions tell when the partial operators of strict are defined.
var preconditions = map[string]func(x []smt) smt{
	`\div`:       func(x []smt) smt { return logic.Less(zero, x[1]) },
	"%":          func(x []smt) smt { return logic.Less(zero, x[1]) },
	"$FcnApply":  binary(logic.InDomain),
	"$RcdSelect": binary(logic.InDomain),
	"Head":       func(x []smt) smt { return logic.Less(zero, logic.Len(x[0])) },
	"Tail":       func(x []smt) smt { return logic.Less(zero, logic.Len(x[0])) },
	"SubSeq": func(x []smt) smt {
		inside := logic.And(logic.AtMost(one, x[1]), logic.AtMost(x[2], logic.Len(x[0])))
		return logic.Or(logic.Less(x[2], x[1]), inside)
	},
}

// builtIn translates an operator that no module defines.
func (t *translator) builtIn(x *expr, s scope) value {
	switch x.name {
	case "$ConjList", `\land`, "$DisjList", `\lor`, "=>":
		return t.junction(x, s)
	case "$IfThenElse":
		return t.conditional(x.args[0], x.args[1], s, func() value { return t.translate(x.args[2], s) })
	case "$Case":
		return t.cases(x, x.args, s)
	case "'":
		s.primed = true
		return t.translate(x.args[0], s)
	case "ENABLED":
		return t.enabled(x.args[0], s, nil)
	case "$RcdConstructor", "$SetOfRcds":
		return t.record(x, s)
	case "$Except":
		return t.except(x, s)
	case "SelectSeq":
		return t.selectSeq(x, s)
	case "$BoundedExists", "$BoundedForall", "$SetOfAll":
		return t.quantifier(x, x.bindings, s)
	case "$SubsetOf", "$FcnConstructor", "$BoundedChoose":
		return t.binder(x, s)
	}
	operator := strict[x.name]
	if operator == nil {
		x.refuse("%s is outside the subset of TLA+ that can be proved; write the formula without it, "+
			"or check one instance with 'viewstamp check --spec'", describe(x.name))
	}
	var operands, defined []smt
	for _, arg := range x.args {
		v := t.translate(arg, s)
		operands, defined = append(operands, v.expr), append(defined, v.defined)
	}
	result := operator(operands)
	if precondition := preconditions[x.name]; precondition != nil {
		defined = append(defined, t.needs(x, precondition(operands)))
	}
	return value{result, logic.And(defined...)}
}

// describe returns a user's name for an operator that has no translation.
func describe(operator string) string {
	switch {
	case strings.HasPrefix(operator, "$Unbounded"):
		return `a bound variable without \in`
	case operator == "$RecursiveFcnSpec":
		return "a recursive function"
	case slices.Contains([]string{"[]", "<>", "~>", "$WF", "$SF"}, operator):
		return "a temporal formula in the place of a predicate"
	case operator == "UNCHANGED":
		return "UNCHANGED anywhere but as a conjunct of an action"
	}
	return strings.TrimPrefix(operator, "$")
}

// junction evaluates from left to right, as TLC does. An operand needs to be defined only if the
// earlier ones leave the result open.
//
// All three operators are built as a conjunction, which the variable open holds: a \/ b is ~(~a /\
// ~b), and a => b is ~(a /\ ~b).
func (t *translator) junction(x *expr, s scope) value {
	open, defined := logic.True, logic.True
	for i, arg := range x.args {
		if open == logic.False {
			break
		}
		v := t.translate(arg, s)
		defined = logic.And(defined, logic.Implies(open, v.defined))
		if x.isDisjunction() || x.is("=>") && i == 1 {
			v.expr = logic.Not(v.expr)
		}
		open = logic.And(open, v.expr)
	}
	if x.isConjunction() {
		return value{open, defined}
	}
	return value{logic.Not(open), defined}
}

// conditional translates IF test THEN then ELSE otherwise. Only the branch that is taken needs a
// value. A branch that the constants rule out is not translated at all, so it may be outside the
// subset.
func (t *translator) conditional(test, then *expr, s scope, otherwise func() value) value {
	c := t.translate(test, s)
	var v value
	switch c.expr {
	case logic.True:
		v = t.translate(then, s)
	case logic.False:
		v = otherwise()
	default:
		a, b := t.translate(then, s), otherwise()
		v = value{logic.Ite(c.expr, a.expr, b.expr), logic.Ite(c.expr, a.defined, b.defined)}
	}
	return value{v.expr, logic.And(c.defined, v.defined)}
}

// cases takes the first arm that applies, as TLC does.
func (t *translator) cases(x *expr, arms []*expr, s scope) value {
	if len(arms) == 0 {
		return value{logic.Undefined(), t.needs(x, logic.False)}
	}
	test, then := arms[0].args[0], arms[0].args[1]
	if test.isOther() {
		return t.translate(then, s)
	}
	return t.conditional(test, then, s, func() value { return t.cases(x, arms[1:], s) })
}

// isOther reports whether the test of a CASE arm is OTHER, which SANY writes as a string.
func (x *expr) isOther() bool { return x.kind == kindString }

// record translates [a |-> x, b |-> y] and [a : A, b : B].
func (t *translator) record(x *expr, s scope) value {
	fields, defined := map[string]smt{}, logic.True
	for _, pair := range x.args {
		v := t.translate(pair.args[1], s)
		fields[pair.args[0].name], defined = v.expr, logic.And(defined, v.defined)
	}
	if x.is("$SetOfRcds") {
		return value{logic.Records(fields), defined}
	}
	return value{logic.Record(fields), defined}
}

// except translates [f EXCEPT ![x].a = e, ![y] = g], one update after the other. A longer path is a
// nested update, so the first one here is ![x] = [f[x] EXCEPT !.a = e].
//
// In TLA+, an update outside the domain changes nothing. The prover demands instead that the key is
// in the domain. That can only fail more proofs, and it finds a misspelt field.
func (t *translator) except(x *expr, s scope) value {
	result := t.translate(x.args[0], s)
	var update func(old smt, path []*expr, to *expr) value
	update = func(old smt, path []*expr, to *expr) value {
		if len(path) == 0 {
			return t.translate(to, s.bind("@", old))
		}
		key := t.translate(path[0], s)
		part := update(logic.Apply(old, key.expr), path[1:], to)
		defined := logic.And(key.defined, t.needs(x, logic.InDomain(old, key.expr)), part.defined)
		return value{logic.Except(old, key.expr, part.expr), defined}
	}
	for _, pair := range x.args[1:] {
		v := update(result.expr, pair.args[0].args, pair.args[1])
		result = value{v.expr, logic.And(result.defined, v.defined)}
	}
	return result
}

// over translates a body once, for an unknown member of a set. It returns the body as a function
// of the member, and the formula that the set is defined and the body is defined on all of it.
func over(set value, body func(member smt) value) (f func(smt) smt, defined smt) {
	if logic.IsUntyped(set.expr) {
		return nil, set.defined
	}
	member := logic.Variable(logic.ElementSort(set.expr))
	v := body(member)
	isDefined := logic.Forall(set.expr, logic.Abstract(member, v.defined))
	return logic.Abstract(member, v.expr), logic.And(set.defined, isDefined)
}

// selectSeq translates SelectSeq(s, Test). The test must have a value for each item of s.
func (t *translator) selectSeq(x *expr, s scope) value {
	seq, test := t.translate(x.args[0], s), t.closure("", x.args[1], s, nil)
	items := logic.Image(logic.Domain(seq.expr), func(i smt) smt { return logic.Apply(seq.expr, i) })
	f, defined := over(value{items, seq.defined}, func(item smt) value {
		s.lexical = test.within
		return t.translate(test.expr, s.bind(test.def.params[0], item))
	})
	return value{logic.SelectSeq(seq.expr, f), defined}
}

// quantifier translates \A, \E and {e : x \in S}, which may bind several variables.
//
// It takes them one at a time, so \A a \in A, b \in B : p is \A a \in A : \A b \in B : p. The body
// must have a value for every member, even where an earlier member would decide the result, because
// a set has no order.
func (t *translator) quantifier(x *expr, bindings []binding, s scope) value {
	if len(bindings) == 0 {
		v := t.translate(x.args[0], s)
		if x.is("$SetOfAll") {
			v.expr = logic.Listed(v.expr)
		}
		return v
	}
	set := t.translate(bindings[0].to, s)
	t.unbounded = t.unbounded || !logic.IsFinite(set.expr)
	f, defined := over(set, func(member smt) value {
		return t.quantifier(x, bindings[1:], s.bindMember(bindings[0], member))
	})
	switch x.name {
	case "$BoundedExists":
		return value{logic.Exists(set.expr, f), defined}
	case "$BoundedForall":
		return value{logic.Forall(set.expr, f), defined}
	}
	return value{logic.FlatMap(set.expr, f), defined}
}

// binder translates {x \in S : p}, [x \in S |-> e] and CHOOSE.
//
// The solver learns of CHOOSE x \in S : p only that it is some member that satisfies p. A proof
// therefore holds for whichever member TLA+ takes.
//
// CHOOSE x \in S : \A y \in S : y <= x has a rule of its own. That a finite set has a greatest
// member takes induction, which the solver cannot do. The rule asks only that S is not empty, and
// that the comparison is total and transitive on it. A finite set then has such a member.
func (t *translator) binder(x *expr, s scope) value {
	set := t.translate(x.bindings[0].to, s)
	f, defined := over(set, func(member smt) value {
		return t.translate(x.args[0], s.bindMember(x.bindings[0], member))
	})
	switch {
	case x.is("$SubsetOf"):
		return value{logic.Filter(set.expr, f), defined}
	case x.is("$FcnConstructor"):
		return value{logic.Function(set.expr, f), defined}
	case f == nil:
		return value{logic.Undefined(), t.needs(x, logic.False)}
	}
	t.unbounded = t.unbounded || !logic.IsFinite(set.expr)
	if below := t.order(x, set.expr, s); below != nil {
		nonempty := logic.Exists(set.expr, func(smt) smt { return logic.True })
		hasWitness := logic.And(nonempty, logic.IsOrder(set.expr, below))
		if hasWitness != nonempty { // A partial order may have a greatest member too.
			hasWitness = logic.Or(hasWitness, logic.Exists(set.expr, f))
		}
		return value{logic.Best(set.expr, below), logic.And(defined, t.needs(x, hasWitness))}
	}
	test := logic.Bind(logic.ElementSort(set.expr), f)
	defined = logic.And(defined, t.needs(x, logic.Exists(set.expr, f)))
	return value{logic.Choose(set.expr, test), defined}
}

// order returns LAMBDA y, x : p, if choice has the form CHOOSE x \in S : \A y \in S : p and S is
// finite. Otherwise it returns nil.
func (t *translator) order(choice *expr, set smt, s scope) smt {
	conjuncts := choice.args[0].conjuncts()
	all := conjuncts[0]
	if len(conjuncts) > 1 || !all.is("$BoundedForall") || len(all.bindings) != 1 ||
		!logic.IsFinite(set) {
		return nil
	}
	x, y := logic.Variable(logic.ElementSort(set)), logic.Variable(logic.ElementSort(set))
	s = s.bindMember(choice.bindings[0], x)
	if t.translate(all.bindings[0].to, s).expr != set {
		return nil
	}
	return logic.Lambda([]smt{y, x}, t.translate(all.args[0], s.bindMember(all.bindings[0], y)).expr)
}
