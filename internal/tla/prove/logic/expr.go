package logic

import (
	"encoding/binary"
	"slices"
	"strconv"
)

// This file has the term, and the operations on its variables: binding, substitution and renaming.
//
// Equal terms are one pointer (intern.go), so a == b in Go shows that two terms have the same
// value. Different pointers show nothing: x + y and y + x are two terms. The simplifications rely
// only on the first direction, except for literals, which are equal only if they are the same term.
//
// A bound variable is named by its position, and not by the user's text. \E a \in S : a > 0 and \E
// b \in S : b > 0 are therefore one term.

// The operators. Those that SMT-LIB has too carry its name.
const (
	opVariable  = "variable"
	opLiteral   = "literal"
	opSymbol    = "symbol"    // An unknown function, applied to its arguments.
	opUndefined = "undefined" // One fixed, unknown value of each sort.
	opLambda    = "lambda"    // Variables, then the body.
	opNamed     = "named"     // A lambda that stays folded, then its arguments.

	opNot    = "not"
	opAnd    = "and"
	opOr     = "or"
	opIte    = "ite"
	opEqual  = "="
	opAtMost = "<="
	opPlus   = "+"
	opMinus  = "-"
	opTimes  = "*"
	opDiv    = "div"
	opMod    = "mod"
	opExists = "exists" // A set and a lambda, as for the next two.
	opChoose = "choose"
	opBest   = "best"

	opRecord   = "record"
	opField    = "field"
	opSeq      = "seq" // A length and a lambda.
	opSelect   = "select"
	opLen      = "len"
	opAt       = "at"
	opFunction = "function" // A domain and a lambda.
	opDomain   = "domain"
	opApply    = "apply"

	opListed    = "listed"
	opInterval  = "interval"
	opAll       = "all" // Int or STRING.
	opUnion     = "union"
	opFilter    = "filter"
	opFlatMap   = "flatmap" // The union of a lambda's values on a set.
	opPowerset  = "powerset"
	opSeqs      = "seqs"
	opRecords   = "records"
	opFunctions = "functions"
	opMember    = "member"
	opCard      = "card"
)

// Expr is an immutable expression. Terms that differ only in the names of their bound variables
// are one pointer.
type Expr struct {
	// op is one of the operators above.
	op string
	// name is that of a variable, symbol, definition or field, or the text of a string.
	name string
	// number is the value of a literal number. It is 1 for TRUE.
	number int64
	// args are the operands.
	args []*Expr
	// sort is the type of the value. That of a lambda is the type of its body.
	sort *Sort

	// id is unique among all terms, and rises with the time of their creation.
	id uint64
	// free has the free variables, in the order of their first occurrence.
	free []*Expr
	// height is the number of variables on the deepest path of nested lambdas.
	height int
	// home is the table that has the term.
	home *table
	// next is another term of that table with the same hash.
	next *Expr
}

// Key returns a map key for a list of terms.
func Key(list []*Expr) string {
	ids := make([]byte, 0, 4*len(list))
	for _, t := range list {
		ids = binary.AppendUvarint(ids, t.id)
	}
	return string(ids)
}

// node returns the term of an operator, and does not simplify it.
func node(op string, sort *Sort, args ...*Expr) *Expr {
	return intern(Expr{op: op, sort: sort, args: args})
}

// with returns the term with other arguments, and does not simplify it.
func (t *Expr) with(args []*Expr) *Expr {
	return intern(Expr{op: t.op, name: t.name, number: t.number, sort: t.sort, args: args})
}

// Sort returns the type of the term.
func (t *Expr) Sort() *Sort { return t.sort }

func (t *Expr) body() *Expr { return t.args[len(t.args)-1] }

func (t *Expr) variables() []*Expr { return t.args[:len(t.args)-1] }

func (t *Expr) mentions(v *Expr) bool { return slices.Contains(t.free, v) }

// The truth values.
var (
	True  = intern(Expr{op: opLiteral, sort: boolSort, number: 1})
	False = intern(Expr{op: opLiteral, sort: boolSort})
)

// Bool returns [True] or [False].
func Bool(b bool) *Expr {
	if b {
		return True
	}
	return False
}

// Int returns a literal number.
func Int(n int64) *Expr { return intern(Expr{op: opLiteral, sort: intSort, number: n}) }

// Text returns a literal string.
func Text(s string) *Expr { return intern(Expr{op: opLiteral, sort: textSort, name: s}) }

// Undefined returns a value of which nothing is known. It converts to every sort.
func Undefined() *Expr { return undefined(never) }

func undefined(sort *Sort) *Expr { return node(opUndefined, sort) }

// Symbol returns an unknown function of the arguments.
func Symbol(name string, sort *Sort, args ...*Expr) *Expr {
	return intern(Expr{op: opSymbol, name: name, sort: sort, args: args})
}

// Variable returns a variable that no other term has.
func Variable(sort *Sort) *Expr {
	v := &Expr{op: opVariable, sort: sort, id: serial.Add(1)}
	v.free, v.home = []*Expr{v}, &table{age: v.id}
	return v
}

// Lambda binds variables in a body. It names them by their height, which no lambda in the body
// reaches, so no renaming captures a variable. Only [Call] may take the body out again.
func Lambda(variables []*Expr, body *Expr) *Expr {
	renamed := map[*Expr]*Expr{}
	args := make([]*Expr, len(variables), len(variables)+1)
	for i, v := range variables {
		args[i] = intern(Expr{op: opVariable, sort: v.sort, name: strconv.Itoa(body.height + i)})
		renamed[v] = args[i]
	}
	var rename func(t *Expr) *Expr
	rename = func(t *Expr) *Expr {
		if !slices.ContainsFunc(variables, t.mentions) {
			return t
		}
		if renamed[t] == nil {
			renamed[t] = t.with(mapped(t.args, rename))
		}
		return renamed[t]
	}
	return node(opLambda, body.sort, append(args, rename(body))...)
}

