package nodes

import (
	"path"
	"slices"

	"github.com/viewstamp/viewstamp/impl/datadir"
	"github.com/viewstamp/viewstamp/impl/sim/nodes/internal/walread"
	"github.com/viewstamp/viewstamp/impl/storage/memdisk"
	"github.com/viewstamp/viewstamp/impl/wal"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/testbed"
)

// Faults at moments that chance alone seldom finds: each follows something closely, as the end of
// a process follows its last flush, or a second death the first.

// rotTail ends a victim, and both indexes of the batch rot that it has written last: the end of its
// log cannot be told from one that a death tore. In every other run the recent batches of the last
// file become zeros instead, so that the log has a clean end.
func (s *simulation) rotTail(p *process) {
	const outOf = 10_000
	chance := s.chances.moments
	if !s.possible(s.plan.rates.RotTail) || !p.Up || p.hurt.batches >= rotMax || !p.mayRot() ||
		!s.inject(chance, "rot_tail", p.Site(), s.plan.rates.RotTail, outOf) {
		return
	}
	at := p.tape.newest.At
	p.Crash(false)
	p.rot()
	p.hurt.batches++
	if s.options.Seed%2 == 0 {
		p.rotIndexes(at)
		return
	}
	p.hurt.erased = true
	for _, recent := range p.recent() {
		if recent.Path == at.Path {
			p.overwrite(recent.Path, recent.Offset, make([]byte, recent.Bytes))
		}
	}
}

// rotIndexes flips a bit at both ends of a batch: nothing says any more what it held.
func (p *process) rotIndexes(at walread.Place) {
	chance := p.s.chances.moments
	p.rotAt(at.Path, at.Offset+int64(chance.IntN(endBytes)))
	p.rotAt(at.Path, at.Offset+at.Bytes-1-int64(chance.IntN(endBytes)))
}

// rotState ends a victim that has just flushed a state record, and the record rots: there is no
// other copy of it. It reports whether it did.
func (p *process) rotState() bool {
	s, t, chance := p.s, &p.tape, p.s.chances.moments
	if !s.plan.atlas.mayLose(p) || t.flushed != t.newest.Checksum || p.hurt.batches >= rotMax ||
		!p.mayRot() {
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
		p.rot()
		p.hurt.batches++
		p.rotAt(at.Path, x.Offset+int64(chance.IntN(int(x.Bytes))))
		return true
	}
	return false
}

// losesUnflushed takes the power of a process that has several batches which are not flushed: a
// later one may land without an earlier one. It reports whether it did.
func (p *process) losesUnflushed() bool {
	s, b, rate := p.s, &p.tape.newest, p.s.plan.rates.PowerLossUnflushed
	if !s.possible(rate) || b.Sequence < b.Synced+2 || p.tape.flushed == b.Checksum ||
		!s.plan.atlas.mayLosePower(p) ||
		!s.inject(s.chances.moments, "power_loss_unflushed", p.Site(), rate, 100) {
		return false
	}
	p.Crash(true)
	return true
}

// rotAdoption ends a victim, and the newest state record of a group rots, behind which the log has
// gone on: what was stored since is of a log that no boot finds any more (R2).
func (s *simulation) rotAdoption(p *process) {
	const outOf = 10_000
	chance, rate := s.chances.moments, s.plan.rates.RotAdoption
	if !s.possible(rate) || !p.Up || p.hurt.batches >= rotMax || !p.mayRot() ||
		!s.inject(chance, "rot_adoption", p.Site(), rate, outOf) {
		return
	}
	group := p.hosts[chance.IntN(len(p.hosts))].Group()
	all, _ := walread.Log(p.Disk)
	for _, b := range slices.Backward(all) {
		for _, x := range b.Records {
			if x.Kind == wal.KindState && x.Group == group {
				p.Crash(false)
				p.rot()
				p.hurt.batches++
				p.rotAt(b.At.Path, x.Offset)
				return
			}
		}
	}
}

