// Package nodes simulates whole processes: the server's broker with its hosts and their storage, on
// disks in memory, virtual time and a virtual network.
// Package sim does the same with cores alone.
//
// # What it owns
//
// [Run] lets one seed choose everything: 1 to 6 processes, each with replicas of several groups
// that share its write-ahead log and superblock: a catalogue of streams, logs of partitions and
// registers, which clients with sessions use. In the first phase
// there are faults, of which the seed switches some on (plan.go):
//
//	frames     lost, doubled, delayed, reordered, damaged; links full, clogged, or without one
//	           command; partitions of three modes, in both directions or in one; frames of another
//	           history that their receiver can tell from the truth (fault_forge.go)
//	processes  killed or without power, between two operations of the disk, in the middle of a
//	           batch or of a boot, one by one or all at once; standing still; clocks that are
//	           fast or slow; queues that are full or long; a primary that leaves its view;
//	           a second death soon after a boot, or while it repairs its log; a death in a move, in
//	           a release, with a full log, while a snapshot is written or a fetched one is put in
//	           place; a volume that loses its page cache without a reboot; a clean shutdown before
//	           a reboot
//	disks      torn, lost and misdirected writes, operations that fail, rot of any file,
//	           full or slow for a while, gone for good; the newest batches rot, and
//	           both copies of the superblock go: a boot refuses, and the disk is replaced; the last
//	           batch or state record rots as its process ends, a body before it is executed
//	room       logs of few files or with a small index; a group that is idle or cut off
//	           (fault_space.go), created or removed (groups.go) while the others go on
//
// Most seeds are storms of such faults. One in 8 is cramped, with up to 16 groups in a small log,
// one in 8 has rot scattered over all logs, and one in 32 is a rush of 256 clients ([Season]).
//
// Clients send requests with every operation of the machines, and read at level linearizable, at
// any process, which passes them on to the primary; they follow the view that a refusal names, and
// back off. Most hand their requests to a group. Some are sessions of the client library on a
// connection: they log in, and the broker routes and sends again for them (client_connected.go).
// What one replica has executed is read beside them. In many storms further clients purge, delete
// and create one topic between their sends and polls, and their history must be linearizable across
// both planes (workload_planes.go). One seed in 16 is made for them.
//
// In the second phase all is healed, and each group must answer its clients, become one view and
// agree on one state. At the end what the clients saw must be linearizable: values, messages and
// their offsets, stored offsets, names. [Swarm] runs many seeds and says what they have seen
// together (seeds.Swarm).
//
// Each boot is compared with the bytes of its log, which a reader of this package finds
// (internal/walread), and with what was flushed before: nothing of that goes without a doubt, no
// doubt without a state record, and the superblock has both its copies (check_wal.go). It adopts
// what R14 says of those bytes (check_recovery.go). After a run that has passed, disks are ruined
// beyond what the atlas allows, and their boots must refuse, or know of it (fault_ruin.go). Or all
// copies of an op rot, or all state records, and no view may begin without what is committed
// (fault_ruin_cluster.go).
//
// No fault gets a sound host as far as the guards of the layers below it, so the simulator plays a
// caller that errs: an update of the superblock comes again, a catalogue is sealed with a flipped
// bit (fault_misuse.go), the log is used in any order, after a failed flush, and flooded with
// copies (fault_misuse_log.go).
//
// [Shrink] makes a list of few faults of a seed that fails: a scenario ([ParseScenario]).
//
// One storm in seven keeps to what the model of traces has: no checkpoints, nothing that makes a
// log doubtful. The events of such a run are held against the model by whoever knows it
// (Options.Judge).
//
// # Where faults may go
//
// The protocol promises nothing to clients if all of a replication quorum lose what they
// acknowledged. The atlas of a run (fault_atlas.go) names the victims, one process fewer than that:
// they may lose anything. Everything else, what was never flushed included, happens to all; but
// where a group has the policy replicated only the victims lose power. And while the replicas on
// a new disk have not rejoined, as many others as a view change needs keep logs that they trust.
//
// Where rot is scattered there are no victims: the atlas counts op by op who has lost a record, and
// grants it to as many. The checks of a disk leave out those ops alone (fault_scatter.go).
//
// # What it never does
//
// It stands in for package node (surroundings.go, life.go), and so tests neither sockets nor what
// goroutines do side by side. It hashes no password: clients log in with a token (genesis.go).
//
// It reads no clock, runs nothing side by side within a run, and takes no chance but the seed's,
// from one source for each purpose (random.go). It believes disks, frames, executions and replies;
// of what a host says about itself it takes claims, which must fit the rest.
//
// # Invariants
//
//   - One seed, one run, to the byte: tests pin a digest of all frames and the hash of a trace.
//     What clients do moves no other source of chance.
//   - Every frame between processes goes through the codec, once for all its journeys unless it
//     changes; of requests and replies those of one client in 16 do, and all that are damaged.
//   - A run that committed nothing, compared nothing or, with faults on, injected nothing fails.
//   - The checks fail where they should: TestEachDefectIsCaught, with mutants of the host
//     (report_before_flush, execute_twice, no_sessions, local_reads) and of the core.
package nodes
