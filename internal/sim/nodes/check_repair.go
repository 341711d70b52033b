package nodes

import (
	"cmp"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/sim/nodes/walread"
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

// checkRequestSize requires the same of the bodies that a repair request names (R9).
func (c *checker) checkRequestSize(p *process, m *wire.RequestPrepares) {
	named, total := 0, 0
	for _, checksum := range m.Wanted {
		if size := c.groups[m.Group].bodyBytes[checksum]; size > 0 {
			named, total = named+1, total+size
		}
	}
	if most := c.s.plan.repairBytes(); named > 1 && total > most {
		c.s.fail(FailBound, "process %d, group %d: asks for %d bytes in one repair request, "+
			"expected at most %d", p.ID, m.Group, total, most)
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

// checkEarlyFill runs for each record of a new batch. Repair closes a hole from the top down, so
// its bodies could leave a small WAL without space for the op that must be executed first. A body
// far above that op may therefore enter only a WAL that is about a quarter full (R17).
func (c *checker) checkEarlyFill(p *process, x walread.Record) {
	if !x.Fill || !p.has(x.Group) {
		return
	}
	now := p.state(x.Group)
	far := x.Op > now.CommitMin && int64(x.Op-now.CommitMin)*x.Bytes > int64(p.logFileBytes())
	if !far || now.Stop != vsr.StopMissingHeader {
		return
	}
	files := map[string]bool{}
	for i := range p.wal.live {
		if x.IsIn(&p.wal.live[i]) {
			return // The WAL only moves the body.
		}
		files[p.wal.live[i].At.Path] = true
	}
	if most := c.s.plan.shape.logFiles; len(files) > most/4+1 {
		c.s.fail(FailBound, "process %d, group %d: stores op %d in a WAL that uses %d of %d files, "+
			"although it lacks op %d (R17)", p.ID, x.Group, x.Op, len(files), most, now.CommitMin+1)
	}
}