// diesInRepair says that a process dies while its boot repairs its log: more often where
// batches lie behind its end.
func (p *process) diesInRepair(f forecast) bool {
	rate := p.s.plan.rates.CrashInRepair
	if rate > 0 && f.left > 0 {
		rate = 60
	}
	return p.joined && p.mayDoubt() &&
		p.s.inject(p.s.chances.moments, "crash_in_repair", p.Site(), rate, 100)
}

// repairOperations are about how many operations a boot has from its first write to the log on.
const repairOperations = 10

// strikeRepair returns a fault for the operations of a boot: from the n-th on, counted from the
// first write to the log, nothing happens any more. Where batches lie behind the end, the death
// may come between the boot's own batch and the zeros that keep them from following it.
func (p *process) strikeRepair(f forecast) func(memdisk.Operation) *memdisk.Fault {
	chance := p.s.chances.moments
	n, count := chance.IntN(repairOperations), -1
	fault := memdisk.Fault{Err: testbed.ErrInjected, After: chance.Chance(1, 2)}
	bare := f.left > 0 && chance.Chance(3, 4)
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

// followBoot lets something happen to a process that has just booted.
func (p *process) followBoot() {
	s, chance := p.s, p.s.chances.moments
	if s.inject(chance, "crash_again", p.Site(), s.plan.rates.CrashAgain, 100) {
		p.diesAt = s.schedule.Now + chance.Skewed(32)
	}
	if s.plan.atlas.mayLose(p) && p.hurt.batches < rotMax && p.mayRot() &&
		s.due(chance, "rot_waiting", p.Site(), s.plan.rates.RotWaiting, 100) {
		p.rotWaiting()
	}
}

// dieAgain ends a process whose time has come.
func (p *process) dieAgain() {
	if p.strayed && p.Up && !p.s.healed && p.s.plan.atlas.mayLosePower(p) {
		p.strayed = false
		p.Crash(true)
	}
	if p.diesAt == 0 || p.s.schedule.Now < p.diesAt {
		return
	}
	p.diesAt = 0
	if !p.s.healed {
		p.Crash(p.s.plan.atlas.mayLosePower(p) && p.s.chances.moments.Chance(1, 2))
	}
}

// rotWaiting lets a body rot that a boot has found whole and that is yet to be executed (R6).
func (p *process) rotWaiting() {
	p.rotBody("rot_waiting", func(_ *walread.Batch, x walread.Record) bool {
		return p.waits(x.Group, x.Op)
	})
}

// rotOldest lets a body rot that keeps the oldest file of the log, and may have to be moved (R17).
func (s *simulation) rotOldest(p *process) {
	const outOf, every = 10_000, 64 // The whole log is read, and mostly there is no such body.
	rate := s.plan.rates.RotOldest
	if !s.possible(rate) || !p.Up || p.hurt.batches >= rotMax || p.tape.oldest == p.tape.next.Path ||
		s.schedule.Now%every != 0 || !p.mayRot() ||
		!s.due(s.chances.moments, "rot_oldest", p.Site(), rate*every, outOf) {
		return
	}
	p.rotBody("rot_oldest", func(b *walread.Batch, x walread.Record) bool {
		return b.At.Path == p.tape.oldest && p.waits(x.Group, x.Op)
	})
}

// rotInherited lets the last body rot with which a victim has started a view, before it commits.
// The victim hears nothing for a while, so that nobody gives it back (R10).
func (p *process) rotInherited(m wire.Message) {
	const deafTimeouts = 48 // of repair: five questions, with their backoff
	s, rate := p.s, p.s.plan.rates.RotInherited
	view, starts := m.(*wire.StartView)
	if !starts || len(view.Headers) == 0 || !s.possible(rate) || !s.plan.atlas.mayLose(p) {
		return
	}
	last := &view.Headers[len(view.Headers)-1]
	if last.Op <= view.Commit || last.Timestamp > p.bootedAt || p.hurt.batches >= rotMax ||
		!p.mayRot() || !s.due(s.chances.moments, "rot_inherited", p.Site(), rate, 100) {
		return
	}
	p.DeafUntil = s.schedule.Now + deafTimeouts*s.plan.timers.RepairTicks
	p.rotBody("rot_inherited", func(_ *walread.Batch, x walread.Record) bool {
		return x.Group == view.Group && x.Op == last.Op
	})
}

// rotBody flips a bit in one of the bodies that fit, and counts it, if there is any.
func (p *process) rotBody(kind string, fits func(*walread.Batch, walread.Record) bool) {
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
	p.rot()
	p.hurt.batches++
	chance := p.s.chances.moments
	at := bodies[chance.IntN(len(bodies))]
	p.rotAt(at.Path, at.Offset+int64(chance.IntN(int(at.Bytes))))
}

// diesFull ends a process whose log has no room, after a state record: that names prepares which
// the log never gets (R17). Of its next batch a part of a sector is left. It reports whether it
// did.
func (p *process) diesFull() bool {
	s, t, rate := p.s, &p.tape, p.s.plan.rates.CrashWhenFull
	isState := func(x walread.Record) bool { return x.Kind == wal.KindState }
	if !s.possible(rate) || !p.storage.Full() || t.flushed != t.newest.Checksum ||
		!slices.ContainsFunc(t.newest.Records, isState) || !p.mayDoubt() ||
		!s.inject(s.chances.moments, "crash_when_full", p.Site(), rate, 100) {
		return false
	}
	p.Crash(false)
	if t.next.Offset < int64(p.logFileBytes()) {
		p.overwrite(t.next.Path, t.next.Offset, []byte(walread.Magic))
	}
	return true
}

// strikeRoom returns faults for a piece of work in which the log may make room (R17). The process
// may die in a move, which is a write of what was read, and leave the copy torn, or whole and not
// flushed; or by the flush of the directory that lets a file go.
func (p *process) strikeRoom() func(memdisk.Operation) *memdisk.Fault {
	s, r, chance := p.s, &p.s.plan.rates, p.s.chances.moments
	if !s.possible(r.CrashInMove) && !s.possible(r.CrashInRelease) {
		return nil
	}
	var last memdisk.Operation
	return func(op memdisk.Operation) *memdisk.Fault {
		moves := last.Kind == memdisk.OperationRead && op.Kind == memdisk.OperationWrite
		releases := last.Kind == memdisk.OperationRename && path.Ext(last.Path) == walread.Suffix
		last = op
		switch {
		case moves && p.mayDoubt() && s.inject(chance, "crash_in_move", p.Site(), r.CrashInMove, 100):
			sectors := chance.Between(1, int(op.Bytes/memdisk.SectorBytes))
			return &memdisk.Fault{
				Err: testbed.ErrInjected, Bytes: sectors * memdisk.SectorBytes, After: chance.Chance(1, 4),
			}
		case releases && s.inject(chance, "crash_in_release", p.Site(), r.CrashInRelease, 100):
			return &memdisk.Fault{Err: testbed.ErrInjected}
		}
		return nil
	}
}

// strikeSnapshot returns a fault for a piece of work that may write a snapshot: the process dies
// when that has its name, which the disk has not. The next boot finds it (R17).
func (p *process) strikeSnapshot() func(memdisk.Operation) *memdisk.Fault {
	return func(op memdisk.Operation) *memdisk.Fault {
		s, rate := p.s, p.s.plan.rates.CrashInSnapshot
		if path.Ext(op.To) == ".snapshot" &&
			s.inject(s.chances.moments, "crash_in_snapshot", p.Site(), rate, 1000) {
			return &memdisk.Fault{Err: testbed.ErrInjected, After: true}
		}
		return nil
	}
}

// waits says that a replica has an op in its log that it has not executed since its boot.
func (p *process) waits(group wire.GroupID, op wire.Op) bool {
	if !p.has(group) {
		return false
	}
	now := p.state(group)
	return op > now.CommitMin && op <= now.Head
}
