// Package record writes the events of the production core as a trace. A [Recorder]
// turns each [vsr.Event] into one [traces.Event], in order. It sees only events, never a replica.
// Package traces/conform validates the result.
//
// # Invariants
//
//   - Every action of the specification is recorded, with the state after it.
//   - Finer events (admissions, and refusals if the options ask for them) are recorded as stutters.
//     Omitting refusals changes no other event.
//   - Equal events give equal bytes.
//   - After the first error nothing more is written, and [Recorder.Err] returns that error.
package record