// Bind returns the lambda of one variable whose body f builds.
func Bind(sort *Sort, f func(x *Expr) *Expr) *Expr {
	x := Variable(sort)
	return Lambda([]*Expr{x}, f(x))
}

// Call substitutes arguments for the variables of a lambda, and simplifies the result.
func Call(lambda *Expr, args ...*Expr) *Expr {
	values := map[*Expr]*Expr{}
	for i, v := range lambda.variables() {
		values[v] = As(args[i], v.sort)
	}
	return substitute(lambda.body(), values)
}

// Named returns the call of a closed lambda. A [Script] treats it as an unknown function, unless
// it is asked to unfold that name.
func Named(name string, lambda *Expr, args ...*Expr) *Expr {
	if lambda.body().op == opLiteral {
		return lambda.body()
	}
	RequireFinite(lambda)
	all := append([]*Expr{lambda}, args...)
	return intern(Expr{op: opNamed, name: name, sort: lambda.sort, args: all})
}

// IsClosed reports whether the term has no free variable.
func (t *Expr) IsClosed() bool { return len(t.free) == 0 }

// walk visits each part of the terms once.
func walk(list []*Expr, seen map[*Expr]bool, visit func(*Expr)) {
	for _, t := range list {
		if !seen[t] {
			seen[t] = true
			visit(t)
			walk(t.args, seen, visit)
		}
	}
}

// Symbols returns the names of the symbols in the terms.
func Symbols(list ...*Expr) map[string]bool {
	names := map[string]bool{}
	walk(list, map[*Expr]bool{}, func(t *Expr) {
		if t.op == opSymbol {
			names[t.name] = true
		}
	})
	return names
}

// Counts reports whether a term depends on the size of an unknown set or sequence.
func Counts(t *Expr) (counts bool) {
	walk([]*Expr{t}, map[*Expr]bool{}, func(t *Expr) {
		counts = counts || t.op == opCard || t.op == opLen
	})
	return counts
}

// Extremes returns the lowest and the highest of 0 and the literal numbers in a term.
func Extremes(t *Expr) (low, high int64) {
	walk([]*Expr{t}, map[*Expr]bool{}, func(t *Expr) {
		if t.op == opLiteral && t.sort == intSort {
			low, high = min(low, t.number), max(high, t.number)
		}
	})
	return low, high
}

// substitute puts values in the places of free variables, and simplifies. Each lambda on the way
// gets new variables, so that it cannot capture a variable of those values.
func substitute(t *Expr, values map[*Expr]*Expr) *Expr {
	done := map[*Expr]*Expr{}
	var visit func(t *Expr) *Expr
	visit = func(t *Expr) *Expr {
		switch {
		case !slices.ContainsFunc(t.free, func(v *Expr) bool { return values[v] != nil }):
			return t
		case t.op == opVariable:
			return values[t]
		case done[t] != nil:
		case t.op == opLambda:
			inner, fresh := map[*Expr]*Expr{}, freshVariables(t)
			for _, v := range t.free {
				inner[v] = values[v]
			}
			for i, v := range t.variables() {
				inner[v] = fresh[i]
			}
			done[t] = Lambda(fresh, substitute(t.body(), inner))
		default:
			done[t] = rebuild(t, mapped(t.args, visit))
		}
		return done[t]
	}
	return visit(t)
}

// replace puts a term in the place of each occurrence of another outside lambdas, and simplifies.
// The result has the value of t wherever the two terms are equal.
func replace(t, old, replacement *Expr) *Expr {
	done := map[*Expr]*Expr{old: replacement}
	var visit func(t *Expr) *Expr
	visit = func(t *Expr) *Expr {
		if done[t] == nil {
			done[t] = t
			if t.op != opLambda {
				if args := mapped(t.args, visit); !slices.Equal(args, t.args) {
					done[t] = rebuild(t, args)
				}
			}
		}
		return done[t]
	}
	return visit(t)
}

// freshVariables returns a new variable for each one that a lambda binds.
func freshVariables(lambda *Expr) []*Expr {
	return mapped(lambda.variables(), func(v *Expr) *Expr { return Variable(v.sort) })
}

// rebuild applies the operator of t to other arguments of the same sorts, and simplifies.
func rebuild(t *Expr, args []*Expr) *Expr {
	switch t.op {
	case opNot:
		return Not(args[0])
	case opAnd:
		return And(args...)
	case opOr:
		return Or(args...)
	case opIte:
		return Ite(args[0], args[1], args[2])
	case opEqual:
		return Equal(args[0], args[1])
	case opAtMost, opPlus, opMinus, opTimes, opDiv, opMod:
		return arithmetic(t.op, args[0], args[1])
	case opExists:
		return exists(args[0], args[1])
	case opBest:
		return Best(args[0], args[1])
	case opField:
		return Field(args[0], t.name)
	case opLen:
		return Len(args[0])
	case opAt:
		return at(args[0], args[1])
	case opDomain:
		return Domain(args[0])
	case opApply:
		return apply(args[0], args[1])
	case opFilter:
		return filter(args[0], args[1])
	case opMember:
		return Member(args[0], args[1])
	case opCard:
		return Card(args[0])
	}
	return t.with(args)
}

// mapped is lists.Map with one allocation.
func mapped[T, U any](list []T, f func(T) U) []U {
	results := make([]U, len(list))
	for i, t := range list {
		results[i] = f(t)
	}
	return results
}
