package eval

import (
	"fmt"
	"slices"
)

// State has a value for each variable, in the order of [Module.Variables].
type State []Value

// Machine evaluates one module with one set of constants. It is not safe for concurrent use.
//
// Call its methods within [Machine.Try], which returns the first error of the evaluation.
type Machine struct {
	*Module
	heap

	// Uncached turns off the cache of the definitions that read no variable.
	Uncached bool
	// cache has the results of those definitions.
	cache map[cachedCall]Value
	// given has the constants, and the definitions that the caller has replaced.
	given map[*symbol]func(args []Value) Value
	// now and next are the values of the variables without and with a prime.
	now, next State
	// openReads counts the reads of a variable that a search for states has assigned.
	openReads int
	// search is the present search for states, or zero.
	search search
	// at is the expression that is being evaluated.
	at *node
}

// cachedCall is a definition with its arguments.
type cachedCall struct {
	symbol *symbol
	args   [2]Value
}

// failure is the panic that ends an evaluation.
type failure string

func fail(format string, args ...any) { panic(failure(fmt.Sprintf(format, args...))) }

// NewMachine returns a machine whose constants have no values yet.
func (m *Module) NewMachine() *Machine {
	return &Machine{
		Module: m, heap: newHeap(), cache: map[cachedCall]Value{},
		given: map[*symbol]func([]Value) Value{}, at: &node{where: "the module"},
	}
}

// Try calls f, and returns the error that has ended an evaluation within it.
func (m *Machine) Try(f func()) (err error) {
	defer func() {
		switch p := recover().(type) {
		case nil:
		case failure:
			err = fmt.Errorf("%s: %s", m.at.where, p)
		default:
			panic(p)
		}
	}()
	f()
	return nil
}

func (m *Machine) lookup(name string) *symbol {
	if !m.Defines(name) {
		fail("nothing is called %s", name)
	}
	return m.symbols[name]
}

// Give sets a constant or a definition without parameters, as a cfg does.
func (m *Machine) Give(name string, v Value) { m.Replace(name, func([]Value) Value { return v }) }

// Replace puts a function in the place of a definition. If that definition reads no variable, the
// function's result must depend on its arguments alone.
func (m *Machine) Replace(name string, f func(args []Value) Value) {
	m.given[m.lookup(name)] = f
	clear(m.cache)
}

// Holds evaluates a predicate in a state. The state may be nil if the predicate reads no variable.
func (m *Machine) Holds(name string, s State) bool {
	m.now, m.next, m.search = s, nil, search{}
	return m.holds(m.open(name, nil))
}

// Conjuncts returns A and B for a definition of the form A /\ B.
func (m *Machine) Conjuncts(name string) (names []string) {
	body, _ := m.open(name, nil)
	for parts := []*node{body}; len(parts) > 0; parts = parts[1:] {
		switch n := parts[0]; n.op {
		case "$ConjList", `\land`:
			parts = append(parts, n.args...)
		case opSymbol:
			names = append(names, n.symbol.name)
		default:
			fail("%s is no conjunction of names", name)
		}
	}
	return names
}

// open returns the body of a top-level definition, with a scope that has its arguments.
func (m *Machine) open(name string, args []Value) (body *node, in *scope) {
	s := m.lookup(name)
	if s.body == nil || len(s.params) != len(args) {
		fail("%s is no definition with %d parameters", name, len(args))
	}
	for i, param := range s.params {
		in = in.bind(param, args[i])
	}
	return s.body, in
}

// scope is a list of the local names, innermost first. The empty scope is nil.
//
// A parameter or a LET is evaluated at its first use. Core depends on that: AnswerRead defines the
// head of a sequence before it tests that the sequence has one.
type scope struct {
	// symbol is the innermost name.
	symbol *symbol
	// value is its value, once that is known.
	value Value
	// body is the expression that it stands for, and origin is the scope of that expression.
	body   *node
	origin *scope
	// outer has the other names.
	outer *scope
	// isSubstitution marks a name that an INSTANCE replaces. Unlike the others, it stays in force
	// within the top-level definitions that are called.
	isSubstitution bool
}

func (in *scope) bind(s *symbol, v Value) *scope { return &scope{symbol: s, value: v, outer: in} }

func (in *scope) find(s *symbol) *scope {
	for in != nil && in.symbol != s {
		in = in.outer
	}
	return in
}

