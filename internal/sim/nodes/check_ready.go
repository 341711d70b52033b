package nodes

import (
	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/groups"
)

// unready returns the first group of a process that is not ready, and the reason. The reason is ""
// if all groups are ready.
func (p *process) unready() (wire.GroupID, groups.Unready) {
	judge := p.broker.Readiness()
	for _, g := range p.hosted {
		if g == nil || p.broker.Group(g.ID()) == nil { // A deleted group is unlisted before it stops.
			continue
		}
		if why := judge(p.broker.Group(g.ID())); why != "" {
			return g.ID(), why
		}
	}
	return 0, ""
}

// committedOps returns the highest op of each group that any replica has executed.
func (c *checker) committedOps() []wire.Op {
	ops := make([]wire.Op, len(c.groups))
	for group, w := range c.groups {
		ops[group] = w.last()
	}
	return ops
}

// checkReadiness requires that a process with a replaced disk reports ready only once it has
// executed everything that was committed when the old disk was lost (R16).
func (c *checker) checkReadiness(p *process) {
	if p.committedAtFormat == nil || c.s.expectsForks {
		return
	}
	if _, why := p.unready(); why != "" {
		return
	}
	for i, op := range p.committedAtFormat {
		group := wire.GroupID(i)
		if op > 0 && !c.s.gone(group) && (!p.has(group) || c.groups[group].executedThrough[p.ID] < op) {
			c.s.fail(FailDurability, "process %d, group %d: reports ready without op %d, which was "+
				"committed before its disk was replaced", p.ID, group, op)
		}
	}
	p.committedAtFormat = nil
}

// readyCheckTicks is how often each replica's readiness is checked.
const readyCheckTicks = 4

// checkReadyReplicas requires that a replica which reports ready has a view and all bodies of its
// log. It must also have got as far as in any earlier boot, and know of no corrupt file.
func (c *checker) checkReadyReplicas(p *process) {
	if c.s.schedule.Now%readyCheckTicks != 0 || c.s.expectsForks {
		return
	}
	for _, g := range p.hosted {
		if g == nil || g.Asleep() || c.s.gone(g.ID()) || g.Unready() != "" {
			continue
		}
		if known := g.Host().Progress(); known.Corrupt || known.Halted || known.Transfer > 0 {
			c.s.fail(FailPromise, "process %d, group %d: reports ready, although its host reports %+v",
				p.ID, g.ID(), known)
		}
		now, ever := g.Host().State(), c.groups[g.ID()].everExecuted[p.ID]
		executed := c.groups[g.ID()].executedThrough[p.ID]
		if now.Status != vsr.StatusNormal || len(now.Hollow) > 0 || executed < ever {
			c.s.fail(FailPromise, "process %d, group %d: reports ready in status %s, with %d missing "+
				"bodies, at op %d after op %d", p.ID, g.ID(), now.Status, len(now.Hollow), executed, ever)
		}
	}
}

// checkPrefixHeld requires that a replica which acknowledges an op also has the committed ops below
// it (R3). It checks the lowest op that the replica has not executed. A replica in an old view is
// excused from ops that a later view committed.
func (c *checker) checkPrefixHeld(p *process, group wire.GroupID, ok *wire.PrepareOK) {
	w := c.groups[group]
	op := w.executedThrough[p.ID] + 1 // Repair fetches this op first.
	if op < ok.Op && op <= w.last() && w.at(op).view <= ok.View && !c.s.expectsForks {
		id := wire.PrepareID{Op: op, Checksum: w.at(op).checksum}
		c.checkStored(p, group, id, "acknowledges a later op than")
	}
}
