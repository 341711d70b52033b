// Package checkpoint stores snapshots of a group's state, so that the log below them
// can be released, and recovers the right snapshot after a crash.
//
// The caller takes a checkpoint in three phases (R17; Disk!TakeCheckpoint and Disk!Release):
//
//  1. Sync the segments and make the snapshot durable ([Write]).
//  2. Store the checkpoint reference, its op and checksum, in the superblock.
//  3. Only then reclaim space: segments below the partition's start, older snapshots ([Clean]) and
//     the log below the checkpoint. The WAL must first record that the log begins there.
//
// For example, the superblock refers to the snapshot of op 100, and a checkpoint of op 200 begins.
// A crash in phase 1 leaves snapshot 100 and the log from op 101. After phase 1 either snapshot
// would do, and recovery takes 200. Only after phase 2 may snapshot 100 and ops 101 to 200 be
// removed.
//
// At a boot, [Recover] checks the snapshots against the superblock. It never adopts a snapshot that
// fails verification.
//
// The package treats the state as opaque bytes and does not decide when a checkpoint is due. The
// caller may take a checkpoint only if the ops that it covers are synced, and the replica's log
// view (the last view in which it had normal status) is durable.
//
// # Invariants
//
//   - The snapshot that the superblock refers to is always complete on disk, and is never removed.
//   - After a crash at any operation, Recover finds the old checkpoint or the new one. Package
//     checkpointtest shows that this fails if phase 3 precedes phase 2 (mutants
//     release_before_pairing and trim_before_pairing).
//   - Equal states give byte-identical snapshots: a snapshot contains no wall-clock time, boot
//     number or sequence number.
//
// # Snapshot files
//
// Each group has its own directory. A snapshot is named OP.snapshot, with 20 decimal digits.
// Numbers are little-endian. A checksum is the first 128 bits of a BLAKE3 digest. The mark
// (segment.Mark) says how far a partition's segment files reach.
//
//	offset  bytes
//	     0     16  checksum of all that follows
//	    16      4  magic "VSCP"
//	    20      2  version   1, or 2 with a member list
//	    22      2  bytes of the member list
//	    24     16  cluster
//	    40      8  group
//	    48      8  op        the last op executed
//	    56     16  checksum of that op's prepare
//	    72      8  bytes of the state
//	    80      8  bytes of the client table
//	    88      8  bytes of the mark: 0, or 64 if the state does not include the mark
//	    96      8  timestamp of that op's prepare
//	   104         state, client table, member list, mark of the segments
package checkpoint
