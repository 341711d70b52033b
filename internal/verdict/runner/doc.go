// Package runner schedules checks and collects their verdicts.
//
// A [Job] is work for one CPU that yields one or more values of [Check]. A [Section] groups
// jobs that are reported together. [Run] runs the jobs concurrently, and [Shard] splits them
// between machines. The package prints nothing and knows nothing about the protocol.
//
// # Invariants
//
//   - Checks are reported in plan order, whichever job ends first.
//   - A check that did not pass has a one-line reason and a command that reproduces it.
//   - A job that an interruption stopped, or kept from starting, is undecided.
//   - A job that panics is one failed or undecided check, and the other jobs continue.
package runner
