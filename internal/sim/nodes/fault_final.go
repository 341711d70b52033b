package nodes

import (
	"path"
	"slices"

	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/sim/nodes/walread"
	"github.com/viewstamp/viewstamp/internal/storage/checkpoint"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
	"github.com/viewstamp/viewstamp/internal/storage/superblock"
	"github.com/viewstamp/viewstamp/internal/storage/wal"
)

// finalDamage is damage beyond what the fault limits allow. It is done to the disks after a run has
// passed. The next boot must fail, or notice the damage (R14, R15, R16, R17).
type finalDamage struct {
	// name is its row in the coverage.
	name string
	// apply damages the disk. It returns false if the disk has nothing suitable.
	apply func(p *process) bool
	// noticed reports whether a process that has booted is harmless despite the damage. If it is nil,
	// the boot must fail.
	noticed func(p *process) bool
	// mustBoot is set if the boot must succeed, because the peers have what the process needs.
	mustBoot bool
	// seldom is set if few disks have what it needs. Half of the disks try such kinds first.
	seldom bool
}

var finalDamages = []finalDamage{
	{name: "newer_superblock", apply: (*process).newerSuperblock},
	{name: "rotten_snapshot", apply: (*process).corruptSnapshots},
	{name: "older_snapshot", apply: swapSnapshot(func(s *checkpoint.Snapshot) { s.Prepare.Op-- })},
	{name: "unpaired_snapshot", apply: swapSnapshot(func(s *checkpoint.Snapshot) { s.Timestamp++ })},
	{
		name:  "foreign_snapshot",
		apply: swapSnapshot(func(s *checkpoint.Snapshot) { s.Group++; s.Prepare.Op++ }),
	},
	{
		name: "forked_snapshot", apply: swapSnapshot(func(s *checkpoint.Snapshot) { s.Prepare.Op++ }),
		noticed: func(p *process) bool {
			now := p.state(0)
			// The log is empty, or has a gap.
			return now.Head == now.Checkpoint || now.CommitMax > now.Checkpoint
		},
	},
	{name: "forked_base", apply: (*process).appendForkedBase},
	{name: "gap_in_state", apply: (*process).appendGap},
	{
		name: "forked_record", apply: (*process).appendForked,
		noticed: (*process).isUntrusted, mustBoot: true,
	},
	{
		name: "lost_log_view", apply: (*process).loseLogView,
		noticed: (*process).isUntrusted, mustBoot: true,
	},
	{
		name: "lost_batches", apply: (*process).loseBatches,
		noticed: (*process).isUntrusted, mustBoot: true, seldom: true,
	},
	{
		name: "rotten_last_body", apply: (*process).corruptLastBody,
		noticed: (*process).keepsLastOp, mustBoot: true,
	},
	{
		name: "rotten_last_state", apply: (*process).corruptLastState,
		noticed: (*process).isUntrusted, mustBoot: true,
	},
	{
		name: "old_wiped_mark", apply: (*process).appendWipedMark,
		noticed: func(p *process) bool { return p.isUntrusted() && !p.state(0).Wiped }, mustBoot: true,
	},
	{name: "forked_segments", apply: (*process).forkSegments, seldom: true},
	{
		name: "foreign_segment", apply: (*process).misdirectSegment,
		noticed: (*process).hidesFirstMessage, seldom: true,
	},
	{name: "foreign_partition", apply: (*process).renumberPartition, seldom: true},
	{name: "solo_wipe", apply: func(p *process) bool { p.newDisk(); return true }},
	{name: "solo_rot", apply: (*process).corruptAcknowledged},
}

// soloFinalDamages is how many kinds at the end of that list are for a cluster of one. With peers,
// they would be ordinary faults.
const soloFinalDamages = 2

// finalDamage kills the processes, and gives each some final damage that its disk allows. A disk
// that may be damaged already gets a careless caller instead.
func (s *simulation) finalDamage() {
	choice := finalDamages[:len(finalDamages)-soloFinalDamages]
	if len(s.processes) == 1 {
		choice = finalDamages[len(choice):]
	}
	s.endTrace()
	s.guard(s.processes[0], s.processes[0].flipSnapshotBits)
	s.guard(s.processes[0], s.processes[0].checkRefusedRestore)
	if s.damageWholeCluster() {
		return
	}
	for _, p := range s.processes {
		// The boot of such a process may fail for another reason.
		if s.plan.faultLimits.mayHaveLost(p) || p.damage.beyondIndexes {
			s.guard(p, p.misuseLog)
			continue
		}
		p.Disk.Kill()
		order := s.random.timing.Perm(len(choice))
		if s.random.timing.Chance(1, 2) {
			isCommon := func(i int) bool { return !choice[i].seldom }
			order = append(slices.DeleteFunc(slices.Clone(order), isCommon), order...)
		}
		for _, i := range order {
			if choice[i].apply(p) {
				s.guard(p, func() { p.bootAfterFinalDamage(&choice[i]) })
				break
			}
		}
	}
}

