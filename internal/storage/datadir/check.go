package datadir

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"

	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/internal/storage/superblock"
)

// Exists returns an error unless name is a directory. It calls Stat and not Open, which would block
// on a named pipe.
func Exists(name string) error {
	info, err := os.Stat(name)
	if err != nil {
		return fmt.Errorf("%w, expected a data directory", err)
	}
	if !info.IsDir() {
		return fmt.Errorf("%s: %s, expected a data directory", name, kind(info.Mode()))
	}
	return nil
}

// Check returns an error if the files of a data directory cannot be opened with flag, which is
// os.O_RDONLY or os.O_RDWR. With os.O_RDWR on Linux, it also checks that files can be created in
// each directory. It skips hidden files. It skips the other files of other programs only if the
// directory has a superblock, because without one the path may name the wrong directory. It changes
// nothing. Call it before writing, so that an unusable directory is refused before it is half
// written.
func Check(name string, flag int) (err error) {
	if err := Exists(name); err != nil {
		return err
	}
	root, err := os.OpenRoot(name)
	if err != nil {
		return err
	}
	defer multierr.AppendInvoke(&err, multierr.Close(root))
	_, errA := root.Lstat(superblock.FileA)
	_, errB := root.Lstat(superblock.FileB)
	hasSuperblock := errA == nil || errB == nil
	return fs.WalkDir(root.FS(), ".", func(at string, entry fs.DirEntry, err error) error {
		whole := path.Join(name, at)
		// In a group's folder "incoming", any file may be the node's own. But a node never makes a folder
		// there, so such a folder is another program's.
		foreign := IsForeign(at) ||
			entry != nil && entry.IsDir() && path.Base(path.Dir(at)) == incoming
		switch {
		case IsMarker(at), hasSuperblock && foreign:
			return skip(entry)
		case err != nil:
			return fmt.Errorf("%s: %w, expected to read it", whole, reason(err))
		case !entry.IsDir() && !entry.Type().IsRegular():
			return fmt.Errorf("%s: %s, expected files and directories only", whole, kind(entry.Type()))
		case !Known(at, entry.IsDir()):
			return fmt.Errorf("%s: not part of a data directory, expected superblock.a, "+
				"superblock.b, wal and groups", whole)
		case entry.IsDir() && flag == os.O_RDONLY:
			return nil
		case entry.IsDir():
			if err := writable(name + "/" + at); err != nil { // Not cleaned: name may have links.
				return fmt.Errorf("%s: %w, expected permission to create and remove files in it",
					whole, err)
			}
			return nil
		}
		f, err := root.OpenFile(at, flag, 0)
		if err == nil {
			err = f.Close()
		}
		if err != nil {
			return fmt.Errorf("%s: %w, expected to %s it", whole, reason(err),
				map[bool]string{true: "read", false: "read and write"}[flag == os.O_RDONLY])
		}
		return nil
	})
}

// reason returns the system's error without the path.
func reason(err error) error {
	if at := (*fs.PathError)(nil); errors.As(err, &at) {
		return at.Err
	}
	return err
}

func kind(mode fs.FileMode) string {
	switch {
	case mode.IsRegular():
		return "a file"
	case mode&fs.ModeSymlink != 0:
		return "a symbolic link"
	case mode&fs.ModeNamedPipe != 0:
		return "a pipe"
	case mode&fs.ModeSocket != 0:
		return "a socket"
	}
	return "a device"
}

func skip(entry fs.DirEntry) error {
	if entry.IsDir() {
		return fs.SkipDir
	}
	return nil
}
