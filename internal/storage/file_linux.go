package storage

import (
	"errors"
	"fmt"
	"os"
	"syscall"
)

// directFlag opens a file around the page cache, without blocking if the name now leads to a pipe.
const directFlag = syscall.O_DIRECT | syscall.O_NONBLOCK

// reserveAndGrow is fallocate's default mode: the file becomes as long as the space.
const reserveAndGrow = 0

// Sync implements [File] with fdatasync. That syncs content and length, but not the modification
// time, which would cost an extra write to the file system's journal.
func (f osFile) Sync() error {
	if err := onDescriptor(f.File, syscall.Fdatasync); err != nil {
		return fmt.Errorf("sync %s: %w", f.path, err)
	}
	return nil
}

// reserve sets space aside, where the file system can.
func reserve(f *os.File, offset, bytes int64) error {
	err := onDescriptor(f, func(descriptor int) error {
		return syscall.Fallocate(descriptor, reserveAndGrow, offset, bytes)
	})
	if errors.Is(err, syscall.EOPNOTSUPP) || errors.Is(err, syscall.ENOSYS) {
		return nil // The zeros that follow do it, later and more slowly.
	}
	return err
}
