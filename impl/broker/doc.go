// Package broker is all that a node decides: which groups it hosts, where a request goes, who a
// client is, and what the cluster proposes by itself. The server (package node) and the simulator
// (package sim/nodes) both run it, each with its own [Surroundings].
//
// # What it owns
//
// A [Broker] has a [Group] for the metadata, and one for each partition that the metadata as it is
// executed here knows of (reconcile.go). A group passes a request to its host, or on to the
// primary, and the reply back (group.go); as primary it proposes what drops messages (keep.go) and
// ends the sessions of absent members (members.go). A [Session] is one connection of a client: its
// login, its routes, and its own sessions in the logs of partitions. It stamps each request to a
// partition with the metadata that routed it (locate.go), the partition's primary checks the stamp
// (gate.go), and a fence precedes the acknowledgement of a metadata operation (fence.go).
//
// # What it never does
//
// It starts no goroutine, opens no socket and reads no file but through the disk that it is given.
// It has no time but that of [Clock], no chance but that of Surroundings.Random, and the order of
// no map decides anything: equal inputs in equal order have equal effects.
//
// # How a caller turns the crank
//
//	b := broker.New(config, storage, surroundings)
//	err := b.Start()             hosts the metadata
//	b.Tasks()                    each is run beside the others, until its context ends
//	b.Receive(from, message)     for each decoded frame of another process
//	b.Open(remote).Serve(frame)  for each frame of a client's connection, one at a time
//
// Tasks and sessions wait, in [Clock] and in [Shard].Do. Hosts and storage want their ticks and
// completions as package replica says; a group gets its tick by [Group.Tick].
//
// # Invariants
//
//   - A directory that replaces a lost one says so until the metadata is back on it: its replicas
//     take part in no quorum of a group that may have had a log in the lost one before they hold
//     the log of a current view (R16). Mutant broker_replaced_is_fresh breaks it.
//   - A request to a partition sees every metadata operation that was acknowledged before it began
//     (R22). Mutants broker_purge_after_send and broker_acknowledges_unfenced break it.
//   - A request is passed on at most once.
//   - A client is told that its request was not accepted only if no log can have it (R18). Mutant
//     broker_retry_not_accepted breaks it.
package broker
