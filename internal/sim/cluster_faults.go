package sim

import (
	"slices"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/traces"
)

// LosePower crashes a replica of the policy replicated, and takes the prepares that a server would
// still have in its page cache. It returns their number. The next boot distrusts the log (R15).
func (c *Cluster) LosePower(replica int) int {
	c.Crash(replica, nil)
	d := &c.members[replica].disk
	lost := d.tear(d.cached)
	d.torn, d.cached = true, 0
	c.config.Server.Fault(replica, traces.FaultCache)
	return lost
}

// LoseTail crashes a replica, and takes the end of its WAL from the newest prepare of an op on. The
// next boot distrusts the log (R15). It reports false if the WAL has no such prepare.
func (c *Cluster) LoseTail(replica int, op wire.Op) bool {
	c.Crash(replica, nil)
	for i, r := range slices.Backward(c.members[replica].disk.records) {
		if r.prepare != nil && r.prepare.Prepare.Header.Op == op {
			c.config.Server.Fault(replica, traces.FaultLog)
			return c.Damage(replica, i*damageWays+damageTail)
		}
	}
	return false
}

// syncsFor reports whether a server syncs its log before it sends a message (R30, R36).
func syncsFor(core *vsr.Replica, m wire.Message) bool {
	sendsLog := m.Command() == wire.CommandStartView || m.Command() == wire.CommandDoViewChange
	return sendsLog || core.Ended()
}

// RefuseWrites does what a host does if its WAL is full (R17). It refuses the repaired bodies that
// a running replica is writing, and drops the appends if they block a change of view or a repair.
// It returns how many writes it has ended.
func (c *Cluster) RefuseWrites(replica int) int {
	m := c.members[replica]
	var answers []vsr.Input
	dropsAppends := m.core.Droppable() > 0
	if dropsAppends {
		answers = append(answers, vsr.AppendsDropped{})
	}
	before := len(m.writes)
	m.writes = slices.DeleteFunc(m.writes, func(w write) bool {
		if w.kind != writeRecord || w.record.prepare == nil {
			return false
		}
		if p := w.record.prepare; p.Fill {
			answers = append(answers, vsr.FillRefused{ID: p.Prepare.Header.ID()})
		} else if !dropsAppends {
			return false
		}
		m.disk.records = slices.DeleteFunc(m.disk.records, func(r *walRecord) bool {
			return r == w.record
		})
		return true
	})
	ended := before - len(m.writes)
	for _, answer := range answers {
		c.Input(replica, answer)
	}
	return ended
}
