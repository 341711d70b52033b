package storage

import (
	"errors"
	"io"
	"os"
	"sync"
	"syscall"
	"unsafe"

	"go.uber.org/multierr"
)

// AroundBytes is the alignment that direct I/O (O_DIRECT) requires of offset, length and memory. A
// disk with larger sectors refuses I/O that is not aligned to its own sector size.
const AroundBytes = 512

// The sizes of a page and of a huge page, on most systems.
const memoryBytes, hugeBytes = 4096, 2 << 20

// Aligned returns zeroed memory from which [File.WriteAround] can write without a copy.
//
// The kernel passes a direct write to the disk as a list of physically contiguous pieces of memory,
// and a virtual disk is slow if there are many pieces. A buffer whose size is a multiple of 2 MiB
// is therefore placed in huge pages, if the system has them.
func Aligned(bytes int) []byte {
	unit := memoryBytes
	if bytes > 0 && bytes%hugeBytes == 0 {
		unit = hugeBytes
	}
	b := make([]byte, bytes+unit-1)
	start := (unit - int(addressOf(b)%uintptr(unit))) % unit
	aligned := b[start : start+bytes : start+bytes]
	if unit == hugeBytes {
		useHugePages(aligned)
		// Reused memory already has small pages. Give all of b back to the kernel, so that the next
		// access gets huge pages.
		dropPages(b)
	}
	return aligned
}

func addressOf(b []byte) uintptr { return uintptr(unsafe.Pointer(unsafe.SliceData(b))) }

// CanGoAround implements [File]. It tries a direct read of the file's second sector, which is
// refused wherever a direct write would be.
func (f osFile) CanGoAround() bool {
	if f.around == nil {
		return false
	}
	direct := f.around.take()
	if direct == nil {
		return false
	}
	_, err := direct.ReadAt(Aligned(AroundBytes), AroundBytes)
	return err == nil
}

// around is a file's second descriptor, for direct I/O. It is opened on first use, because most
// files never need it.
type around struct {
	// reopen opens the file once more. It fails if the path now names another file.
	reopen func() (aroundFile, error)

	mu   sync.Mutex
	file aroundFile
	// done is set once the descriptor must not be opened again. If file is nil then, all further
	// writes use the page cache.
	done bool
}

type aroundFile interface {
	io.ReaderAt
	io.WriterAt
	io.Closer
}

// take returns the file's O_DIRECT descriptor, and opens it on first use. It returns nil if that
// fails. The caller then falls back to a buffered write, which reports any error of the disk.
func (a *around) take() aroundFile {
	a.mu.Lock()
	defer a.mu.Unlock()
	if !a.done {
		a.done = true
		if file, err := a.reopen(); err == nil {
			a.file = file
		}
	}
	return a.file
}

// close closes the descriptor, and prevents it from being reopened.
func (a *around) close() error {
	a.mu.Lock()
	defer a.mu.Unlock()
	file := a.file
	a.file, a.done = nil, true
	if file == nil {
		return nil
	}
	return file.Close()
}

// WriteAround implements [File]. An earlier WriteAt may have left the same page dirty in
// the page cache. The kernel writes that page back first, and invalidates it before and after the
// direct write. So neither write is lost, buffered reads see both, and one fsync covers both. The
// kernel cannot invalidate a page that is being dirtied concurrently, so a caller that mixes both
// kinds of write must have one writer at a time.
func (f osFile) WriteAround(p []byte, offset int64) (int, error) {
	if f.around == nil || !alignedFor(p, offset) {
		return f.WriteAt(p, offset)
	}
	file := f.around.take()
	if file == nil {
		return f.WriteAt(p, offset)
	}
	n, err := file.WriteAt(p, offset)
	if !refused(err) {
		return n, full(err)
	}
	// The disk has larger sectors, or the file system does not support direct I/O. The buffered write
	// repeats any part that was already written.
	if err := f.around.close(); err != nil {
		return 0, err
	}
	return f.WriteAt(p, offset)
}

func alignedFor(p []byte, offset int64) bool {
	return len(p) > 0 && len(p)%AroundBytes == 0 && offset%AroundBytes == 0 &&
		addressOf(p)%AroundBytes == 0
}

// refused reports whether err means that direct I/O is unsupported, and not that the disk failed.
func refused(err error) bool {
	return errors.Is(err, syscall.EINVAL) || errors.Is(err, syscall.EOPNOTSUPP)
}

// aroundOf prepares the second descriptor of a file that was opened by its name.
func (d *Directory) aroundOf(f *os.File, name string) *around {
	if directFlag == 0 {
		return nil
	}
	return &around{reopen: func() (aroundFile, error) {
		second, err := d.root.OpenFile(name, os.O_RDWR|directFlag, 0)
		if err != nil {
			return nil, err
		}
		if same(f, second) {
			return second, nil
		}
		return nil, multierr.Combine(os.ErrNotExist, second.Close())
	}}
}

func same(a, b *os.File) bool {
	first, err := a.Stat()
	if err != nil {
		return false
	}
	second, err := b.Stat()
	return err == nil && os.SameFile(first, second)
}
