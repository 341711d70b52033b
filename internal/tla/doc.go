// Package tla reads, runs, proves and explains any TLA+ specification. It imports no production
// code.
//
// # Packages
//
//   - tlc: downloads and runs TLC, and parses its output.
//   - tlaval, term: values as TLC prints them, and as explanations use them.
//   - sany, tlccfg, specdir: a module's syntax tree, edits of a cfg, and a user's folder.
//   - libraries: fetches the common libraries of modules, and knows which operators need Java.
//   - eval: evaluates a module's text.
//   - guards: finds the guards and premises of a specification, and edits them.
//   - prove: translates TLA+, makes obligations, runs Z3, and infers invariants.
//   - ownspec: validates a user's logs, tests a program with behaviours, and explains
//     counterexamples.
//   - savedrun: reads a counterexample that TLC has saved.
//   - tlcrun: the variables of a run with an ALIAS, and whose fault an error of TLC is.
//   - tlccover: the actions that TLC has never taken.
//   - pluscal, tlcdefects: a missing or stale PlusCal translation, and the known defects of TLC.
//   - tlatest: test support for what needs TLC.
package tla
