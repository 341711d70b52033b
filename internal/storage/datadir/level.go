package datadir

import (
	"errors"
	"fmt"
	"io/fs"

	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/internal/storage"
)

// Level returns the feature level that a build needs to use the directory. A feature level is a
// numbered set of operations and stored formats (R25). Level finds it in the names of the marker
// files that [PinLevel] creates.
func Level(disk storage.Disk) (uint8, error) {
	names, err := disk.List(".")
	level := uint8(1)
	for _, name := range names {
		if name != OldCopyMark {
			level = max(level, levelOf(name))
		}
	}
	return level, err
}

// PinLevel durably records that the directory needs a feature level.
func PinLevel(disk storage.Disk, level uint8) error {
	return createEmpty(disk, fmt.Sprint(LevelPrefix, level))
}

// createEmpty durably creates an empty file at the top of the directory, unless it exists.
func createEmpty(disk storage.Disk, name string) error {
	file, err := disk.Create(name)
	if err == nil {
		err = multierr.Combine(file.Sync(), file.Close())
	}
	if err != nil && !errors.Is(err, fs.ErrExist) {
		return err
	}
	return disk.SyncDir(".")
}

// CheckLevel returns an error if the feature level needs is above has, the highest level of this
// build. what names the thing that needs the level, for the error's text.
func CheckLevel(what string, needs, has uint8) error {
	if needs <= has {
		return nil
	}
	return fmt.Errorf("%s needs feature level %d, but this build has only level %d: run a newer "+
		"release", what, needs, has)
}
