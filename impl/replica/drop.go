package replica

import (
	"slices"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wal"
)

// dropHeld gives up this group's prepares that wait for WAL space, if they hold up the core (R17).
// It drops all or none, since the lane could still write one that it does not hold at this moment.
func (h *Host) dropHeld() {
	if !h.storage.Full() || h.core.Droppable() == 0 {
		return
	}
	l := &h.storage.logLane
	l.mu.Lock()
	others := slices.DeleteFunc(slices.Clone(l.held), func(job logJob) bool {
		return job.record.Kind == wal.KindPrepare && job.record.Group == h.config.Group
	})
	all := len(l.held)-len(others) == h.core.Droppable()
	if all {
		l.held = others
		l.full.Store(len(others) > 0)
	}
	l.mu.Unlock()
	if all {
		h.apply(vsr.AppendsDropped{})
	}
}
