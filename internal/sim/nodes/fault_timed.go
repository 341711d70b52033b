package nodes

import (
	"path"
	"slices"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/sim/nodes/walread"
	"github.com/viewstamp/viewstamp/internal/sim/testbed"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
	"github.com/viewstamp/viewstamp/internal/storage/wal"
)

// Some bugs need a fault at an exact moment, such as a crash just after a sync, or a second crash
// during recovery. Independent random faults would rarely find those moments, so the faults in this
// file wait for them.

// corruptTail kills a victim, and corrupts both indexes of its last batch. Recovery cannot tell
// that from a torn write. Half of the time it zeroes one or more of the last file's newest batches
// instead, so that the WAL seems to end cleanly.
func (s *simulation) corruptTail(p *process) {
	const outOf = 10_000
	chance := s.random.timing
	if !s.possible(s.plan.rates.RotTail) || !p.Up || p.damage.batches >= corruptBatchesMax ||
		!p.mayCorrupt() ||
		!s.inject(chance, "rot_tail", p.Site(), s.plan.rates.RotTail, outOf) {
		return
	}
	at := p.wal.newest.At
	p.Crash(false)
	p.noteCorruption()
	p.damage.batches++
	if chance.Chance(1, 2) {
		p.corruptIndexes(at)
		return
	}
	p.damage.erased = true
	// Only a reboot empties the page cache, so a disk that loses data takes a synced batch too.
	first := p.wal.syncedSequence - min(p.wal.syncedSequence, uint64(chance.Pick(0, 0, 1, recentMax)))
	for i := range p.wal.live {
		if b := &p.wal.live[i]; b.Sequence >= first && b.At.Path == at.Path {
			p.overwrite(b.At.Path, b.At.Offset, make([]byte, b.At.Bytes))
		}
	}
}

// corruptIndexes flips a bit at both ends of a batch, so that recovery cannot learn what it held.
func (p *process) corruptIndexes(at walread.Place) {
	chance := p.s.random.timing
	p.flipBit(at.Path, at.Offset+int64(chance.IntN(endBytes)))
	p.flipBit(at.Path, at.Offset+at.Bytes-1-int64(chance.IntN(endBytes)))
}

// corruptNewState may kill a victim that has just synced a state record, and corrupt that record,
// which has no second copy. It reports whether it did.
func (p *process) corruptNewState() bool {
	s, t, chance := p.s, &p.wal, p.s.random.timing
	if !s.plan.faultLimits.mayLose(p) || t.syncedChecksum != t.newest.Checksum ||
		p.damage.batches >= corruptBatchesMax ||
		!p.mayCorrupt() {
		return false
	}
	for _, x := range t.newest.Records {
		if x.Kind != wal.KindState || x.Bytes == 0 {
			continue
		}
		if !s.inject(chance, "rot_state", p.Site(), s.plan.rates.RotState, 100) {
			return false
		}
		at := t.newest.At
		p.Crash(false)
		p.noteCorruption()
		p.damage.batches++
		p.flipBit(at.Path, x.Offset+int64(chance.IntN(int(x.Bytes))))
		return true
	}
	return false
}

// loseUnsynced may cut the power of a process with several unsynced batches. A later batch can then
// survive without an earlier one. It reports whether it did.
func (p *process) loseUnsynced() bool {
	s, b, rate := p.s, &p.wal.newest, p.s.plan.rates.PowerLossUnflushed
	if !s.possible(rate) || b.Sequence < b.Synced+2 || p.wal.syncedChecksum == b.Checksum ||
		!p.MayLosePower() ||
		!s.inject(s.random.timing, "power_loss_unflushed", p.Site(), rate, 100) {
		return false
	}
	p.Crash(true)
	return true
}

// corruptOldState may kill a victim, and corrupt the newest state record of one group, however old.
// The later prepares of that group then belong to a log that recovery cannot find (R2).
func (s *simulation) corruptOldState(p *process) {
	const outOf = 10_000
	chance, rate := s.random.timing, s.plan.rates.RotAdoption
	if !s.possible(rate) || !p.Up || p.damage.batches >= corruptBatchesMax || !p.mayCorrupt() ||
		!s.inject(chance, "rot_adoption", p.Site(), rate, outOf) {
		return
	}
	group := p.hosts[chance.IntN(len(p.hosts))].Group()
	all, _ := walread.Log(p.Disk)
	for _, b := range slices.Backward(all) {
		for _, x := range b.Records {
			if x.Kind == wal.KindState && x.Group == group {
				p.Crash(false)
				p.noteCorruption()
				p.damage.batches++
				p.flipBit(b.At.Path, x.Offset)
				return
			}
		}
	}
}