// bootAfterFinalDamage boots a process after final damage, and checks the outcome.
func (p *process) bootAfterFinalDamage(r *finalDamage) {
	p.s.result.Ruins[r.name]++
	p.Boot++
	p.damagedForGood = true
	switch err := p.startBroker(); {
	case err != nil && r.mustBoot:
		p.s.fail(FailBoot, "process %d: refuses a disk with %s: %v", p.ID, r.name, err)
	case err == nil && (r.noticed == nil || !r.noticed(p)):
		p.s.fail(FailBoot, "process %d: boots from a disk with %s", p.ID, r.name)
	}
}

// isUntrusted reports whether the log of the first group is untrusted (R15).
func (p *process) isUntrusted() bool { return p.state(0).Untrusted }

// newerSuperblock makes one copy look as if a newer build had written it. It changes the version,
// and also the checksum, so that the change does not look like corruption.
func (p *process) newerSuperblock() bool {
	const version, checksum = 4, 48
	name := path.Join(datadir.Superblock, superblock.FileB)
	return multierr.Combine(p.Disk.FlipBits(name, version, 2),
		p.Disk.FlipBits(name, checksum, 1)) == nil
}

// corruptSnapshots flips a bit in each snapshot of the first group, if that has a checkpoint.
func (p *process) corruptSnapshots() bool {
	names, err := p.Disk.List(datadir.Snapshots(0))
	if err != nil || p.s.check.groups[0].durable[p.ID].Checkpoint.Op == 0 {
		return false
	}
	for _, name := range names {
		name = path.Join(datadir.Snapshots(0), name)
		p.flipBit(name, int64(p.s.random.timing.Skewed(max(1, len(p.Disk.Contents(name, false))))-1))
	}
	return true
}

// onlySnapshot returns a group's snapshot and its path, if the superblock refers to one and the
// directory has no other.
func (p *process) onlySnapshot(group wire.GroupID) (s checkpoint.Snapshot, name string, ok bool) {
	names, err := p.Disk.List(datadir.Snapshots(group))
	if err != nil || len(names) != 1 || p.s.check.groups[group].durable[p.ID].Checkpoint.Op < 2 {
		return s, "", false
	}
	name = path.Join(datadir.Snapshots(group), names[0])
	s, _, err = checkpoint.Decode(slices.Clone(p.Disk.Contents(name, false)), ClusterID, group)
	return s, name, err == nil
}

// swapSnapshot returns final damage that replaces the first group's snapshot by a changed one with
// a valid checksum.
func swapSnapshot(change func(*checkpoint.Snapshot)) func(*process) bool {
	return func(p *process) bool {
		snapshot, name, ok := p.onlySnapshot(0)
		if !ok || p.Disk.Remove(name) != nil {
			return false
		}
		change(&snapshot)
		_, err := checkpoint.Write(p.Disk, datadir.Snapshots(0), snapshot)
		return err == nil
	}
}

// corruptAcknowledged corrupts the header of the first or the last executed op after the snapshot.
func (p *process) corruptAcknowledged() bool {
	w := p.s.check.groups[0]
	found, err := checkpoint.Inspect(p.Disk, datadir.Snapshots(0), 0, w.durable[p.ID])
	op := found.Checkpoint.Op + 1
	if err != nil || op > wire.Op(len(w.log)) {
		return false
	}
	copies := p.syncedCopies(wire.Op(p.s.random.timing.Pick(int(op), len(w.log))))
	for _, at := range copies {
		p.flipBit(at.Path, at.Offset)
	}
	return len(copies) > 0
}

// corruptLastBody corrupts the body of the last op, and leaves its header intact.
func (p *process) corruptLastBody() bool {
	copies := p.syncedCopies(wire.Op(len(p.s.check.groups[0].log)))
	if len(copies) == 0 || copies[len(copies)-1].Bytes <= wire.HeaderBytes {
		return false
	}
	for _, at := range copies {
		p.flipBit(at.Path, at.Offset+at.Bytes-1)
	}
	return true
}

// keepsLastOp reports whether the log of the first group still has the header of its last op. A
// merge could otherwise drop an acknowledged op that no other voter has (R12, R14).
func (p *process) keepsLastOp() bool { return int(p.state(0).Head) >= len(p.s.check.groups[0].log) }

// syncedCopies returns the places of all copies of an op of the first group. It returns none unless
// recovery can tell their corruption from a torn write. That needs a later batch of the same boot,
// which records the newest copy as synced.
func (p *process) syncedCopies(op wire.Op) (copies []walread.Place) {
	all, _ := walread.Log(p.Disk)
	known := false
	for i := range all {
		b := &all[i]
		for _, x := range b.Records {
			if x.Kind == wal.KindPrepare && x.Group == 0 && x.Op == op && x.Bytes > 0 {
				copies = append(copies, walread.Place{Path: b.At.Path, Offset: x.Offset, Bytes: x.Bytes})
				known = slices.ContainsFunc(all[i:], func(later walread.Batch) bool {
					return later.Boot == b.Boot && later.Synced >= b.Sequence
				})
			}
		}
	}
	if !known {
		return nil
	}
	return copies
}
