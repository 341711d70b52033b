// Package logic is the typed logic between TLA+ and the solver.
//
// A [Expr] denotes a number, a truth value, a string, a record, a sequence, a set or a function.
// The constructors simplify as they build, so that most sets and functions disappear: x \in A \cup
// B becomes a disjunction. A simplification keeps the value of every term that is well defined.
// The caller must prove that its terms are.
//
// [Script] writes terms as first-order formulas for a proof. Each fact that it adds is true of real
// sequences and finite sets, so the answer "unsat" carries over. [Finite] expands terms over small
// values instead. It finds counterexamples, and evaluates terms in a given state.
//
// A constructor panics with an [Error] if its operands have the wrong sorts. [Catch] recovers it.
package logic
