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
//
// # Tests of the trusted code
//
// Each risk has a test:
//
//   - The translation omits or adds a step. Its state graphs must equal TLC's, in states and
//     labelled edges.
//   - An operator is translated wrongly. Random expressions must have TLC's values, and Z3 must
//     prove no other value.
//   - A name, an instance or a record is translated wrongly. Random modules must take TLC's steps,
//     and Z3 must prove nothing that TLC refutes.
//   - The hypotheses contradict each other. The axioms and the invariant must hold in a reachable
//     state that enables each action in scope.
//   - A fact about sets is false. TLC checks each on all small sets.
//   - The invariant is blind to defects. It must fail on the counterexample of each safety mutant
//     in scope.
package prove
