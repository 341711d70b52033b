package nodes

import (
	"slices"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/sim/nodes/walread"
)

// The primary and one backup commit op 9, and the other backup never gets it. The first backup's
// copy is then corrupted, and the primary stands still. The two backups can neither keep op 9 nor
// drop it, so their merge must leave it open (R12). Independent faults produce that in one run of
// hundreds. The fault rot_in_merge arranges it.

// mergePauseTicks is how long the primary stands still. It covers a restart and a view change.
const mergePauseTicks = 400

// storesUnshared recognizes that a victim has stored an op which another backup lacks.
func (p *process) storesUnshared(group wire.GroupID, e *vsr.Event) bool {
	s := p.s
	if e.Action != vsr.ActionReceivePrepare || s.plan.rates.RotInMerge == 0 ||
		!s.plan.faultLimits.mayLose(p) || p.damage.batches >= corruptBatchesMax {
		return false
	}
	lacks := func(other *process) bool { return other.has(group) && other.state(group).Head < e.Op }
	return slices.ContainsFunc(s.processes, lacks) && p.mayCorrupt()
}

// planRotInMerge makes the other backups deaf until the victim crashes. The delay lets the victim
// store further ops, and record them as synced.
func (p *process) planRotInMerge(group wire.GroupID, _ *vsr.Event) {
	s, primary := p.s, p.s.computers[p.state(group).Primary]
	p.crashAt = s.schedule.Now + s.random.points.Pick(8, 32, 48)
	for _, other := range s.processes {
		if other != p && other != primary {
			other.DeafUntil = max(other.DeafUntil, p.crashAt+s.plan.shape.PacketMin+s.plan.shape.PacketMean)
		}
	}
	p.crashHow = func() { p.rotInMerge(group, primary) }
}

// rotInMerge stops the primary, kills the victim, and corrupts a body that no other backup has.
func (p *process) rotInMerge(group wire.GroupID, primary *process) {
	s := p.s
	if !p.Up || !s.plan.faultLimits.mayLose(p) || !p.mayCorrupt() {
		return
	}
	var shared wire.Op
	for _, other := range s.processes {
		if other != p && other != primary && other.has(group) {
			shared = max(shared, other.state(group).Head)
		}
	}
	primary.PausedUntil = s.schedule.Now + mergePauseTicks
	p.Crash(false)
	p.RestartAfter(1)
	p.corruptBody("rot_unshared", func(b *walread.Batch, x walread.Record) bool {
		// In the newest batch the damage would look like a torn write.
		return x.Group == group && x.Op > shared && x.Bytes > wire.HeaderBytes &&
			b.Sequence < p.wal.newest.Sequence
	})
}
