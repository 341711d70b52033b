// Package journal holds the Go models of one node's disk.
//
// [Journal] models Journal.tla: the WAL, superblock and checkpoint of one replica, with a crash
// possible at every step, and with corruption. Its mutant truncate_to_frontier reproduces
// iggy#4632. [Groups] models JournalGroups.tla: several groups on one disk, in coarser steps.
//
// Each model has the initial states, actions, mutants and invariants of its module, and at equal
// bounds the same labelled state graph. [Actions] and [GroupsActions] list each action with
// its TLA+ call. The models know nothing of bytes or checksums, and import nothing from impl;
// package internal/storage/wal implements what they promise.
//
// # Invariants of Journal
//
//   - ViewKept: a replica never forgets a view that it voted for (R1).
//   - LogNoShorter, LogNoLonger: the log of log_view is the adopted log plus later appends (R2).
//   - AckedSurvives: an acknowledged op is stored, or is known to be lost to corruption (R3, R14).
//   - NackSafe: a replica can nack only ops that it never acknowledged (R12, R15).
//   - CrashAlone: a crash without corruption neither loses the log nor prevents a boot (R2, R14,
//     R16).
//   - CkptWhole: the snapshot covers everything that the WAL has released (R17).
//   - RingWhole: a full WAL overwrites no live batch (R17).
//   - RotRead: corruption inside the log is never taken for a torn tail (R14).
//   - NoTorn: recovery adopts no batch of which nothing verifies (R14).
//
// # Invariants of JournalGroups, for each group
//
//   - ViewKept: another group's update never erases this group's vote (R1).
//   - AckedSurvives: an acknowledged op is stored, or is known to be lost to corruption (R3, R17).
//   - NackSafe: a group can nack only ops that it never acknowledged (R15).
//   - CrashAlone: without corruption no group's log is lost (R2, R17).
//   - NoStall: the WAL can always gain space for a state record (R17).
package journal
