// Package replicate keeps your state machine on several nodes, with Viewstamped Replication.
//
// Implement [Machine], call [Format] once for each node, and [Open] at each start. Then use
// [Node.Submit] and [Node.Read] on any node:
//
//	node, err := replicate.Open(config, NewStore)
//	result, err := node.Submit(ctx, command)
//	err = node.Read(ctx, func(s *Store) { value = s.Get(key) })
//
// The package forwards commands to the primary, retries them, and applies each at most once. It
// acknowledges a command when a quorum has synced it. It also takes snapshots, brings a lagging or
// empty node up to date, and replaces a failed primary. Three nodes tolerate the loss of one, and
// five the loss of two. The state lives in memory, or on disk if the machine is a [Durable]. If
// more nodes are lost, [Restore] starts a new cluster from a file that [Node.Backup] or [Recover]
// has written. [Import] starts a cluster from an existing database.
//
// Package replicatetest tests your machine and client code under simulated faults.
// docs/library/tutorial.md shows both packages, and examples/kv is a complete service.
// docs/library/operate.md describes operation, and docs/library/limits.md the limits.
//
// # Metrics
//
// [Node.Metrics] returns these gauges and counters:
//
//   - ready, primary: 1 if the node is ready, or is the primary.
//   - nodes_reachable: the nodes that this one reaches, itself included; alert below the cluster's
//     size.
//   - members, voters, readers, members_changing: the size of the cluster, and 1 while a change of
//     members is unfinished.
//   - feature_level: the level that the node uses.
//   - view: rises with each change of primary.
//   - op_committed, op_applied, ops_missing: the node's progress, and the ops that it must still
//     fetch.
//   - submits_total, submits_not_applied_total, submits_unknown_total: calls of Submit at this
//     node.
//   - commands_applied_total: commands that the machine has applied since the start.
//   - machine_backlog_seconds: how long a new command would wait for this node's machine.
//   - machine_stuck: 1 while the machine is stuck; alert on it.
//   - reads_total, reads_failed_total: reads that were served, and that failed.
//   - snapshots_total, snapshot_bytes: snapshots taken, and the size of the last.
//   - snapshots_failed_total: snapshots that returned an error or found no space; each is tried
//     again, and the log grows meanwhile.
//   - snapshot_mismatches_total: snapshots that differ from a peer's; alert above 0.
//   - transfers_total, transfer_bytes_total: snapshots and bytes fetched from peers.
//   - pinned_bytes, kept_log_bytes: the bytes of old snapshots, and of the log, that are kept only
//     for a peer or a backup.
//   - wal_batches_total, wal_syncs_total: writes and syncs of the log.
//   - disk_full, disk_stalled: 1 if the disk is full, or a write, sync or read of the log has not
//     returned for 1 s; alert on both. A node that has had no room to catch up reports disk_full
//     until it has caught up.
//   - old_copy: 1 while the node runs on an old copy of its directory; see [DeclareCopy].
//   - writes_may_be_lost: 1 if [Status].WritesMayBeLost is set; alert on it.
//
// A machine counts as stuck once a call has exceeded its time limit. The limit is 3 s for Apply,
// and for a read that commands wait for. For ApplyBatch it is 3 s for each command, up to a minute.
// If the node is far behind another node, it is only 3 s for the whole batch. For the other methods
// the limit is a minute, and that minute starts again whenever they read or write bytes of a
// snapshot. The function that Freeze returns has no limit.
package replicate
