package nodes

import (
	"github.com/viewstamp/viewstamp/impl/broker"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// unready returns the first group of a process that is not ready, and the reason. The reason is ""
// if all groups are ready.
func (p *process) unready() (wire.GroupID, broker.Unready) {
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
		ops[group] = wire.Op(len(w.log))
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

// checkPrefixHeld requires that a replica which acknowledges an op also has the committed ops below
// it (R3). It checks the lowest op that the replica has not executed. A replica in an old view is
// excused from ops that a later view committed.
func (c *checker) checkPrefixHeld(p *process, group wire.GroupID, ok *wire.PrepareOK) {
	w := c.groups[group]
	op := w.executedThrough[p.ID] + 1 // Repair fetches this op first.
	if op < ok.Op && int(op) <= len(w.log) && w.log[op-1].view <= ok.View && !c.s.expectsForks {
		id := wire.PrepareID{Op: op, Checksum: w.log[op-1].checksum}
		c.checkStored(p, group, id, "acknowledges a later op than")
	}
}
