package replicate

import "context"

// Checkpoint returns once this node has a durable snapshot with each command that completed before
// the call, so that a restart replays none of them. For a [Durable] machine, that snapshot is a
// call of Sync. Like [Node.Read], Checkpoint needs a primary.
//
// Nodes take snapshots by themselves, so a program need not call Checkpoint. It takes no snapshot
// at other nodes, and none if the log has not grown since the last one. While another node catches
// up, Checkpoint waits, because a snapshot would make that node start again. The snapshot stays in
// the node's directory; use [Node.Backup] for a copy.
//
// Errors: that of the machine's Snapshot or of a full disk, after which the node goes on; the
// errors of Read. An error of Sync stops the node.
func (n *Node[M]) Checkpoint(ctx context.Context) error { return n.engine().Checkpoint(ctx) }
