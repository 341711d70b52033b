// Package reads is the Go model of spec/Reads.tla, which covers reads that bypass
// the log. Package explore can search it. It has the module's [State], actions, mutants and
// properties, and at equal bounds the same labelled state graph. It imports no production code.
//
// It models when a replica may answer a read, and with which guarantee (R19): the read index, the
// round of confirmations that carries the read's identity, the wait for inherited ops, a backup
// that requests a read index and waits for it, a poll that the backup reads from its own replica,
// rounds that reads share, and local reads that are marked as possibly stale.
//
// Replication and view change are simplified; model/vsr has them in full. A log holds whole
// entries, and one step merges a quorum of votes and starts the view. There are no bodies, repair,
// restarts or disks, for the reasons in the module's opening comment. Only the mutant
// lease_by_clock reads a clock.
//
// # Invariants
//
//   - ReadFresh: a linearizable read sees every op acknowledged before it arrived.
//   - ReadOrder: it also sees every op that a linearizable read had returned before it arrived.
//   - ReadReal: it sees only committed ops.
//   - SerializablePrefix: a local read may be stale, but also sees only committed ops.
//   - RangeExact: a poll at a backup ends at the op that the primary has named.
//   - NoStall: a read is answered if a replication quorum follows the primary.
package reads
