// Package recovery has the parts of backup and disaster recovery that do not depend on a state
// machine. The broker's commands and package replicate both use it.
//
// A [Backup] is a file with one checkpoint of each group. [Survivors] reads the data directories of
// stopped nodes, chooses the newest log of each group, and says what may be lost. [Restore] writes
// the directories of a new cluster, with empty logs. Nothing is ever written to an old directory.
//
// # Backup file
//
// Numbers are little-endian. A checksum is the first 128 bits of a BLAKE3 digest.
//
//	the magic "VSBACKUP" (8 bytes), then the format's version, which is 1 (4 bytes)
//	for each group of a broker: its snapshot (package checkpoint), then its segment files
//	for package replicate's group: its state file (internal/storage/statefile), then its snapshot
//	the [Manifest], as JSON
//	the manifest's size (8 bytes), then its checksum (16 bytes)
//
// The manifest has each snapshot's checksum. A snapshot has the end of its segments' hash chain, or
// the checksums of its state file. A broker's metadata comes last, so it is at least as new as
// every partition. The consumers' offsets in a partition's snapshot may be older than its op
// (internal/broker/backup).
package recovery
