package segment

import (
	"maps"
	"slices"
	"sync"
	"sync/atomic"

	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/internal/storage"
)

// unsyncedFiles keeps a file open from its first write until its sync.
//
// Linux records a failed write-back in the inode, and may evict the inode of a closed file. A sync
// through a new descriptor would then succeed although the data is gone. An open descriptor pins
// the inode, and its next sync reports the error. Where no descriptor can be spared, the file is
// synced before it is closed.
type unsyncedFiles struct {
	// mu guards files and closed. It is never held during a sync, because a host closes its store on
	// the event loop.
	mu sync.Mutex
	// files has one handle for each segment, by its start.
	files map[uint64]storage.File
	// spare counts the descriptors that all logs of a node may still take; nil sets no limit.
	spare *atomic.Int64
	// closed is set by close, after which no file is kept.
	closed bool
}

// closeAction says what the caller must do with a file that it has written.
type closeAction int

const (
	// keepOpen means that the set owns the file until the next sync.
	keepOpen closeAction = iota + 1
	// closeNow means that the file can be closed without a sync. Either the set already holds a
	// descriptor of that file, which will report its errors, or the set is closed.
	closeNow
	// syncAndClose means that no descriptor can be spared.
	syncAndClose
)

// keep takes ownership of a file that has unsynced writes.
func (u *unsyncedFiles) keep(start uint64, f storage.File) error {
	switch u.add(start, f) {
	case keepOpen:
		return nil
	case closeNow:
		return f.Close()
	case syncAndClose:
	}
	return multierr.Combine(f.Sync(), f.Close())
}

// add tries to keep the file of a segment open until the next sync.
func (u *unsyncedFiles) add(start uint64, f storage.File) closeAction {
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.closed || u.files[start] != nil {
		return closeNow
	}
	if u.spare != nil && u.spare.Add(-1) < 0 {
		u.spare.Add(1)
		return syncAndClose
	}
	if u.files == nil {
		u.files = map[uint64]storage.File{}
	}
	u.files[start] = f
	return keepOpen
}

// release closes the file of a segment, if it is held open. If sync is set, it syncs the file
// first.
func (u *unsyncedFiles) release(start uint64, sync bool) (err error) {
	u.mu.Lock()
	f := u.files[start]
	delete(u.files, start)
	u.mu.Unlock()
	if f == nil {
		return nil
	}
	if sync {
		err = f.Sync()
	}
	if u.spare != nil {
		u.spare.Add(1)
	}
	return multierr.Combine(err, f.Close())
}

func (u *unsyncedFiles) releaseAll(sync bool) (err error) {
	u.mu.Lock()
	starts := slices.Sorted(maps.Keys(u.files))
	u.mu.Unlock()
	for _, start := range starts {
		err = multierr.Combine(err, u.release(start, sync))
	}
	return err
}

// close closes all files without a sync, and keeps none from now on.
func (u *unsyncedFiles) close() error {
	u.mu.Lock()
	u.closed = true
	u.mu.Unlock()
	return u.releaseAll(false)
}
