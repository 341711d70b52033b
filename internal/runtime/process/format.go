package process

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"

	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/internal/runtime/groups"
	"github.com/viewstamp/viewstamp/internal/runtime/roster"
	"github.com/viewstamp/viewstamp/internal/storage"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
	"github.com/viewstamp/viewstamp/internal/storage/memberlist"
	"github.com/viewstamp/viewstamp/internal/storage/superblock"
)

// ErrBusy refuses a data directory that another process uses.
var ErrBusy = errors.New("another process uses it: stop that process, or give each node its own " +
	"directory")

// Format writes a node's identity to a directory. If level is above 1, it also pins the directory
// to that feature level, so that older builds refuse it. It creates the directory if necessary.
// Format refuses a directory that is already formatted, that has lost its superblock, or that holds
// files of other programs, and leaves it unchanged (R16). After a crash, either the directory is
// formatted or Format can be called again.
//
// Errors: superblock.ErrFormatted, superblock.Unreadable, [ErrBusy], a file that no data directory
// has, and disk errors.
func Format(directory string, id groups.Identity, level uint8) error {
	return FormatWithList(directory, id, level, memberlist.Stored{})
}

// FormatWithList is [Format], and also stores a member list, unless that is nil.
func FormatWithList(
	directory string, id groups.Identity, level uint8, list memberlist.Stored,
) (err error) {
	if err := cmp.Or(CheckPlatform(), id.Check()); err != nil {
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
	disk, err := openOwn(directory)
	if err != nil {
		return fmt.Errorf("format: %w", err)
	}
	defer multierr.AppendInvoke(&err, multierr.Close(disk))
	if err := refuseForeignFiles(directory); err != nil {
		return err
	}
	state := id.State()
	// Take the lock file too, which keeps out processes on other machines. That creates a file, so
	// skip it for a directory that is refused below and must stay untouched.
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
		store, err = openUnfinished(disk, state, err)
	}
	if err == nil {
		err = multierr.Combine(roster.Erase(disk), memberlist.Erase(disk))
	}
	if err == nil && list.List != nil {
		err = memberlist.Write(disk, list)
	}
	if err == nil && level > 1 {
		err = datadir.PinLevel(disk, level)
	}
	if err != nil {
		return fmt.Errorf("format %s: %w", directory, err)
	}
	if err := store.Write(state); err != nil {
		return fmt.Errorf("format %s: %w", directory, err)
	}
	return nil
}

func makeDirectory(name string) error {
	if _, err := os.Lstat(name); !errors.Is(err, fs.ErrNotExist) {
		return datadir.Exists(name)
	}
	return os.MkdirAll(name, 0o750)
}

// SyncParents makes the path to a new file or directory durable.
func SyncParents(name string) error { return syncParents(name, syncDirectory) }

// syncParents makes the path to a directory durable. Each name in the path is an entry of its
// parent directory, and survives a power loss only if that parent is synced. It syncs all parents,
// because an earlier attempt or the operator may have just created them.
func syncParents(directory string, sync func(string) error) error {
	at, err := filepath.EvalSymlinks(directory)
	if err == nil {
		at, err = filepath.Abs(at)
	}
	for err == nil && at != filepath.Dir(at) {
		at = filepath.Dir(at)
		// Skip a parent that this user cannot open, or that cannot be synced. Format has created nothing
		// in it.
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

// openUnfinished opens the superblock that a crash in Format has left, which is of the same cluster
// and has no group. For any other superblock it returns refusal, the error with which
// superblock.Format has refused the directory.
func openUnfinished(
	disk storage.Disk, state superblock.GroupState, refusal error,
) (*superblock.Store, error) {
	outcome, err := superblock.Read(disk, datadir.Superblock, datadir.Log)
	if err != nil {
		return nil, err
	}
	if !isFormattable(outcome, state) {
		return nil, refusal
	}
	return superblock.Open(disk, datadir.Superblock, state.Cluster, datadir.Log)
}

// CheckBlank reports the files for which [Format] would refuse a directory, which need not exist.
func CheckBlank(directory string) error {
	if _, err := os.Stat(directory); errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return refuseForeignFiles(directory)
}

// refuseForeignFiles refuses a directory with a file that no data directory has. It ignores hidden
// files and lost+found (datadir.IsMarker).
func refuseForeignFiles(directory string) error {
	return fs.WalkDir(os.DirFS(directory), ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case datadir.IsMarker(name) && entry.IsDir():
			return fs.SkipDir
		case datadir.IsMarker(name):
			return nil
		case err != nil:
			return fmt.Errorf("format %s: %w", directory, err)
		case !entry.IsDir() && !entry.Type().IsRegular(), !datadir.Known(name, entry.IsDir()):
			return fmt.Errorf("format %s: %s does not belong there, expected an empty directory",
				directory, name)
		}
		return nil
	})
}