// crashesInRepair decides whether a process crashes while its boot repairs the WAL. That is much
// more likely if batches lie beyond the end of the log, because the boot must erase those.
func (p *process) crashesInRepair(f expectedRecovery) bool {
	rate := p.s.plan.rates.CrashInRepair
	if rate > 0 && f.leftover > 0 {
		rate = 60
	}
	return p.joined && p.mayBecomeUntrusted() &&
		p.s.inject(p.s.random.timing, "crash_in_repair", p.Site(), rate, 100)
}

// repairOperations is about how many disk operations a boot has from its first write to the WAL on.
const repairOperations = 10

// repairFault returns a fault that fails all disk operations of a boot, from a random one after its
// first write to the WAL.
//
// If batches lie beyond the end of the log, it usually tears the boot's own write instead. The two
// sectors of the boot's batch are written, but not the sector of zeros that separates it from the
// old batches.
func (p *process) repairFault(f expectedRecovery) func(memdisk.Operation) *memdisk.Fault {
	chance := p.s.random.timing
	n, count := chance.IntN(repairOperations), -1
	fault := memdisk.Fault{Err: testbed.ErrInjected, After: chance.Chance(1, 2)}
	bare := f.leftover > 0 && chance.Chance(3, 4)
	return func(op memdisk.Operation) *memdisk.Fault {
		if bare && op.Kind == memdisk.OperationWrite && op.Bytes == 3*memdisk.SectorBytes {
			return &memdisk.Fault{Err: testbed.ErrInjected, Bytes: 2 * memdisk.SectorBytes}
		}
		if count >= 0 || op.Kind == memdisk.OperationWrite && path.Dir(op.Path) == datadir.Log {
			count++
		}
		if count > n {
			return &fault
		}
		return nil
	}
}

// injectAfterBoot may schedule a second crash, or corrupt a body that the boot has just verified.
func (p *process) injectAfterBoot() {
	s, chance := p.s, p.s.random.timing
	if s.inject(chance, "crash_again", p.Site(), s.plan.rates.CrashAgain, 100) {
		p.crashAt = s.schedule.Now + chance.Skewed(32)
	}
	if s.plan.faultLimits.mayLose(p) && p.damage.batches < corruptBatchesMax && p.mayCorrupt() &&
		s.due(chance, "rot_waiting", p.Site(), s.plan.rates.RotWaiting, 100) {
		p.corruptUnexecuted()
	}
}

// crashIfDue carries out a crash that an earlier fault has scheduled.
func (p *process) crashIfDue() {
	if p.losesPowerNext && p.Up && !p.s.healed && p.MayLosePower() {
		p.losesPowerNext = false
		p.Crash(true)
	}
	if p.crashAt == 0 || p.s.schedule.Now < p.crashAt {
		return
	}
	s, how := p.s, p.crashHow
	p.crashAt, p.crashHow = 0, nil
	switch {
	case s.healed:
	case how != nil:
		how()
	default:
		p.Crash(p.MayLosePower() && s.random.timing.Chance(1, 2))
	}
}

// corruptUnexecuted corrupts a body that the boot has found intact, but has not executed yet (R6).
func (p *process) corruptUnexecuted() {
	p.corruptBody("rot_waiting", func(_ *walread.Batch, x walread.Record) bool {
		return p.isUnexecuted(x.Group, x.Op)
	})
}

// corruptOldest may corrupt an unexecuted body in the oldest file of the WAL, which a move may have
// to copy (R17).
func (s *simulation) corruptOldest(p *process) {
	const outOf, every = 10_000, 64 // It reads the whole WAL, so it runs rarely, at a higher rate.
	rate := s.plan.rates.RotOldest
	if !s.possible(rate) || !p.Up || p.damage.batches >= corruptBatchesMax ||
		p.wal.oldest == p.wal.next.Path ||
		s.schedule.Now%every != 0 || !p.mayCorrupt() ||
		!s.due(s.random.timing, "rot_oldest", p.Site(), rate*every, outOf) {
		return
	}
	p.corruptBody("rot_oldest", func(b *walread.Batch, x walread.Record) bool {
		return b.At.Path == p.wal.oldest && p.isUnexecuted(x.Group, x.Op)
	})
}

