// Package corecheck validates a trace of version 3 or 4 against spec/Core.tla.
//
// Such a trace records every choice, so there is no search. Each event is translated into one step
// of model/core (steps.go), and is accepted only if all of these hold:
//
//   - The guard of the step holds.
//   - The replica's state in the specification equals the state in the event, and so does the vote
//     or the merged log that the event reports (compare.go).
//   - The invariants of the specification hold after the step.
//
// There is no verdict "undecided". A replica may lose stored data only if the trace records a fault
// that can cause that loss (faults.go).
//
// checker.go follows one event through these checks, and says why an accepted trace is a behaviour
// of Core. spec/CoreProof.tla proves the same text safe.
//
// # What the validator misses
//
// Suppose that a defect makes a replica ask the wrong peer for a repair. Each of its steps is still
// allowed, so the validator accepts the run. It does not see a defect that changes only one of
// these:
//
//   - Timing, or the number of messages, such as the choice of a peer or the size of a batch.
//   - A limit, such as the length of the request queue. Core has none of those.
//   - A value that Core leaves out: a timestamp, the fields of a refusal, or the report of ops that
//     a quorum has lost.
//   - A step that the run never takes. An acknowledgement without the body is forbidden, but a run
//     shows that defect only if a replica is asked for one while it lacks the body. Package
//     coredrive asks for such steps.
//   - In a trace file, the feature level or the policy by which a replica acts. Only a simulator
//     knows which ones it should have (setting.go).
package corecheck
