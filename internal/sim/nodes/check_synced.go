package nodes

import (
	"slices"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/sim/nodes/walread"
	"github.com/viewstamp/viewstamp/internal/storage/wal"
)

// Under the replicated policy most writes need no sync. A missing sync among the others does harm
// only if the power fails within a few ticks, often at several nodes at once. So these checks do
// not wait for that. They look at what is synced at the moment at which a process relies on it.

// unsyncedCopy returns a batch that has a prepare, if the process has synced no copy of it.
// Otherwise it returns nil.
func (p *process) unsyncedCopy(prepare wire.Checksum) (unsynced *walread.Batch) {
	record := walread.Record{Identity: prepare}
	for i := range slices.Backward(p.wal.live) {
		b := &p.wal.live[i]
		switch {
		case unsynced == nil && b.Sequence <= p.wal.syncedSequence:
			return nil
		case !record.IsIn(b):
		case p.isStable(b.At), p.hasSynced(b):
			return nil
		default:
			unsynced = b
		}
	}
	return unsynced
}

// hasSynced reports whether a sync has followed a batch. The disk may have lost that write anyway.
func (p *process) hasSynced(b *walread.Batch) bool {
	return p.Disk.Flushed(b.At.Path) || b.Sequence <= p.wal.newest.Synced
}

// checkSyncedEnough runs when a replica of a replicated group vouches for a prepare. A change of
// voters must be synced (R30). Any other prepare must at least lie in a file that has a synced
// batch, or a boot could not notice the loss of that whole file (R15).
func (c *checker) checkSyncedEnough(p *process, group wire.GroupID, id wire.PrepareID) {
	b := p.unsyncedCopy(id.Checksum)
	if b == nil {
		return
	}
	now := p.state(group)
	repairs := !now.Leads && now.CommitMax >= id.Op // No commit depends on that acknowledgement.
	if slices.Contains(c.groups[group].changes, id) && !repairs {
		c.s.fail(FailPromise, "process %d, group %d: vouches for op %d, which changes the voters, "+
			"before it is synced (R30)", p.ID, group, id.Op)
	}
	if !p.isStable(walread.Place{Path: b.At.Path, Bytes: wal.SectorBytes}) {
		c.s.fail(FailPromise, "process %d, group %d: vouches for op %d in %s, of which no batch is "+
			"synced (R15)", p.ID, group, id.Op, b.At.Path)
	}
}

// checkLogSynced runs when a process sends a StartView. It must have synced the last op of that log
// (R36). The exception is an op that it is still repairing: a new voter passes on the opening log
// of an epoch before it has the bodies, which the former voters have synced (R30).
func (c *checker) checkLogSynced(p *process, group wire.GroupID, headers []wire.PrepareHeader) {
	if len(headers) == 0 || c.s.options.Calm {
		return
	}
	last := &headers[len(headers)-1]
	if p.unsyncedCopy(last.Checksum) != nil &&
		!slices.Contains(p.hostOf(group).State().Hollow, last.Op) {
		c.s.fail(FailDurableFirst, "process %d, group %d: starts a view at a peer with op %d, which "+
			"its WAL has not synced (R36)", p.ID, group, last.Op)
	}
}

// checkSoloViewSynced runs for each record of a new batch. If that is a state record with which a
// solo replica begins a view, an earlier sync must have covered the last op of its log (R36).
func (c *checker) checkSoloViewSynced(p *process, b *walread.Batch, x walread.Record) {
	solo := len(c.s.processes) == 1 && c.s.operator == nil
	if x.Kind != wal.KindState || !solo || !p.has(x.Group) || x.View <= p.state(x.Group).LogView {
		return
	}
	isHead := func(y walread.Record) bool {
		return y.Kind == wal.KindPrepare && !y.Fill && y.Group == x.Group && y.Op == x.Op
	}
	hasUnsyncedHead := func(earlier walread.Batch) bool {
		unsynced := earlier.Sequence > max(b.Synced, p.wal.bootSequence)
		return unsynced && slices.ContainsFunc(earlier.Records, isHead)
	}
	if slices.ContainsFunc(p.wal.live, hasUnsyncedHead) {
		c.s.fail(FailDurableFirst, "process %d, group %d: stores view %d before its WAL has synced "+
			"op %d (R36)", p.ID, x.Group, x.View, x.Op)
	}
}

// checkCoveredOpSynced runs when a superblock refers to a new checkpoint. If the process has taken
// that itself, its WAL must have synced the checkpoint's last op (R17).
func (c *checker) checkCoveredOpSynced(p *process, group wire.GroupID, op wire.Op) {
	w := c.groups[group]
	if op > w.executedThrough[p.ID] || op > w.last() {
		return
	}
	if p.unsyncedCopy(w.at(op).checksum) != nil {
		c.s.fail(FailDurableFirst, "process %d, group %d: its checkpoint covers op %d, which its "+
			"WAL has not synced (R17)", p.ID, group, op)
	}
}

// checkCorruptionIsReal requires that a boot reports a body as corrupt only if a fault has damaged
// the WAL. A crash can tear a body, but a merge may drop a torn op and must keep a corrupt one
// (R12, R14).
func (c *checker) checkCorruptionIsReal(p *process, group wire.GroupID, e *vsr.Event) {
	if p.inventsCorruption(e) {
		c.s.fail(FailBoot, "process %d, group %d: reports %d corrupt bodies, but only crashes have "+
			"struck its WAL", p.ID, group, len(e.Choices.Faulty))
	}
}

// inventsCorruption reports whether an event is a boot with a corrupt body that no fault explains.
func (p *process) inventsCorruption(e *vsr.Event) bool {
	return e.Action == vsr.ActionRestart && len(e.Choices.Faulty) > 0 && !p.damage.beyondIndexes &&
		!p.damagedForGood && !p.hasMovedLostBody()
}

// hasMovedLostBody reports whether a move has written a record for a body that it could not read.
// That record does not say whether the body was torn or corrupt, so a boot takes it for corrupt.
func (p *process) hasMovedLostBody() bool {
	isLost := func(x walread.Record) bool { return x.Fill && x.Bytes == 0 }
	all, _ := walread.Log(p.Disk)
	return slices.ContainsFunc(all, func(b walread.Batch) bool {
		return slices.ContainsFunc(b.Records, isLost)
	})
}
