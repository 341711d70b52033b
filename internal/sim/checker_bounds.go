package sim

import (
	"cmp"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// begins looks at the writes that a step has begun.
func (c *checker) begins(replica int, writes []write) {
	for i := range writes {
		if r := writes[i].record; r != nil && r.prepare != nil {
			c.storesPrepare(replica, r.prepare)
		}
	}
}

// storesPrepare demands that nothing is stored which no release will ever let go (R17), and that a
// primary has no more under way than its pipeline holds (R9, R20).
func (c *checker) storesPrepare(replica int, p *vsr.StorePrepare) {
	w, h := &c.replicas[replica], &p.Prepare.Header
	if h.Op <= w.transfer.checkpoint {
		c.s.fail(FailBound, "replica %d stores op %d, and has released the log up to op %d", replica,
			h.Op, w.transfer.checkpoint)
	}
	if p.Fill || !c.s.cluster.Up(replica) {
		return
	}
	state := c.s.cluster.State(replica)
	primary := state.Status == vsr.StatusNormal && h.View == state.View &&
		int(uint64(h.View)%uint64(len(c.replicas))) == replica
	depth := cmp.Or(c.s.plan.limits.Pipeline, vsr.PipelineMax)
	if primary && h.Op > state.CommitMax+wire.Op(depth) {
		c.s.fail(FailBound, "replica %d prepares op %d with op %d committed: its pipeline holds %d",
			replica, h.Op, state.CommitMax, depth)
	}
}

// reads demands that what is read for a peer at once is within the limits of repair, whatever was
// asked for (R9), and takes note of it.
func (c *checker) reads(replica int, r *vsr.Read) {
	if int(r.To) == replica {
		return // below a hole of its own
	}
	bytes, l := 0, c.s.plan.limits
	for _, id := range r.IDs {
		if p := c.disk(replica).read(id); p != nil {
			bytes += len(p.Body)
		}
		c.replicas[replica].serving.takes(r.To, id)
	}
	ops, most := cmp.Or(l.RepairOps, vsr.RepairWindow), cmp.Or(l.RepairBytes, vsr.RepairBytesMax)
	if len(r.IDs) > ops || len(r.IDs) > 1 && bytes > most {
		c.s.fail(FailBound, "replica %d reads %d prepares of %d bytes at once for replica %d: expected "+
			"%d and %d at most", replica, len(r.IDs), bytes, r.To, ops, most)
	}
}

// serving is a prepare that a replica has been asked for and holds: it must read it in that step.
type serving struct {
	owed bool
	to   wire.ReplicaID
	id   wire.PrepareID
}

func (s *serving) takes(to wire.ReplicaID, id wire.PrepareID) {
	s.owed = s.owed && (s.to != to || s.id != id)
}

// askedFor takes note of the first prepare that a replica is asked for by its identity and holds
// in its log: it may be committed or not (R9).
func (c *checker) askedFor(replica int, m *wire.RequestPrepares) {
	if int(m.Replica) == replica {
		return // misdirected
	}
	if !c.s.cluster.Up(replica) {
		return
	}
	placed, head := c.disk(replica).placed(), c.s.cluster.State(replica).OpHead
	for i, checksum := range m.Wanted {
		if asksForHole(m) && i < len(m.Wanted)-1 {
			continue // without the last the others are of no use (R11)
		}
		if checksum == wire.AnyPrepare {
			return // what its log has there may fill the answer
		}
		id := wire.PrepareID{Op: m.FromOp + wire.Op(i), Checksum: checksum}
		if c.disk(replica).covers(id.Op) || c.disk(replica).read(id) == nil {
			continue // released, or soon
		}
		if id.Op <= head && placed.at(id) { // a superseded one may fill the answer
			c.replicas[replica].serving = serving{owed: true, to: m.Replica, id: id}
		}
		return
	}
}

// servesAsked demands, at the end of the step, that what was asked for is read.
func (c *checker) servesAsked(replica int) {
	s := &c.replicas[replica].serving
	if s.owed {
		c.s.fail(FailOwed, "replica %d holds op %d and does not serve it to replica %d", replica,
			s.id.Op, s.to)
	}
	*s = serving{}
}
