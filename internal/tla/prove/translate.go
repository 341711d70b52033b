package prove

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/viewstamp/viewstamp/internal/tla/prove/logic"
)

// This file and operators.go translate a TLA+ expression into a term of package logic. This one
// handles names: parameters, LET, INSTANCE, constants and variables.
//
// Each expression becomes a [value], which is two terms. One is its result, and the other says when
// it has a result. For example:
//
//	Last(s) == s[Len(s)]
//
//	Last(log) = 3    result:   log[Len(log)] = 3
//	                 defined:  1 <= Len(log)
//
// TLA+ does not say what <<>>[0] is, while the solver gives every term some value. A proof about
// results alone could exploit that value. So the prover also proves each term "defined" wherever
// the expression is evaluated (obligations.go).
//
// An argument is passed as text, with the names of the place where it was written. That is the rule
// of TLA+, and it matters for primes: with Changed(v) == v' # v, Changed(x) must mean x' # x.
// Passing the value of x would make it FALSE.
//
// A variable stands for its term in the current state, and x' for the term that the step has
// assigned to x. After x' = x + 1, the formula (x > 0)' is therefore x + 1 > 0, and the solver sees
// no next state at all.

// smt is an expression of the logic.
type smt = *logic.Expr

// InputError says that a module is outside the subset of TLA+ that can be proved, or that its
// proof is malformed.
type InputError struct{ Where, Message string }

func (e *InputError) Error() string { return e.Where + ": " + e.Message }

// refuse ends the translation with an [InputError] at the line of x. The prover refuses whatever it
// cannot translate exactly, and never guesses.
func (x *expr) refuse(format string, args ...any) {
	panic(&InputError{x.where, fmt.Sprintf(format, args...)})
}

// locate must be deferred. It gives an error of the logic the line of x.
func (x *expr) locate() {
	switch cause := recover().(type) {
	case nil:
	case logic.Error:
		x.refuse("%s", cause)
	default:
		panic(cause)
	}
}

// catch must be deferred. It stores an [InputError] in err.
func catch(err *error) {
	switch cause := recover().(type) {
	case nil:
	case *InputError:
		*err = cause
	default:
		panic(cause)
	}
}

// value is a translated expression. The field expr is its value only if the formula defined holds.
// Otherwise the expression reads outside a function's domain, or chooses from nothing.
type value struct{ expr, defined smt }

// total returns the value of an expression that always has one.
func total(t smt) value { return value{t, logic.True} }

// names is a list of what the symbols in a scope stand for. A name is bound to a term, or to an
// expression with the names of the place where it was written.
type names struct {
	// id is SANY's number for the symbol.
	id string
	// bound is the term that a bound variable stands for. It is nil if expr is set.
	bound smt
	// expr is the text that an argument or a definition stands for.
	expr *expr
	// def is set if expr is the body of an operator.
	def *definition
	// primed reports that bound was translated with the next values of the variables.
	primed bool
	// within gives the symbols of expr their meaning.
	within lexical
	// next has the names that were bound earlier.
	next *names
}

// lexical is the part of a scope that the text fixes.
type lexical struct {
	// local has the parameters, bound variables and LET definitions.
	local *names
	// instance has the substitutions of the innermost INSTANCE.
	instance *names
}

// state gives values to variables. It is never changed, so its address identifies it.
type state struct{ values map[string]smt }

// scope is all that the translation of an expression depends on, besides the constants and the
// current state.
type scope struct {
	lexical
	// next has the variables that the step has assigned so far.
	next *state
	// primed is set below a prime, where a variable stands for its next value.
	primed bool
}

// find returns the innermost binding of a symbol, or nil.
func (n *names) find(id string) *names {
	for n != nil && n.id != id {
		n = n.next
	}
	return n
}

// bind returns the scope in which a symbol stands for a term.
func (s scope) bind(id string, t smt) scope {
	s.local = &names{id: id, bound: t, primed: s.primed, next: s.local}
	return s
}

