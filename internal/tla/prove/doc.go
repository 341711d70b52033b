// Package prove checks proofs about TLA+ specifications, for all values of their constants.
//
// A proof module extends a specification and states an inductive invariant. [Parse] reads both
// through SANY, so there is no second copy of the protocol. [Prove] splits Next into steps,
// translates each into the terms of package logic, and has Z3 prove that the step keeps each
// conjunct of the invariant (attempts.go). If Z3 does not, Prove searches for a small
// counterexample.
//
// Each file begins with its job, an example, and the reason why its rules are sound. To follow a
// proof from the text to the solver, read system.go, translate.go, operators.go, steps.go and
// obligations.go, and then lower.go in package logic.
//
// The module may also state liveness theorems, each with a rank. theorem.go reads them, and
// liveness.go has the proof rule with the argument for it. vacuity.go shows that some behaviour
// gives each theorem something to promise.
//
// A pass must answer the whole question. specification.go shows that the proof is about the user's
// Spec, and supplied.go accounts for each definition and THEOREM that the proof does not read.
//
// A proof trusts these files: module.go, syntax.go, translate.go, operators.go, steps.go,
// system.go, obligations.go, attempts.go, theorem.go, liveness.go, enabled.go, always.go, sizes.go
// and specification.go, and package logic without its triggers and its search.
// docs/specs/proof-modules.md describes the subset of TLA+ that they accept.
//
// [Infer] finds an invariant for a module that lacks one. infer.go lists its files.
//
// # Searches
//
// A search expands a formula over small values and gives it to Z3 as a SAT problem. It tries ever
// larger sets and sequences, up to [Options.Size] or until the formulas are too large. A quantifier
// over Int or Seq(S) sees small values only, so Z3 must confirm a counterexample that rests on one.
// The search for a counterexample examines the first four open obligations. If the first constant
// is a number, it also tries the values 5 to 8 for that.
//
// An axiom is tested only if counting does not prove it (sizes.go).
// The test covers sets of up to three elements if it can, and goes on while it is
// cheap. It counts only at a size that Scope allows. A second test takes sets of two elements and
// numbers of any magnitude. An axiom whose numbers point to a larger size than was tested, such as
// Len(log) < 50, leaves the proof undecided.
//
// # Confirmation
//
// [Check] has TLC confirm each proof on small instances (confirm.go). instances.go chooses their
// constants, harness.go writes the modules that TLC runs, and comparison.go compares the
// translation's steps with TLC's. The translation runs much slower than TLC, so in a large protocol
// only a sample of the states is compared. A state is left out if the steps differ and a CHOOSE in
// them has several witnesses. With history variables, each step of Next must be a call of an
// action. confirm_theorems.go has TLC search the same instances for a behaviour that violates a
// theorem.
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
//   - The liveness rule proves too much. It must fail for each random system in which the model
//     checker finds a fair cycle, and for each liveness mutant in scope.
package prove
