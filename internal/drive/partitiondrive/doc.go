// Package partitiondrive is a model-based test of what the write-ahead logs of a cluster
// keep when one replica, a quorum or all replicas are killed or lose power. A [Cluster] drives
// internal/storage/wal on in-memory disks along walks of internal/models/partitionlog
// (spec/PartitionLog.tla), and reports a difference as a [drive.Mismatch]. The model decides which
// replica is elected and what is acknowledged.
//
// # How the model's steps map
//
//   - AppendPrepare and Replicate change only memory.
//   - WriteLog is one Append of one prepare, and PublishFrontier is Sync.
//   - Kill ends the process. PowerLoss keeps the unsynced batches that the model keeps. Of a torn
//     batch it keeps only the middle, so neither index verifies; the tests of package wal cover
//     the other case.
//   - Restart opens the logs.
//   - ElectPrimary, and a restart under a primary, adopt a log: they store the missing bodies,
//     write a state record, and sync.
//
// # What is compared
//
// After every step, each running replica must have the model's log for each group. It must also
// return the exact bytes of every written body, by op and checksum. After every boot, model and
// code must agree on whether the log of the replicated group is untrusted (R15). The code also
// distrusts the persisted group's log after a torn record. The model need not, because its disks
// are never corrupted.
package partitiondrive