// corruptInherited may corrupt the last body of the log with which a victim starts a view, before
// that op commits. The victim then receives nothing for a while, so that no peer can repair it
// (R10).
func (p *process) corruptInherited(m wire.Message) {
	const deafTimeouts = 48 // Repair timeouts: enough for five requests with their backoff.
	s, rate := p.s, p.s.plan.rates.RotInherited
	view, starts := m.(*wire.StartView)
	if !starts || len(view.Headers) == 0 || !s.possible(rate) || !s.plan.faultLimits.mayLose(p) {
		return
	}
	last := &view.Headers[len(view.Headers)-1]
	if last.Op <= view.Commit || last.Timestamp > p.bootedAt ||
		p.damage.batches >= corruptBatchesMax ||
		!p.mayCorrupt() || !s.due(s.random.timing, "rot_inherited", p.Site(), rate, 100) {
		return
	}
	p.DeafUntil = s.schedule.Now + deafTimeouts*s.plan.timers.RepairTicks
	p.corruptBody("rot_inherited", func(_ *walread.Batch, x walread.Record) bool {
		return x.Group == view.Group && x.Op == last.Op
	})
}

// corruptBody flips a bit in a random one of the bodies for which fits is true, and counts the
// fault. It does nothing if there is no such body.
func (p *process) corruptBody(kind string, fits func(*walread.Batch, walread.Record) bool) {
	batches, _ := walread.Log(p.Disk)
	var bodies []walread.Place
	for i := range batches {
		for _, x := range batches[i].Records {
			if x.Kind == wal.KindPrepare && x.Bytes > 0 && fits(&batches[i], x) {
				bodies = append(bodies, walread.Place{
					Path: batches[i].At.Path, Offset: x.Offset, Bytes: x.Bytes,
				})
			}
		}
	}
	if len(bodies) == 0 {
		return
	}
	p.s.result.Injected[kind]++
	p.noteCorruption()
	p.damage.batches++
	chance := p.s.random.timing
	at := bodies[chance.IntN(len(bodies))]
	// Most of a small record is its header. Without that, the replica would not know what it has
	// lost.
	offset := chance.Pick(int(at.Bytes)-1, int(at.Bytes)-1, chance.IntN(int(at.Bytes)))
	p.flipBit(at.Path, at.Offset+int64(offset))
}

// crashWhenFull may kill a process whose WAL is full, just after it has synced a state record. That
// record may list prepares for which the WAL had no space (R17). The crash leaves the first bytes
// of a further batch. It reports whether it happened.
func (p *process) crashWhenFull() bool {
	s, t, rate := p.s, &p.wal, p.s.plan.rates.CrashWhenFull
	isState := func(x walread.Record) bool { return x.Kind == wal.KindState }
	if !s.possible(rate) || !p.storage.Full() || t.syncedChecksum != t.newest.Checksum ||
		!slices.ContainsFunc(t.newest.Records, isState) || !p.mayBecomeUntrusted() ||
		!s.inject(s.random.timing, "crash_when_full", p.Site(), rate, 100) {
		return false
	}
	p.Crash(false)
	if t.next.Offset < int64(p.logFileBytes()) {
		p.overwrite(t.next.Path, t.next.Offset, []byte(walread.Magic))
	}
	return true
}

// isUnexecuted reports whether a replica has an op in its log that it has not executed in this
// boot.
func (p *process) isUnexecuted(group wire.GroupID, op wire.Op) bool {
	if !p.has(group) {
		return false
	}
	now := p.state(group)
	return op > now.CommitMin && op <= now.Head
}

// blackOut cuts the power of this process and of the others. An op survives if any disk happens to
// have it, so in most blackouts no disk has anything that was unsynced. Half of them spare the
// process that has the least of a group, which may have heard of ops that the others now lose.
func (p *process) blackOut(group wire.GroupID) {
	chance := p.s.random.timing
	total := chance.Chance(3, 4) && (p.s.plan.space.padding == 0 || chance.Chance(1, 2))
	var spared *process
	if chance.Chance(1, 2) {
		spared = p.s.furthestBehind(group)
	}
	for _, other := range p.s.processes {
		if total {
			other.Survival = memdisk.Nothing
		}
		if other == p || other != spared {
			other.Crash(other.MayLosePower())
		}
		other.Survival = nil
	}
}

// furthestBehind returns the running process that has executed the least of a group, or nil.
func (s *simulation) furthestBehind(group wire.GroupID) (last *process) {
	executed := &s.check.groups[group].executedThrough
	for _, p := range s.processes {
		if p.has(group) && (last == nil || executed[p.ID] < executed[last.ID]) {
			last = p
		}
	}
	return last
}