// bindMember binds the variable of a quantifier to a member of its set, or the variables of a tuple
// to the parts of that member.
func (s scope) bindMember(b binding, member smt) scope {
	if b.parts == nil {
		return s.bind(b.id, member)
	}
	if logic.Len(member) != logic.Int(int64(len(b.parts))) {
		b.to.refuse("the members of this set are not all tuples like %s", b.name)
	}
	for i, part := range b.parts {
		s = s.bindMember(part, logic.Apply(member, logic.Int(int64(i+1))))
	}
	return s
}

// memoKey identifies a translation whose result can be used again.
type memoKey struct {
	// x is the expression.
	x *expr
	// s is its scope.
	s scope
}

// translator turns expressions into terms. It knows the operators of TLA+ and of the standard
// modules, and no definition of a specification.
type translator struct {
	// module has the definitions.
	module *Module
	// constants has the term of each constant, and of each definition to which Scope gives a value.
	constants map[string]smt
	// now has the term of each variable in the current state.
	now *state
	// shapes has the set of the possible values of each variable. It is nil until all have one.
	shapes map[string]smt
	// named has the definitions that Named lists.
	named []string
	// memo has the translations of names and calls, which a large invariant repeats many times.
	memo map[memoKey]value
	// calls has the recursive definitions whose bodies are being translated.
	calls []*definition
	// unbounded is set once a quantifier or CHOOSE over an infinite set has been translated.
	unbounded bool
	// hazards is nil, except in a translation that explains a counterexample (undefined.go).
	hazards *hazards
}

// translate returns the value of an expression. It panics with an [InputError] if the expression is
// outside the subset.
func (t *translator) translate(x *expr, s scope) value {
	if known, ok := t.memo[memoKey{x, s}]; ok {
		return known
	}
	defer x.locate()
	v := t.translateNew(x, s)
	if len(x.args) == 0 || x.kind == kindDefined {
		t.memo[memoKey{x, s}] = v
	}
	return v
}

func (t *translator) translateNew(x *expr, s scope) value {
	switch x.kind {
	case kindNumber:
		n, err := strconv.ParseInt(x.name, 10, 64)
		if err != nil {
			x.refuse("the number %s is too large", x.name)
		}
		return total(logic.Int(n))
	case kindString:
		return total(logic.Text(x.name))
	case kindBuiltIn:
		return t.builtIn(x, s)
	case kindOperator:
		x.refuse("the operator %s cannot be an argument here", x.name)
	}
	if t.isFolded(x, s) {
		return t.fold(x, s)
	}
	if body, inner := t.unfold(x, s); body != nil {
		return t.call(x, t.callee(x, s), body, inner)
	}
	if name := s.local.find(x.id); name != nil {
		if x.id == "@" && name.primed != s.primed {
			x.refuse("@ cannot be primed; write the expression that it stands for")
		}
		return total(name.bound)
	}
	return total(t.declared(x, s))
}

// isTopLevel reports whether x calls a definition of a module, and not one of a LET.
func (t *translator) isTopLevel(x *expr, s scope) bool {
	return x.kind == kindDefined && s.local.find(x.id) == nil
}

// isFolded reports whether x calls a definition that Named lists, and that [translator.fold] can
// translate. A fold passes the values of its arguments, and a value cannot be primed. So
// Changed(v) == v' # v is translated like any other definition.
func (t *translator) isFolded(x *expr, s scope) bool {
	if !t.isTopLevel(x, s) || !slices.Contains(t.named, x.name) || t.isOverridden(x) {
		return false
	}
	return len(x.args) == 0 || !x.def.body.reaches(func(y *expr) bool { return y.is("'") })
}

// isOverridden reports whether x uses a definition to which Scope has given a value.
func (t *translator) isOverridden(x *expr) bool {
	return t.constants[x.name] != nil && t.module.owns(x)
}

// callee returns the definition that x calls, also through an operator parameter, or nil.
func (t *translator) callee(x *expr, s scope) *definition {
	if target := t.target(x, s); target != nil {
		return target.def
	}
	return nil
}

// call translates the body that x stands for. A recursive call has no value, so a proof must show
// that evaluation never reaches it.
func (t *translator) call(x *expr, d *definition, body *expr, inner scope) value {
	if d == nil || !d.recursive {
		return t.translate(body, inner)
	}
	if slices.Contains(t.calls, d) {
		return value{logic.Undefined(), t.needs(x, logic.False)}
	}
	t.calls = append(t.calls, d)
	defer func() { t.calls = t.calls[:len(t.calls)-1] }()
	return t.translate(body, inner)
}

