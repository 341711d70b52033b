// Package vsr implements Viewstamped Replication (VSR) for one replica of one group, as a
// deterministic state machine. This core does no I/O, reads no clock, starts no goroutine and takes
// no lock; its only randomness comes from its seed. The caller, called the host, owns the disk, the
// network and the replicated state machine. Package internal/runtime/replica is the production
// host, and the package example is a small one.
//
// "Paper" in comments is Viewstamped Replication Revisited (Liskov and Cowling, 2012).
// R1, R2 and so on are the project's numbered protocol rules.
//
// # Using the core
//
// Create a replica with [New]. Pass each event to [Replica.Step] as an [Input]: a [Tick] at a fixed
// period, and a [Receive] for each message or client request. Then carry out the [Output]:
//
//  1. Send Messages to other replicas and Replies to clients.
//  2. Append StorePrepares and StoreState to the write-ahead log (WAL), in the order of the steps.
//     Report [PrepareStored] and [StateStored]. For a full WAL, see [Replica.Droppable].
//  3. Write StoreSuperblock, and report [SuperblockStored].
//  4. Read the prepares named in Reads, and report [PreparesRead].
//  5. Apply Executes to the state machine, and report [Executed].
//
// Commit min is the last op that a replica has executed, and commit max the last op that it knows
// to be committed. The core holds the status, the view, the headers of the log, the set of stored
// bodies, the commit numbers, the votes and the timers. Request bodies only pass through it.
//
// # Durable before visible
//
// The core applies a change of view or log only after the host has stored it (R1 to R3;
// transition.go), and meanwhile refuses messages that could change its state. So the host need not
// delay outgoing messages until a write is durable. With [Config].EarlyPrepare the primary sends a
// Prepare while it stores its copy (R23), and otherwise afterwards. The section Principles lists
// the stages.
//
// # Half-broken replicas
//
// Replicas seal a view before they vote in it. That takes an extra round trip, so that messages
// from disks that are since lost cannot start a view that lacks a committed op (R38; seal.go).
//
// By default any replica that times out deposes the primary, as in the paper. Send [EnablePreVote]
// after [New], so that a view ends only when a quorum has given up on it (R26; pre_vote.go).
//
// # Request batches
//
// The pipeline is the primary's bounded list of uncommitted prepares. Requests that wait for a
// place in it share one prepare ([Limits], queue.go). With [Config].Gather, so do the requests that
// arrive before the previous op has committed (gather.go). The protocol treats such a batch as one
// op with one body. The host executes its requests one by one and returns a result for each in
// [Executed]. The host's client table, which detects duplicate requests, treats each request like
// an op of its own, identified by op and position (Sessions!ExecuteOn,
// internal/runtime/clienttable). A Register or a Logout never shares an op, because a session is
// named by its op (R18).
//
// # Checkpoints
//
// The core holds the log only above a base ([Recovered].Base, [StateRecord].Base). Every op up to
// the base is committed. The host decides when to take a snapshot, and the core then moves the base
// (R17):
//
//	snapshot of an executed op durable, superblock refers to it -> Checkpointed{ID}
//	Output.StoreState, with the new base                        -> StateStored
//	Output.Release = op                                         -> the WAL may drop ops <= op
//
// ID identifies the prepare of the snapshot's last op. The WAL keeps the later ops and the group's
// newest state record. At a restart the host takes Recovered.Base and Timestamp from the newest
// durable snapshot. It rebuilds the log with [Recovered.Place] for each state record and
// [Recovered.Extend] for each prepare. That log begins below the snapshot if the replica crashed
// before it stored the state record. It begins above the snapshot if it has a hole: a range of
// committed ops whose headers the replica has yet to fetch.
//
// [Config].Suffix sizes the suffix of the log that view-change messages carry. No op above a hole
// is executed (R11; hole.go). docs/vsr/commit-walk.md explains suffixes and holes under Repair.
//
// # State transfer
//
// A replica that needs ops which its peers have released fetches a checkpoint instead (transfer.go,
// R21). The core chooses the checkpoint and the sender. The host moves and verifies the bytes:
//
//	Output.ReadChunks         read part of a snapshot; no bytes if it is gone -> ChunkRead
//	Output.StoreChunk         store a part where recovery will ignore it      -> ChunkStored
//	Output.InstallCheckpoint  verify the snapshot; if that fails              -> CheckpointRefused
//	                          sync it, refer to it in the superblock, then
//	                          load it into the state machine                  -> CheckpointInstalled
//	Output.StoreState and Output.Release follow, as for a local checkpoint
//
// A host that also keeps its previous snapshot can finish serving a transfer that began with it.
//
// # Membership change
//
// The voters of a group can change if the host supplies a member list ([Config].Members,
// [Replica.SetMembers]). epoch.go has the rules (R30). Only the project's runtime does so.
//
// # Invariants
//
// Each Step ends by checking the following. A violation is an internal contradiction, not an
// operating failure, so it panics with the replica's state.
//
//   - log view <= view; in status normal, log view = view
//   - commit min <= commit max; commit min <= head
//   - checkpoint <= base of the log; checkpoint <= commit min; base of the log <= commit max
//   - only a normal primary has a pipeline or queued requests
//   - a primary's pipeline is exactly its log above commit max, and each of its bodies is stored or
//     known to be corrupt (R13)
//
// # Allocations
//
// An op costs the primary 5 allocations from request to reply, and a backup 2 from Prepare to
// PrepareOK, including the caller's boxing of inputs. allocation_test.go checks these bounds.
//
// # Reading order
//
// Read replica.go and transition.go first. Then follow the protocol: normal.go with classify.go,
// commit_walk.go, repair.go, view_change.go with merge.go, and recovery.go. The other files extend
// it: stash.go, queue.go, wiped.go, reads.go, checkpoint.go, suffix.go, hole.go, transfer.go. A
// comment such as "Spec: Core!Lead" names an action of spec/Core.tla. spec/actions.md gives the
// action's names in traces and in the introductory TLA+ modules. Branches on functions named
// mutant* break a rule on purpose, for negative controls (defects.go); skip them.
//
// # Principles
//
// The effects of one output are independent. If a message must follow a write, the core emits it in
// the step that learns of the write's completion. The host may delay and reorder effects, provided
// that it appends WAL records in the order requested.
//
// A change is durable before it is visible. An op enters the log when it is stored, not when it
// arrives or is sent. A new view or log takes effect in memory only after these stages:
//
//	wanted -> pending writes drained -> state record stored -> superblock stored -> in effect
//
// A crash therefore leaves the old state or the new one, and the specification needs only one
// variable for a value and its durable copy.
//
// Waiting is level-triggered. On ticks, a replica checks whether it can vote, merge the votes or
// start a view, and whether it needs repair. No message has to arrive at the right moment, and a
// lost one costs one interval.
//
// The core has three kinds of failure. It panics on a broken internal invariant. New returns an
// error for unusable stored state. Any input from outside that it does not act on becomes a typed
// refusal, which is counted and traced.
//
// # Order of repair
//
// If a backup has dropped an out-of-order prepare for lack of memory, it also asks for the
// uncommitted ops up to that prepare, one at a time. A replica asks its peers in turn. After
// [EnablePreVote], the primary of a view that has not started yet first asks a peer whose vote
// shows that it has the body.
package vsr
