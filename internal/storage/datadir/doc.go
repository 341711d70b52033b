// Package datadir defines the layout of a node's data directory.
//
// Paths are clean, use slashes, and are relative to the data directory. [Check] reports whether a
// directory can be a data directory. The package knows no file format. It changes only the
// empty files that record the feature level and mark an old copy, and removes the empty folders of
// deleted groups. [Own] hides the files that other programs have left.
//
// # Files
//
// GROUP is the group's number in 16 hexadecimal digits. The package in parentheses has each file's
// layout. The library is package replicate.
//
//   - superblock.a, superblock.b: two copies of the node's identity, and of each group's view and
//     checkpoint reference. Version 1, or 2 with more than 256 groups
//     (internal/storage/superblock).
//   - superblock.tmp: a superblock that is being written. It is then renamed.
//   - superblock.base-NAME.a, .b: for version 2, two copies of the groups that have not changed
//     lately. Version 1 (internal/storage/superblock).
//   - wal/: the write-ahead log of all groups, and spare files. Version 3; version 2 is read too
//     (internal/storage/wal).
//   - lock: empty. It is locked while a node runs, and left by a crash.
//   - feature-level-N: empty. It names the feature level that a program needs, if that is above 1.
//   - feature-level-255: empty. The directory is an old copy of itself, and is not repaired yet.
//   - set-aside/: committed ops that a group has lost, and the marks of replicas that have
//     diverged. It is usually absent (impl/wire).
//   - groups/GROUP/snapshots/: a group's state machine and client table. Version 1. The metadata
//     has version 2, with the member list, once the cluster has an identity or its members have
//     changed (internal/storage/checkpoint; the parts are in internal/runtime/clienttable and
//     internal/runtime/statemachine).
//   - groups/GROUP/segments/: a partition's messages, with sparse indexes. A batch has version 1,
//     or 2 above 1 KiB (internal/storage/segment).
//   - groups/0000000000000000/segments/*.state: in a directory of the library, the bytes that
//     Snapshot wrote. Version 1, 2 for a machine that keeps its state on disk, or 3 with the
//     identity of the cluster's initial data (internal/storage/statefile).
//   - groups/0000000000000000/segments/machine: empty. A machine of the library that keeps its
//     state on disk has used the directory.
//   - groups/0000000000000000/segments/unchecked: empty. That machine's initial data has not been
//     compared with the cluster's yet.
//   - groups/0000000000000000/incoming/wal-synced: the witness, which records the WAL's newest
//     synced batch. Version 1 (internal/storage/witness).
//   - groups/0000000000000000/incoming/wal-first: the record of the WAL's first batch. Version 1
//     (internal/storage/wal).
//   - groups/0000000000000000/incoming/wal-lost: the groups whose logs have lost synced writes, and
//     are not repaired yet. Version 1 (internal/storage/witness).
//   - groups/0000000000000000/incoming/wal-covered: the batch up to which checkpoints covered all
//     ops at a clean shutdown. Version 1 (internal/storage/witness).
//   - groups/ffffffffffffffff/incoming/ages: the ages of this data directory and of each peer's.
//     Version 1 (internal/runtime/ages).
//   - groups/ffffffffffffffff/incoming/directory-*: empty. The names give the identity of this data
//     directory and of each peer's (internal/runtime/roster).
//   - groups/ffffffffffffffff/incoming/members.a, .b: two copies of the member list. Below feature
//     level 3 they are absent until a node joins or the members change. Version 1; 2 with the
//     cluster's identity; 3 with a name or a reader (internal/storage/memberlist).
//   - groups/ffffffffffffffff/incoming/plaintext: empty. The node has run without TLS, and has not
//     yet reached all members with it (internal/runtime/process).
//   - groups/GROUP/incoming/: other files are left by earlier releases, and removed at boot.
package datadir
