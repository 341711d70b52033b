package wal

import (
	"errors"
	"fmt"
	"io"
	"slices"

	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/internal/storage"
)

// A released file is recycled as a spare. A power loss during that change must not leave a live
// file without its first batch, nor bring back a file whose successors are gone. Recovery would
// mistake either case for lost data.

// errNotCleared reports that a copy-on-write file system had no space to overwrite the first sector
// of a released file. Such a file is removed instead of reused.
var errNotCleared = errors.New("clear a released file")

// retire turns a released file into a spare, or removes it if there are enough spares.
func (l *Log) retire(name string) error {
	spare := l.nextSpare()
	if err := l.renameToSpare(name, spare); errors.Is(err, errNotCleared) {
		return multierr.Combine(l.disk.Remove(l.path(spare)), l.disk.SyncDir(l.config.Directory))
	} else if err != nil {
		return err
	}
	if len(l.spares) >= sparesMax {
		return l.disk.Remove(l.path(spare))
	}
	l.spares = slices.Insert(l.spares, 0, spare) // Use it first: a new spare may not be zero-filled.
	return nil
}

// renameToSpare renames a live file to a spare, and then zeroes its first sector. The rename is
// synced first, or a power loss could leave a live file without its first batch. The zeroed sector
// is synced before the next release. So at most one spare, the last one released, can still have
// its first batch, by which repeatRetire recognizes it.
func (l *Log) renameToSpare(from, to string) error {
	if err := l.disk.Rename(l.path(from), l.path(to)); err != nil {
		return err
	}
	if err := l.disk.SyncDir(l.config.Directory); err != nil {
		return err
	}
	return l.clearStart(l.path(to))
}

func (l *Log) clearStart(name string) (err error) {
	f, err := l.disk.Open(name)
	if err != nil {
		return err
	}
	defer multierr.AppendInvoke(&err, multierr.Close(f))
	if _, err := f.WriteAt(make([]byte, SectorBytes), 0); errors.Is(err, storage.ErrFull) {
		return fmt.Errorf("%w: %w", errNotCleared, err)
	} else if err != nil {
		return err
	}
	return f.Sync()
}

// repeatRetire renames a spare back to its live name and then to a spare again, if it still has its
// first batch. Such a spare comes from an interrupted release, whose directory sync may have
// failed. Only a new rename is then sure to reach the disk. Otherwise a power loss could bring the
// live file back after its successors were released, and the log would seem to have a gap. A crash
// between the two renames is harmless: the file is then the oldest live file, as it was before its
// release.
//
// Source: R14 (recovery syncs what it read), R17.
func (l *Log) repeatRetire(spare string, oldest Sequence) error {
	first, err := l.formerLiveFile(spare)
	if err != nil || first == 0 || first >= oldest {
		return err
	}
	if err := l.disk.Rename(l.path(spare), l.path(liveName(first))); err != nil {
		return err
	}
	return l.renameToSpare(liveName(first), spare)
}

// formerLiveFile returns the live file that the first batch of a spare belonged to, or 0 if the
// spare has no such batch.
func (l *Log) formerLiveFile(spare string) (first Sequence, err error) {
	f, err := l.disk.Open(l.path(spare))
	if err != nil {
		return 0, err
	}
	defer multierr.AppendInvoke(&err, multierr.Close(f))
	b := make([]byte, headerBytes)
	if _, err := f.ReadAt(b, 0); err != nil && !errors.Is(err, io.EOF) {
		return 0, err
	}
	if h, ok := decodeHeader(b, fileBytesMax); ok && h.offset == 0 {
		return h.fileFirst, nil
	}
	return 0, nil
}
