// Package node is the server process, which hosts one replica of every group of a
// cluster.
//
// It runs package broker on a runtime (internal/runtime/process) that package replicate uses too.
// That runtime has the data directory, the event loops (called shards) and the mesh of connections
// between nodes. This package adds the configuration, the clients' port, logs and metrics. All
// decisions about groups, requests and clients belong to the broker, so that the simulator tests
// them too.
//
// # Invariants
//
//   - Only one process uses a data directory. A second one is refused ([process.ErrBusy]).
//   - An unformatted directory is refused, never taken for a fresh one (R16).
//   - An operator's mistake gets a one-line error that names the key, file or address, and what was
//     expected.
//
// # Memory
//
// Each kind of queue has a share of run.memory, which all partitions use together. Each item gives
// the share, and what happens beyond it:
//
//   - Requests of clients: a fifth, or up to a half if five of the largest requests need that.
//     Beyond it, the node refuses requests, and clients send them again.
//   - The queue to each peer, the prepares that wait for a shard, and the prepares that wait for
//     the WAL: an eighth each. Beyond it, the node drops prepares, and the backup repairs them
//     later.
//   - Prepares that wait for a missing predecessor: a sixteenth. Beyond it, they are dropped.
//   - Prepares that wait to be executed: a sixteenth. Beyond it, execution reads them from the
//     WAL, and reads ahead by up to half that share.
//   - Executed messages that wait for their segment: a sixteenth, and one op of each partition.
//     Beyond it, execution waits for the disk.
//
// Password hashes take 19 MiB each, and get another quarter: two at once by default, and at least
// one. Further logins wait. The shares for clients and for each peer are at least twice
// clients.request_max.
//
// The server also derives the garbage collector's limit from run.memory, unless GOMEMLIMIT is set.
// It leaves 32 MiB for the program's code, and a tenth for bursts. If the live heap needs more, the
// limit follows it, so that the node does not spend its time collecting.
//
// # File descriptors
//
// A node divides its limit of open files at startup (descriptors.go). With a limit that is too low,
// it warns and admits 24 clients. If the process or the system still runs out, a file operation
// waits up to 30 seconds for a descriptor before it fails.
//
// # Disk reserve
//
// A node sets aside disk space, the reserve, for use when the disk fills. The node's heartbeats
// report a shortage of space, so that no primary prepares a send that a quorum cannot store. Once
// half of the reserve is gone, the node's backup replicas drop sends and large state transfers.
//
// A file system can also run out of inodes. The node counts eight inodes as equal to the space of
// one WAL file, and the reserve includes 24 empty files, unless the limit of open files is too low.
// The node reports storage_full when fewer than 8 other inodes are free.
//
// # One send, from socket to disk and back
//
//   - transport/client_conn.go: the connection's goroutine reads a frame.
//   - broker/write.go: checks login and permissions, and finds the partition's group.
//   - process/shard.go: the request waits in the queue of the shard that runs the group. The
//     connection's goroutine is already reading the next frame.
//   - groups/submission.go: sends the request, and repeats it until its outcome is known.
//   - groups/forward.go: forwards it to the primary's node, or calls Host.Request.
//   - onRequest in vsr: assigns an op, and outputs a prepare to store and to broadcast.
//   - replica/queue_wal.go: the record waits in the WAL's I/O queue, with those of other groups.
//   - wal/log.go: writes one batch, and syncs it if a group's policy requires that.
//   - onPrepareStored in vsr/normal.go: the op enters the log. Meanwhile each backup does this step
//     and the previous two, and sends PrepareOK.
//   - onPrepareOK, commitWalk: commits the op at a quorum, and outputs it for execution.
//   - replica/execute.go: the client table filters duplicates, and the partition assigns offsets.
//   - Conclude in broker/write.go: makes the client's reply, still in the event loop.
//   - transport/client_replies.go: writes it after the iteration, without waiting for the client.
package node
