// Package corecheck validates a trace of version 3 against spec/Core.tla.
//
// Such a trace records every choice, so there is no search. Each event is translated into one step
// of internal/check/coremodel (steps.go), and is accepted only if all of these hold:
//
//   - The guard of the step holds.
//   - The replica's state in the specification equals the state in the event, and so does the vote
//     or the merged log that the event reports (compare.go).
//   - The invariants of the specification hold after the step.
//
// There is no verdict "undecided". A replica may lose stored data only if the trace records a fault
// that can cause that loss (faults.go).
//
// # What the validator misses
//
// Fifty one-token changes were drawn at random from the functions of impl/vsr, without the files
// that only model checkers and mutants use. Each ran with the seeds 1 to 20 of "sim nodes", at 600
// ticks and with the other checkers off. Two that changed a guarded step also ran with further
// seeds.
//
// The validator rejects 9 of the 50. Another 8 panic, and 3 stall the cluster, before they take a
// step that it could reject. The other 30 survive. By a reading of the code:
//
//   - 5 change nothing. They are in continued, jitter.below, fitted, onProbe and endsWithChange.
//   - 9 change only timing or the number of messages. They are in the choice of a peer for repair,
//     in the gathering of a batch, in the reset of highestDropped, and in ownBelow,
//     onCheckpointChunk, needs, abstain, Idle and awaits.
//   - 7 change a limit, which Core leaves out: five in the request queue or the stash, and two in
//     the checks of a configuration.
//   - 3 weaken or invert an assertion that these runs do not trigger.
//   - 2 change only a name, or a field of a refusal.
//   - 1 changes the timestamp of a batch, and 1 the report of ops that a quorum has lost. Core has
//     neither.
//   - 2 allow a forbidden step that these runs never reach: a second write of a stored body in
//     hole.go, and an acknowledgement without the body in sendPrepareOK.
package corecheck
