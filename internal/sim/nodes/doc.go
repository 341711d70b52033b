// Package nodes is the deterministic simulator of whole nodes. It runs the server's
// real broker, hosts and storage on the simulated computers and network of internal/sim/testbed, in
// virtual time. Package sim simulates cores alone.
//
// [Run] derives a whole run from one seed. [Swarm] runs many seeds and reports their combined
// coverage (seeds.Swarm). [Shrink] reduces a failing seed to a scenario with few faults
// ([ParseScenario]).
//
// A run begins with 1 to 6 processes. Each hosts replicas of several groups, which share its
// write-ahead log (WAL) and superblock: the metadata, partitions and registers. The seed draws
// their settings (plan_settings.go) and their feature level (plan_level.go). Some clusters begin
// old, with counters near 2^32 (age.go).
//
// # First phase: faults
//
// A storm has up to three eras, each with its own faults, victims and goal for the members
// (eras.go). The second phase follows each of them. Some eras are sparse: they have few kinds of
// fault, so that a change of members or a state transfer gets far enough to meet one.
//
// The seed enables a subset of these faults (plan.go):
//
//	frames     lost, duplicated, delayed, reordered or corrupted; links that are full, clogged or
//	           drop one command; partitions of three modes, symmetric or not; frames of another
//	           history that the receiver can recognize (fault_forge.go)
//	processes  kill or power loss between two disk operations, within a batch or a boot, singly
//	           or all at once; pauses; fast or slow clocks; full or long queues; a primary that
//	           leaves its view; a second crash soon after a boot or during repair; a crash with a
//	           full WAL; loss of the page cache without a reboot; a clean shutdown before a reboot
//	disks      torn, lost and misdirected writes; failed operations; corruption of any file; a
//	           disk that is full or slow for a while, or lost; corrupt newest batches; loss of both
//	           superblock copies, after which the boot is refused and the disk replaced; corruption
//	           of the last batch or state record at a crash, or of a body before its execution; an
//	           old copy that is put back (fault_old_copy.go)
//	members    nodes that are added, removed, replaced or moved, also while an earlier change is
//	           unfinished (fault_members.go); two operators at once, and lost replies to them; such
//	           a run has no forgery or final damage
//	points     a crash, a power loss at most nodes, a full disk or corruption at a rare moment
//	           (fault_points.go)
//	groups     one replica that lags; sessions that end while their replies are lost (fault_group.go)
//	space      WALs with few files or a small index; a disk that is short of space; a group that is
//	           idle or cut off (fault_space.go), or is created or removed (groups.go)
//
// The seed also picks a profile ([Season]). Most runs mix these faults (storm). One in 8 puts up to
// 16 groups in a small WAL (cramped), one in 8 corrupts all logs (scattered), one in 32 has 256
// clients (rush), one in 32 fills a small WAL with large ops (flooded), and one in 32 keeps more
// than 32 groups awake (crowded). One storm in three has quiet metadata, and clients that all send
// through brokers. Half of those have replicated partitions and power losses at all nodes
// (plan_typical.go).
//
// Clients send every kind of operation, and linearizable reads, to any process, which forwards them
// to the primary. After a refusal they follow the reported view and back off. Most clients submit
// directly to a group. Others are sessions of the client library: they log in on a connection, and
// the broker routes and retries for them (client_connected.go). Most of those send through the Go
// client's sender (client_producer.go). Local reads run alongside. In many storm runs further
// clients purge, delete and create one topic between their sends and polls. Their history must be
// linearizable across metadata and partitions (workload_planes.go). One storm in 12 is dedicated to
// that workload. A run with many connections also has six callers that share one sender, which
// combines their sends (workload_shared.go).
//
// New kinds of fault belong in this package. The simulator of cores stays as it is, because
// recorded results depend on the order of its random draws.
//
// # Second phase: liveness
//
// All faults heal. Each group must then answer its clients, reach one view and agree on one state.
// The run fails after 25 s in which no client, repair, transfer or change of members has advanced
// (progress.go). A stall passes only if the faults have left no copy of an op (check_stranded.go).
//
// A later crash or request can hide that a replica is stuck. So this phase also follows soon after
// a rare fault, and the clients often wait until every replica is idle (respite.go). If the members
// have changed, all processes finally restart once more.
//
// # Third phase: lasting faults
//
// A view-change quorum stays healthy, and each other node gets a fault that lasts: it is down,
// deaf, mute or cut off; its links fail one way, flap or lag; its disk hangs or is slow; it crashes
// or pauses repeatedly; its clock runs fast or slow; or its wall clock is ahead or was reset
// (fault_lasting.go). Links within the quorum may fail too, except those of one node. All clients
// must be answered while no view changes for 700 ticks, and no view may rise by more than six for
// each node (lasting.go). Runs of fewer than three nodes, runs below the highest feature level
// (plan_level.go) and runs with Options.Only skip this.
//
// In half of these runs the faults begin in an unsettled cluster (lasting_onset.go). Clients with a
// connection choose their nodes by the rule of the Go client (client_selector.go).
//
// The faults then heal once more, and all nodes must catch up. Finally the clients' histories of
// values, messages, offsets and names must be linearizable.
//
// # Further checks
//
// promises.md lists every check with the promise that it guards. A run with a judge also boots
// crashed copies of its disks (check_image.go).
//
// An independent parser (internal/sim/nodes/walread) compares each boot with the bytes of the WAL
// and with what was synced before (check_wal.go). Synced data may be missing only from an untrusted
// log, a log stays untrusted until a state record clears that, and the superblock must have both
// copies. Recovery must adopt exactly what R14 prescribes (check_recovery.go). A write that needs a
// sync must have had it when a process relies on it (check_synced.go). Disaster recovery and the
// reads of a stalled group must find the agreed log (check_salvage.go).
//
// After a run has passed, the simulator damages disks more than the protocol tolerates. The code
// calls that final damage a "ruin". The boots must then fail or report the damage (fault_final.go).
// The simulator may instead corrupt all copies of an op, or all state records; then no view may
// start without the committed ops (fault_final_cluster.go). Or it puts back declared copies of any
// number of disks, which must heal or stay held (fault_final_copies.go). If they heal, it may
// then put back undeclared copies of a quorum, which must end held (fault_final_undeclared.go).
//
// A correct host never reaches the guards of the layers below it, so the simulator also acts as a
// faulty caller. It repeats an old superblock update, and restores a metadata snapshot with a
// flipped bit and a valid checksum (fault_misuse.go). It calls the WAL in random order, continues
// after a failed sync, and floods it with copies (fault_misuse_log.go).
//
// Options.Judge validates every event of a run, up to that final damage, against spec/Core.tla. The
// simulator tells it which prepares each fault can destroy (fault_record.go). One storm run in
// seven has no checkpoints and no untrusted logs, and is validated against VSR.tla too.
//
// # The fault limits
//
// The protocol guarantees nothing if a whole replication quorum loses what it has synced. A run's
// fault limits (fault_limits.go) therefore name the faulty processes of each era, or victims. They
// are one fewer than that quorum, and only they may lose such data. All other faults affect every
// process. Under the policy replicated a power loss can then take an acknowledged op from all those
// that skip syncs (plan_settings.go). The checks follow such a loss if the specification accepts it
// (check_loss.go).
//
// Until the replicas on a new disk have rejoined, a view-change quorum of the others keeps trusted
// logs, except that a log which was corrupt earlier may be untrusted again after any boot.
//
// The scattered profile has no fixed faulty processes. The fault limits apply the same bound to
// each op, and the disk checks exempt only the ops that were corrupted (fault_scatter.go).
//
// # Limits
//
// The simulator replaces package node (surroundings.go, incarnation.go), so it tests neither
// sockets nor real concurrency. It hashes no password: clients log in with a token (genesis.go).
// Its only streaming state machine keeps no state on disk (machine_streamed.go), and it does not
// run the library's engine. Package replicatetest covers those.
//
// # Invariants
//
//   - A seed determines its run to the byte; tests pin a digest of all frames and the hash of a
//     trace. A run reads no clock and runs nothing in parallel. Each purpose has its own random
//     source (random.go), so the clients' choices do not shift the others.
//   - The checks rely on disks, frames, executions and replies. What a host reports about itself
//     must be consistent with those.
//   - Every frame between processes passes through the codec once, and again if it changes. So do
//     the requests and replies of one client in 16, and all corrupted ones.
//   - A run fails if it committed nothing, compared nothing or, with faults enabled, injected
//     nothing.
//   - TestEachDefectIsCaught is the negative control, with mutants of the host
//     (report_before_flush, execute_twice, no_sessions, local_reads) and of the core.
//
// # Changes of members
//
// viewstamp sim nodes and replicatetest run the whole runtime with an operator, which adds,
// removes, replaces and moves nodes among the other faults, and does not wait for a change to end.
// The flag --only member,kill selects such runs. At most one node of such a run loses data, and
// only if three voters always remain. In sim nodes without --only, the final members then go
// through the phase with lasting faults.
//
// make members runs real processes under load: one node grows to five and shrinks to three, and
// each of those is replaced, with a SIGKILL in every step. It does so for the broker with 1,000
// partitions, for the stored cluster of each release, and for examples/kv. It then measures the
// pauses without the kills.
//
// # Clients of Apache Iggy
//
// The Go client numbers its logins, so that it can resume a session. Apache Iggy's clients do not,
// and the code calls them unnumbered. Only they may skip a request number. The broker may take a
// partition from such a member of a consumer group only after the member has committed its offset,
// or after a timeout.
//
// # Scenarios of faults
//
// A scenario begins with a line such as "nodes seed=5 ticks=300", and goes on with lines such as
// "100 kill p0".
//
// The nodes line takes the seed and flags of sim nodes: ticks=, replicas=, groups=, clients=,
// profile=, workload=, only=, defect=, faults=none and writes. It may also give the number of
// eras=. Every other line is a fault, and no other fault occurs:
//
//   - tick: when the fault occurs.
//   - kind: any kind that --only accepts.
//   - place: a node (p1), a frame being sent (prepare p0>p2, reply p0>c3), or nothing for the whole
//     cluster.
//   - @2: optional: the second opportunity in that tick.
//
// The seed still decides the clients' requests, delays, down times and which byte is corrupted. If
// a listed fault has no opportunity to occur, a passing run is reported as undecided. A failure
// marked "after the run" comes from the final damage and API misuse, which no trace records.
package nodes
