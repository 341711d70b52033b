package datadir

import (
	"fmt"
	"path"
	"strconv"
	"strings"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/storage/superblock"
)

const (
	// Superblock is the directory of the superblock's files.
	Superblock = "."
	// Log is the directory of the write-ahead log.
	Log = "wal"
	// SetAside is the directory in which replicas keep committed ops that their group has lost.
	SetAside = "set-aside"
	// LostFound belongs to the file system, if the data directory is a mount point. It is ignored.
	LostFound = "lost+found"
	// Lock is the empty file that a running process locks. It stays after a crash.
	Lock = superblock.FileLock
	// groups has a folder for each group.
	groups = "groups"
)

// The folders of each group.
const (
	snapshots = "snapshots"
	segments  = "segments"
	incoming  = "incoming"
)

// Identity is a reserved group ID. The superblock stores under it the node's replica number and the
// size of its cluster. If this directory replaces a lost one, that entry's field for the commit
// number is reused: it holds the highest group ID that the lost directory may have had. No real
// group has this ID: the metadata has 0, and partitions count up from 1.
const Identity = ^wire.GroupID(0)

// LevelPrefix begins the name of an empty file that pins the directory to a feature level (R25).
const LevelPrefix = "feature-level-"

// digits is the length of a group's number in the name of its folder.
const digits = 16

func folderOf(group wire.GroupID, folder string) string {
	return fmt.Sprintf("%s/%0*x/%s", groups, digits, uint64(group), folder)
}

// Snapshots is the directory of a group's snapshots.
func Snapshots(group wire.GroupID) string { return folderOf(group, snapshots) }

// Segments is the directory of a partition's segments.
func Segments(group wire.GroupID) string { return folderOf(group, segments) }

// Incoming is the directory in which earlier releases kept a fetched checkpoint. A boot empties it,
// with two exceptions. The directory of group 0 has the files that record where the WAL begins and
// ends. That of [Identity] has files of the whole node, such as the member list.
func Incoming(group wire.GroupID) string { return folderOf(group, incoming) }

// levelOf returns the level that a file name pins, or 0.
func levelOf(name string) uint8 {
	number, found := strings.CutPrefix(name, LevelPrefix)
	if level, err := strconv.ParseUint(number, 10, 8); found && err == nil {
		return uint8(level)
	}
	return 0
}

// IsMarker reports whether a name is that of a hidden file, or of the folder that a file system
// keeps at its root. Even a directory that is to be formatted may have those.
func IsMarker(name string) bool {
	base := path.Base(name)
	return base == LostFound || base != "." && strings.HasPrefix(base, ".")
}

// Known reports whether a path can be a file, or a directory, of a data directory.
func Known(name string, directory bool) bool {
	parts := strings.Split(name, "/")
	if directory {
		switch len(parts) {
		case 1:
			return name == "." || name == Log || name == groups || name == SetAside
		case 2:
			return parts[0] == groups && isGroup(parts[1])
		}
		return len(parts) == 3 && Known(parts[0]+"/"+parts[1], true) &&
			(parts[2] == snapshots || parts[2] == segments || parts[2] == incoming)
	}
	if len(parts) == 1 {
		return name == superblock.FileA || name == superblock.FileB || name == "superblock.tmp" ||
			levelOf(name) > 0 || name == superblock.FileLock ||
			strings.HasPrefix(name, "superblock.base-")
	}
	return len(parts) == 2 && (parts[0] == Log || parts[0] == SetAside) ||
		len(parts) == 4 && Known(strings.Join(parts[:3], "/"), true)
}

func isGroup(name string) bool {
	_, err := strconv.ParseUint(name, 16, 64)
	return err == nil && len(name) == digits
}

// Groups returns the IDs of a superblock's groups, without the entry [Identity].
func Groups(states []superblock.GroupState) (ids []wire.GroupID) {
	for _, g := range states {
		if g.Group != Identity {
			ids = append(ids, g.Group)
		}
	}
	return ids
}
