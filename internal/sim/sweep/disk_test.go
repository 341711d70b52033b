package sweep

import (
	"strings"
	"time"

	"github.com/viewstamp/viewstamp/impl/storage"
)

// disk has real files. A sync only takes virtual time, because no run loses power.
//
// Virtual time stands still while a goroutine waits for a mutex, so a sync under a contended mutex
// must take none. Those are the syncs of the roster, the member list and the feature level,
// and of the top folder.
type disk struct {
	storage.Disk
	world *world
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
	isLocked := path == "." || strings.HasPrefix(path, "feature-level") ||
		strings.Contains(path, "ffffffffffffffff")
	if !isLocked {
		time.Sleep(d.world.now.Load().sync)
	}
	return nil
}

func (f file) Sync() error { return f.disk.SyncDir(f.Path()) }
