// Package record writes the events of the protocol's core (impl/vsr) as a trace. A [Recorder] turns
// each [vsr.Event] into one [traces.Event], in order. It sees only events, never a replica. Package
// traces/conform validates the result.
//
// # Invariants
//
//   - Every action of the specification is recorded, with the state after it.
//   - Other events, such as the refusal of an input, are recorded as stuttering steps, which leave
//     the specification's state unchanged. Refusals are recorded only if the options ask for them.
//     Omitting refusals changes no other event.
//   - Equal events give equal bytes.
//   - After the first error nothing more is written, and [Recorder.Err] returns that error.
package record
