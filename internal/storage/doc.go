// Package storage is this module's interface to a disk. [Disk] and [File] are the
// interfaces, and [Directory] implements them on the operating system. Package memdisk implements
// them in memory, with fault injection. This package knows nothing of records, checksums or
// formats.
//
// # Durability
//
// There are two levels of durability, and code that confuses them loses data (iggy#4632):
//
//   - In the page cache: a completed write survives a crash of the process.
//   - On the disk: data survives a power loss once [File.Sync] has returned, and a directory's
//     entries do once [Disk.SyncDir] has returned. Callers must not rely on background write-back.
//
// The package never retries a sync that has failed. After such a failure the contents of the disk
// are unknown, and the operating system may have marked the lost pages clean.
//
// # Direct I/O
//
// A write bypasses the page cache (O_DIRECT) only if the caller asks for that with
// [File.WriteAround], and both disk and file system support it. Such a write waits for the disk, so
// it suits data that is large or will be synced next. On a disk with sectors larger than 512 bytes,
// a file falls back to the page cache at the first write that the disk refuses.
//
// # Invariants
//
//   - Paths are relative to the disk's root, use slashes, and never leave the root.
//   - Every error names the operation and the path, and wraps its cause. Callers can test for
//     fs.ErrNotExist, fs.ErrExist, fs.ErrClosed and [ErrFull].
//   - Only regular files are opened, never a link, pipe or device.
//
// # Packages
//
//   - wal: the write-ahead log (WAL), its format, and recovery from torn or corrupt batches.
//   - witness: notices that the WAL has lost its end.
//   - marker: the format of the small files beside the WAL.
//   - superblock: each group's durable view and checkpoint reference.
//   - memberlist: the file of the newest member list.
//   - checkpoint: writes and recovers a checkpoint.
//   - segment: the files of a partition's messages, and their indexes.
//   - statefile: the files of the library's large snapshots.
//   - datadir: which files a data directory may have.
//   - advice: what errors say about replacing a data directory.
//   - overlay: a copy-on-write disk over a directory that must not change.
//   - memdisk, disktest, faultmatrix: disks with faults, for tests and simulators.
package storage
