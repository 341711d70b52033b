// Package journal holds the Go models of one node's disk.
//
// [Journal] models Journal.tla: the WAL, superblock and checkpoint of one replica, with a crash
// possible at every step, and with corruption. Its mutant truncate_to_frontier reproduces
// iggy#4632. [JournalGroups] models JournalGroups.tla: several groups on one disk, in coarser
// steps.
//
// Each model has the initial states, actions, mutants and invariants of its module, and at equal
// bounds the same labelled state graph. [JournalActions] and [GroupsActions] list each action with
// its TLA+ call. The models know nothing of bytes or checksums, and import nothing from impl;
// package impl/wal implements what they promise.
//
// # Invariants of a state of Journal
//
//   - ViewKept: no promise of a vote is forgotten (R1).
//   - LogNoShorter, LogNoLonger: the log of log_view is the one adopted, with what was
//     appended since (R2).
//   - AckedSurvives: what was acknowledged is there, or rot took it and that is
//     known (R3, R14).
//   - NackSafe: only what it never acknowledged can a replica nack (R12, R15).
//   - CrashAlone: a crash without decay costs neither log nor boot (R2, R14, R16).
//   - CkptWhole: the snapshot holds what the WAL no longer does (R17).
//   - RingWhole: a full ring overwrites no live batch (R17).
//   - RotRead: interior rot is never taken for a torn tail (R14).
//   - NoTorn: boot takes no batch of which nothing verifies (R14).
//
// # Invariants of a state of JournalGroups, of each group
//
//   - ViewKept: no group forgets a vote because another had something to say (R1).
//   - AckedSurvives: what a group acknowledged is there, or rot took it and that is known
//     (R3, R17).
//   - NackSafe: only what it never acknowledged can a group nack (R15).
//   - CrashAlone: without rot no group's log is lost (R2, R17).
//   - NoStall: the ring comes to have room for a state record (R17).
package journal
