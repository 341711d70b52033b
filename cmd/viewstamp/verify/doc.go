// Package verify serves the project itself. It defines the checks of "viewstamp verify" and the
// jobs that run them.
//
// [Plan] lists the sections at one of three sizes: [Quick], [Default] or [Full]. [Run] runs
// them and returns one [Check] for each result. The other commands use single jobs, such as
// [Swarm] or [Models.Go]. docs/reference/checks.md explains what each section shows.
//
// To add a check, write a function that returns a [Job] and add it to a section in plan.go.
// Cfgs need no entry: the plan selects them from the manifest in package spec.
//
// # Invariants
//
//   - The package prints nothing and never ends the process.
//   - A check that could not run is skipped or undecided, never passed.
//   - A check that had no traces, seeds or histories to examine fails.
//   - Every layer has a negative control: an input or a defect that it must reject.
package verify
