// Package recovery takes backups, and creates a new cluster from a backup or from what is left of
// an old cluster's data directories.
//
// A [Source] is one checkpoint of each group: a snapshot, and for a partition its segments. [Open]
// reads one from a backup file. [Salvage] computes one by replaying data directories in memory.
// [Source.Restore] verifies a source and writes it to new directories, with empty logs and a new
// cluster identity. Nothing is ever written to a backup or to an old directory.
//
// # Backup file
//
// Numbers are little-endian. A checksum is the first 128 bits of a BLAKE3 digest.
//
//	magic "VSBACKUP" 8 | version 4, which is 1
//	for each group: its snapshot (impl/checkpoint), then its segments (impl/segment)
//	manifest, as JSON: id, cluster, time, and of each group: group, at, bytes, checksum
//	size of the manifest 8 | its checksum 16
//
// The manifest has each snapshot's checksum. A snapshot has the end of its segments' hash chain.
// The metadata comes last, so it is at least as new as every partition.
package recovery
