// Package spec serves the project itself. It embeds the TLA+ modules, their configurations (cfgs),
// the manifest of expected results and the golden graph digests. The binary therefore checks the
// same protocol from any directory. Package model/check runs the checks that these files describe.
//
// Use [Modules] and [SHA256] for the modules, [ParseConfig] for a cfg, [Read] and [Lookup] for the
// manifest, and [ReadGolden] for a golden file. [Mutants] and [Invariants] return what a module
// declares. The package evaluates no TLA+: it reads only the EXTENDS line, the members of BugNames
// and the comments above definitions. It imports no other public package of this project.
//
// # Invariants
//
//   - Every cfg file has one entry in the manifest, and every entry has a cfg file.
//   - Constants, invariants and properties come only from the cfg file, never from the manifest.
//   - A clean cfg enables no mutant, and its entry gives the distinct states and the depth. A
//     mutant's cfg enables exactly that mutant, and its entry gives the properties that may fail
//     and the length of the shortest counterexample.
//   - A golden file belongs to one [MeaningSHA256] of the modules. A change outside comments makes
//     it stale, never silently wrong.
//   - A mistake in a file gives one error with the file, the line and what was expected. No file
//     content causes a panic.
//
// # The hash of a module
//
// [SHA256] hashes one line for the module and for each module of this folder that it extends, in
// name order:
//
//	<sha256 of the file, 64 hex digits> <space> <space> <file name> <newline>
//
// In this folder the following command prints the same hash:
//
//	sha256sum CommitWalk.tla Normal.tla ... ViewChange.tla | sha256sum
//
// # Fields of the manifest
//
// manifest.json lists one file for each module. An unknown field, an unlisted cfg or a CONSTRAINT
// in a cfg is an error.
//
//   - expect: ["clean"], or the properties of which one must be violated.
//   - distinct, depth: for a clean cfg: its states, and the states on its longest shortest path.
//   - counterexample: for a mutant: the states of the shortest counterexample.
//   - mutant, seed: the enabled mutant, and the public issue that it reproduces.
//   - tier, tier_tlc: when the Go model and TLC run it: ci, nightly, or for TLC never.
//   - golden: the cfg has a golden file.
//   - unbroken: beside the cfgs: the reason for each invariant that no mutant violates.
package spec
