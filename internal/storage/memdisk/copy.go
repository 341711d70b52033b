package memdisk

import (
	"maps"
	"path"
	"slices"

	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/internal/storage"
)

// Copy returns a new disk with the files of d as a program would read them now, all synced. Unlike
// [Disk.Clone], it stays valid while d changes. seed has the same meaning as in [New].
func (d *Disk) Copy(seed uint64) (_ *Disk, err error) {
	d.mu.Lock()
	names := slices.Sorted(maps.Keys(d.cached))
	d.mu.Unlock()
	copied := New(seed)
	copied.KeepNoLog()
	for _, name := range names {
		err = multierr.Combine(err, storage.WriteFile(copied, name, d.Contents(name, false)),
			copied.SyncDir(path.Dir(name)))
	}
	return copied, err
}
