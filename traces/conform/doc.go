// Package conform does trace validation: it checks that the model allows every step of a recorded
// trace.
//
// The checker keeps the set of model states that are consistent with the trace so far. Each event
// must match a model step from one of those states, with the event's action, parameters and
// replica, and must lead to the replica state that the event records (its projection). If the set
// becomes empty, the trace is rejected at that event. The report lists the nearest model steps and
// why each one failed.
//
// A trace of version 3 records every decision of a replica, so only one state can fit it. It is
// validated against Core.tla, one state at a time (core.go and internal/judge/corecheck). The rest
// of this comment is about versions 1 and 2, which are validated against VSR.tla.
//
// # How events map to steps
//
//   - An action is exactly one model step.
//   - A stutter (an event that is no action of the spec) is no step, and the replica's projection
//     must be unchanged.
//   - A message that no replica can act on any more is no step; the model discards such messages.
//   - A Restart may follow hidden steps, because writes can reach the disk without the replica
//     seeing them complete. These are any number of prepares and bodies in log order, or one change
//     of view or log. Whether a body outside the replica's log was stored stays open until a later
//     event shows it.
//
// # Checkpoints
//
// The model has whole logs and no checkpoints. If a trace's header declares checkpoints, the
// checker verifies what it can (checkpoint.go, hole.go). A replica's own checkpoint must be at an
// op that it has executed, and it may not restart from a lower op. A checkpoint that it fetches
// from a peer must be at a committed op, and counts as storing and executing all ops up to that
// one. Both must have the checksum of the log's entry at their op. A message may carry only a
// suffix of a log. The omitted ops may appear hollow (without a body) until the replica has fetched
// their headers.
//
// These rules are frozen. They serve stored traces and those of other implementations, and do not
// follow new steps of Core, because the simulators and the nodes write version 3.
//
// # Open fields and lossy disks
//
// A field that the header or an event lists as open (not recorded) is left out of the comparison.
// Everything else is still checked against the model. The result is undecided ([Report.Undecided])
// if no event gives a checksum, because agreement cannot be checked then.
//
// The model has no disk that loses data. In a trace with lossy_disks, a mismatch is therefore
// undecided if it is at a restart, if it shows a stored op as corrupt, or if a replica of the group
// has had an untrusted log. The other groups are still checked. Any other mismatch is a violation.
//
// # Changes of members
//
// VSR.tla has fixed voters and no learners. In a trace of version 2, the checker therefore follows
// each group up to its first event with an epoch (a numbered set of members), and the result is
// then undecided. Package internal/judge/partial can check the remaining events.
//
// # Long traces
//
// The checker removes from its model states the ops that every replica has executed (history.go),
// and restores them at a restart. The cost of an event therefore depends on the ops in flight, not
// on the length of the trace.
//
// Checksums are opaque. The first occurrence binds a checksum to a model entry, and the mapping
// must stay one to one.
//
// Traces imported from the logs of Apache Iggy are described in internal/judge/iggysim.
package conform
