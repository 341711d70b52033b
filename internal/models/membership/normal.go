package membership

import "github.com/viewstamp/viewstamp/internal/models/scaffold"

func (c *Cluster) mayAppend(p uint8) bool {
	switch n := &c.Node[p]; {
	case !c.ended(p):
		return true
	case n.Log.last().View == n.View:
		return c.bug.AppendAfterChange
	}
	return c.bug.NewPrimaryAppends
}

func (c *Cluster) needsNoOp(p uint8) bool {
	n := &c.Node[p]
	return n.Log.last().To > 0 && !c.endsAt(n.Log, n.Log.Head, n.View) && !c.bug.NoOpSkipped
}

func (c *Cluster) prepare(p, to uint8) {
	n := &c.Node[p]
	n.Log = n.Log.With(Header{n.View, to})
	n.Held, n.Claimed = n.Log.Head, n.Log.Head
	c.View[n.View].Log = n.Log
	c.Acknowledge(p)
}

func (c *Cluster) request(p uint8, take step) {
	if int(c.Count.request) < c.MaxRequest && c.Leads(p) && c.mayAppend(p) && !c.needsNoOp(p) {
		take(func(t *Cluster) {
			t.Count.request++
			t.prepare(p, 0)
		})
	}
}

func (c *Cluster) noOp(p uint8, take step) {
	if c.Leads(p) && c.needsNoOp(p) {
		take(func(t *Cluster) { t.prepare(p, 0) })
	}
}

func (c *Cluster) change(p, named uint8, take step) {
	v, e := c.Node[p].View, c.Epoch(named)
	if e <= c.Epoch(v) || named == c.First(e) || !c.Leads(p) || c.ended(p) || c.needsNoOp(p) {
		return
	}
	if c.voters[e]&c.blank() == 0 || c.bug.ChangeBeforeLearners {
		take(func(t *Cluster) { t.prepare(p, named) })
	}
}

func (c *Cluster) extend(r, op, checkpoint uint8, take step) {
	l := c.View[c.Node[r].View].Log
	if c.Node[r].Held < op && op <= l.Head {
		take(func(t *Cluster) {
			n := &t.Node[r]
			n.Log = l.Prefix(max(op, n.Log.Head))
			n.Held, n.Claimed, n.Checkpoint = op, max(op, n.Claimed), checkpoint
			t.Acknowledge(r)
		})
	}
}

func (c *Cluster) store(r uint8, take step) {
	n := &c.Node[r]
	asleep := c.bug.SleepBeforeLearner && scaffold.ForAll(c.Nodes(), func(s uint8) bool {
		return !c.VotersOf(n.View).Has(s) || c.Node[s].Held == c.View[n.View].Log.Head
	})
	if c.follows(r) && !asleep {
		c.extend(r, n.Held+1, n.Checkpoint, take)
	}
}

func (c *Cluster) install(r, s uint8, take step) {
	op := c.Node[s].Checkpoint
	if op > 0 && c.follows(r) && c.Node[s].holds(c.View[c.Node[r].View].Log, op) {
		c.extend(r, op, op, take)
	}
}

func (c *Cluster) commit(p uint8, take step) {
	v, l := c.Node[p].View, c.Node[p].Log
	op, e := c.View[v].Commit+1, c.Epoch(v)
	if c.bug.ChangeByNewVoters && c.endsAt(l, op, v) {
		e = c.Epoch(l.At(op).To)
	}
	counted := c.where(func(r uint8) bool { return c.View[v].prepareOKs[r] >= op })
	if !c.bug.LearnerAcknowledges {
		counted &= c.voters[e]
	}
	if c.Leads(p) && op <= l.Head && counted.Size() >= c.replicationQuorum(e) {
		take(func(t *Cluster) { t.View[v].Commit = op })
	}
}

func (c *Cluster) checkpoint(r uint8, take step) {
	n := &c.Node[r]
	if int(c.Count.checkpoint) < c.MaxCheckpoint && n.Status == Normal &&
		n.Checkpoint < c.executed(r) {
		take(func(t *Cluster) {
			t.Count.checkpoint++
			t.Node[r].Checkpoint = c.executed(r)
		})
	}
}
