package checkpoint

import (
	"fmt"
	"path"
	"strconv"
	"strings"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/storage"
)

const (
	suffix = ".snapshot"
	// nameTemporary is the name of a snapshot while it is written.
	nameTemporary = "new.tmp"
	// nameDigits is enough for any 64-bit op. Names are padded to it, so that they sort by op.
	nameDigits = 20
)

func fileName(op wire.Op) string { return fmt.Sprintf("%0*d%s", nameDigits, uint64(op), suffix) }

func parseName(name string) (wire.Op, bool) {
	number, found := strings.CutSuffix(name, suffix)
	n, err := strconv.ParseUint(number, 10, 64)
	return wire.Op(n), found && err == nil && len(number) == nameDigits
}

func removeAllExcept(disk storage.Disk, directory string, keep wire.Op) error {
	names, err := disk.List(directory)
	if err != nil {
		return err
	}
	removed := false
	for _, name := range names {
		if name != fileName(keep) {
			removed = true
			if err := disk.Remove(path.Join(directory, name)); err != nil {
				return err
			}
		}
	}
	if !removed {
		return nil
	}
	return disk.SyncDir(directory)
}

// replaceFile replaces a file atomically and durably: a crash leaves the old content or the new.
func replaceFile(disk storage.Disk, directory, name string, content []byte) error {
	temporary := path.Join(directory, nameTemporary)
	if err := storage.RemoveIfExists(disk, temporary); err != nil {
		return err
	}
	if err := storage.WriteFile(disk, temporary, content); err != nil {
		return err
	}
	if err := disk.Rename(temporary, path.Join(directory, name)); err != nil {
		return err
	}
	return disk.SyncDir(directory)
}
