package membership

import (
	"slices"

	"github.com/viewstamp/viewstamp/internal/models/scaffold"
)

func (c *Cluster) synced(r, op uint8) bool {
	n := &c.Node[r]
	if c.endsAt(n.Log, op, n.LogView) {
		return !c.bug.ChangeNotSynced
	}
	return n.Log.At(op).To > 0 && !c.bug.OpeningNotSynced
}

func (c *Cluster) powerLoss(r, op uint8, take step) {
	n := &c.Node[r]
	if int(c.Count.power) >= c.MaxPower || n.Status == Wiped || op < n.Checkpoint || op > n.Held {
		return
	}
	if scaffold.ExistsIn(op+1, n.Held, func(i uint8) bool { return c.synced(r, i) }) {
		return
	}
	head := max(op, c.View[n.LogView].startHead)
	alone := c.bug.StillSolo && c.voters[0] == 1<<r
	take(func(t *Cluster) {
		t.Count.power++
		if op < n.Held {
			t.Damaged |= 1 << r
		}
		after := &t.Node[r]
		after.Status, after.Trusted = Recovering, alone
		after.Log, after.Held, after.Claimed = n.Log.Prefix(head), op, op
	})
}

func (c *Cluster) recover(r, p uint8, take step) {
	n, v := &c.Node[r], c.Node[p].View
	if n.Status == Recovering && c.Leads(p) && v >= n.View {
		c.follow(r, v, c.Node[p].Log, take)
	}
}

func (c *Cluster) wipe(r uint8, take step) {
	if int(c.Count.wipe) >= c.MaxWipe || c.Node[r].Status == Wiped {
		return
	}
	if !scaffold.ForAll(c.Epochs(), func(e uint8) bool { return c.few(c.Replaced|1<<r, e) }) {
		return
	}
	take(func(t *Cluster) {
		t.Count.wipe++
		t.Replaced |= 1 << r
		t.Damaged |= 1 << r
		t.Node[r] = Node{Status: Wiped}
		if c.bug.NumberReused && !c.voters[0].Has(r) {
			t.Node[r].Status = Normal
		}
		own := func(m vote) bool { return m.replica == r }
		for v := range c.Views() {
			t.View[v].votes = slices.DeleteFunc(slices.Clone(c.View[v].votes), own)
		}
	})
}

func (c *Cluster) confirmed(v uint8) bool {
	return c.inView(v).Size() > c.size(c.Epoch(v))-c.viewChangeQuorum(c.Epoch(v))
}

func (c *Cluster) rejoin(r, p uint8, take step) {
	v := c.Node[p].View
	if c.Node[r].Status != Wiped || !c.Leads(p) || !c.confirmed(v) {
		return
	}
	ignoresEnd := c.bug.WipedLearnerRejoinsEnded
	if c.VotersOf(v).Has(r) {
		ignoresEnd = c.bug.WipedRejoinsEnded
	}
	if !c.ended(p) || ignoresEnd {
		c.follow(r, v, c.Node[p].Log, take)
	}
}
