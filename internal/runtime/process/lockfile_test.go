package process

import (
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/groups"
	"github.com/viewstamp/viewstamp/internal/storage"
)

// A process on another host holds the lock file and not this host's lock on the directory.
func TestTheLockFileAloneKeepsAProcessOut(t *testing.T) {
	t.Parallel()
	directory, id := t.TempDir(), groups.Identity{Cluster: "locks", Replicas: 1}
	other, err := takeLockFile(directory)
	require.NoError(t, err)
	require.ErrorIs(t, Format(directory, id, 1), ErrBusy)
	n := New(Config{Directory: directory, Identity: id, LevelMax: 1})
	require.NoError(t, other.Close())
	require.NoError(t, Format(directory, id, 1))
	require.NoFileExists(t, other.path)

	other, err = takeLockFile(directory)
	require.NoError(t, err)
	require.ErrorIs(t, n.OpenStorage(), ErrBusy)
	require.NoError(t, n.closeDirectory())
	require.FileExists(t, other.path)
	require.NoError(t, other.Close())
}

func TestFormatSyncsEveryParentOfANewDirectory(t *testing.T) {
	t.Parallel()
	base, err := filepath.EvalSymlinks(t.TempDir())
	require.NoError(t, err)
	directory := filepath.Join(base, "a", "b")
	require.NoError(t, os.MkdirAll(directory, 0o750))
	var synced []string
	require.NoError(t, syncParents(directory, func(name string) error {
		if synced = append(synced, name); len(synced) > 2 {
			return fs.ErrPermission
		}
		return nil
	}))
	require.Equal(t, []string{filepath.Join(base, "a"), base}, synced[:2])
	require.ErrorIs(t, syncParents(directory, func(string) error { return syscall.EIO }), syscall.EIO)
}

func TestTheServerRefusesWindows(t *testing.T) {
	t.Parallel()
	require.ErrorContains(t, platformError("windows"), "does not run on windows")
	require.NoError(t, platformError("linux"))
}

// failingSyncs is a disk whose cached writes were lost.
type failingSyncs struct{ Disk }

type failingSync struct{ storage.File }

func (d failingSyncs) Open(name string) (storage.File, error) {
	f, err := d.Disk.Open(name)
	return failingSync{f}, err
}

func (failingSync) Sync() error { return syscall.EIO }

func TestAFailedSyncAtBootChangesThePageCacheIdentity(t *testing.T) {
	t.Parallel()
	directory := t.TempDir()
	if _, err := storage.MountID(directory, directory); err != nil {
		t.Skipf("there is no identity here: %v", err)
	}
	d, err := storage.OpenDirectory(directory)
	require.NoError(t, err)
	defer func() { require.NoError(t, d.Close()) }()
	f, err := d.Create("wal/0000000000000001.wal")
	require.NoError(t, err)
	require.NoError(t, f.Close())
	lock, err := takeLockFile(directory)
	require.NoError(t, err)
	defer func() { require.NoError(t, lock.Close()) }()
	lock.inherited = true
	identity := func(d Disk) wire.Uint128 {
		n := &Process{
			config: Config{Directory: directory, TrustPageCache: true}, disk: d, lockFile: lock,
			log: slog.New(slog.DiscardHandler),
		}
		_, mount, err := n.pageCache()
		require.NoError(t, err)
		return mount
	}
	before := identity(d)
	require.Equal(t, before, identity(d))
	require.NotEqual(t, before, identity(failingSyncs{d}))
	require.NotEqual(t, before, identity(d), "a later boot is not told of the error again")
}
