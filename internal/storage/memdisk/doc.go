// Package memdisk is test support: an in-memory storage.Disk for tests and the
// simulator. It models killed processes, power loss, torn writes, failed syncs and corruption.
//
// It uses no clock and no goroutine, and all randomness comes from its seed. The same calls with
// the same seed give byte-identical disks.
//
// # Page cache and disk
//
// Files and directories exist at two levels: what the operating system shows, and what the disk
// holds.
//
//	WriteAt, Truncate   page cache            sector or size: unsynced
//	File.Sync           page cache -> disk    content and size of one file
//	Create, Rename,     directory cache       entry: unsynced
//	Remove
//	SyncDir             cache -> disk         entries of one directory
//
//	Kill                invalidates handles; both levels are unchanged
//	PowerLoss           invalidates handles; any part of the unsynced changes reaches
//	                    the disk, and the cache is reloaded from the disk
//
// A power loss decides separately for each written sector of 512 bytes, each change of a file's
// size, and each create, rename or remove. Writes can therefore tear, and a later write can survive
// an earlier one. A single sector is atomic, and size changes survive in order.
//
// # Other faults
//
// A [Fault] affects one operation: an error before or after its effect, half a write, or a write
// that the disk loses or puts in the wrong place. The page cache still shows a lost or misplaced
// write where it belongs. [Disk.FlipBits] corrupts stored bytes, [Disk.Tear] cuts a file short, and
// [Disk.Limit] makes the disk fill up. [Disk.Operations] lists the operations so far.
//
// A failed sync writes only some of its pages and marks all of them clean, so a second sync
// succeeds without writing anything. Linux behaves this way, which is why a failed sync must be
// fatal. Bytes that are written again and then synced do reach the disk, and the file's durable
// size grows to include them. With [Disk.EvictOnClose], a file that is closed before its sync loses
// those writes.
//
// # Invariants
//
//   - A completed WriteAt is read back until a power loss, an eviction or injected corruption.
//   - Synced data is read back forever, provided that every earlier sync of the file succeeded and
//     no corruption, lost write or misdirected write occurred.
//   - A name is durable only after SyncDir, even if its file was synced. A file without a durable
//     name is lost.
//   - A handle of a killed process supports only Close.
package memdisk
