package wal

import (
	"errors"
	"fmt"
	"io"
	"slices"

	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/impl/storage"
)

// errNotCleared reports that a copy-on-write file system had no space to overwrite the first sector
// of a released file. Such a file is removed instead of reused.
var errNotCleared = errors.New("clear a released file")

// retire makes a spare of a file whose batches count no more, or removes it where there are enough.
func (l *Log) retire(name string) error {
	spare := l.nextSpare()
	if err := l.setAside(name, spare); errors.Is(err, errNotCleared) {
		return errors.Join(l.disk.Remove(l.path(spare)), l.disk.SyncDir(l.config.Directory))
	} else if err != nil {
		return err
	}
	if len(l.spares) >= sparesMax {
		return l.disk.Remove(l.path(spare))
	}
	l.spares = slices.Insert(l.spares, 0, spare) // It is used first: a new one may be only reserved.
	return nil
}

// setAside gives a live file the name of a spare. That is durable before its first sector goes:
// else a power loss could show a live file without its first batch. And that sector goes before the
// next file does, so that a spare which has it was the last to be live.
func (l *Log) setAside(from, to string) error {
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

// retireAgain renames a spare anew that still has its first batch. A flush of the directory that
// failed may have dropped the change for good: a power loss would then bring the live file back
// when those behind it have gone, and the log would seem to have lost them. A death in between
// leaves it before the oldest file, where it was.
//
// Source: R14, what was read is flushed; R17.
func (l *Log) retireAgain(spare string, oldest Sequence) error {
	first, err := l.wasFile(spare)
	if err != nil || first == 0 || first >= oldest {
		return err
	}
	if err := l.disk.Rename(l.path(spare), l.path(liveName(first))); err != nil {
		return err
	}
	return l.setAside(liveName(first), spare)
}

// wasFile returns which file the batch at the start of a spare belongs to; 0 if there is none.
func (l *Log) wasFile(spare string) (first Sequence, err error) {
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
		return h.file, nil
	}
	return 0, nil
}
