package nodes

import (
	"slices"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
	"github.com/viewstamp/viewstamp/internal/storage/superblock"
)

// onSend checks a message at the moment at which a process sends it.
func (c *checker) onSend(p *process, group wire.GroupID, m wire.Message) {
	w := c.groups[group]
	switch m := m.(type) {
	case *wire.Prepare:
		w.notePrepare(m)
		w.announcedCommit = max(w.announcedCommit, m.Header.Commit)
		w.batches.sent(c.s.result, w, m)
		w.prepared[viewOp{m.Header.View, m.Header.Op}] = m.Header.Checksum
		c.checkPrimaryCommit(p, group, viewOp{m.Header.View, m.Header.Commit})
		c.checkSentBody(p, group, m)
	case *wire.Commit:
		// In a node's heartbeat of feature level 1, that field reports its disk space.
		if m.Kind != wire.CommitAlive && m.Kind != wire.CommitLeaving {
			c.checkPrimaryCommit(p, group, viewOp{m.View, m.Commit})
		}
	case *wire.RepairPrepare:
		w.notePrepare(&m.Prepare)
		c.checkRepairSize(p, m)
		w.batches.repaired(c.s.result, &m.Prepare)
		c.checkSentBody(p, group, &m.Prepare)
	case *wire.PrepareOK:
		c.checkStored(p, group, wire.PrepareID{Op: m.Op, Checksum: m.PrepareChecksum}, "promises")
		c.checkPromise(p, group, m.View, wire.PrepareID{Op: m.Op, Checksum: m.PrepareChecksum})
		c.checkPrefixHeld(p, group, m)
	case *wire.StartViewChange:
		c.checkViewDurable(p, group, m.View, m.Command())
	case *wire.DoViewChange:
		if p.state(group).Wiped && m.Untrusted && len(m.Headers) == 0 {
			c.s.result.Hosts[hostAbstained]++ // A blank vote promises nothing (R16).
			return
		}
		c.checkViewDurable(p, group, m.View, m.Command())
	case *wire.StartView:
		c.checkLogSynced(p, group, m.Headers)
		if !members.Opens(m.View) { // An opening log is committed, so it promises nothing.
			c.checkViewDurable(p, group, m.View, m.Command())
		}
	case *wire.RequestPrepares:
		c.checkRequestSize(p, m)
		c.checkPrimaryRepair(p, m, p.state(group))
		c.checkRepairOrder(p, m, p.state(group))
	case *wire.PreVote, *wire.RequestStartView:
		c.noteFailover(p, &w.failover, m)
	case *wire.Request, *wire.Reply,
		*wire.ConfirmView, *wire.ConfirmViewOK, *wire.RequestCheckpoint, *wire.CheckpointChunk,
		*wire.Heartbeat, *wire.Relay:
	}
}

// leads reports whether a process is the primary of a view.
func (c *checker) leads(p *process, view wire.View) bool {
	return c.s.primaryOf(view) == p.ID
}

// checkPrimaryCommit requires that a primary has stored an op of its view that it reports as
// committed. Sending the prepare promised nothing, because the primary was still writing it (R23).
func (c *checker) checkPrimaryCommit(p *process, group wire.GroupID, at viewOp) {
	if checksum, sent := c.groups[group].prepared[at]; sent && c.leads(p, at.view) {
		id := wire.PrepareID{Op: at.op, Checksum: checksum}
		c.checkStored(p, group, id, "commits")
		c.checkPromise(p, group, at.view, id)
	}
}

// notePrepare records a prepare's first bytes and size, and whether it changes the voters.
func (w *groupRecord) notePrepare(p *wire.Prepare) {
	id := p.Header.ID()
	if _, is := members.Change(&p.Header); is && !slices.Contains(w.changes, id) {
		w.changes = append(w.changes, id)
	}
	if w.framePrefixes[id] == nil {
		w.framePrefixes[id] = wire.AppendPrepareHeader(nil, &p.Header)[:framePrefixBytes]
		w.bodyBytes[id.Checksum] = p.Header.BodyBytes()
	}
}

// mayChangeAt reports whether some view has prepared a change of voters at an op.
func (w *groupRecord) mayChangeAt(op wire.Op) bool {
	return slices.ContainsFunc(w.changes, func(id wire.PrepareID) bool { return id.Op == op })
}

