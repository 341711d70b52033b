package bench

import (
	"errors"
	"os"
	"path/filepath"
	"unsafe"

	"go.uber.org/multierr"
	"golang.org/x/sys/unix"
)

// directUnit is the alignment of the offset, length and memory of an O_DIRECT write.
const directUnit = 4096

// forgetPages empties the page cache of the flushed files in a directory, as far as the file
// system can. It reports whether it knows how.
func forgetPages(directory string) (bool, error) {
	names, err := filepath.Glob(filepath.Join(directory, "*"))
	if err != nil {
		return false, err
	}
	for _, name := range names {
		f, err := os.Open(name)
		if err == nil {
			err = multierr.Combine(unix.Fadvise(int(f.Fd()), 0, 0, unix.FADV_DONTNEED), f.Close())
		}
		if err != nil {
			return false, err
		}
	}
	return true, nil
}

// newDirectLoop returns a bare loop whose writes bypass the page cache, or nil where the file
// system has no O_DIRECT. Close it when done.
func newDirectLoop(directory string, bytes int) (*bareLoop, error) {
	name := filepath.Join(directory, "direct")
	if err := os.WriteFile(name, make([]byte, walFileBytes), 0o600); err != nil {
		return nil, err
	}
	file, err := os.OpenFile(name, os.O_RDWR|unix.O_DIRECT, 0)
	if errors.Is(err, unix.EINVAL) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	if err := file.Sync(); err != nil {
		return nil, multierr.Combine(err, file.Close())
	}
	frame := alignedBytes((bytes + directUnit - 1) / directUnit)
	return &bareLoop{file: dataFile{file}, frame: frame}, nil
}

// alignedBytes is memory of so many units that begins at a multiple of the unit.
func alignedBytes(units int) []byte {
	b := make([]byte, (units+1)*directUnit)
	over := int(uintptr(unsafe.Pointer(unsafe.SliceData(b))) % directUnit)
	return b[directUnit-over:][:units*directUnit]
}

// dataFile is a file that syncs only its data.
type dataFile struct{ *os.File }

func (f dataFile) Sync() error {
	return os.NewSyscallError("fdatasync", unix.Fdatasync(int(f.Fd())))
}
