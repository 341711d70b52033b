// Package raftfsm runs an unchanged state machine of hashicorp/raft, a raft.FSM, on package
// replicate. Copy machine.go into your program.
//
// The node takes the place of Raft's log store and snapshot store. As Raft does, it restores the
// last snapshot at each start, applies the later commands again, and calls Persist while commands
// go on. If Snapshot or Persist fails, the node keeps its log and tries again.
// docs/library/from-raft.md says what replaces each call of *raft.Raft.
//
// # Limits
//
//   - Each snapshot must have the whole state, and not only the changes since the last one.
//   - As with Raft, a start without a snapshot applies the whole log again. An FSM that keeps files
//     must then begin empty, or skip the indexes that it has seen.
//   - Log.Index rises with gaps, Log.Term is always 1, and Log.Extensions is empty.
//   - The ID of a sink has Raft's form TERM-INDEX-MILLISECONDS, but its INDEX only counts the
//     snapshots of the process.
//   - The sink's Close returns before the snapshot is durable. An FSM must not delete anything
//     afterwards that it would need to restore the previous snapshot and apply the log again.
//   - The FSM gets one command at a time, and no changes of members. So the methods of
//     raft.BatchingFSM and raft.ConfigurationStore are not called.
//   - The log cannot grow forever: commands wait once it has 393,216 ops or about 7 GiB without a
//     successful snapshot.
//   - Node.Close takes a last snapshot. If that fails or takes too long, Close returns an error. No
//     command is lost.
package raftfsm
