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
// five the loss of two. The state lives in memory, or on disk if the machine is a [Durable].
// [Node.Backup], [Recover] and [Restore] lead from the loss of more nodes to a new cluster.
//
// Package replicatetest tests your machine and client code under simulated faults.
// docs/tutorial/replicate.md shows both packages, and examples/kv is a complete service.
// docs/how-to/run-the-library.md describes operation and limits.
package replicate
