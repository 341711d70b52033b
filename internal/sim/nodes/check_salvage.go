package nodes

import (
	"maps"
	"slices"

	"github.com/viewstamp/viewstamp/impl/wire"
)

// A group without a quorum can still be read in two ways. A stalled replica serves local reads from
// the ops that it has not executed, and disaster recovery reads a stopped node's directory. Neither
// runs the protocol, so the specification does not see them. They are checked here, in the states
// that the faults have produced.

const (
	// stalledCheckTicks is how often the stalled replicas are read. Each time reads their WAL.
	stalledCheckTicks = 64
	// salvageBoots makes one boot in so many begin as a disaster recovery would.
	salvageBoots = 4
)

// checkStalledReads requires that the further ops which a stalled replica calls committed are those
// of the agreed log. A replicated group is excused, because it may have lost committed ops.
func (c *checker) checkStalledReads(p *process) {
	if c.s.schedule.Now%stalledCheckTicks != 0 || c.s.expectsForks {
		return
	}
	for _, h := range p.hosts {
		if !h.Stalled() || c.s.replicated(h.Group()) {
			continue
		}
		w := c.groups[h.Group()]
		for _, prepare := range h.Unexecuted() {
			id := prepare.Header.ID()
			if id.Op <= w.last() && w.at(id.Op).checksum != id.Checksum {
				c.s.fail(FailAgreement, "process %d, group %d: would serve local reads from %s, which "+
					"is not committed", p.ID, h.Group(), id)
			}
		}
	}
}

// checkSalvage runs after the storage has opened, and before any group has a host. Disaster
// recovery must find each op of a persisted group that the process has acknowledged in its log
// view, unless that group was deleted.
func (c *checker) checkSalvage(p *process) {
	if p.Boot%salvageBoots != 1 || p.damagedForGood || c.s.plan.faultLimits.mayHaveLost(p) ||
		p.damage.beyondIndexes {
		return
	}
	for i, w := range c.groups {
		group, made := wire.GroupID(i), &w.promises[p.ID]
		if c.s.replicated(group) || c.s.gone(group) || len(made.ids) == 0 {
			continue
		}
		// An injected fault may fail the call, and then fails the boot too.
		left, known, err := p.storage.Salvage(group)
		if err != nil || !known || left.LogView != made.view {
			continue
		}
		for _, op := range slices.Sorted(maps.Keys(made.ids)) {
			if op > left.Snapshot.Prepare.Op && (left.Log[op].Checksum != made.ids[op] || op > left.Last) {
				c.s.fail(FailPromise, "process %d, group %d: disaster recovery would not find op %d, "+
					"which it acknowledged in view %d", p.ID, group, op, made.view)
			}
		}
	}
}