// unfold returns the expression that x stands for, and its scope. It returns nil for a built-in
// operator, a literal, a bound variable, a constant and a variable.
func (t *translator) unfold(x *expr, s scope) (*expr, scope) {
	inner := s
	switch x.kind {
	case kindLet:
		for _, d := range x.locals {
			inner.local = &names{id: d.id, expr: d.body, def: d, next: inner.local}
		}
		for n := inner.local; n != s.local; n = n.next { // RECURSIVE lets one use a later one.
			n.within = inner.lexical
		}
		return x.args[0], inner
	case kindInstance:
		for _, b := range x.bindings {
			inner.instance = t.closure(b.id, b.to, s, inner.instance)
		}
		return x.args[0], inner
	}
	target := t.target(x, s)
	if target == nil || target.expr == nil {
		return nil, s
	}
	inner.lexical = target.within
	for i, arg := range x.args {
		inner.local = t.closure(target.def.params[i], arg, s, inner.local)
	}
	return target.expr, inner
}

// target returns what the symbol of x is bound to, or nil.
func (t *translator) target(x *expr, s scope) *names {
	switch {
	case x.kind == kindDeclared:
		return s.instance.find(x.id)
	case !t.isTopLevel(x, s):
		return s.local.find(x.id)
	case t.isOverridden(x):
		return nil
	}
	return &names{expr: x.def.body, def: x.def, within: lexical{instance: s.instance}}
}

// closure binds id to an argument, which is translated where it is used.
func (t *translator) closure(id string, arg *expr, s scope, next *names) *names {
	if arg.kind != kindOperator {
		return &names{id: id, expr: arg, within: s.lexical, next: next}
	}
	target := t.target(arg.args[0], s)
	if target == nil {
		arg.refuse("%s cannot be an argument; wrap it in a LAMBDA", arg.name)
	}
	bound := *target
	if arg.name == "LAMBDA" {
		bound.within = s.lexical
	}
	bound.id, bound.next = id, next
	return &bound
}

// declared returns the term of a constant or a variable.
func (t *translator) declared(x *expr, s scope) smt {
	if !t.module.owns(x) {
		x.refuse("the prover cannot tell what %s stands for here; move the INSTANCE or definition "+
			"that uses it out of its LET", x.name)
	}
	if c := t.constants[x.name]; c != nil {
		return c
	}
	switch {
	case t.now == nil || t.now.values[x.name] == nil:
		x.refuse("%s has no value here; Scope needs a conjunct `C = value` or `C \\in set` for "+
			"each constant, before its first use", x.name)
	case !s.primed:
		return t.now.values[x.name]
	case s.next == nil || s.next.values[x.name] == nil:
		x.refuse("the next value of %s is read where nothing has assigned it", x.name)
	}
	return s.next.values[x.name]
}

// fold translates the call of a definition that Named lists.
//
// With Named == {"IsQuorum"}, the solver sees IsQuorum(S) as an unknown predicate of S, unless a
// Uses list asks for its body. That is sound, because what holds for every predicate holds for this
// one. Each translated body gets a symbol of its own, so a definition that reads a variable is
// another predicate after a step that changes that variable. The condition for having a value is
// never hidden.
func (t *translator) fold(x *expr, s scope) value {
	inner := s
	inner.local = nil
	var variables, args, defined []smt
	for i, id := range x.def.params {
		arg := t.translate(x.args[i], s)
		v := logic.Variable(arg.expr.Sort())
		variables, args = append(variables, v), append(args, arg.expr)
		defined = append(defined, arg.defined)
		inner = inner.bind(id, v)
	}
	body := t.call(x, x.def, x.def.body, inner)
	lambda := logic.Lambda(variables, body.expr)
	if !lambda.IsClosed() {
		x.refuse("%s cannot be Named, because it depends on a parameter of an INSTANCE", x.name)
	}
	defined = append(defined, logic.Call(logic.Lambda(variables, body.defined), args...))
	return value{logic.Named(x.name, lambda, args...), logic.And(defined...)}
}
