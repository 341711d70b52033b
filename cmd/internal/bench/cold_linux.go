//go:build linux && (amd64 || arm64)

package bench

import (
	"errors"
	"os"
	"path/filepath"

	"golang.org/x/sys/unix"
)

// forgetPages empties the page cache of the flushed files in a directory, as far as the file
// system can. It reports whether it knows how.
func forgetPages(directory string) (bool, error) {
	names, err := filepath.Glob(filepath.Join(directory, "*"))
	if err != nil {
		return false, err
	}
	for _, name := range names {
		if err := forgetFile(name); err != nil {
			return false, err
		}
	}
	return true, nil
}

func forgetFile(name string) error {
	f, err := os.Open(name)
	if err != nil {
		return err
	}
	return errors.Join(unix.Fadvise(int(f.Fd()), 0, 0, unix.FADV_DONTNEED), f.Close())
}
