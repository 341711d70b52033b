// Package partitionlog is the Go model of PartitionLog.tla: the WALs of a cluster
// whose replicas are killed or lose power. Groups of both durability policies share each WAL.
//
// [PartitionLog] has the initial states, actions, mutants and invariants of the module, and at
// equal bounds the same labelled state graph. [Actions] lists each action with its TLA+
// call. The mutant [TruncateToFrontier] reproduces iggy#4632. The model knows nothing of bytes or
// checksums, and imports nothing from impl.
//
// # Invariants
//
//   - TypeOK: published <= written <= length of the WAL, at every replica that runs.
//   - KillSafe: kills, of however many replicas, lose nothing that was acknowledged,
//     whatever the policy (R3, R14).
//   - SyncSafe: nothing loses what was acknowledged under Persisted (R3, R14).
//   - DoubtSafe: a power loss at fewer than a quorum loses nothing that was acknowledged
//     under Replicated either (R15).
//   - NoGap: what a group loses is a suffix of its log, never the middle (R14).
//   - NoTorn: no replica that runs has a record in its WAL that fails to verify (R14).
//
// # Canonical text
//
// That of a TLA+ value: a record or function is [key:value,...] sorted by the text
// of the key, a sequence is a function on 1 to n, a set is {...} sorted, booleans
// are T and F:
//
//	["crashes":0,"excused":0,"in_doubt":{},"log":[0:[1:1],1:[1:1],2:[]],...]
package partitionlog
