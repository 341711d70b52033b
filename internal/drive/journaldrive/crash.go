package journaldrive

import (
	"math/bits"
	"path"

	model "github.com/viewstamp/viewstamp/internal/models/journal"
	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
	"github.com/viewstamp/viewstamp/internal/storage/superblock"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// kill ends the process. The write under way leaves what the model says of it.
func (m *Machine) kill(a action, s *state) error {
	if mismatch := m.breakOff(shown(s, s.SuperblockCache)); mismatch != nil {
		return mismatch
	}
	if a.Left == model.LeftNothing {
		m.disk.Kill()
		return nil
	}
	before, err := readBatch(m.disk, m.behind)
	if err != nil {
		return failed("read the disk", err)
	}
	at := m.behind
	if mismatch := m.append(s.Queue); mismatch != nil {
		return mismatch
	}
	m.disk.Kill()
	return m.tear(a, s, at, before)
}

// tear restores the old content of the sectors that a killed write did not reach.
func (m *Machine) tear(a action, s *state, at place, before []byte) error {
	keep := tornSectors()
	if a.Left == model.LeftLegible {
		keep = legibleSectors(s.Queue)
	}
	return failed("tear a write", writeSectors(m.disk, at, before, keep.others()))
}

// shown counts the files that have the update under way.
func shown(s *state, files [2]model.Superblock) int {
	return lists.Count(files[:], func(f model.Superblock) bool { return f == s.SuperblockNext })
}

// powerLoss ends the process and the kernel below it, and leaves of what was not synced what
// the model says.
func (m *Machine) powerLoss(a action, s *state) error {
	if mismatch := m.breakOff(bits.OnesCount8(a.Files)); mismatch != nil {
		return mismatch
	}
	m.past.powerLost = true
	m.boot.Kernel++
	m.disk.PowerLoss(func(u memdisk.Unsynced) bool {
		if u.Kind != memdisk.UnsyncedSector || path.Dir(u.Path) != directoryLog {
			return true
		}
		for p := range m.config.Slots {
			at := m.places[p]
			sector := u.Sector - at.offset/sectorBytes
			if at.path != u.Path || sector < 0 || sector >= batchSectors {
				continue
			}
			if fate := a.Fate[p]; fate == model.Lost || fate == model.Torn {
				return survives(fate, a.Legible, s.WALCache[p].Records, sector)
			}
		}
		return true
	})
	return nil
}

// survives reports whether a sector of an unsynced batch outlasts a power loss.
func survives(fate model.Fate, legible bool, of model.Records, sector int64) bool {
	switch {
	case fate == model.Torn && legible:
		return legibleSectors(of)[sector]
	case fate == model.Torn:
		return tornSectors()[sector]
	}
	return fate != model.Lost
}

// rot makes the batch in a slot unreadable, but for its index at one end.
func (m *Machine) rot(a action, s *state) error {
	p := int(a.Number) - 1
	b := &s.WALCache[p]
	keep := legibleSectors(b.Records)
	if m.config.MaxRot == 1 && m.Steps%2 == 0 && m.observer.Scan(*s).Uses(b.Sequence) {
		// Or at the other end, where no second fault puts the batch behind the end of the log.
		keep[0], keep[batchSectors-1] = false, true
	}
	for sector, kept := range keep {
		at := m.places[p]
		at.offset += int64(sector * sectorBytes)
		if kept {
			continue
		}
		if err := flip(m.disk, at); err != nil {
			return failed("corrupt", err)
		}
	}
	return nil
}

// misdirect takes a batch out of its place and puts it into another one, below what has been
// written there since.
func (m *Machine) misdirect(a action, s *state) error {
	from, to := m.places[a.Number-1], m.places[a.To-1]
	b, err := readBatch(m.disk, from)
	if err != nil {
		return failed("read the disk", err)
	}
	var all sectors
	if err := writeSectors(m.disk, from, make([]byte, batchBytes), all.others()); err != nil {
		return failed("misdirect", err)
	}
	covered := sectors{}
	batch, there := &s.WALCache[a.Number-1], &s.WALCache[a.To-1]
	if there.Boot > batch.Boot || there.Boot == batch.Boot && there.Sequence > batch.Sequence {
		covered = covered.others()
		if there.Illegible {
			covered = tornSectors()
			m.past.beneath[a.To-1] = true
		}
	}
	return failed("misdirect", writeSectors(m.disk, to, b, covered.others()))
}

func (m *Machine) damageSuperblock(a action) error {
	name := superblock.FileA
	if a.Number == 2 {
		name = superblock.FileB
	}
	at := place{path.Join(directorySuperblock, name), 0}
	at.offset += int64(m.Steps % 64)
	if at.offset >= 4 && at.offset < 6 { // Magic and version have outcomes of their own.
		at.offset = 40
	}
	return failed("damage the superblock", flip(m.disk, at))
}
