package storage

import (
	"errors"
	"fmt"
	"os"
	"sync/atomic"
	"syscall"

	"go.uber.org/multierr"
)

// zerosBytes is how much Allocate writes at once.
const zerosBytes = 1 << 20

// osFile is a file of the operating system. Its errors already name the operation and the path.
type osFile struct {
	*os.File
	path string
	// around is nil if direct I/O is not available.
	around *around
}

// Close implements [File].
func (f osFile) Close() error {
	err := f.File.Close()
	if f.around != nil {
		multierr.AppendInvoke(&err, multierr.Invoke(f.around.close))
	}
	return err
}

// Path implements [File].
func (f osFile) Path() string { return f.path }

// Size implements [File].
func (f osFile) Size() (int64, error) {
	info, err := f.Stat()
	if err != nil {
		return 0, err
	}
	return info.Size(), nil
}

// WriteAt implements [File].
func (f osFile) WriteAt(p []byte, offset int64) (int, error) {
	n, err := f.File.WriteAt(p, offset)
	return n, full(err)
}

// Allocate implements [File]. The space is reserved first, where the file system can do that, so
// that a full disk is noticed before anything is written. Zeros are written too, because the first
// write to space that is only reserved updates the file system's metadata. Each fsync would then
// cost as much as for a growing file.
func (f osFile) Allocate(sizeBytes int64) error { return f.allocate(sizeBytes, true) }

// Reserve is [File.Allocate] without writing the zeros, where the file system can do that. It is
// much quicker, but the first sync of each overwritten block also writes metadata.
func Reserve(f File, sizeBytes int64) error {
	if file, ok := f.(osFile); ok {
		return file.allocate(sizeBytes, false)
	}
	return f.Allocate(sizeBytes)
}

// allocate extends the file to sizeBytes. It reserves the space, and writes zeros to it if fill is
// set or the file system cannot reserve space.
func (f osFile) allocate(sizeBytes int64, fill bool) error {
	size, err := f.Size()
	if err != nil || size >= sizeBytes {
		return err
	}
	if size == 0 {
		overwriteInPlace(f.File)
	}
	if err := reserve(f.File, size, sizeBytes-size); err != nil {
		return fmt.Errorf("allocate %s: %w", f.path, full(err))
	}
	if !fill {
		return f.Allocate(sizeBytes) // It writes zeros only if reserve could not extend the file.
	}
	zeros := make([]byte, min(zerosBytes, sizeBytes-size))
	for size < sizeBytes {
		n, err := f.WriteAt(zeros[:min(int64(len(zeros)), sizeBytes-size)], size)
		if err != nil {
			return err
		}
		size += int64(n)
	}
	return nil
}

var fullCount atomic.Uint64

// FullCount returns how often the operating system has refused this process for lack of space.
func FullCount() uint64 { return fullCount.Load() }

// full wraps ENOSPC and EDQUOT in ErrFull, and counts them. It returns other errors unchanged.
func full(err error) error {
	if errors.Is(err, syscall.ENOSPC) || errors.Is(err, syscall.EDQUOT) {
		fullCount.Add(1)
		return fmt.Errorf("%w: %w", ErrFull, err)
	}
	return err
}

func ignoringInterrupts(call func() error) error {
	for {
		if err := call(); !errors.Is(err, syscall.EINTR) {
			return err
		}
	}
}

func onDescriptor(f *os.File, call func(descriptor int) error) error {
	conn, err := f.SyscallConn()
	if err != nil {
		return err
	}
	var failed error
	if err := conn.Control(func(descriptor uintptr) {
		failed = ignoringInterrupts(func() error { return call(int(descriptor)) })
	}); err != nil {
		return os.ErrClosed // Control fails only if the file is closed.
	}
	return failed
}
