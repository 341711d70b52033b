// Package wal is a node's write-ahead log (WAL). It stores the prepares and state records of all
// the node's groups in one hash-chained sequence of batches. It does not interpret records: the
// caller decides at replay which prepares belong to a group's log. A state record holds a group's
// log view and the headers of its log. A batch is the records of one write, with an index that
// lists them. The caller, package replica, is also called the host.
//
// # Use
//
// [Open] recovers the log. [Log.Append] writes a batch and [Log.Sync] makes it durable; for group
// commit, put all waiting records into one batch. [Log.AppendToFlush] is for a batch that will be
// synced next, and bypasses the page cache where the disk allows. [Log.Read] finds a body by group,
// op and checksum, never by op alone (R3). [Log.Release] recycles the files that checkpoints cover
// (R17).
//
// A failed write or sync poisons the [Log]: it refuses further work, and the next Open finds out
// what the disk holds. The exception is a write that failed for lack of space.
//
// # Recovery
//
// Open adopts the batches that verify as a chain, and syncs them before it returns (R14). Its
// [Report] gives a [Reason] for each range of bytes that it did not adopt. Each batch stores its
// index twice, so recovery can usually identify the ops of a damaged batch. The last section has
// the outcome for each kind of damage.
//
// The body of a state record has only one copy, so recovery treats a batch with a damaged state
// record as unreadable. Only a later batch of the same boot can show that a damaged body was
// corrupted and not torn; see [Log.WriteSyncMarker].
//
// # Untrusted logs
//
// A group's log is untrusted if it may lack ops that the replica acknowledged (R15). After Open,
// [Report.Untrusted] reports this in three cases:
//
//   - The group's newest state record is marked untrusted.
//   - Recovery found unreadable or misplaced data, at this boot or at any since that record. A
//     truncated last file and a missing file count. So does a log that has released files
//     but has no batch, that ends below the first batch of a later file, or that the caller of
//     [OpenChecked] contradicts.
//   - The group acknowledges writes before their sync (policy "replicated"), and the page cache may
//     have been lost at any boot since that record. Nothing was lost after a clean shutdown
//     ([Log.MarkCleanShutdown]), or if Config.Kernel matches the newest batch.
//
// Recovery overwrites a damaged end of the log, which destroys the evidence of damage. The batch
// that it writes there therefore carries the untrusted flag. A file with that flag, or with the
// last batch before a reboot, is kept until every group has a newer state record.
//
// A boot erases damage at the end of the WAL. An unreadable batch before the end stays until its
// file is recycled. Recovery cannot tell that batch from new damage, so each boot until then makes
// the logs untrusted again. [Log.ShowsDamage] therefore tells the host to have that file released
// soon.
//
// # Invariants
//
//   - Batch sequence numbers are consecutive. Each batch records its predecessor's checksum and the
//     boot that wrote it, so a leftover of another boot cannot continue the chain.
//   - A completed Append survives a process crash, and a completed Sync survives a power loss.
//   - No batch is overwritten before it is released.
//   - A sector of zeros or the end of the file follows the last batch. Recovery can therefore tell
//     a clean end from damage, although files are recycled without being cleared.
//   - No adopted batch, and no gap between two, begins with a sector of zeros. Open overwrites such
//     a sector, so that later corruption behind it cannot be mistaken for a clean end.
//   - The two indexes of a batch never share a sector.
//   - A file is released only if each group in it has a newer synced state record, and each op in
//     it is covered by its group's checkpoint or has a later synced copy.
//   - A released or dropped file does not come back, even if the directory sync failed: the next
//     boot repeats the rename.
//   - Ops that never commit cannot fill the log. [Log.Move] copies the records that hold the oldest
//     file, and no size limit refuses those copies or the state records that the release needs.
//   - Two spare files remain when prepares are refused, if the disk ever had space for them. One is
//     for the state record that a release needs. [Log.MakeRoom] frees the other for the
//     checkpoint's snapshot. A release is therefore possible on a full disk.
//
// # Files
//
//	SEQUENCE.wal      the batches from that sequence number on (16 hexadecimal digits)
//	NUMBER.spare      a file ready for use; its content is ignored
//	new.tmp           a spare being created
//	SEQUENCE.dropped  a file that recovery is removing
//
// All files have the same size and read as zeros at creation.
//
// The file at Config.BeginningPath says with which batch the log begins. It is synced before each
// release, and a boot removes the files below it. If it is missing or corrupt, the log begins in
// the file with the lowest name. It has 28 bytes.
//
//	 0  4  magic "VSF1"
//	 4  8  sequence number of the batch
//	12 16  checksum of bytes 0 to 11
//
// # Batch
//
// Numbers are little-endian, and checksums are the first 128 bits of a BLAKE3 digest. A batch's
// offset and size are multiples of 512 bytes.
//
//	header, index, records, zeros, index again, header again
//
//	header, 128 bytes                       index, 64 bytes for each record
//	  0   4  magic "VSJ3"                    0   8  group
//	  4   4  number of records               8   8  op; in a state record, the log's last op
//	  8   8  sequence number                16  16  the prepare's checksum; zero in a state record
//	 16   8  newest batch that was synced   32  16  checksum of the body
//	 24   4  size in bytes                  48   4  log view
//	 28   4  flags: 1 untrusted             52   4  size of the body in bytes
//	 32  16  chain                          56   1  kind: 1 prepare, 2 state record
//	 48  16  incarnation: the boot's ID     57   1  flags: 1 [Head].Fill, 2 untrusted
//	 64  16  identity of the page cache     58   6  zero
//	 80   8  file, by its first batch
//	 88   8  offset in that file
//	 96   8  64-bit checksum of the index
//	104   8  64-bit checksum of the index and all bodies, or zero
//	112  16  checksum of bytes 0 to 111
//
// The checksum at offset 104 is zero if the batch has one record, if its records average more than
// 16 KiB, or if a body is lost. The record of a lost body has size 0, and 1 as the body's checksum.
//
// A prepare's body is usually a sealed frame: the prepare's network encoding, which already has
// checksums of its header and body. The index then repeats the prepare's checksum as the checksum
// of the body, and a reader verifies the frame's own checksums. That is version 3 of the format.
// Version 2 differs only in having no such records. A file that was begun in version 2 is continued
// in that version, so the first batch of a file tells the version of all its batches.
//
// The last character of the magic is the format version. Every version has a checksum at offset
// 112, so Open can tell another version from damage, and refuses it ([VersionError]).
//
// The identity of the page cache is Config.Kernel, or all ones in the empty batch that records a
// clean shutdown. Chain is the previous batch's checksum at offset 112. File and offset record
// where the batch belongs; a batch found elsewhere was misdirected or is left over in a recycled
// file.
//
// Source: R2, R3, R14, R15, R17; spec/Disk.tla.
//
// # Limits
//
// A client that knew a boot's incarnation could craft a body that looks like a batch. Recovery
// would accept it if both indexes of the enclosing batch were corrupt. Incarnations are never sent
// to clients.
//
// # Speed
//
// A batch bypasses the page cache if it is about to be synced, or if it has 128 KiB or more. That
// needs direct I/O from the file system; the node logs wal_direct at startup. Large batches are
// written from huge pages, unless Linux has transparent huge pages set to never.
//
// A host keeps only the newest prepares in memory. It reads older ones from the WAL when it catches
// up or repairs a peer. The WAL's I/O queue does those reads between its appends, so a slow read
// delays the writes as a slow sync does.
//
// The files have a fixed size and are recycled. A new file is filled with zeros, so that syncs
// write no metadata. Filling a whole file would stall all groups, on all nodes at about the same
// time. A running node therefore reserves the file's space, and each following append zeroes 4 MiB
// of it. While batches average more than 128 KiB, the zeros would cost more than they save, and the
// node omits them.
//
// On btrfs the node disables copy-on-write for WAL files. After a snapshot of the file system,
// btrfs still copies each block at its first overwrite.
//
// # Outcomes of a boot
//
// Each item gives the evidence on disk, what the node does, whether the groups' logs are trusted,
// and the name of the finding. "Rot" means corruption of synced data.
//
//   - An unbroken chain of valid batches, then a clean end: adopt all, synced or not. The log is
//     trusted.
//   - The same under replicated, but the page cache may have been lost: adopt all. The log is
//     untrusted.
//   - Old batches in a recycled file: ignore. The log is trusted. Reported as stale_recycled.
//   - A batch with a valid index and a damaged body: adopt the batch; repair that body from a peer.
//     The log is trusted if the op keeps its place in the log; the replica never denies having
//     acknowledged it. Reported as rot or torn_tail.
//   - A batch with one damaged index: adopt it by the other index; restore the first index if its
//     sector is empty. The log is trusted. Reported as rot or torn_tail.
//   - An unreadable batch, and a later one shows that it was synced: read past it; repair what is
//     missing. The log is untrusted. Reported as rot.
//   - An unreadable batch, and nothing shows that it was synced: end the log before it. The log is
//     untrusted. Reported as torn_tail.
//   - A clean end, but a corrupt batch of this file behind it: end the log there; the zeros may be
//     a lost write. The log is untrusted. Reported as torn_tail.
//   - Valid batches after an unreadable one that was not synced: discard. The log is untrusted.
//     Reported as orphaned.
//   - A batch that names another position: discard. The log is untrusted. Reported as misdirected.
//   - A valid batch of another boot that does not continue the chain: discard. The log is trusted.
//     Reported as foreign_incarnation.
//   - A clean end, but other files show that the log was longer: adopt all. The log is untrusted.
//     The node logs an error.
//   - No file with the recorded first batch: adopt the other files. The log is untrusted. The node
//     logs an error.
//   - A clean end, and a later file that begins after a gap: adopt the other files. The log is
//     untrusted. The node logs an error.
//   - Batches without records, and a later file that begins with the same number: adopt that file,
//     which has come back. The log is untrusted. Reported as torn_tail and orphaned.
//   - A superblock with a newer log view than the WAL: keep the view. The log is untrusted.
//   - One superblock copy damaged: use the other, and restore it. Trust is not affected.
//   - Both copies damaged, or an unknown format version: refuse to start. Reported as an error.
//   - No identity in the directory: refuse to start. Reported as an error.
//   - An empty directory from format --replace: rejoin as a wiped replica. The log is untrusted.
//     Reported as wiped.
package wal
