package coredrive

import (
	"slices"

	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/model/core"
)

// A Restart of Core says what the boot finds. This file turns such a report into the crashes that
// can lead to it: they finish the writes that the report has, and destroy the records that it
// lacks. The boot is never asked, so a wrong boot cannot choose its own disk.

// Crash says which writes reach a disk before its process dies, and which faults strike that disk.
// The zero value kills the process, and loses only the writes that have not begun.
type Crash struct {
	// Landed says how far the writes in flight get.
	Landed Landing
	// Marker is set if the WAL rests long enough to record that its last batch is synced.
	Marker bool
	// Power says what a power loss takes, if there is one.
	Power Tear
	// Torn is a prepare of the unsynced batch at which the power loss begins to take sectors.
	Torn Name
	// Corrupt lists the prepares of which each copy is corrupted.
	Corrupt []Corruption
	// LostView, if it is not 0, is the lowest log view whose state records are corrupted.
	LostView core.View
	// Garbage is set if the bytes behind the WAL's last batch are corrupted.
	Garbage bool
	// LostSnapshot is set if each snapshot is corrupted.
	LostSnapshot bool
}

// Landing says which of a replica's writes in flight reach the disk. Each includes the earlier
// ones.
type Landing uint8

// The landings.
const (
	// LandsNothing leaves the disk as it is.
	LandsNothing Landing = iota
	// LandsAppends appends the queued prepares to the WAL, and does not sync them.
	LandsAppends
	// LandsWAL finishes the work of the WAL, which includes the state record of a new log.
	LandsWAL
	// LandsSuperblock finishes the change of view or log, whose last write is the superblock.
	LandsSuperblock
)

var landingNames = []string{"", "appends", "wal", "superblock"}

// Tear says which unsynced sectors a power loss takes.
type Tear uint8

// The tears.
const (
	// KeepsPower means that there is no power loss.
	KeepsPower Tear = iota
	// TearsNothing loses the page cache after all its sectors have reached the disk.
	TearsNothing
	// TearsSector takes the first sector of a batch, which has one of its indexes and a body.
	TearsSector
	// TearsBatch takes a whole batch, and leaves the later ones.
	TearsBatch
	// TearsTail takes a batch and all later ones.
	TearsTail
)

var tearNames = []string{"", "nothing", "sector", "batch", "tail"}

// Corruption is the damage of one prepare in the WAL.
type Corruption struct {
	Name

	// Part is where bits flip.
	Part Part
}

// Part is a part of a prepare's record.
type Part uint8

// The parts.
const (
	// PartBody leaves the prepare's header legible.
	PartBody Part = iota
	// PartHeader leaves only the prepare's entry in the indexes of its batch.
	PartHeader
	// PartBatch is both indexes of the batch, so nothing shows which records the batch had.
	PartBatch
)

var partNames = []string{"body", "header", "batch"}

// crashes returns the crashes that may give a replica's next boot a report, after some faults. Core
// allows more reports than a WAL gives, so none of them need do so.
func (n numbering) crashes(r *core.Replica, b *core.Report, faults core.Faults) []Crash {
	lost := r.Written.Where(func(e *core.Entry) bool {
		return e.Op > r.Checkpoint && !b.Stored.Has(e) && (r.Stored.Has(e) || isInFlight(r, e))
	})
	losesSnapshot := faults&core.FaultSnapshot != 0 && b.Checkpoint.Len() < r.Checkpoint
	var all []Crash
	for _, landed := range landings(r, b) {
		crash := Crash{Landed: landed, LostSnapshot: losesSnapshot}
		if faults&core.FaultLog != 0 {
			all = append(all, n.corruptions(crash, r, b, lost)...)
		}
		if faults&core.FaultCache != 0 {
			all = append(all, n.powerLosses(crash, lost)...)
		}
		if faults&(core.FaultLog|core.FaultCache) == 0 {
			all = append(all, crash)
		}
	}
	return all
}

func isInFlight(r *core.Replica, e *core.Entry) bool {
	return r.Filling.Has(e) || r.Tip.Has(e) && !r.Log.Has(e)
}

// landings returns how far the writes in flight must get, if a boot is to find a report.
func landings(r *core.Replica, b *core.Report) []Landing {
	switch p := r.Pending; {
	case p.ChangesLog() && b.LogView == p.LogView && b.Log == p.Log:
		return []Landing{LandsSuperblock, LandsWAL}
	case b.View > r.View:
		return []Landing{LandsSuperblock}
	case slices.ContainsFunc(b.Stored, func(e *core.Entry) bool { return isInFlight(r, e) }):
		return []Landing{LandsAppends}
	}
	return []Landing{LandsNothing}
}

func (n numbering) powerLosses(crash Crash, lost core.Set) []Crash {
	if len(lost) == 0 {
		crash.Power = TearsNothing
		return []Crash{crash}
	}
	crash.Torn = n.name(lost[0])
	return lists.Map([]Tear{TearsTail, TearsBatch, TearsSector}, func(tear Tear) Crash {
		crash.Power = tear
		return crash
	})
}

func (n numbering) corruptions(
	crash Crash, r *core.Replica, b *core.Report, lost core.Set,
) (all []Crash) {
	if b.LogView < r.LogView {
		crash.LostView = n.view(b.LogView) + 1
	}
	crash.Garbage = len(lost) == 0 && crash.LostView == 0 && b.Untrusted
	parts := []Part{PartBody, PartHeader, PartBatch}
	if len(lost) == 0 {
		parts = parts[:1]
	}
	for _, crash.Marker = range []bool{true, false} {
		for _, part := range parts {
			crash.Corrupt = lists.Map(lost, func(e *core.Entry) Corruption {
				// A prepare stays in the log only if its header is legible. Under a sync marker it
				// leaves the log only if its header is not.
				switch stays := r.Log.Has(e) && b.Log.Len() >= e.Op; {
				case stays && part == PartHeader:
					return Corruption{n.name(e), PartBody}
				case !stays && part == PartBody && crash.Marker:
					return Corruption{n.name(e), PartHeader}
				}
				return Corruption{n.name(e), part}
			})
			all = append(all, crash)
		}
	}
	return all
}

// damages reports whether the crash destroys anything but a page cache.
func (c *Crash) damages() bool { return c.corruptsWAL() || c.LostSnapshot }

func (c *Crash) corruptsWAL() bool { return len(c.Corrupt) > 0 || c.LostView != 0 || c.Garbage }
