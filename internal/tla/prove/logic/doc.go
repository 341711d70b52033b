// Package logic is the typed logic between TLA+ and the solver.
//
// An [Expr] denotes a number, a truth value, a string, a record, a sequence, a set or a function.
// The constructors simplify as they build, so that most sets and functions disappear: x \in A \cup
// B becomes a disjunction. A simplification keeps the value of every term that is well defined.
// The caller must prove that its terms are.
//
// [Script] writes terms as first-order formulas for a proof. Each fact that it adds is true of real
// sequences and finite sets, so the answer "unsat" carries over. [Finite] expands terms over small
// values instead. It finds counterexamples, and evaluates terms in a given state.
//
// expr.go, intern.go and sort.go define terms and their types. formula.go, set.go and function.go
// have the constructors. lower.go, counting.go, trigger.go and script.go write a proof's input, and
// venn.go decides claims about the sizes of sets. finite.go, explicit.go, search.go and
// specialize.go work on small values.
//
// A constructor panics with an [Error] if its operands have the wrong sorts. [Catch] recovers it.
package logic
