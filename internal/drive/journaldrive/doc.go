// Package journaldrive checks the production storage code (internal/storage/wal and
// internal/storage/superblock, on an in-memory disk) against internal/models/journal, in both
// directions.
//
// For model-based testing, a [Machine], [Keeper] or [Groups] drives the code along paths of the
// model, and reports a difference as a [drive.Mismatch]. [Maker] selects the log, so that a mutant
// can serve as a negative control. For trace validation, [Explain] and [ExplainGroups] check
// recordings of the code.
//
// # What is compared
//
// After each Boot: whether the boot is refused; the superblock's view and log view; the log's log
// view, headers and bodies; whether the log is lost or untrusted; and why any bytes were not
// adopted. After Boot and after each batch, the code must find exactly the bodies that the model
// has stored, by op and checksum (R3).
//
// # How the model's steps map
//
// AppendPrepare, Adopt and EnterView change only memory. WriteBatch is Append, and SyncWAL is Sync.
// Each batch is padded to eight sectors with records of another group. Its index is then longer
// than a sector, so a write of whole sectors can tear it, and any batch can overwrite any slot
// exactly.
//
//   - Kill lets the pending write reach the page cache as far as the model says. A torn batch has
//     only its first sector, so no index verifies. A "legible" batch lacks only the index at the
//     end and one sector of each prepare's body. State records have no copy: a batch with a
//     readable index has them.
//   - PowerLoss tells memdisk to keep or lose each unsynced sector as the model does its batch.
//   - Rot flips bits in each prepare's body and in one index. Misdirect moves a batch to another
//     slot, beneath anything written there since.
//   - WriteSuperblock, MirrorSuperblock and SyncSuperblock are one call of Write, made at the last
//     of them. A crash interrupts the call where the disk matches the model. The code replaces the
//     second file only when the first is durable, while the model allows more orders.
//
// # Where the code differs, and why that is sound
//
//   - Each boot of the code writes and syncs a batch, which records that all earlier batches were
//     synced. The code can therefore prove corruption where the model cannot yet. The comparison
//     takes this into account. If it makes the logs differ, the path ends, and the code has
//     the longer log.
//   - That batch marks the log as untrusted, and the code then erases the evidence after the end of
//     the log. The model finds the evidence again at each boot, even after an adoption has made the
//     log trusted.
//   - Under the replicated policy the code trusts its log if the kernel has not restarted (R15).
//   - The code neither distrusts a log for damage after a clean end nor erases that damage, unless
//     it contains a valid index. Leftovers in a recycled file look the same. A batch has an index
//     at both ends, so a misdirected write leaves an index or covers the end of the log.
//
// In the last three cases the code trusts a log that the spec does not. The driver then computes
// the expected result from the model's state and these rules, and the code must match it exactly.
// All invariants of the spec must hold with the code's trust (Counts.Trusting).
//
// [Followable] excludes the steps that the code never takes. A [Machine]'s log has one file, so it
// is never released.
//
// # Checkpoints
//
// A [Keeper] follows walks with checkpoints and releases ([Keepable]). Each batch has its own file,
// so that batches are released as in the model, and files are recycled with their old content.
// SyncSnapshot is one call of internal/storage/checkpoint, which a crash interrupts where the disk
// matches the model. Release is one call for everything that may be released.
//
// After each Release the driver compares the live files and the stored bodies. After each Boot it
// also compares the snapshot and the checkpoint reference. These walks have no corruption or
// damage, which the tests of internal/storage/checkpoint cover. They also omit the release of a
// batch that names an op above the checkpoint which has no body or is in no log, because the code
// keeps such a batch longer than the model does.
//
// # Several groups
//
// [Groups] follows walks of spec/JournalGroups.tla ([GroupsFollowable]), in which the groups of a
// node share one log and one superblock. It compares what is written, needed, moved and released,
// and what a boot recovers for each group. Again each batch has its own file, and there is no
// corruption. A batch is compared as stored. The driver writes what the model's Move copies as a
// fill, and before a release the log's own Move must find nothing left to move. The code releases
// everything that it may at once, the model one batch at a time.
//
// # Recordings
//
// A recording is a random run of storage operations and crashes. The model must have a behaviour
// that accepts every line. [NewRecording] and [Explain] cover one group with corruption, under both
// policies, without checkpoints. [NewGroupsRecording] and [ExplainGroups] cover several groups
// without corruption, with snapshots, checkpoint references, releases and moves. A crash may
// interrupt any of these, and the files show how far a release got.
package journaldrive
