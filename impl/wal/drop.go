package wal

import (
	"fmt"
	"slices"
)

const suffixDropped = ".dropped"

func droppedName(first Sequence) string {
	return fmt.Sprintf("%016x%s", uint64(first), suffixDropped)
}

// drop removes a file at the end that has no batch of the log. It is not used again: what lies in
// it would look as if it belonged there, should the file get the same name.
//
// It goes by way of another name. A flush of the directory that fails may lose the change for good,
// and the next boot has to know: else a power loss brings the file back when the log has gone on
// without it, and the log seems to have a gap.
//
// Source: R14, what was read is flushed.
func (l *Log) drop(f *file) error {
	if err := f.Close(); err != nil {
		return err
	}
	return l.dropName(f.first)
}

func (l *Log) dropName(first Sequence) error {
	dropped := l.path(droppedName(first))
	if err := l.disk.Rename(l.path(liveName(first)), dropped); err != nil {
		return err
	}
	if err := l.disk.SyncDir(l.config.Directory); err != nil {
		return err
	}
	if err := l.disk.Remove(dropped); err != nil {
		return err
	}
	return l.disk.SyncDir(l.config.Directory)
}

// dropAgain does the drops anew that a death has interrupted. A death in between leaves the file
// behind the end, where it was. One that the log has passed, or replaced, was dropped long ago, and
// must not get its name back.
func (l *Log) dropAgain(found listing) error {
	for _, first := range found.dropped {
		var err error
		dropped := l.path(droppedName(first))
		if first <= l.newest.sequence || slices.Contains(found.live, first) {
			err = l.disk.Remove(dropped)
		} else if err = l.disk.Rename(dropped, l.path(liveName(first))); err == nil {
			err = l.dropName(first)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
