package sim

import (
	"github.com/viewstamp/viewstamp/impl/wire"
)

// sent checks a frame as it leaves its replica.
func (c *checker) sent(p Packet) {
	if vote, is := p.Message.(*wire.DoViewChange); is && c.isOut(p.From) && vote.Untrusted {
		c.abstains(p.From, vote.View)
		return // A blank vote promises nothing (R16).
	}
	c.checkDurableFirst(&p)
	switch m := p.Message.(type) {
	case *wire.Prepare:
		if !c.s.plan.early { // Otherwise the primary's promise is its PrimaryStore.
			c.storedOwn(p.From, m.Header.ID(), "sends")
		}
	case *wire.PrepareOK:
		c.sentPrepareOK(p.From, m)
	case *wire.Commit:
		a := &c.replicas[p.From].adopting
		a.told = max(a.told, m.Commit)
	case *wire.RepairPrepare:
		if c.disk(p.From).read(m.Prepare.Header.ID()) == nil {
			c.s.fail(FailDurableFirst, "replica %d forwards op %d, which it has not stored", p.From,
				m.Prepare.Header.Op)
		}
	case *wire.RequestCheckpoint:
		c.asksForChunk(&p, m)
	case *wire.ConfirmView:
		c.asks(p.From, m)
	case *wire.RequestStartView:
		c.replicas[p.From].rejoining.probes = true
	case *wire.RequestPrepares:
		c.takesTurns(&p, m)
		c.backsOff(p.From, m)
	case *wire.Request, *wire.Reply, *wire.CheckpointChunk, *wire.StartViewChange, *wire.DoViewChange,
		*wire.StartView, *wire.ConfirmViewOK, *wire.PreVote, *wire.Heartbeat, *wire.Relay:
	}
}

// checkDurableFirst demands that the view which a message speaks for is in the superblock
// (R1). Questions and repairs speak for none.
func (c *checker) checkDurableFirst(p *Packet) {
	switch p.Message.Command() {
	case wire.CommandPrepare, wire.CommandPrepareOK, wire.CommandCommit,
		wire.CommandStartViewChange, wire.CommandDoViewChange, wire.CommandStartView,
		wire.CommandConfirmViewOK:
	case wire.CommandRequest, wire.CommandReply, wire.CommandRequestStartView,
		wire.CommandRequestPrepares, wire.CommandRepairPrepare, wire.CommandConfirmView,
		wire.CommandRequestCheckpoint, wire.CommandCheckpointChunk, wire.CommandPreVote,
		wire.CommandHeartbeat, wire.CommandRelay:
		return
	}
	if view := p.Message.InView(); view > c.disk(p.From).superblock.View {
		c.s.fail(FailDurableFirst, "replica %d sends %s of view %d; its superblock has view %d",
			p.From, p.Message.Command(), view, c.disk(p.From).superblock.View)
	}
}

// storedOwn requires that a primary has stored a prepare for which it counts itself (R3, R23).
func (c *checker) storedOwn(replica int, id wire.PrepareID, verb string) {
	if c.disk(replica).read(id) == nil {
		c.s.fail(FailDurableFirst, "replica %d %s op %d, which it has not stored", replica, verb, id.Op)
	}
}

// sentPrepareOK demands that the disk has what a replica acknowledges (R3).
func (c *checker) sentPrepareOK(replica int, m *wire.PrepareOK) {
	id, d, w := wire.PrepareID{Op: m.Op, Checksum: m.PrepareChecksum}, c.disk(replica),
		&c.replicas[replica]
	if w.adopting.now {
		w.adopting.acked[id.Op] = id.Checksum
	}
	w.promises.add(m.View, id)
	if placed := d.placed(); d.read(id) == nil || !c.places(&placed, id) || placed.logView != m.View {
		c.s.fail(FailDurableFirst, "replica %d acknowledges op %d of view %d, which is not in "+
			"that view's log on its disk", replica, m.Op, m.View)
	}
}
