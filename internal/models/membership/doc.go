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
// The numbers are those of the rules in docs/vsr/membership.md. BugNames in the module explains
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
// Package membershipdrive drives production cores through nine plans, such as one node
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
//
// # The rules in full
//
//  1. A new node starts as a learner. A learner follows views like a backup, and starts no view
//     change. Its acknowledgements, votes and confirmations never count. A primary proposes a
//     change only when every new voter follows its view.
//  2. A change is the last op of its epoch. It names a view of a later epoch. A primary whose log
//     ends with a change prepares nothing more, and answers no linearizable read. Only the change's
//     header shows that a log has ended, so no checkpoint ends at a change. A replica executes a
//     change only together with the committed op after it.
//  3. The old voters commit the change. While a change is in progress, replicas sync every op under
//     both durability policies. Until it commits, a view change may drop the change like any other
//     op.
//  4. A node enters the new epoch with the headers. The log up to the committed change is the
//     epoch's opening log. It counts as the log of the epoch's first view, which has no primary. A
//     node adopts it with the bodies that it has, and passes it on to each node of an earlier
//     epoch. Removed nodes do so too, and serve the bodies, because they may be the only ones that
//     have them.
//  5. The new voters begin with a view change. Each voter that enters votes for the view that the
//     change names. The merge needs a best log from the new epoch, and never drops an op of the
//     opening log. As always, the primary-elect fetches every body before it starts its view.
//  6. A voter that missed the opening log is an ordinary laggard. It may adopt any started view of
//     the epoch. It may also join the epoch's view changes with its old log, but only after it has
//     heard that a view of the epoch has started. No timeout or StartViewChange takes it there. It
//     could no longer adopt the opening log, and the voters that have that log might lose their
//     disks.
//  7. A replica without its disk never enters an epoch. It may have voted there already. It rejoins
//     a running view under R16, as a voter or a learner, but only if that view's log does not end
//     with a change. Removed nodes could otherwise readmit it to their last view, and it would
//     enter the new epoch without the ops that it had acknowledged there. A blank directory cannot
//     know whether it replaces a lost one, so every new node starts this way.
//  8. Old nodes retire late. The new primary first prepares a no-op. A backup acknowledges an op
//     only with all ops below it, so the no-op commits only when a replication quorum of the new
//     voters holds the opening log. Only then may a removed node be erased. Until then, the fence
//     of a deleted partition must stop the voters of both epochs.
//
// # The proof
//
// viewstamp prove shows Agreement and CommittedSurvive for any lists of voters, and any number of
// nodes, epochs, views and ops. The other properties are only model checked. Within an epoch the
// argument is that of MergeProof.tla. Two more steps join the epochs:
//
//  1. A change is the last op of its view (ChangeIsLast), and later views keep it. All views of an
//     epoch that commit a change therefore commit the same log (ClosingLogIsFinal).
//  2. Only that log opens a later epoch. The best log of a merge is of its epoch, so each view
//     begins with the opening log (OpeningKept). The opening logs therefore extend each other
//     (OneChain).
//
// The proof is about headers. HandedOver and Progress show that the bodies reach the new voters.
package membership
