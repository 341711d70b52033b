package layout

import (
	"fmt"
	"path"
	"strconv"
	"strings"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/storage/superblock"
)

// The folders in the root of a data directory.
const (
	Log       = "wal"
	SetAside  = "set-aside"
	LostFound = "lost+found"
	groups    = "groups"
)

// The folders of each group.
const (
	Snapshots = "snapshots"
	Segments  = "segments"
	Incoming  = "incoming"
)

// LevelPrefix begins the name of an empty file that pins the directory to a feature level (R25).
const LevelPrefix = "feature-level-"

// digits is the length of a group's number in the name of its folder.
const digits = 16

// Of returns the path of one of a group's folders.
func Of(group wire.GroupID, folder string) string {
	return fmt.Sprintf("%s/%0*x/%s", groups, digits, uint64(group), folder)
}

// LevelOf returns the level that a file name pins, or 0.
func LevelOf(name string) uint8 {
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
			(parts[2] == Snapshots || parts[2] == Segments || parts[2] == Incoming)
	}
	if len(parts) == 1 {
		return name == superblock.FileA || name == superblock.FileB || name == "superblock.tmp" ||
			LevelOf(name) > 0 || name == superblock.FileLock ||
			strings.HasPrefix(name, "superblock.base-")
	}
	return len(parts) == 2 && (parts[0] == Log || parts[0] == SetAside) ||
		len(parts) == 4 && Known(strings.Join(parts[:3], "/"), true)
}

func isGroup(name string) bool {
	_, err := strconv.ParseUint(name, 16, 64)
	return err == nil && len(name) == digits
}
