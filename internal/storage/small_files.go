package storage

import (
	"errors"
	"io"
	"io/fs"
	"math"
	"path"

	"go.uber.org/multierr"
)

// WriteFile creates a file and syncs its content, but not its name.
func WriteFile(disk Disk, name string, content []byte) (err error) {
	f, err := disk.Create(name)
	if err != nil {
		return err
	}
	// A failed close can be the only sign of a lost write, so it must not be dropped.
	defer multierr.AppendInvoke(&err, multierr.Close(f))
	if _, err := f.WriteAt(content, 0); err != nil {
		return err
	}
	return f.Sync()
}

// ReadFile returns the content of a file.
func ReadFile(disk Disk, name string) ([]byte, error) {
	return ReadPrefix(disk, name, math.MaxInt64)
}

// ReadPrefix returns the first bytesMax bytes of a file, or all of a shorter file.
func ReadPrefix(disk Disk, name string, bytesMax int64) (content []byte, err error) {
	f, err := disk.Open(name)
	if err != nil {
		return nil, err
	}
	defer multierr.AppendInvoke(&err, multierr.Close(f))
	size, err := f.Size()
	if err != nil {
		return nil, err
	}
	content = make([]byte, min(size, bytesMax))
	n, err := f.ReadAt(content, 0)
	if err != nil && !errors.Is(err, io.EOF) {
		return nil, err
	}
	return content[:n], nil
}

// RemoveIfExists removes a file. A missing file is no error.
func RemoveIfExists(disk Disk, name string) error {
	if err := disk.Remove(name); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

// ReplaceFile durably gives a file new content, so that a crash leaves either the old or the new.
func ReplaceFile(disk Disk, name string, content []byte) error {
	temporary := name + ".tmp"
	if err := RemoveIfExists(disk, temporary); err != nil {
		return err
	}
	if err := WriteFile(disk, temporary, content); err != nil {
		return err
	}
	if err := disk.Rename(temporary, name); err != nil {
		return err
	}
	return disk.SyncDir(path.Dir(name))
}
