package nodes

import (
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/replica"
)

// Clients send linearizable reads to any process. The primary answers once a quorum has confirmed
// its view (R19). A read does not belong to the client's session: it has its own numbers, changes
// nothing, and may be resent to any process.

// readerOf returns the id under which a client reads. It differs from the id of its session.
func readerOf(place int) wire.ClientID { return wire.ClientID{Hi: 1, Lo: uint64(place) + 1} }

// beginRead begins a read that the workload chooses.
func (c *client) beginRead() {
	c.busy, c.reading, c.begunHealed = true, true, c.s.healed
	c.beginOperation()
	c.reads++
	c.readFloor = c.s.check.groups[c.group].acknowledged
	c.request = c.envelope()
	c.request.Client, c.request.Number = readerOf(c.index), c.reads
	c.request.Operation = wire.OperationNonReplicated
	c.request.Code = c.s.workloadOf(c.group).beginRead(c)
}

// onReadReply handles the reply to a read. The reply must show every op that was acknowledged to
// any client before the read began.
func (c *client) onReadReply(m *wire.Reply) {
	switch {
	case m.Status == replica.StatusNotAccepted:
		c.backOff(m)
		return
	case m.Status != 0:
		c.s.fail(FailReply, "client %d: status %d of a read", c.index, m.Status)
		return
	case c.spansLoss():
		c.discardAnswer()
		return
	case m.Op < c.readFloor:
		c.s.fail(FailRead, "client %d, group %d: process %d shows op %d, but op %d was "+
			"acknowledged before the read began", c.index, c.group, m.Replica, m.Op, c.readFloor)
		return
	}
	w := c.s.check.groups[c.group]
	w.acknowledged = max(w.acknowledged, m.Op)
	c.finishRead(m.Body)
}

// finishRead decodes the result of a read, and records it.
func (c *client) finishRead(answer []byte) {
	if c.spansLoss() {
		c.discardAnswer()
		return
	}
	if wrong := c.s.workloadOf(c.group).endRead(c, answer); wrong != "" {
		c.s.fail(FailReply, "client %d, group %d: %s", c.index, c.group, wrong)
		return
	}
	c.s.result.Reads[string(c.operation.Kind)]++
	c.recordAnswer()
}

// checkRead requires that some replica has executed the op that a read shows.
func (c *checker) checkRead(p *process, m *wire.Reply) {
	if m.Op > c.groups[m.Group].last() {
		c.s.fail(FailRead, "process %d, group %d: a read shows op %d, which no replica executed",
			p.ID, m.Group, m.Op)
	}
}
