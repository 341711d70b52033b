package system

import (
	"cmp"
	"syscall"
)

func freeBytes(directory string) (free int64, known bool) {
	var disk syscall.Statfs_t
	if syscall.Statfs(directory, &disk) != nil {
		return 0, false
	}
	// Blocks are counted in Frsize; Bsize is only the best size for I/O.
	return int64(disk.Bavail * uint64(cmp.Or(disk.Frsize, disk.Bsize))), disk.Blocks > 0
}