// checkStored requires that a prepare which a process vouches for is on its disk, as the group's
// policy demands (R3). verb is for the message.
func (c *checker) checkStored(p *process, group wire.GroupID, id wire.PrepareID, verb string) {
	needle := c.groups[group].framePrefixes[id]
	if needle == nil || c.s.options.Calm || c.s.plan.faultLimits.mayLack(p, group, id.Op) {
		return // It was never sent, or a fault may have destroyed it.
	}
	if !c.holds(p, group, id, needle) {
		c.s.fail(FailPromise, "process %d, group %d: %s op %d, but that prepare is not on its "+
			"disk (R3)", p.ID, group, verb, id.Op)
	}
}

// holds reports whether a process has an op in its WAL or in its durable checkpoint. The bytes
// must be synced, unless the process skips the group's syncs.
//
// The bytes are compared at every call. The search begins where they were last found, or else where
// the previous search ended. That only saves time, and never changes the result (memdisk.Holds).
func (c *checker) holds(p *process, group wire.GroupID, id wire.PrepareID, needle []byte) bool {
	w := c.groups[group]
	if id.Op <= w.durable[p.ID].Checkpoint.Op {
		return true
	}
	near, known := w.foundAt[p.ID][id]
	if !known {
		near = p.lastFound
	}
	if !p.Disk.Holds(datadir.Log, needle, !p.skipsSync(group), &near) {
		return false
	}
	if !known {
		p.lastFound = near
	}
	w.foundAt[p.ID][id] = near
	return true
}

// checkViewDurable requires that a message's view is in the superblock before it is sent (R1).
func (c *checker) checkViewDurable(
	p *process, group wire.GroupID, view wire.View, command wire.Command,
) {
	if p.crashArmed {
		return
	}
	outcome, err := p.superblock.read(p.Disk)
	present, ok := outcome.(superblock.Present)
	if err != nil || !ok {
		c.s.fail(FailDurableFirst, "process %d: its superblock is unreadable: %v", p.ID, err)
		return
	}
	if state, _ := present.Record.Find(group); state.View < view {
		c.s.fail(FailDurableFirst, "process %d, group %d: sends %s of view %d; its superblock has "+
			"view %d", p.ID, group, command, view, state.View)
	}
}

// onReply requires that some replica has executed the op that a reply reports.
func (c *checker) onReply(p *process, m *wire.Reply) {
	switch {
	case m.Status != 0:
		c.s.result.Replies[statusName(m.Status)]++
		return
	case m.Operation == wire.OperationNonReplicated:
		c.checkRead(p, m)
		return
	}
	w := c.groups[m.Group]
	if m.Op == 0 || m.Op > w.last() {
		c.s.fail(FailReply, "process %d, group %d: answers with op %d, which no replica executed",
			p.ID, m.Group, m.Op)
		return
	}
	w.acknowledged = max(w.acknowledged, m.Op)
	if !c.s.options.Calm {
		c.checkQuorumStored(p, m)
	}
}

// checkQuorumStored requires that an acknowledged op is on the disks of a replication quorum. A
// disk that may have lost the op to a fault counts as having it.
func (c *checker) checkQuorumStored(p *process, m *wire.Reply) {
	w := c.groups[m.Group]
	id := wire.PrepareID{Op: m.Op, Checksum: w.at(m.Op).checksum}
	needle := w.framePrefixes[id]
	if needle == nil || c.s.gone(m.Group) {
		return
	}
	// Searching a disk that lacks the op is slow, so the disks that never had it come last.
	holders, quorum := 0, c.s.fewestHolders(w.at(m.Op).view)
	unlikely := make([]*process, 0, processesMax)
	for _, other := range c.s.processes {
		switch _, had := w.foundAt[other.ID][id]; {
		case c.s.plan.faultLimits.mayLack(other, m.Group, id.Op),
			w.uncached[uncachedCopy{other.ID, id.Checksum}], had && c.holds(other, m.Group, id, needle):
			holders++
		case !had:
			unlikely = append(unlikely, other)
		}
	}
	for _, other := range unlikely {
		if holders < quorum && c.holds(other, m.Group, id, needle) {
			holders++
		}
	}
	if holders < quorum {
		c.s.fail(FailDurability, "process %d, group %d: op %d is acknowledged, but %d disks hold it",
			p.ID, m.Group, m.Op, holders)
	}
}
