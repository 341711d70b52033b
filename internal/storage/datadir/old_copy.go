package datadir

import (
	"fmt"
	"slices"

	"github.com/viewstamp/viewstamp/internal/storage"
)

// OldCopyMark is the empty file that marks a directory as an old copy of itself (R40). It has the
// name of a feature level that no release has, so that a release without that rule refuses the
// directory. Such a release ignores a file of any other name, and would trust the old logs.
const OldCopyMark = LevelPrefix + "255"

// IsOldCopy reports whether a directory has the mark.
func IsOldCopy(disk storage.Disk) (bool, error) {
	names, err := disk.List(".")
	return slices.Contains(names, OldCopyMark), err
}

// MarkOldCopy durably marks a directory as an old copy.
func MarkOldCopy(disk storage.Disk) error {
	if err := createEmpty(disk, OldCopyMark); err != nil {
		return fmt.Errorf("mark the data directory as an old copy: %w", err)
	}
	return nil
}

// UnmarkOldCopy durably removes the mark.
func UnmarkOldCopy(disk storage.Disk) error {
	err := storage.RemoveIfExists(disk, OldCopyMark)
	if err == nil {
		err = disk.SyncDir(".")
	}
	if err != nil {
		return fmt.Errorf("remove the mark of an old copy: %w", err)
	}
	return nil
}
