// Package core is the Go model of spec/Core.tla, with its states, actions and invariants. That
// specification describes the production implementation of Viewstamped Replication (impl/vsr) with
// all its features at once. docs/glossary.md defines the protocol's terms.
//
// A [Step] names an action and every choice that the action leaves open. [State.Apply] checks the
// action's guard and then changes the state in place, so a step has exactly one outcome. Two
// packages use this one. Package corecheck takes the steps from a recorded trace. Package
// internal/check/coresearch enumerates them, for a search and for the comparison with TLC.
//
// The package shares no code with impl/vsr. Most functions have the name of their definition in the
// specification, which explains the rules.
//
// # Invariants
//
//   - A step that is refused changes nothing.
//   - No step panics, whatever its numbers are, if its replica is below [ReplicasMax].
package core
