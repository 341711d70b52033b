package logic

import (
	"cmp"
	"slices"
)

// Evaluator computes the values of terms whose symbols all have known values. It gives the results
// of [Finite], many times faster, and serves the inference of invariants. No proof depends on it.
//
// Its values are [Canonical], so two of them are equal only if they are one pointer. It computes
// the common operators itself, and leaves the others to a [Finite].
type Evaluator struct {
	size  int
	known map[string]*Expr
	// finite is nil until an operator needs it.
	finite *Finite
	// closed has the values that finite has given for terms without free variables.
	closed map[*Expr]*Expr
}

// NewEvaluator returns an evaluator for canonical values, which must not change while it is used.
// size bounds the members of infinite sets, as for [NewFinite].
func NewEvaluator(size int, known map[string]*Expr) *Evaluator {
	return &Evaluator{size: size, known: known}
}

// Value returns the canonical value of a closed term.
func (e *Evaluator) Value(t *Expr) *Expr { return e.value(t, nil) }

// Call returns the value of a closed lambda for canonical arguments.
func (e *Evaluator) Call(lambda *Expr, args ...*Expr) *Expr {
	var env *environment
	for i, v := range lambda.variables() {
		env = &environment{v, args[i], env}
	}
	return e.value(lambda.body(), env)
}

func (e *Evaluator) value(t *Expr, env *environment) *Expr {
	switch t.op {
	case opVariable:
		return env.find(t)
	case opLiteral:
		return t
	case opNot:
		return Bool(e.value(t.args[0], env) != True)
	case opAnd, opOr:
		decisive := Bool(t.op == opOr)
		for _, arg := range t.args {
			if e.value(arg, env) == decisive {
				return decisive
			}
		}
		return Bool(t.op == opAnd)
	case opIte:
		if e.value(t.args[0], env) == True {
			return e.value(t.args[1], env)
		}
		return e.value(t.args[2], env)
	case opEqual:
		return Bool(e.value(t.args[0], env) == e.value(t.args[1], env))
	case opMember:
		return Bool(position(e.value(t.args[1], env), e.value(t.args[0], env)) >= 0)
	case opSymbol:
		return e.symbol(t, env)
	case opExists, opFilter, opFunction:
		return e.binder(t, env)
	}
	return e.operator(t, env)
}

func (e *Evaluator) operator(t *Expr, env *environment) *Expr {
	values := func() []*Expr {
		return mapped(t.args, func(arg *Expr) *Expr { return e.value(arg, env) })
	}
	switch t.op {
	case opRecord:
		return t.with(values())
	case opField, opAtMost, opPlus, opMinus, opTimes:
		return rebuild(t, values())
	case opCard:
		return Int(int64(len(values()[0].args) / 2))
	case opListed:
		return canonicalSet(t.sort, values())
	case opUnion:
		sets := values()
		return canonicalSet(t.sort, append(Elements(sets[0]), Elements(sets[1])...))
	}
	if e.finite == nil {
		e.finite, e.closed = NewFinite(e.size, e.known), map[*Expr]*Expr{}
	}
	if !t.IsClosed() {
		return Canonical(e.finite.expand(t, env))
	}
	if e.closed[t] == nil {
		e.closed[t] = Canonical(e.finite.Expand(t))
	}
	return e.closed[t]
}

// symbol looks up a value, such as that of votes[n][m].
func (e *Evaluator) symbol(t *Expr, env *environment) *Expr {
	value := e.known[t.name]
	if value == nil {
		fail("%s has no value", t.name)
	}
	for _, arg := range t.args {
		key := e.value(arg, env)
		index := int(key.number) - 1
		if value.op == opTable {
			index = position(value.args[0], key)
		}
		if index < 0 || index+1 >= len(value.args) {
			return blank(t.sort)
		}
		value = value.args[index+1]
	}
	return value
}

func (e *Evaluator) binder(t *Expr, env *environment) *Expr {
	set, lambda := e.value(t.args[0], env), t.args[1]
	inner := &environment{variable: lambda.args[0], outer: env}
	var results []*Expr
	for i := 1; i < len(set.args); i += 2 {
		inner.value = set.args[i]
		switch result := e.value(lambda.body(), inner); {
		case t.op == opFunction:
			results = append(results, result)
		case result != True:
		case t.op == opExists:
			return True
		default:
			results = append(results, inner.value)
		}
	}
	switch t.op {
	case opFunction:
		return node(opTable, t.sort, append([]*Expr{set}, results...)...)
	case opFilter:
		return canonicalSet(t.sort, results)
	}
	return False
}

// position returns the index of a value among the elements of a canonical set, or -1.
func position(set, value *Expr) int {
	for i := 1; i < len(set.args); i += 2 {
		if set.args[i] == value {
			return i / 2
		}
	}
	return -1
}

// Elements returns the elements of an explicit set of literals.
func Elements(set *Expr) (elements []*Expr) {
	for _, e := range entries(set) {
		if e.when == True {
			elements = append(elements, e.value)
		}
	}
	return elements
}

// Canonical returns the one form of an explicit value of literals. For example, {2, 1, 2} becomes
// {1, 2}. A function lists its arguments in the same order.
func Canonical(t *Expr) *Expr {
	switch t.op {
	case opRecord:
		return t.with(mapped(t.args, Canonical))
	case opBag:
		return canonicalSet(t.sort, mapped(Elements(t), Canonical))
	case opList:
		length := min(max(t.args[0].number, 0), int64(len(t.args)-1))
		return ExplicitSeq(t.sort, mapped(t.args[1:1+length], Canonical))
	case opTable:
		domain := Canonical(t.args[0])
		args := append([]*Expr{domain}, make([]*Expr, len(domain.args)/2)...)
		for i, key := range slices.Backward(keys(t)) { // Of equal arguments the first one counts.
			if key.when == True {
				args[1+position(domain, Canonical(key.value))] = Canonical(t.args[i+1])
			}
		}
		return t.with(args)
	}
	return t
}

// canonicalSet returns the set of some canonical values. It reorders the list.
func canonicalSet(sort *Sort, elements []*Expr) *Expr {
	slices.SortFunc(elements, compareValues)
	args := make([]*Expr, 0, 2*len(elements))
	for _, element := range slices.Compact(elements) {
		args = append(args, True, element)
	}
	return node(opBag, sort, args...)
}

func compareValues(a, b *Expr) int {
	if a == b {
		return 0
	}
	return cmp.Or(cmp.Compare(a.number, b.number), cmp.Compare(a.name, b.name),
		slices.CompareFunc(a.args, b.args, compareValues))
}
