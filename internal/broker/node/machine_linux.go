package node

import (
	"cmp"
	"errors"
	"os"
	"strconv"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/viewstamp/viewstamp/impl/protocol"
)

// The standard library has no portable way to get free disk space, inodes, memory or the limit of
// open files. This file gets them from Linux. machine_other.go reports them as unknown.

// describeMachine fills in the kernel's statistics. Those that are unavailable stay zero.
func describeMachine(s *protocol.Stats, directory string, running time.Duration) {
	if release, err := os.ReadFile("/proc/sys/kernel/osrelease"); err == nil {
		s.Kernel = strings.TrimSpace(string(release))
	}
	if version, err := os.ReadFile("/proc/sys/kernel/version"); err == nil {
		s.OSVersion = strings.TrimSpace(string(version))
	}
	if memory, err := os.ReadFile("/proc/meminfo"); err == nil {
		s.TotalMemory = memoryLine(string(memory), "MemTotal:")
		s.AvailableMemory = memoryLine(string(memory), "MemAvailable:")
	}
	free, total := diskSpace(directory)
	s.FreeDisk, s.TotalDisk = uint64(free), uint64(total)
	var used syscall.Rusage
	if syscall.Getrusage(syscall.RUSAGE_SELF, &used) == nil && running > 0 {
		cpu := time.Duration(used.Utime.Nano() + used.Stime.Nano())
		s.CPU = float32(100 * cpu.Seconds() / running.Seconds())
	}
}

// memoryLine reads a line of /proc/meminfo, whose unit is kB.
func memoryLine(text, name string) uint64 {
	_, rest, _ := strings.Cut(text, name)
	line, _, _ := strings.Cut(rest, " kB")
	kilobytes, err := strconv.ParseUint(strings.TrimSpace(line), 10, 64)
	if err != nil {
		return 0
	}
	return kilobytes << 10
}

// diskSpace returns the free and the total bytes of a file system, or zeros if they are unknown.
func diskSpace(directory string) (free, total int64) {
	var disk syscall.Statfs_t
	if syscall.Statfs(directory, &disk) != nil {
		return 0, 0
	}
	return bytesOf(&disk)
}

// bytesOf converts counts of blocks. Their unit is Frsize; Bsize is only the best size for I/O.
func bytesOf(disk *syscall.Statfs_t) (free, total int64) {
	unit := uint64(cmp.Or(disk.Frsize, disk.Bsize))
	return int64(disk.Bavail * unit), int64(disk.Blocks * unit)
}

// freeInodes returns how many more files a file system can hold. limited is false if the file
// system has no such limit, or cannot be examined.
func freeInodes(directory string) (free int64, limited bool) {
	var disk syscall.Statfs_t
	if syscall.Statfs(directory, &disk) != nil {
		return 0, false
	}
	return int64(min(disk.Ffree, 1<<40)), disk.Files > 0
}

// openNameless returns a file that vanishes with the process, or nil if it cannot create one.
func openNameless(directory string) *os.File {
	file, _ := os.OpenFile(directory, unix.O_TMPFILE|os.O_RDWR, 0o600)
	return file
}

// allocate asks for space for a file without writing it, and returns the space that the file has.
func allocate(file *os.File, bytes int64) (held int64, err error) {
	if file == nil {
		return 0, errors.New("it has no files without a name")
	}
	err = unix.Fallocate(int(file.Fd()), 0, 0, bytes)
	return allocated(file), err
}

// allocated returns the bytes of a file's blocks, or 0 if they are unknown.
func allocated(file *os.File) int64 {
	var stat unix.Stat_t
	if unix.Fstat(int(file.Fd()), &stat) != nil {
		return 0
	}
	return stat.Blocks * 512 // The unit is the same on all file systems.
}

// descriptorLimit returns how many files the process may open, or 0 if that is unknown. Go raises
// the soft limit to the hard one at startup.
func descriptorLimit() int {
	var limit syscall.Rlimit
	if syscall.Getrlimit(syscall.RLIMIT_NOFILE, &limit) != nil {
		return 0
	}
	return int(min(limit.Cur, 1<<30))
}

// dataLimit returns the most bytes of data that the process may have, as set by ulimit -d.
func dataLimit() (uint64, error) {
	var limit syscall.Rlimit
	err := syscall.Getrlimit(syscall.RLIMIT_DATA, &limit)
	return limit.Cur, err
}
