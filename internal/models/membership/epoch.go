package membership

import "github.com/viewstamp/viewstamp/internal/models/scaffold"

func (c *Cluster) mayOpen(r, e uint8) bool {
	own := c.Epoch(c.Node[r].View)
	return (c.Node[r].Status != Wiped || c.bug.WipedEntersFresh) &&
		(e > own || c.bug.EnterAgain && e > 0 && e == own)
}

func (c *Cluster) open(r, named uint8, l Log) {
	n, first := &c.Node[r], c.First(c.Epoch(named))
	n.setHeaders(l, n.Trusted)
	n.Status, n.View, n.LogView, n.Trusted = Normal, first, first, true
	if c.isVoter(r) {
		c.leave(r, named)
	}
}

func (c *Cluster) enter(r, v uint8, take step) {
	n, known := &c.Node[r], &c.View[v]
	if n.Status != Normal || !c.endsAt(n.Log, n.Log.Head, n.View) {
		return
	}
	if v > n.View || c.Epoch(v) != c.Epoch(n.View) || !Same(known.Log, n.Log, n.Log.Head) {
		return
	}
	if known.Commit < n.Log.Head && !c.bug.EnterUncommitted {
		return
	}
	take(func(t *Cluster) {
		named := n.Log.last().To
		if first := &t.View[c.First(c.Epoch(named))]; !first.started {
			first.Log, first.startHead, first.started = n.Log, n.Log.Head, true
		}
		t.open(r, named, n.Log)
	})
}

func (c *Cluster) tell(r, e uint8, take step) {
	if c.bug.CreatedWithCurrentVoters && c.blank().Has(r) && e > 0 {
		take(func(t *Cluster) { t.open(r, c.First(e)+1, Log{}) })
		return
	}
	if first := &c.View[c.First(e)]; first.started && c.mayOpen(r, e) {
		take(func(t *Cluster) { t.open(r, first.Log.last().To, first.Log) })
	}
}

func (c *Cluster) running(e uint8) bool {
	return scaffold.ExistsIn(c.First(e)+1, c.First(e+1)-1, func(v uint8) bool {
		return c.View[v].started
	})
}

func (c *Cluster) tellsOpening(e uint8) bool {
	return scaffold.Exists(c.Nodes(), func(s uint8) bool {
		return c.Node[s].LogView == c.First(e) && (c.isVoter(s) || !c.bug.RemovedStaysSilent)
	})
}

func (c *Cluster) tellsRunning(e uint8) bool {
	return scaffold.Exists(c.Nodes(), func(s uint8) bool {
		return c.Epoch(c.Node[s].LogView) == e && c.Node[s].LogView > c.First(e)
	})
}
