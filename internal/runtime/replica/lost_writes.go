package replica

import (
	"maps"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/storage/witness"
)

// A WAL has lost writes if its end or a whole file is missing, although it had been synced. A boot
// that detects such a loss lists the node's groups as unrepaired, in a file that later boots read.
// A group stays in that list until its replica has adopted the log of a view (R15). Package groups
// asks the other voters whether they have lost writes too.

// unrepaired is the list of unrepaired groups, in memory.
type unrepaired struct {
	mu     sync.Mutex
	groups map[wire.GroupID]bool
	// unstored is set while the list on the disk may differ from groups.
	unstored atomic.Bool
}

// loadUnrepaired reads the list of unrepaired groups from the disk. Call it once the WAL is open.
func (s *Storage) loadUnrepaired() error {
	ids, err := witness.Unrepaired(s.disk, s.super.Record().Groups, &s.report)
	s.unrepaired.groups = map[wire.GroupID]bool{}
	for _, id := range ids {
		s.unrepaired.groups[id] = true
	}
	s.unrepaired.unstored.Store(s.report.LostWrites) // A full disk may have kept the list unwritten.
	return err
}

func (u *unrepaired) has(id wire.GroupID) bool {
	u.mu.Lock()
	defer u.mu.Unlock()
	return u.groups[id]
}

func (u *unrepaired) drop(id wire.GroupID) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.groups[id] {
		delete(u.groups, id)
		u.unstored.Store(true)
	}
}

func (u *unrepaired) list() []wire.GroupID {
	u.mu.Lock()
	defer u.mu.Unlock()
	return slices.Sorted(maps.Keys(u.groups))
}

// awaitsMissingFiles reports that the WAL must stay as it is, because the operator may still put
// its missing files back. A release would make a boot remove such a file, and a new state record
// would hide its ops. That lasts until a peer has repaired the first group, or the WAL is short of
// space. The caller holds logMu.
func (s *Storage) awaitsMissingFiles() bool {
	return s.unrepaired.has(firstGroup) && !s.log.Pressed() && !s.walQueue.pressed.Load()
}

// HasLostWrites reports that the WAL has provably lost synced writes, and that no peer has repaired
// this replica's log since.
func (h *Host) HasLostWrites() bool { return h.lostWrites && h.core.Standing().Untrusted }

// tickLostWrites takes the group off the list once its log is repaired. The host of group 0 also
// writes the changed list to the disk for all groups, because that host always gets ticks.
func (h *Host) tickLostWrites() {
	u := &h.storage.unrepaired
	if h.lostWrites && !h.HasLostWrites() {
		h.lostWrites = false
		u.drop(h.config.Group)
		h.storage.walQueue.allowRelease()
	}
	if h.config.Group == firstGroup && h.ticks%retryTicks == 0 && u.unstored.Swap(false) {
		h.offload(func() error { return witness.StoreUnrepaired(h.storage.disk, u.list()) },
			func(err error) { u.unstored.CompareAndSwap(false, err != nil) })
	}
}
