package sim

import (
	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// adopting is what a replica does in the step in which it adopts the log of a view.
type adopting struct {
	now bool
	// commit is what the StartView says to be committed.
	commit wire.Op
	// acked are the ops that it acknowledges, told the commit point that it tells its primary.
	acked map[wire.Op]wire.Checksum
	told  wire.Op
}

// adoptsLog takes note that a replica has adopted a log. It requires that only a recovering replica
// takes the answer to a probe (R4). Core does not tell that answer from another StartView.
func (c *checker) adoptsLog(replica int, e *vsr.Event) {
	if e.Action != vsr.ActionRecover && !e.Incarnation.IsZero() {
		c.s.fail(FailIncarnation, "replica %d accepts the answer to a probe, a log of view %d, "+
			"although it is no longer recovering", replica, e.View)
	}
	c.replicas[replica].adopting = adopting{
		now: true, commit: e.Commit, acked: map[wire.Op]wire.Checksum{},
	}
}

// acknowledgesAdopted demands, at the end of the step, that what was adopted and may not be
// committed is acknowledged where it is held, or said to be committed where it is released: the
// primary waits for it (R10, R11; VRR 4.2, step 5).
func (c *checker) acknowledgesAdopted(replica int) {
	w := &c.replicas[replica]
	a := w.adopting
	w.adopting = adopting{}
	if !a.now || !c.s.cluster.Up(replica) {
		return
	}
	placed, d := c.disk(replica).placed(), c.disk(replica)
	if a.commit < placed.base.Op && a.told < placed.base.Op {
		c.s.fail(FailOwed, "replica %d has released the log up to op %d, and does not tell the primary "+
			"of view %d, which knows op %d as committed", replica, placed.base.Op, placed.logView,
			a.commit)
	}
	if w.transfer.installing {
		return // due at its end
	}
	// A backup acknowledges no op above one that it lacks (R3).
	last := min(placed.head(), c.s.cluster.State(replica).Contiguous)
	for op := max(a.commit, placed.base.Op) + 1; op <= last; op++ {
		id := wire.PrepareID{Op: op, Checksum: placed.checksums[op-placed.base.Op-1]}
		if d.read(id) != nil && a.acked[op] != id.Checksum {
			c.s.fail(FailOwed, "replica %d adopts op %d of view %d, holds it and does not acknowledge it",
				replica, op, placed.logView)
			return
		}
	}
}
