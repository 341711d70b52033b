package sweep

import (
	"strings"
	"sync/atomic"
	"time"

	"github.com/viewstamp/viewstamp/impl/datadir"
	"github.com/viewstamp/viewstamp/impl/storage"
)

// disk has real files. A sync only takes virtual time, because no run loses power.
//
// Virtual time stands still while a goroutine waits for a mutex, so a sync under a contended mutex
// must take none. Those are the syncs of the roster, the member list and the feature level, and a
// broker's syncs of its superblock.
type disk struct {
	storage.Disk
	world *world
	// pinning is set between the sync of a feature level's file and that of its folder.
	pinning atomic.Bool
}

type file struct {
	storage.File
	disk *disk
}

func (d *disk) Create(path string) (storage.File, error) { return d.wrap(d.Disk.Create(path)) }
func (d *disk) Open(path string) (storage.File, error)   { return d.wrap(d.Disk.Open(path)) }

func (d *disk) wrap(f storage.File, err error) (storage.File, error) {
	if err != nil {
		return nil, err
	}
	return file{f, d}, nil
}

func (d *disk) SyncDir(path string) error {
	switch {
	case strings.HasPrefix(path, "feature-level"):
		d.pinning.Store(true)
	case path == "." && d.pinning.Swap(false):
	case strings.Contains(path, "ffffffffffffffff"):
	case d.world.hasBrokers && !strings.HasPrefix(path, datadir.Log):
	default:
		time.Sleep(d.world.now.Load().sync)
	}
	return nil
}

func (f file) Sync() error { return f.disk.SyncDir(f.Path()) }
