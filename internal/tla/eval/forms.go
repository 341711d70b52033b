package eval

import "slices"

// This file has the expressions that bind variables, or that do not evaluate all their operands.

// form computes the value of one kind of expression.
type form func(m *Machine, n *node, in *scope) Value

var forms = map[string]form{
	opNumber:   func(_ *Machine, n *node, _ *scope) Value { return Int(n.number) },
	opString:   func(m *Machine, n *node, _ *scope) Value { return m.String(n.text) },
	opSymbol:   (*Machine).use,
	opLet:      (*Machine).let,
	opInstance: (*Machine).let,
	"'":        (*Machine).prime,

	"$ConjList": (*Machine).and,
	`\land`:     (*Machine).and,
	"$DisjList": (*Machine).or,
	`\lor`:      (*Machine).or,
	"=>": func(m *Machine, n *node, in *scope) Value {
		return Bool(!m.holds(n.args[0], in) || m.holds(n.args[1], in))
	},
	"$IfThenElse": func(m *Machine, n *node, in *scope) Value { return m.eval(m.branch(n, in), in) },
	"$Case":       (*Machine).firstCase,
	`\in`: func(m *Machine, n *node, in *scope) Value {
		return Bool(m.isMember(m.eval(n.args[0], in), n.args[1], in))
	},
	`\notin`: func(m *Machine, n *node, in *scope) Value {
		return Bool(!m.isMember(m.eval(n.args[0], in), n.args[1], in))
	},

	"$BoundedExists":  (*Machine).exists,
	"$BoundedForall":  (*Machine).forAll,
	"$BoundedChoose":  (*Machine).choose,
	"$SubsetOf":       (*Machine).filter,
	"$SetOfAll":       func(m *Machine, n *node, in *scope) Value { return m.Set(m.image(n, in)...) },
	"$FcnConstructor": (*Machine).function,
	"$RcdConstructor": (*Machine).record,
	"$Except":         (*Machine).except,
}

// formOf returns the form of an operator. An unknown operator fails only if it is evaluated.
func formOf(op string) form {
	if f := forms[op]; f != nil {
		return f
	}
	if f := unaryOperators[op]; f != nil {
		return func(m *Machine, n *node, in *scope) Value { return f(&m.heap, m.eval(n.args[0], in)) }
	}
	if f := binaryOperators[op]; f != nil {
		return func(m *Machine, n *node, in *scope) Value {
			return f(&m.heap, m.eval(n.args[0], in), m.eval(n.args[1], in))
		}
	}
	f := listOperators[op]
	return func(m *Machine, n *node, in *scope) Value {
		if f == nil {
			fail("%s is not supported", op)
		}
		return f(&m.heap, m.evalAll(n.args, in)...)
	}
}

func (m *Machine) let(n *node, in *scope) Value { return m.eval(n.args[0], in.within(n)) }

// isVariable reports whether an expression is a variable that no INSTANCE replaces.
func isVariable(n *node, in *scope) bool {
	return n.op == opSymbol && n.symbol.variable >= 0 && in.find(n.symbol) == nil
}

func (m *Machine) prime(n *node, in *scope) Value {
	if !isVariable(n.args[0], in) {
		fail("a prime on anything but a variable is not supported")
	}
	return m.read(m.next, n.args[0].symbol, true)
}

func (m *Machine) and(n *node, in *scope) Value {
	return Bool(!slices.ContainsFunc(n.args, func(arg *node) bool { return !m.holds(arg, in) }))
}

func (m *Machine) or(n *node, in *scope) Value {
	return Bool(slices.ContainsFunc(n.args, func(arg *node) bool { return m.holds(arg, in) }))
}

// branch returns the part of an IF that applies.
func (m *Machine) branch(n *node, in *scope) *node {
	if m.holds(n.args[0], in) {
		return n.args[1]
	}
	return n.args[2]
}

// firstCase takes the first arm whose condition holds, as TLC and the prover do.
func (m *Machine) firstCase(n *node, in *scope) Value {
	for _, arm := range n.args {
		isOther := arm.args[0].op == opString && arm.args[0].text == ""
		if isOther || m.holds(arm.args[0], in) {
			return m.eval(arm.args[1], in)
		}
	}
	fail("no arm of the CASE applies")
	return 0
}

// isMember tests for a member, also of a set that is infinite or too large to write out.
func (m *Machine) isMember(v Value, set *node, in *scope) bool {
	switch set.op {
	case "Nat":
		return m.Number(v) >= 0
	case "..":
		low, high := m.Number(m.eval(set.args[0], in)), m.Number(m.eval(set.args[1], in))
		return low <= m.Number(v) && m.Number(v) <= high
	case "SUBSET":
		return m.subsetOf(v, m.eval(set.args[0], in)) == True
	case `\`:
		return m.isMember(v, set.args[0], in) && !m.isMember(v, set.args[1], in)
	}
	return m.contains(m.eval(set, in), v)
}

// some reports whether a test holds for some values of the bound variables.
func (m *Machine) some(binders []binder, in *scope, test func(*scope) bool) bool {
	if len(binders) == 0 {
		return test(in)
	}
	inner := in.bind(binders[0].symbol, 0)
	for _, inner.value = range m.Members(m.eval(binders[0].to, in)) {
		if m.some(binders[1:], inner, test) {
			return true
		}
	}
	return false
}

func (m *Machine) exists(n *node, in *scope) Value {
	return Bool(m.some(n.binders, in, func(in *scope) bool { return m.holds(n.args[0], in) }))
}

func (m *Machine) forAll(n *node, in *scope) Value {
	return Bool(!m.some(n.binders, in, func(in *scope) bool { return !m.holds(n.args[0], in) }))
}

func (m *Machine) filter(n *node, in *scope) Value {
	var kept []Value
	m.some(n.binders, in, func(in *scope) bool {
		if m.holds(n.args[0], in) {
			kept = append(kept, in.value)
		}
		return false
	})
	return m.Set(kept...)
}

func (m *Machine) choose(n *node, in *scope) Value {
	candidates := m.Members(m.filter(n, in))
	if len(candidates) != 1 {
		fail("CHOOSE has %d candidates, expected one", len(candidates))
	}
	return candidates[0]
}

// image returns the value of the body for all values of the bound variables, in their order.
func (m *Machine) image(n *node, in *scope) (results []Value) {
	m.some(n.binders, in, func(in *scope) bool {
		results = append(results, m.eval(n.args[0], in))
		return false
	})
	return results
}

func (m *Machine) function(n *node, in *scope) Value {
	if len(n.binders) != 1 {
		fail("a function of several arguments is not supported")
	}
	return m.Function(m.eval(n.binders[0].to, in), m.image(n, in))
}

func (m *Machine) record(n *node, in *scope) Value {
	fields := make([]Field, len(n.args))
	for i, pair := range n.args {
		fields[i] = Field{pair.args[0].text, m.eval(pair.args[1], in)}
	}
	return m.Record(fields...)
}

func (m *Machine) except(n *node, in *scope) Value {
	f := m.eval(n.args[0], in)
	for _, pair := range n.args[1:] {
		f = m.update(f, pair.args[0].args, pair.args[1], in)
	}
	return f
}

// update returns old with a new value at the end of a path, such as [r].view.
func (m *Machine) update(old Value, path []*node, to *node, in *scope) Value {
	if len(path) == 0 {
		return m.eval(to, in.bind(oldValue, old))
	}
	key := m.eval(path[0], in)
	return m.With(old, key, m.update(m.At(old, key), path[1:], to, in))
}
