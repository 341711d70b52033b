package process

import (
	"cmp"
	"fmt"

	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/internal/storage/datadir"
	"github.com/viewstamp/viewstamp/internal/storage/superblock"
)

// DeclareCopy marks the directory of a stopped node as an old copy of itself (R40). It changes
// nothing else, and may be repeated.
//
// Errors: the directory is missing; superblock.ErrEmpty; [ErrBusy]; disk errors.
func DeclareCopy(directory string) (err error) {
	if err := cmp.Or(CheckPlatform(), datadir.Exists(directory)); err != nil {
		return err
	}
	lock, err := LockDirectory(directory)
	if err != nil {
		return err
	}
	defer multierr.AppendInvoke(&err, multierr.Close(lock))
	disk, err := openOwn(directory)
	if err != nil {
		return err
	}
	defer multierr.AppendInvoke(&err, multierr.Close(disk))
	outcome, err := superblock.Read(disk, datadir.Superblock, datadir.Log)
	if err != nil {
		return fmt.Errorf("%s: %w", directory, err)
	}
	if _, isEmpty := outcome.(superblock.Empty); isEmpty {
		return fmt.Errorf("%s: %w: name the data directory that was put back", directory,
			superblock.ErrEmpty)
	}
	otherHosts, err := ExcludeOtherHosts(directory, false)
	if err != nil {
		return err
	}
	defer multierr.AppendInvoke(&err, multierr.Close(otherHosts))
	return datadir.MarkOldCopy(disk)
}
