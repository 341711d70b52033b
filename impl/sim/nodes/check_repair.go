package nodes

import (
	"cmp"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// repairReply measures what a process sends in answer to one repair request.
type repairReply struct {
	// active is set while the process handles such a request.
	active bool
	// prepares counts the bodies that it has sent for the request.
	prepares int
	// bytes is their total size.
	bytes int
}

// repairBytes returns the limit for the bodies of one repair request or answer. It is lower than
// the configured one if a node has less memory for prepares.
func (p *plan) repairBytes() int {
	limit := cmp.Or(p.limits.RepairBytes, vsr.RepairBytesMax)
	return min(limit, cmp.Or(p.settings.prepareBytes, limit))
}

// checkRepairSize requires that the answer to one repair request is a single body, or stays within
// the limit (R9).
func (c *checker) checkRepairSize(p *process, m *wire.RepairPrepare) {
	if !p.repairReply.active || len(m.Prepare.Body) == 0 {
		return
	}
	p.repairReply.prepares++
	p.repairReply.bytes += len(m.Prepare.Body)
	most := c.s.plan.repairBytes()
	if p.repairReply.prepares > 1 && p.repairReply.bytes > most {
		c.s.fail(FailBound, "process %d, group %d: answered one repair request with %d bytes, "+
			"expected at most %d", p.ID, m.Group, p.repairReply.bytes, most)
	}
}

// repairAttempts counts how often a primary has asked for an uncommitted op without progress.
type repairAttempts struct {
	// view is the primary's view.
	view wire.View
	// op is the op that it asks for.
	op wire.Op
	// doubtful is how many bodies it lacks.
	doubtful int
	// requests is the count. A change of any other field resets it.
	requests int
}

// checkPrimaryRepair requires that a primary which has lost an uncommitted body leaves its view
// once it has asked all replicas. Only a view change can drop the op (R10).
func (c *checker) checkPrimaryRepair(p *process, m *wire.RequestPrepares, now vsr.Standing) {
	if !now.Leads || m.FromOp <= now.CommitMax {
		return
	}
	was := &c.groups[m.Group].repairAttempts[p.ID]
	if was.view != m.View || was.op != m.FromOp || was.doubtful != now.Doubtful {
		*was = repairAttempts{view: m.View, op: m.FromOp, doubtful: now.Doubtful}
	}
	was.requests++
	if was.requests > len(c.s.computers)+1 {
		c.s.fail(FailStalled, "process %d, group %d: stays the primary of view %d, and has asked %d "+
			"times for op %d of its pipeline", p.ID, m.Group, m.View, was.requests, m.FromOp)
	}
}

// checkRepairOrder requires that a backup which cannot execute its next op asks for that op's body
// before any later one (R9).
func (c *checker) checkRepairOrder(p *process, m *wire.RequestPrepares, now vsr.Standing) {
	next := now.CommitMin + 1
	for c.groups[m.Group].mayChangeAt(next) { // It is executed with the op after it.
		next++
	}
	if now.Leads || now.Status != vsr.StatusNormal || now.Stop != vsr.StopMissingBody ||
		m.FromOp <= next {
		return
	}
	c.s.fail(FailStalled, "process %d, group %d: waits for op %d, and asks for those from %d on", p.ID,
		m.Group, next, m.FromOp)
}
