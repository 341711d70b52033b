// Package partial checks traces that record only part of each replica's state, such
// as traces imported from another system's logs. Step-by-step validation is useless there, because
// most model states would match every line. The package checks properties that hold in every run of
// the protocol instead ([Invariants]).
//
// A [Checker] returns a [Verdict], which counts how often each invariant was checked and how often
// it could not be. [Unseen] lists what no such trace can show. The checker never guesses: a check
// that needs missing information counts as open.
//
// # What the checker knows
//
//   - If a trace begins in the middle of a run, nothing about earlier events.
//   - After internal/judge/iggysim.ActionGap, only each replica's view, which never decreases.
//   - After a restart, shown by its own event or by status recovering, only that replica's view.
//   - In a trace of version 2, nothing about a replica's other boots, because a new node may have
//     the number of a removed one.
//   - If only each replica's own events are ordered (traces.OrderReplica), no order between
//     replicas. Checks that need one count as open.
//
// # Invariants
//
//   - Memory grows with the number of groups, not with the length of the trace. The checker
//     remembers each group's last windowMax ops, and checks against older ones count as open.
//   - The first event that breaks an invariant is rejected, with its position in the log, the known
//     state and the offending field. Later events are not checked.
package partial
