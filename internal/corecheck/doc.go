// Package corecheck validates a trace of version 3 against spec/Core.tla.
//
// Such a trace records every choice, so there is no search. Each event is translated into one step
// of internal/coremodel (steps.go), and is accepted only if all of these hold:
//
//   - The guard of the step holds.
//   - The replica's state in the specification equals the state in the event, and so does the vote
//     or the merged log that the event reports (compare.go).
//   - The invariants of the specification hold after the step.
//
// There is no verdict "undecided". A replica may lose stored data only if the trace records a fault
// of its node that can cause that loss.
package corecheck
