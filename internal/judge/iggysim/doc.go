// Package iggysim converts Apache Iggy's consensus logs (the events of the target
// iggy.sim) into traces. [Import] reads plain or gzip files: one log of a simulator with all
// replicas, or one log for each server of a cluster. It never guesses what a log omits. Package
// internal/judge/partial validates the result.
//
// # Lines
//
//	TIME LEVEL THREAD [SPANS: ]iggy.sim: key=value key="text" ...
//
// Terminal colours are removed. Every field except sim_event may be missing, and a missing or
// malformed field stays open in the event. Each event is a stutter whose action is its sim_event.
// Its group is namespace_raw, prefixed with the cluster if the log has several.
//
// Lines of other targets are only counted, except the one that reports a restart
// ([ActionRestarted]). An iggy.sim line without an event or a replica is counted as lost, is
// reported, and appears in the trace as [ActionGap].
//
// # Several files
//
// The lines of one file keep their order. Files are interleaved by timestamp. That order implies no
// causality, which the header records (traces.OrderReplica).
//
// # Invariants
//
//   - No input causes a panic, and only an unreadable file stops an import.
//   - Equal files give equal traces.
//   - Memory grows with the number of groups, not with the length of the log.
package iggysim
