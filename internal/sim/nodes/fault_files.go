package nodes

import (
	"bytes"
	"maps"
	"path"
	"slices"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
	"github.com/viewstamp/viewstamp/internal/storage/superblock"
	"github.com/viewstamp/viewstamp/traces"
)

// This file damages the files outside the WAL. A partition's files may also be removed, or be hit
// while the process runs, and it must repair them. If a boot refuses any other damage, the process
// gets a new disk.

// corruptFile corrupts a segment file or a snapshot of a random group. If the group has neither, it
// corrupts one or both copies of the superblock.
func (s *simulation) corruptFile(p *process) {
	chance := s.random.faults
	group := wire.GroupID(chance.IntN(len(s.plan.shape.policies)))
	if name := p.anyFile(datadir.Segments(group)); name != "" && chance.Chance(1, 2) {
		repairable := !s.streams(group) // A boot refuses a corrupt state file.
		p.damage.segments = p.damage.segments || repairable
		s.result.Injected["rot_segment"]++
		p.recordFault(traces.FaultSnapshot, groupName(group))
		p.corruptFiles(repairable, name)
		return
	}
	if p.corruptSnapshot(group) {
		return
	}
	copies := []string{superblock.FileA, superblock.FileB}
	if chance.Chance(2, 3) {
		copies = copies[chance.IntN(2):][:1]
	}
	p.corruptFiles(false, copies...)
}

// corruptSnapshot corrupts a snapshot of a group, and reports whether there is one.
func (p *process) corruptSnapshot(group wire.GroupID) bool {
	name := p.anyFile(datadir.Snapshots(group))
	if name == "" {
		return false
	}
	// A boot refuses a corrupt snapshot of the metadata only if the superblock refers to it. If not,
	// the boot drops a checkpoint that an earlier boot may have used.
	p.recordFault(traces.FaultSnapshot, groupName(group))
	if p.damage.snapshots == nil {
		p.damage.snapshots = map[wire.GroupID]string{}
	}
	p.damage.snapshots[group] = name
	p.corruptFiles(group != metadataGroup, name)
	return true
}

// recordReturningDamage runs just before the page cache is lost. A replica may have written a
// damaged snapshot again, and crashed before it synced the name. The damage then comes back.
func (p *process) recordReturningDamage() {
	for _, group := range slices.Sorted(maps.Keys(p.damage.snapshots)) {
		name := p.damage.snapshots[group]
		if !bytes.Equal(p.Disk.Contents(name, true), p.Disk.Contents(name, false)) {
			p.recordFault(traces.FaultSnapshot, groupName(group))
		}
	}
}

// takesCheckpoint recognizes that a victim has finished a checkpoint of a group other than the
// first. Its peers may have only older ones, and no further op may come.
func (p *process) takesCheckpoint(group wire.GroupID, e *vsr.Event) bool {
	return e.Action == vsr.EventTakeCheckpoint && group != metadataGroup &&
		p.s.plan.rates.RotSnapshot > 0 && p.s.plan.faultLimits.mayLoseDisk(p)
}

// planRotSnapshot schedules the corruption of that checkpoint's snapshot.
func (p *process) planRotSnapshot(group wire.GroupID, _ *vsr.Event) {
	p.crashAt = p.s.schedule.Now + 1
	p.crashHow = func() {
		if p.Up && p.s.plan.faultLimits.mayLoseDisk(p) {
			p.corruptSnapshot(group)
		}
	}
}

// anyFile returns the path of a random file in a directory, or "" if there is none.
func (p *process) anyFile(directory string) string {
	names, err := p.Disk.List(directory)
	if err != nil || len(names) == 0 {
		return ""
	}
	return path.Join(directory, names[p.s.random.faults.IntN(len(names))])
}

// corruptFiles flips a bit in each of some files. repairable says that the process must repair
// them. It may then keep running, and the first file may be removed instead.
func (p *process) corruptFiles(repairable bool, files ...string) {
	chance := p.s.random.faults
	if !repairable || chance.Chance(2, 3) {
		p.Crash(false)
	}
	p.replaced, p.mayRefuseBoot = true, p.mayRefuseBoot || !repairable
	p.corrupted = true
	if !repairable {
		p.unrepairable = append(p.unrepairable, files...)
	}
	if repairable && chance.Chance(1, 4) && p.Disk.Remove(files[0]) == nil {
		_ = p.Disk.SyncDir(path.Dir(files[0])) // A power loss must not bring the file back.
		p.damage.removed = append(p.damage.removed, files[0])
		return
	}
	for _, file := range files {
		offset := int64(chance.Skewed(1<<12) - 1)
		if chance.Chance(1, 2) {
			offset = int64(chance.IntN(1 << 12))
		}
		for p.Disk.FlipBits(file, offset, 1<<chance.IntN(8)) != nil && offset > 0 {
			offset /= 2 // The offset is beyond the end of the file.
		}
	}
}
