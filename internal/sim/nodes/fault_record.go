package nodes

import (
	"bytes"
	"maps"
	"slices"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/record"
	"github.com/viewstamp/viewstamp/internal/sim/nodes/walread"
	"github.com/viewstamp/viewstamp/internal/storage/wal"
	"github.com/viewstamp/viewstamp/traces"
)

// The specification lets a replica lose stored data only after a recorded fault. Suppose that a bit
// flips in op 7 of group 2, and a faulty boot also drops op 5 of group 1. A record that says only
// "the WAL is corrupt" would excuse both. So each record names a group and the prepares that the
// fault can have destroyed. The simulator finds those in the disk's bytes, without asking the host.

// wholeNode stands for the group of a fault that strikes all groups.
const wholeNode = ""

// recordFault tells the trace and the judge that a fault has struck the process's disk.
func (p *process) recordFault(fault, group string, prepares ...string) {
	e := record.Fault(p.ID, fault)
	e.Group, e.Choices = group, &traces.Choices{Faulty: prepares}
	if p.hold.isOn {
		p.hold.faults = append(p.hold.faults, e)
	}
	p.s.recordFault(e)
}

// hold is the time from a process's reading of its disk to the boot of its first replica (R40).
type hold struct {
	isOn bool
	// faults have struck in that time.
	faults []traces.Event
}

// endHold runs after each event of a replica. The first boot accounts for all faults before it, but
// has read the disk before those of the hold. So they are recorded once more.
func (p *process) endHold() {
	for _, e := range p.hold.faults {
		p.s.recordFault(e)
	}
	p.hold = hold{}
}

func (s *simulation) recordFault(e traces.Event) {
	if s.options.Trace != nil {
		s.options.Trace.RecordEvent(e)
	}
	if s.options.Judge != nil {
		s.validate(e)
	}
}

// recordLosses records a fault for each group that has one of the given records.
func (p *process) recordLosses(fault string, lost []walread.Record) {
	prepares := map[wire.GroupID][]string{}
	for _, x := range lost {
		named := prepares[x.Group]
		if x.Kind == wal.KindPrepare {
			named = append(named, x.Identity.String())
		}
		prepares[x.Group] = named
	}
	for _, group := range slices.Sorted(maps.Keys(prepares)) {
		p.recordFault(fault, groupName(group), prepares[group]...)
	}
}

// noteCacheLoss runs just before the process loses its page cache. It records the unsynced prepares
// of the groups whose syncs it skips. No other group has counted such a prepare as stored, so the
// checks excuse no loss there.
func (p *process) noteCacheLoss() {
	if p.damage.hidden {
		p.damage.hidden, p.damage.sinceBoot = false, true
	}
	p.recordReturningDamage()
	unsynced := p.unsyncedPrepares()
	for _, x := range unsynced {
		p.s.check.groups[x.Group].uncached[uncachedCopy{p.ID, x.Identity}] = true
	}
	p.recordLosses(traces.FaultCache, unsynced)
}

// unsyncedPrepares returns the prepares of those groups that a power loss could take now.
func (p *process) unsyncedPrepares() (unsynced []walread.Record) {
	// A batch that has reached the disk is still lost if one before it has not.
	first := slices.IndexFunc(p.wal.live, func(b walread.Batch) bool {
		return b.Sequence > p.wal.syncedSequence && !p.isStable(b.At)
	})
	if first < 0 {
		return nil
	}
	for _, b := range p.wal.live[first:] {
		for _, x := range b.Records {
			if x.Kind == wal.KindPrepare && p.skipsSync(x.Group) {
				unsynced = append(unsynced, x)
			}
		}
	}
	return unsynced
}

// isStable reports whether a power loss would leave a part of a file as it is.
func (p *process) isStable(at walread.Place) bool {
	part := func(stable bool) []byte {
		content := p.Disk.Contents(at.Path, stable)
		size := int64(len(content))
		return content[min(at.Offset, size):min(at.Offset+at.Bytes, size)]
	}
	return bytes.Equal(part(true), part(false))
}

// noteDamagedLog notes that a fault is about to change the WAL's bytes. The record follows before
// the process can see the change.
func (p *process) noteDamagedLog() {
	p.damage.beyondIndexes, p.damage.sinceBoot, p.damage.unrecorded = true, true, true
	p.corrupted = true
}

// recordNewCorruption records what the faults since its last call have destroyed.
func (p *process) recordNewCorruption() {
	if p.damage.unrecorded && p.s.isRecorded() {
		p.recordCorruption(predictRecovery(p.Disk))
	}
}

// recordCorruption records the WAL's records that a boot would not find intact. Those are the
// prepares that fail their checksums, and all records of the batches that it must not adopt.
func (p *process) recordCorruption(f expectedRecovery) {
	p.damage.unrecorded = false
	var lost []walread.Record
	for i := range p.wal.live {
		b := &p.wal.live[i]
		for _, x := range b.Records {
			if !f.adopted[b.Checksum] || x.Kind == wal.KindPrepare && !p.decodes(b.At.Path, x) {
				lost = append(lost, x)
			}
		}
	}
	p.recordLosses(traces.FaultLog, append(lost, p.lostProofsOfSync(f)...))
}

// lostProofsOfSync returns a record that names no prepare for each replicated group with a prepare
// that only lost batches record as synced. For example, op 7 is lost, batch 36 has ops 8 to 10, and
// only batch 37 records batch 36 as synced. Without batch 37 the log ends at op 6 (R14), although
// that batch has no record of the group. The boot must still find the bodies of ops 8 to 10.
func (p *process) lostProofsOfSync(f expectedRecovery) (struck []walread.Record) {
	// These have the newest batch that each boot records as synced, before and after the damage.
	before, after := map[uint64]uint64{}, map[uint64]uint64{}
	for i := range p.wal.live {
		b := &p.wal.live[i]
		before[b.Boot] = max(before[b.Boot], b.Synced)
		if f.adopted[b.Checksum] {
			after[b.Boot] = max(after[b.Boot], b.Synced)
		}
	}
	for i := range p.wal.live {
		b := &p.wal.live[i]
		if b.Sequence <= after[b.Boot] || b.Sequence > before[b.Boot] {
			continue
		}
		for _, x := range b.Records {
			if x.Kind == wal.KindPrepare && !x.Fill && p.s.replicated(x.Group) {
				struck = append(struck, walread.Record{Group: x.Group})
			}
		}
	}
	return struck
}

// decodes reports whether the record of a prepare in a file is intact.
func (p *process) decodes(name string, x walread.Record) bool {
	content := p.Disk.Contents(name, false)
	frame := content[min(x.Offset, int64(len(content))):]
	if unwritten := x.Bytes - int64(len(frame)); unwritten > 0 {
		frame = slices.Concat(frame, make([]byte, unwritten))
	}
	_, err := wire.Decode(frame[:x.Bytes])
	return err == nil
}

// noteFoundBatches runs after a crash within a boot. That boot may have adopted batches that the
// previous one was writing as it crashed, and a later fault can destroy those too.
func (p *process) noteFoundBatches() {
	all, _ := walread.Log(p.Disk)
	known := map[string]bool{}
	for i := range p.wal.live {
		known[p.wal.live[i].Checksum] = true
	}
	p.wal.live = append(p.wal.live,
		slices.DeleteFunc(all, func(b walread.Batch) bool { return known[b.Checksum] })...)
}
