// Package diskeval holds the storage code to the text of spec/Disk.tla.
//
// DiskProof shows that each boot of Disk satisfies MayBoot, which Core assumes. That is worth
// little if production only resembles Disk. This package therefore evaluates the text itself, in
// two ways.
//
// [Judge.Follow] takes the writes, syncs, snapshots, releases and boots of a running node as steps
// of Disk. The node's core may know only what those steps have told it.
//
// [Boots.Compare] makes a state of Disk from a damaged disk, and runs the text's boot on it. It
// compares the view, the log, the checkpoint, the trust and the lost bodies with production's boot.
// The text may always give up early, or distrust its log. A boot that always did so would be safe
// and useless, so production must give the text's best result. The table in cautious.go has the
// exceptions.
//
// Both ways see one group at a time. The batches of the other groups are marks.
//
// Under the policy replicated, the text stores a change of the page cache as doubt in a boot's
// mark. Production derives it from the headers of that mark and the batch before (changesCache).
//
// # What it does not compare
//
//   - Groups that are created after a fault, and the contents of segments and state files. Disk
//     has none of them.
//   - A boot whose only evidence of a loss is the flag of a state record. No run has one.
//   - The detached prepares of a boot, and the marks that a running host writes into a state
//     record. The validator of Core judges both.
//   - The order of a boot's writes to the WAL, and when the witness is synced. The crash tests of
//     internal/storage/wal try a crash at each of those writes.
package diskeval
