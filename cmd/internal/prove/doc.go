// Package prove checks safety proofs of TLA+ specifications, for all values of their constants.
//
// A proof module extends a specification and states an inductive invariant. [Parse] reads both
// through SANY, so there is no second copy of the protocol. [Prove] splits Next into steps,
// translates each into the terms of package logic, and has Z3 prove that the step keeps each
// conjunct of the invariant. If Z3 does not, Prove searches for a small counterexample.
//
// A proof trusts these files: module.go, syntax.go, translate.go, operators.go, steps.go, system.go
// and obligations.go, and package logic without its triggers and its search. [Check] therefore has
// TLC confirm each proof on small instances (confirm.go): instances.go chooses their constants,
// harness.go writes the modules that TLC runs, and comparison.go compares the translation's steps
// with TLC's.
//
// docs/reference/proof-modules.md describes the subset of TLA+ that they accept.
package prove
