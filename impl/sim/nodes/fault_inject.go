package nodes

import (
	"path"

	"github.com/viewstamp/viewstamp/impl/datadir"
	"github.com/viewstamp/viewstamp/impl/storage/memdisk"
	"github.com/viewstamp/viewstamp/impl/superblock"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/traces"
)

// inject decides whether a fault happens, and counts it. There are none once all is healed. A
// kind that is switched on and has not happened by the middle of the run happens then.
func (s *simulation) inject(r random, kind string, at site, rate, outOf int) bool {
	if !s.possible(rate) || !s.due(r, kind, at, rate, outOf) {
		return false
	}
	s.result.Injected[kind]++
	return true
}

// injector lets the simulation decide on the faults of the cluster.
type injector struct{ s *simulation }

// Inject implements testbed.Injector.
func (i injector) Inject(r random, kind string, at site, rate, outOf int) bool {
	return i.s.inject(r, kind, at, rate, outOf)
}

// Count implements testbed.Injector.
func (i injector) Count(kind string) { i.s.result.Injected[kind]++ }

// Healed implements testbed.Injector.
func (i injector) Healed() bool { return i.s.healed }

// possible says that a kind of fault with this rate can happen now.
func (s *simulation) possible(rate int) bool { return !s.healed && rate != 0 }

// due decides whether a fault happens that is counted if it takes effect.
func (s *simulation) due(r random, kind string, at site, rate, outOf int) bool {
	if !s.possible(rate) {
		return false
	}
	hit := r.Whether.IntN(outOf) < rate ||
		2*s.schedule.Now > s.options.Ticks && s.result.Injected[kind] == 0
	if s.script != nil {
		return s.scripted(occasion{kind, at}, hit)
	}
	return hit
}

// injectFaults begins what is bound to neither a frame nor work of the disk.
func (s *simulation) injectFaults() {
	const outOf = 10_000
	r, chance, now := &s.plan.rates, s.chances.faults, s.schedule.Now
	kill := r.Kill
	if kill > 0 && now == s.plan.space.keeperCutAt { // before a checkpoint covers the creation
		kill = outOf / 2
	}
	for _, p := range s.processes {
		p.InjectCrash(kill, r.PowerLoss)
		p.detachOrShutDown()
	}
	powerLossAll := 0
	if s.plan.atlas.everywhere {
		powerLossAll = r.PowerLossAll
	}
	s.cluster.InjectCrashOfAll(r.KillAll, powerLossAll)
	p := s.processes[chance.IntN(len(s.processes))]
	p.InjectPause(r.Pause)
	if p.Up && p.fullUntil == 0 && s.inject(chance, "full_disk", p.Site(), r.FullDisk, outOf) {
		p.Disk.Limit(p.Disk.UsedBytes() + int64(chance.IntN(s.plan.shape.logFileBytes)))
		p.fullUntil = now + chance.Skewed(400)
	}
	if p.Up && s.inject(chance, "leave_view", p.Site(), r.LeaveView, outOf) {
		h := p.hosts[chance.IntN(len(p.hosts))]
		p.run(h, h.LeaveView)
		if p.Up && chance.Chance(1, 8) {
			p.broker.Leave() // It hands over all groups, as before a shutdown.
			p.leaving = true
		}
	}
	s.injectLoss()
	s.scatterRot()
}

// injectLoss lets a process lose something whose disk may.
func (s *simulation) injectLoss() {
	const outOf = 10_000
	r, chance := &s.plan.rates, s.chances.faults
	for _, p := range s.processes {
		if !s.plan.atlas.mayLose(p) {
			continue
		}
		if s.possible(r.Rot) && p.mayRot() && s.inject(chance, "rot", p.Site(), r.Rot, outOf) {
			s.rot(p)
		}
		s.decay(p)
		s.rotTail(p)
		s.rotAdoption(p)
		s.rotOldest(p)
		if s.possible(r.RotFile) && p.Up && s.plan.atlas.mayLoseDisk(p) &&
			s.inject(chance, "rot_file", p.Site(), r.RotFile, outOf) {
			s.rotFile(p)
		}
		if s.possible(r.Wipe) && p.Up && s.plan.atlas.mayLoseDisk(p) &&
			s.inject(chance, "wipe", p.Site(), r.Wipe, outOf) {
			p.Crash(false)
			p.newDisk()
		}
	}
}