// substitutions returns the part of the scope that a top-level definition sees.
func (in *scope) substitutions() *scope {
	for in != nil && !in.isSubstitution {
		in = in.outer
	}
	return in
}

// within returns the scope of the body of a LET or an instance. A definition of a LET sees the
// earlier ones. The substitutions of an instance are simultaneous, so none sees another.
func (in *scope) within(n *node) *scope {
	inner := in
	for _, b := range n.binders {
		inner = &scope{symbol: b.symbol, body: b.to, origin: inner, outer: inner}
		if n.op == opInstance {
			inner.origin, inner.isSubstitution = in, true
		}
	}
	return inner
}

// expand returns the expression that a use of a symbol stands for, and the scope of that
// expression.
func expand(n *node, in *scope) (body *node, inner *scope) {
	s, inner := n.symbol, in.substitutions()
	body = s.body
	for local := in.find(s); local != nil; local = inner.find(s) {
		body, inner = local.body, local.origin
		if body == nil || body.op != opOperator {
			break
		}
		s, body = body.symbol, body.symbol.body
	}
	if body == nil {
		fail("%s has no value", s.name)
	}
	for i, param := range s.params {
		inner = &scope{symbol: param, body: n.args[i], origin: in, outer: inner}
	}
	return body, inner
}

func (m *Machine) eval(n *node, in *scope) Value {
	outer := m.at
	m.at = n
	v := n.evaluate(m, n, in)
	m.at = outer
	return v
}

func (m *Machine) holds(n *node, in *scope) bool {
	v := m.eval(n, in)
	m.require(kindBoolean, v)
	return v == True
}

func (m *Machine) evalAll(nodes []*node, in *scope) []Value {
	values := make([]Value, len(nodes))
	for i, n := range nodes {
		values[i] = m.eval(n, in)
	}
	return values
}

// use evaluates a use of a symbol.
func (m *Machine) use(n *node, in *scope) Value {
	s := n.symbol
	local := in.find(s)
	switch {
	case local != nil && len(n.args) == 0:
		return m.force(local)
	case local != nil:
	case s.variable >= 0:
		return m.read(m.now, s, m.search.level == stateLevel)
	case m.given[s] != nil:
		return m.given[s](m.evalAll(n.args, in))
	case !m.Uncached && in.substitutions() == nil && isCacheable(n):
		return m.cached(n, in)
	}
	return m.eval(expand(n, in))
}

// force returns the value of a local name. It keeps that value, unless it depends on a variable
// which another branch of the search may assign differently.
func (m *Machine) force(local *scope) Value {
	if local.value != 0 {
		return local.value
	}
	before := m.openReads
	v := m.eval(local.body, local.origin)
	if m.openReads == before {
		local.value = v
	}
	return v
}

func (m *Machine) read(from State, s *symbol, isOpen bool) Value {
	if from == nil || from[s.variable] == 0 {
		fail("%s is read before it has a value", s.name)
	}
	if isOpen {
		m.openReads++
	}
	return from[s.variable]
}

func isCacheable(call *node) bool {
	body := call.symbol.body
	return body != nil && body.level == constantLevel && len(call.args) <= len(cachedCall{}.args) &&
		!slices.ContainsFunc(call.args, func(arg *node) bool { return arg.op == opOperator })
}

// cached evaluates a call of a top-level definition that reads no variable.
func (m *Machine) cached(n *node, in *scope) Value {
	key, ok := m.keyOf(n, in)
	if !ok { // The definition may not need the argument that has no value.
		return m.eval(expand(n, in))
	}
	v, found := m.cache[key]
	if !found {
		var inner *scope
		for i, param := range n.symbol.params {
			inner = inner.bind(param, key.args[i])
		}
		v = m.eval(n.symbol.body, inner)
		// Calls recur within a few steps. A larger cache would mostly miss the processor's caches.
		const entriesMax = 1 << 16
		if len(m.cache) >= entriesMax {
			clear(m.cache)
		}
		m.cache[key] = v
	}
	return v
}

// keyOf evaluates the arguments of a call, and reports whether each has a value.
func (m *Machine) keyOf(n *node, in *scope) (key cachedCall, ok bool) {
	defer func() {
		if ok {
			return
		}
		p := recover()
		if _, isFailure := p.(failure); !isFailure {
			panic(p)
		}
	}()
	key.symbol = n.symbol
	for i, arg := range n.args {
		key.args[i] = m.eval(arg, in)
	}
	return key, true
}
