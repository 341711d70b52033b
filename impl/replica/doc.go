// Package replica serves the project itself. It runs the VSR core in production. It connects a
// replica's core (package vsr) to its storage, its state machine and its clients.
//
// A [Host] is one group's replica. It steps the core, carries out the core's output, reports
// completions to it, executes ops through the client table, and answers clients. A [Storage] holds
// the write-ahead log (WAL) and the superblock that all groups of a node share. It accepts work
// from hosts at any time, and does it in batches on I/O queues ([Lane]): one for the WAL, one
// for the superblock and snapshots, and optionally one for segments (Options.DataLane).
//
// The caller supplies a [Clock], a [Network] and a storage.Disk, real or simulated. The package
// starts no goroutine, reads no other clock and opens no socket. Protocol decisions belong to the
// core. Authentication belongs to the caller, which puts the user into each request.
//
// # Driving a host
//
// Format the directory once. At each boot, open the storage and then a host for each group:
//
//	replica.Format(disk, cluster)
//	storage, err := replica.Open(disk, replica.Options{Cluster: ..., Incarnation: ..., ...})
//	config := replica.Config{GroupConfig: replica.GroupConfig{
//		Group: ..., Replica: ..., ReplicaCount: ..., Fresh: creating,
//	}}
//	host, err := replica.NewHost(config, storage, machine, clock, network)
//
// Set Fresh on every replica in the boot that creates the group. Without it a replica with an empty
// directory assumes that it lost its disk and waits for the others, so a new group never elects a
// primary. Never set Fresh on a replaced disk: the replica would vote as if it had acknowledged
// nothing, and the group could lose committed ops (R16). The package's example runs a new group.
//
// Call each host from one goroutine at a time (a shard has several hosts):
//
//	host.Tick()              at a fixed period, such as 10 ms
//	host.Receive(message)    for each decoded frame from another replica
//	host.Request(request)    for each decoded client request, with its user filled in
//	host.Complete(done)      for each storage completion of its group
//	host.Work()              while host.Busy(): prepares gathered requests, runs executions
//
// During these calls the host passes messages and replies to [Network], which may queue or drop
// them. The host takes ownership of the frame behind each message that it receives.
//
// Drive each queue from one goroutine at a time; the queues may run concurrently. Run this loop
// when storage.Wake(queue) has a value and, for the WAL's queue, after calls to hosts:
//
//	for storage.Ready(queue) {
//		done, err := storage.Work(queue) // blocks as long as the disk does
//		...                             // hand each of done to its host
//	}
//
// Call storage.Tick() at the same period as the hosts. An error from Work is fatal (R14): the
// process must exit and boot again.
//
// # Invariants
//
//   - A write is reported to the core as stored only when it meets the group's durability policy
//     (R3). Mutant report_before_flush breaks this.
//   - A replica sends no PrepareOK above an op that it lacks, so it counts towards a replication
//     quorum only for a complete log (R3). [Host.Progress] reports what is missing.
//   - A state record is durable before the superblock that names its log view (R2). The core orders
//     those two writes, and the storage keeps the order of a group's state records and of its
//     prepares.
//   - When the WAL is full, prepares wait and repaired bodies (fills) are refused. Prepares that
//     hold up the core are dropped ([vsr.Replica.Droppable]). A state record overtakes prepares
//     that are still queued, and its header list ends below them.
//   - One sync covers a WAL batch, however many groups it contains. One superblock update covers
//     all groups that are waiting for one.
//   - An op reaches the state machine once per boot, in op order, with the body that its checksum
//     identifies (R5). Mutant execute_twice breaks this.
//   - A retried request executes once (R18). Mutant no_sessions breaks this. So does
//     sessions_volatile, which leaves the client table out of checkpoints.
//   - A linearizable read reflects every write acknowledged before it, or is refused (R19). Mutant
//     local_reads breaks this.
//   - The log below a checkpoint is released only after the snapshot is durable, the superblock
//     refers to it, and a state record with the new base is synced (R17). After a crash at any
//     point, recovery finds the old checkpoint or the new one.
//   - A deleted group's data is removed only when no boot can need it: a checkpoint of the metadata
//     group must cover the deletion ([Storage.Forget]). Mutant replica_gone_too_early breaks this.
//   - Recovery continues a log past a corrupt prepare if the prepare's header verifies, or if a
//     later prepare records it as committed (R14). An idle WAL gets a sync marker, so that
//     corruption of its last prepares is not taken for a torn write.
//   - An op that the replica knows to be committed never leaves its log silently. If the group
//     continued without it, the prepares are saved in a file or the replica halts
//     ([Storage.SetAside]).
//   - After a failed write or sync, the storage does no more work and reports no more completions.
//
// # Checkpoints
//
// A host takes a checkpoint every Config.CheckpointOps ops, and when the WAL asks for one. Once the
// WAL has more than Options.LiveFiles files, or is half full, each group that holds its oldest file
// takes a checkpoint, a few at a time. A group with nothing new to cover rewrites its state record
// instead. The phases are:
//
//	host         captures the state at an op
//	data queue   appends the messages up to that op to the segments, and syncs them
//	log queue    syncs everything that the snapshot covers
//	state queue  writes the snapshot, then its reference in the next superblock update
//	core         Checkpointed: stores a state record with the new base, then asks for the release
//	log queue    recycles the released files
//
// A primary delays the step Checkpointed while a backup still needs the log (retain.go).
//
// A checkpoint from another replica (state transfer, R21) arrives in chunks. The data queue
// verifies them and extends the segments. The checkpoint then passes through the same phases. A
// corrupt segment is repaired with the same messages, without the core (repair.go).
//
// The state machine of package replicate chooses the ops of its checkpoints itself, and has its
// state streamed to and from a file (stream.go). It runs outside the event loop (stream_apply.go).
//
// # Full disk
//
// When the WAL or the disk is full, the storage keeps the records that it has accepted and reports
// [Storage.Full]. Hosts then answer requests with [StatusDiskFull] and drop further prepares, which
// the senders retransmit. A checkpoint or newly freed disk space ends this condition. A host also
// refuses requests if its headers above the checkpoint would fill half a WAL file. A boot takes the
// space that it needs from the WAL's spare files.
//
// docs/explain/storage.md explains why the WAL never stays full (spec/LogSpace.tla). A half-full
// index and a full disk ask for checkpoints as a half-full WAL does.
package replica
