// Package membership is the Go model of Membership.tla: how a group changes its voters from one
// epoch to the next. At equal bounds [Model] has the labelled state graph of the module.
//
// # Properties
//
//   - Agreement: no two commits disagree, in one epoch or in two.
//   - CommittedSurvive: a committed log is in the log of each later view.
//   - ReadsAreFresh: a primary that can answer a read has every committed op.
//   - HandedOver: when old nodes may be erased, a replication quorum of the new voters has the
//     opening log.
//   - FenceHolds: no request commits behind the fence of a deletion.
//   - Progress: a change completes or is dropped, and every node follows the resulting view, unless
//     a fault calls for a timeout or leaves no quorum.
//
// # Mutants
//
// The numbers are those of the rules in docs/explain/membership.md. BugNames in the module explains
// each mutant.
//
//   - Rule 1: learner_acknowledges, learner_votes, learner_confirms, sleep_before_learner,
//     change_before_learners; level_skips_learner in module Levels.
//   - Rule 2: append_after_change, new_primary_appends, read_after_change,
//     checkpoint_forgets_change.
//   - Rule 3: change_by_new_voters, change_not_synced, opening_not_synced.
//   - Rule 4: enter_uncommitted, enter_again, created_with_current_voters, removed_stays_silent,
//     removed_keeps_bodies.
//   - Rule 5: merge_takes_old_log, merge_drops_opening, old_quorum_sizes, still_solo.
//   - Rule 6: laggard_never_joins, join_without_entering, view_leaves_epoch.
//   - Rule 7: wiped_enters_fresh, wiped_rejoins_ended, wiped_learner_rejoins_ended, rejoined_nacks,
//     number_reused.
//   - Rule 8: no_op_skipped, no_op_over_hole, retire_at_commit, retire_at_start, fence_one_epoch.
//
// Rules 5 and 6 each keep an old log from starting a view of the new epoch. The mutants of rule 6
// therefore break only Progress, and merge_takes_old_log must break both rules to lose an op.
//
// The module has one group, which exists from epoch 0 on, and a fixed roster. A reused node number
// is another node to it. For number_reused, created_with_current_voters, fence_one_epoch,
// sleep_before_learner, level_skips_learner and still_solo, a specification shows only the harm.
// Their causes lie in the handshake, the broker and the boot, which only code can test. Corrupt
// bodies, the encoding, and the rounds of reads, fences and pre-votes are not in the module.
//
// The module gives every epoch Span views, and writes a view as epoch * Span + n.
//
// # The production core
//
// go test ./model/internal/membership drives production cores through nine plans, such as one node
// to three, a swap of one in three, and three to one. Seeded schedules add lost and late messages,
// partitions, crashes, lost disks and checkpoints. The test maps each core's writes to the module's
// variables. Each change of a view, a log view or a primary's log, and each commit, must be an
// action of the Go model. The model's invariants must hold throughout. When the faults end, the
// group must reach its last epoch and retire the others.
//
// This is weaker than a refinement. The schedules are random, and an action may see the other nodes
// as they were when they sent their messages. The comparison of a run ends when an epoch has used
// more views than the model holds, which happens in about three runs of ten. The test still
// requires that such a run executes the same ops everywhere, answers no stale read, and completes
// its change. It has no corrupt bodies, no lost unsynced ops, no reused node numbers, and no group
// that is created after a change.
package membership
