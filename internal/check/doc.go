// Package check model checks the cfgs of spec/manifest.json and compares the results
// with the manifest.
//
// [Go] explores the Go model of a cfg, and [TLC] runs TLC on the module. For a clean cfg both must
// find the expected number of distinct states and depth. For a mutant's cfg both must find the
// expected violation and counterexample length. [Graphs] compares the two labelled state graphs.
// [Golden] compares the Go model's graph with a stored digest on which TLC and the Go model agreed
// ([WriteGolden]).
//
// Three functions test the checks themselves. [Adequacy] tests that the golden cfgs would detect
// each mutant. [Claims] tests that each invariant is violated by the mutants that its comment
// names. [Coverage] tests that a set of runs took every action and satisfied every reachability
// property.
//
// For a user's spec, [TLC] also judges goals, which are states or steps that should be reachable.
//
// The package builds a Go model from a cfg's constants and words the verdicts. The models are in
// internal/models and model, the search is in model/explore, and TLC is run by internal/tla/tlc.
// The manifest is never rewritten: differing figures are printed, and a person decides which is
// right.
//
// # Invariants
//
//   - A check that could not run never counts as passed.
//   - An Outcome that is not Passed has a one-line Reason.
//   - A violated property is a verdict: Failed or, for a mutant, Passed. An error means that there
//     is no verdict, and names what could not be done.
//   - A run that the context or a limit ended is Undecided, unless it had found a violation.
//   - A golden file is written only if the graphs of TLC and the Go model are equal. At the smaller
//     cfgs TLC also shows that the wrapper module has exactly the steps of the module's Next.
//
// # Packages
//
//   - coresearch: the searches of Core and CoreReplay, with their mutants and goals.
package check
