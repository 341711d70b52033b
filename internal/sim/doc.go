// Package sim is a deterministic simulator for the VSR core: it runs production
// replicas on virtual time, network and disks. Call [Run] for one seed and [Swarm] for many, or
// step a [Cluster] yourself. Package internal/sim/nodes simulates whole servers.
//
// # The cluster
//
// A [Cluster] holds the replicas, their disks and state machines, and everything in flight:
// packets, writes, reads and executions. Nothing happens until the caller chooses the next step.
// The callers are the random scheduler of Run, the replay of model traces, and scenarios.
//
// # A run
//
// The seed determines the whole run. The first phase injects faults (features.go):
//
//   - Frames are lost, duplicated, reordered, delayed, corrupted, misdirected, or forged by unknown
//     senders. Links clog, and the network partitions in one or both directions.
//   - Replicas crash at any moment, singly or all at once. Each unfinished write lands or is lost.
//   - Replicas pause, their clocks drift, and an operator forces view changes.
//
// The cores have the server's options and seals. Each of their steps must be one of spec/Core.tla.
// Further checks cover what Core cannot see (checker*.go): disks, replies, state machines, limits,
// and the steps that a replica owes.
//
// In the second phase the faults stop, and the
// cluster must answer its clients, agree on one view, and execute the whole log to the same state
// (heal.go). Finally the client history must be linearizable.
//
// Those checks trust only disks, frames, executions and replies. What a core reports about itself
// must be consistent with those. No check reads a core's log.
//
// In most seeds of FaultsSwarm the replicas take checkpoints independently and release the log
// below them (checkpoint.go, R17). A replica that lags far behind must then fetch a peer's
// checkpoint in chunks (R21). Chunks may be corrupted, the peer may replace its checkpoint
// meanwhile, and a crash may interrupt each of the three writes of the install.
//
// With Options.Wipe one replica loses its disk (wipe.go). With Options.Rare one disk loses a body
// or the end of its log, and other rare events occur (rare.go).
//
// # Limits
//
// Only one disk can have lost, torn or corrupt records. There are no sessions: a client sends each
// request once, and continues under a new id after it gives up.
//
// # Invariants
//
//   - The same steps give a byte-identical outcome. A run uses no clock, goroutine or map order,
//     and no randomness except the seed's.
//   - A finished write survives a crash. The caller decides whether an unfinished one does.
//   - Every packet goes through the codec, so a replica receives only what the frame contains.
//   - A run fails if it committed nothing, compared nothing, or had faults enabled and injected
//     none.
//
// # Packages
//
//   - nodes: simulates whole brokers, with their workloads, faults and checkers.
//   - testbed: the simulated computers and network of nodes and of replicatetest.
//   - applications: runs programs on the real Go client against brokers on those computers.
//   - crossplane: a workload that mixes metadata operations and sends.
//   - sweep: runs whole nodes on slow links and disks in virtual time.
//   - judged: gives simulated cores the server's options, and has Core judge them.
//   - progress: searches all states of small scopes for one from which a quorum cannot go on.
//   - scenario: runs the files of traces/testdata, which script one run and its output.
//   - virtual, seeds: virtual time with seeded draws, and runs of a range of seeds.
package sim
