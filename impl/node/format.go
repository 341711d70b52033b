package node

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"

	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/impl/broker"
	"github.com/viewstamp/viewstamp/impl/datadir"
	"github.com/viewstamp/viewstamp/impl/internal/roster"
	"github.com/viewstamp/viewstamp/impl/storage"
	"github.com/viewstamp/viewstamp/impl/superblock"
)

// ErrBusy refuses a data directory that another process uses.
var ErrBusy = errors.New("another process uses it: stop that process, or give each node its own " +
	"directory")

// Format gives a directory its identity. It is made if it does not exist; if it does, it must be
// empty. A directory that has an identity, has lost it, or holds something else is refused with
// nothing changed (R16). A crash leaves the directory empty, or formatted, or such that Format
// can be called again.
//
// Errors: superblock.ErrFormatted, superblock.Unreadable, [ErrBusy], a file that does not
// belong there; what the disk says.
func Format(directory string, id broker.Identity) (err error) {
	if err := cmp.Or(checkPlatform(), id.Check()); err != nil {
		return fmt.Errorf("format: %w", err)
	}
	if err := makeDirectory(directory); err != nil {
		return fmt.Errorf("format: %w", err)
	}
	lock, err := LockDirectory(directory)
	if err != nil {
		return fmt.Errorf("format: %w", err)
	}
	defer multierr.AppendInvoke(&err, multierr.Close(lock))
	disk, err := storage.OpenDirectory(directory)
	if err != nil {
		return fmt.Errorf("format: %w", err)
	}
	defer multierr.AppendInvoke(&err, multierr.Close(disk))
	if err := foreign(directory); err != nil {
		return err
	}
	state := id.State()
	// A directory that is refused below must stay untouched, so it gets no lock file.
	if found, bad := superblock.Read(disk, datadir.Superblock, datadir.Log); bad == nil &&
		isFormattable(found, state) {
		var file *lockFile
		if file, err = takeLockFile(directory); err != nil {
			return fmt.Errorf("format: %w", err)
		}
		defer multierr.AppendInvoke(&err, multierr.Close(file))
	}
	if err := SyncParents(directory); err != nil {
		return fmt.Errorf("format %s: %w", directory, err)
	}
	store, err := superblock.Format(disk, datadir.Superblock, state.Cluster, datadir.Log)
	if errors.Is(err, superblock.ErrFormatted) {
		store, err = unfinished(disk, state, err)
	}
	if err == nil {
		err = roster.Erase(disk)
	}
	if err != nil {
		return fmt.Errorf("format %s: %w", directory, err)
	}
	if err := store.Write(state); err != nil {
		return fmt.Errorf("format %s: %w", directory, err)
	}
	return nil
}

// makeDirectory makes a directory where there is nothing.
func makeDirectory(name string) error {
	if _, err := os.Lstat(name); !errors.Is(err, fs.ErrNotExist) {
		return datadir.Exists(name)
	}
	return os.MkdirAll(name, 0o750)
}

// SyncParents makes the path to a new file or directory durable.
func SyncParents(name string) error { return syncParents(name, syncDirectory) }

// syncParents makes the path to a directory durable: each name in it is an entry of its parent. It
// syncs all parents, because an earlier attempt or the operator may have just created them.
func syncParents(directory string, sync func(string) error) error {
	at, err := filepath.EvalSymlinks(directory)
	if err == nil {
		at, err = filepath.Abs(at)
	}
	for err == nil && at != filepath.Dir(at) {
		at = filepath.Dir(at)
		// A parent that is closed to this user or cannot be synced has no entry that Format made.
		if err = sync(at); errors.Is(err, fs.ErrPermission) || errors.Is(err, syscall.EINVAL) ||
			errors.Is(err, syscall.EROFS) || errors.Is(err, errors.ErrUnsupported) {
			err = nil
		}
	}
	return err
}

func syncDirectory(name string) error {
	d, err := os.Open(name)
	if err != nil {
		return err
	}
	return multierr.Append(d.Sync(), d.Close())
}

// isFormattable reports whether a directory is empty, or has only what a crash in Format left.
func isFormattable(outcome superblock.Outcome, state superblock.GroupState) bool {
	_, empty := outcome.(superblock.Empty)
	found, present := outcome.(superblock.Present)
	return empty || present && len(found.Record.Groups) == 0 && found.Record.Cluster == state.Cluster
}

// unfinished opens what a crash in Format left: a superblock of the same cluster with no group
// in it. Any other one is refused.
func unfinished(
	disk storage.Disk, state superblock.GroupState, formatted error,
) (*superblock.Store, error) {
	outcome, err := superblock.Read(disk, datadir.Superblock, datadir.Log)
	if err != nil {
		return nil, err
	}
	if !isFormattable(outcome, state) {
		return nil, formatted
	}
	return superblock.Open(disk, datadir.Superblock, state.Cluster, datadir.Log)
}

// foreign refuses a directory that holds something beside the superblock.
func foreign(directory string) error {
	return fs.WalkDir(os.DirFS(directory), ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case name == datadir.LostFound && entry.IsDir():
			return fs.SkipDir
		case err != nil:
			return fmt.Errorf("format %s: %w", directory, err)
		case !entry.IsDir() && !entry.Type().IsRegular(), !datadir.Known(name, entry.IsDir()):
			return fmt.Errorf("format %s: %s does not belong there, expected an empty directory",
				directory, name)
		}
		return nil
	})
}
