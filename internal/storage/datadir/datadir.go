package datadir

import (
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/storage/layout"
	"github.com/viewstamp/viewstamp/internal/storage/superblock"
)

const (
	// Superblock is the directory of the superblock's files.
	Superblock = "."
	// Log is the directory of the write-ahead log.
	Log = layout.Log
	// SetAside is the directory in which replicas keep committed ops that their group has lost.
	SetAside = layout.SetAside
	// LostFound belongs to the file system, if the data directory is a mount point. It is ignored.
	LostFound = layout.LostFound
	// Lock is the empty file that a running process locks. It stays after a crash.
	Lock = superblock.FileLock
)

// Identity is the key under which a superblock says which replica of how many the process is,
// and, as its commit max, up to which group the directory has replaced an earlier one. No log
// has it: partitions count up from 1, and the metadata has 0.
const Identity = ^wire.GroupID(0)

// Snapshots is the directory of a group's snapshots.
func Snapshots(group wire.GroupID) string { return layout.Of(group, layout.Snapshots) }

// Segments is the directory of a partition's segments.
func Segments(group wire.GroupID) string { return layout.Of(group, layout.Segments) }

// Incoming is the directory in which earlier releases kept a fetched checkpoint. A boot empties it,
// except for the witness of the write-ahead log, which lies in that of group 0. That of [Identity]
// has the identities of the cluster's data directories.
func Incoming(group wire.GroupID) string { return layout.Of(group, layout.Incoming) }

// Known says whether a path can be a file, or a directory, of a data directory. What a file's
// name means is its owner's matter, except in the root.
func Known(name string, directory bool) bool { return layout.Known(name, directory) }
