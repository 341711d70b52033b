// Command viewstamp checks replicated systems, and runs one.
//
// It model checks, proves and explains TLA+ specifications, both the built-in ones of Viewstamped
// Replication and a user's own. It validates traces and logs against them, checks histories for
// linearizability, tests other implementations, and simulates the production code under faults. It
// also runs the message broker with its clients' and operators' commands, and serves the
// playground.
//
// This package holds only main and the tests that span commands. The commands, their flags and
// their output are in cmd/internal/cli.
//
// # Invariants
//
//   - Exit status: 0 passed; 1 a check failed; 2 wrong usage or bad input; 3 undecided
//     or skipped.
//   - With --json, stdout has one object and nothing else. Errors go to stderr, one
//     line each, and name the file, the line and what was expected.
//   - The table and the JSON come from the same list of checks.
//   - Progress is shown on a terminal only, and on stderr.
//   - No input makes it panic; a defect of its own ends it with one line and status 1. A checker
//     then has status 3, because 1 would accuse its input.
package main
