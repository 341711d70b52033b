// Package refine model checks the production core. It drives replicas
// ([vsr.Replica]) through all interleavings within bounds, and checks that each step refines
// model/vsr.
//
// A state consists of every replica with its disk and pending I/O, the deliverable messages, and
// the matching states of the model ([conform.Belief], the mapping that trace validation uses). The
// search, by model/explore, chooses:
//
//   - which message arrives: duplicated, late, in any order, or never;
//   - which timer expires ([vsr.Expire], [vsr.LeaveView]); ticks are not counted;
//   - when a write, a read or an execution finishes;
//   - which replica crashes, and how many of its pending writes land;
//   - which replica receives a client's request.
//
// # What is checked
//
//   - Each action that a core reports is a step of the model, from a state consistent with all
//     earlier steps, and gives the same projection. Every other step is a stutter.
//   - Each such state of the model satisfies all invariants of VSR.tla.
//   - The core's own invariants hold: a panic is a counterexample.
//   - Replicas agree on what they executed. The model has one to five replicas, so for more only
//     agreement, the core's invariants and stalls are checked.
//   - NoStall: take replicas that hear only each other and have nothing left to do, even after
//     their retransmission timers have fired to a fixed point. If a quorum of them follows a
//     primary, they have executed their whole log.
//   - Every action that the bounds allow is taken.
//   - No message reports a view, log view or body that its sender's disk lacks (truth.go).
//
// # Checkpoints and state transfer
//
// VSR.tla has neither. With Bounds.Checkpoints, replicas take, fetch and install checkpoints and
// release their logs. That implies the server's configuration, and Core.tla replaces VSR.tla: each
// event must be a step of it, and its invariants must hold.
//
// A replica may crash before and after each part of a checkpoint: the snapshot, the checkpoint
// reference and the state record. When a replica releases part of its log, one successor state
// loses its messages about that part.
//
// # The server's configuration
//
// With Bounds.Server the cores have the server's options (internal/runtime/coreconfig) and the
// pre-vote. They are validated against Core.tla too. A view still ends by [vsr.LeaveView], at any
// time. That includes every time at which a pre-vote could end it. The search has no reads, no
// corruption and no change of voters; only the simulators validate those.
//
// Bounds.Seals adds the seals of feature level 5, and Core.tla then refuses a vote without one. The
// other searches have the view change of level 4. With lost disks, the numbers of a seal's
// questions have no bound, so only random walks have both.
//
// Bounds.Wipes implies this configuration, and lets replicas lose their disks (R16). A view change
// may then wait for a body that a vote showed and whose disk was lost. Only the next view ends that
// wait, and it does not count as a stall.
//
// # Memoization
//
// A core is deterministic, so each stimulus runs once for each state of a replica
// ([vsr.Replica.AppendKey], its disk and its pending I/O) and the result is cached. The model's
// answers are cached too. States are identified by 128-bit hashes.
//
// # Reductions
//
// Bounds.Full disables all reductions. Each rests on one of two facts. First, a message need not be
// delivered, so a state with more messages has every behaviour of one with fewer. Second, a
// replica's step affects other replicas only by adding messages.
//
//   - Writes and reads finish in the step that began them, except for the parts of a checkpoint.
//     Their completion commutes with the replica's other inputs: it accepts nothing while it stores
//     a view change, and whatever depends on a prepare waits for it. A crash before a write lands
//     finds the disk of the previous step. A later crash finds the disk of the next step, with
//     fewer messages. Executions remain choices, because votes report them. So does the
//     primary's own write with Bounds.EarlyPrepare; only the unreduced search delivers a probe
//     during that write.
//   - Timers that only send fire in every state until they add no message. A timer that would also
//     change its replica is a choice (Expire with TimerNone).
//   - RequestPrepares, RequestStartView and RequestCheckpoint are answered at once and not kept. A
//     replica that still needs the answer asks again. With Bounds.Server, the same holds for a
//     repeated prepare that its receiver has stored.
//   - A StartViewChange is counted as soon as its receiver is in that view change, which only
//     enables more steps. With Bounds.Seals and no lost disk, that includes the question and the
//     answer of a seal.
//   - A message is dropped if its receiver will never act on it, or if it is retransmitted while
//     needed (dead.go).
//   - While a checkpoint may still be taken or released, late repair prepares and chunks are kept,
//     because their sender may no longer have them. Offers are dropped, because they are repeated
//     on request.
//   - The senders of StartViewChange are part of the state only until the vote, and votes only
//     until the merge (AppendKey).
//
// This argument assumes a correct core. With a mutant, a reduction can hide or shorten a
// counterexample. Tests show that every built-in mutant is still found, and that replicas show the
// same states with and without reductions.
//
// # Limits
//
// Liveness is checked only in states with nothing left to do, so a cycle without progress is not
// found. Writes always complete in order. Replies and the results of the state machine are not
// compared.
package refine
