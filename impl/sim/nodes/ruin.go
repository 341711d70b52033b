package nodes

import (
	"errors"
	"path"
	"slices"

	"github.com/viewstamp/viewstamp/impl/checkpoint"
	"github.com/viewstamp/viewstamp/impl/datadir"
	"github.com/viewstamp/viewstamp/impl/superblock"
	"github.com/viewstamp/viewstamp/impl/wal"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// ruin is damage that no atlas allows, as nothing can mend it. It comes when a run has passed, to
// the disk as the run has left it, and the next boot must refuse (R14, R16, R17).
type ruin struct {
	name string
	// do reports false if the disk has nothing that it could be done to.
	do func(p *process) bool
}

var ruins = []ruin{
	{"newer_superblock", (*process).newerSuperblock},
	{"rotten_snapshot", (*process).rotSnapshots},
	{"older_snapshot", swapSnapshot(func(s *checkpoint.Snapshot) { s.Prepare.Op-- })},
	{"unpaired_snapshot", swapSnapshot(func(s *checkpoint.Snapshot) { s.Timestamp++ })},
	{"foreign_snapshot", swapSnapshot(func(s *checkpoint.Snapshot) { s.Group++; s.Prepare.Op++ })},
	{"solo_wipe", func(p *process) bool { p.newDisk(); return true }},
	{"solo_rot", (*process).rotAcknowledged},
}

// soloRuins is how many of them, the last, are such only for a process that has no peers.
const soloRuins = 2

// ruin ends a process and demands that it does not come back from a ruined disk.
func (s *simulation) ruin() {
	chance, choice := s.chances.moments, ruins[:len(ruins)-soloRuins]
	if len(s.processes) == 1 {
		choice = ruins[len(choice):]
	}
	p, r := s.processes[chance.IntN(len(s.processes))], choice[chance.IntN(len(choice))]
	p.disk.Kill()
	if s.plan.atlas.mayLose(p) || !r.do(p) { // A victim may refuse for another reason.
		return
	}
	s.result.Ruins[r.name]++
	s.options.Trace, s.judge = nil, nil
	p.boot++
	s.guard(p, func() {
		if p.host() == nil {
			s.fail(FailBoot, "process %d: boots from a disk with %s", p.id, r.name)
		}
	})
}

// newerSuperblock makes one copy look like that of another program: its version, and a checksum
// that is not this one's.
func (p *process) newerSuperblock() bool {
	const version, checksum = 4, 48
	name := path.Join(datadir.Superblock, superblock.FileB)
	return errors.Join(p.disk.Rot(name, version, 2), p.disk.Rot(name, checksum, 1)) == nil
}

// rotSnapshots flips a bit anywhere in each snapshot of a group that has one paired.
func (p *process) rotSnapshots() bool {
	names, err := p.disk.List(datadir.Snapshots(0))
	for _, name := range names {
		name = path.Join(datadir.Snapshots(0), name)
		p.rotAt(name, int64(p.s.chances.moments.skewed(max(1, len(p.disk.Contents(name, false))))-1))
	}
	return err == nil && p.s.check.groups[0].durable[p.id].Checkpoint.Op > 0
}

// swapSnapshot puts another snapshot, which verifies, in the place of the paired one.
func swapSnapshot(change func(*checkpoint.Snapshot)) func(*process) bool {
	return func(p *process) bool {
		directory, op := datadir.Snapshots(0), p.s.check.groups[0].durable[p.id].Checkpoint.Op
		names, err := p.disk.List(directory)
		if err != nil || len(names) != 1 || op < 2 {
			return false
		}
		name := path.Join(directory, names[0])
		snapshot, _, err := checkpoint.Decode(slices.Clone(p.disk.Contents(name, false)), ClusterID, 0)
		if err != nil || p.disk.Remove(name) != nil {
			return false
		}
		change(&snapshot)
		_, err = checkpoint.Write(p.disk, directory, snapshot)
		return err == nil
	}
}

// rotAcknowledged lets each copy of the first op above the snapshot rot, which has executed, if
// the boot that stored it has lived to say in a later batch that it was flushed.
func (p *process) rotAcknowledged() bool {
	w := p.s.check.groups[0]
	found, err := checkpoint.Inspect(p.disk, datadir.Snapshots(0), 0, w.durable[p.id])
	op := found.Checkpoint.Op + 1
	if err != nil || op > wire.Op(len(w.log)) {
		return false
	}
	all, _ := rawLog(p.disk)
	known := false
	for i := range all {
		b := &all[i]
		for _, x := range b.records {
			if x.kind == wal.KindPrepare && x.group == 0 && x.op == op && x.bytes > 0 {
				p.rotAt(b.at.path, x.offset)
				known = slices.ContainsFunc(all[i:], func(later rawBatch) bool {
					return later.boot == b.boot && later.synced >= b.sequence
				})
			}
		}
	}
	return known
}
