// Package backup takes backups of a broker, and creates a new cluster from a backup or from what
// is left of an old cluster's data directories. It adds the broker's state machines to
// internal/runtime/recovery, which has the file format and the rules for what may be lost.
//
// A [Source] is one checkpoint of each group: a snapshot, and for a partition its segments. [Open]
// reads one from a backup file. [Salvage] computes one by replaying data directories in memory.
// [Source.Restore] verifies a source and writes it to new directories, with empty logs, no
// sessions and a new cluster identity. Nothing is ever written to a backup or to an old directory.
package backup