// rot flips a bit of the write-ahead log, in the page cache and on the disk.
func (s *simulation) rot(p *process) {
	name := p.logFile(s.chances.faults)
	if name == "" {
		return
	}
	p.rot()
	offset := int64(s.chances.faults.Skewed(s.plan.shape.logFileBytes) - 1)
	if err := p.Disk.Rot(name, offset, 1<<s.chances.faults.IntN(8)); err != nil {
		s.result.Injected["rot_beyond_end"]++
	}
}

// rotFile flips a bit in a copy of the superblock, in both, in a snapshot or in a file of a
// partition. A partition's files may be hit while the process runs, and it must repair them. If the
// boot refuses other damage, the process gets another disk.
func (s *simulation) rotFile(p *process) {
	chance, repairable := s.chances.faults, false
	files := []string{superblock.FileA, superblock.FileB}
	if chance.Chance(2, 3) {
		files = files[chance.IntN(2):][:1]
	}
	group := wire.GroupID(chance.IntN(len(s.plan.shape.policies)))
	names, err := p.Disk.List(datadir.Snapshots(group))
	if err == nil && len(names) > 0 && chance.Chance(1, 2) {
		files = []string{path.Join(datadir.Snapshots(group), names[chance.IntN(len(names))])}
		repairable = group != keeper
	}
	names, err = p.Disk.List(datadir.Segments(group))
	if err == nil && len(names) > 0 && chance.Chance(3, 4) {
		files = []string{path.Join(datadir.Segments(group), names[chance.IntN(len(names))])}
		p.hurt.segments, repairable = true, true
		s.result.Injected["rot_segment"]++
	}
	if repairable {
		p.recordFault(traces.FaultSnapshot)
	}
	if !repairable || chance.Chance(2, 3) {
		p.Crash(false)
	}
	p.replaced, p.suspect = true, p.suspect || !repairable
	if repairable && chance.Chance(1, 4) && p.Disk.Remove(files[0]) == nil {
		p.hurt.removed = append(p.hurt.removed, files[0])
		return
	}
	for _, file := range files {
		offset := int64(chance.Skewed(1<<12) - 1)
		if chance.Chance(1, 2) {
			offset = int64(chance.IntN(1 << 12))
		}
		for p.Disk.Rot(file, offset, 1<<chance.IntN(8)) != nil && offset > 0 {
			offset /= 2 // it lies behind the end
		}
	}
}

// logFile returns one of the files of the write-ahead log, or "".
func (p *process) logFile(r random) string {
	names, err := p.Disk.List(datadir.Log)
	if err != nil || len(names) == 0 {
		return ""
	}
	return datadir.Log + "/" + names[r.IntN(len(names))]
}

// astray returns a fault for one piece of work of a victim's disk: it drops a write to the log,
// or puts it elsewhere, and nobody notices until the page cache is gone.
func (p *process) astray() func(memdisk.Operation) *memdisk.Fault {
	s, r := p.s, &p.s.plan.rates
	if !s.possible(r.LostWrite) && !s.possible(r.MisdirectedWrite) {
		return nil
	}
	if !s.plan.atlas.mayLose(p) || p.owesWrite() || !p.mayRot() {
		return nil
	}
	chance, fault := s.chances.faults, memdisk.Fault{}
	switch {
	case s.inject(chance, "lost_write", p.Site(), r.LostWrite, 1000):
		fault.Lost = true
	case s.inject(chance, "misdirected_write", p.Site(), r.MisdirectedWrite, 1000):
		fault.Elsewhere = &memdisk.Place{
			Path:   p.logFile(chance),
			Offset: int64(chance.IntN(s.plan.shape.logFileBytes/memdisk.SectorBytes)) * memdisk.SectorBytes,
		}
		if chance.Chance(1, 2) { // Mostly it is not far.
			fault.Elsewhere.Path = p.tape.next.Path
		}
	default:
		return nil
	}
	p.rot()
	p.strayed = chance.Chance(1, 2)
	struck := false
	return func(op memdisk.Operation) *memdisk.Fault {
		if struck || op.Kind != memdisk.OperationWrite || path.Dir(op.Path) != datadir.Log {
			return nil
		}
		struck, p.hurt.hidden = true, true
		p.owedUntil = p.tape.newest.Sequence + 2 // The one behind that which is being written.
		return &fault
	}
}

// owesWrite says that the disk has dropped a write, and has no later batch yet that shows it.
func (p *process) owesWrite() bool { return p.tape.flushedAt < p.owedUntil }
