package membership

import (
	"slices"

	"github.com/viewstamp/viewstamp/internal/models/scaffold"
)

func (c *Cluster) mayLeave(r, v uint8) bool {
	n := &c.Node[r]
	return v < c.Views() && v > n.View && n.Status != Wiped && c.electors(v).Has(r)
}

func (c *Cluster) electors(v uint8) NodeSet {
	if c.bug.LearnerVotes {
		return 1<<c.N - 1
	}
	return c.VotersOf(v)
}

func (c *Cluster) changing(v uint8) bool {
	return scaffold.Exists(c.Nodes(), func(s uint8) bool {
		return c.Node[s].Status == ViewChange && c.Node[s].View == v
	})
}

func (c *Cluster) leave(r, v uint8) {
	c.Node[r].Status, c.Node[r].View = ViewChange, v
	c.vote(r)
}

func (c *Cluster) timeout(r uint8, take step) {
	v := c.Node[r].View + 1
	inEpoch := c.Epoch(v) == c.Epoch(v-1) || c.bug.ViewLeavesEpoch
	if int(c.Count.timeout) < c.MaxTimeout && inEpoch && c.mayLeave(r, v) && !c.changing(v) {
		take(func(t *Cluster) {
			t.Count.timeout++
			t.leave(r, v)
		})
	}
}

func (c *Cluster) join(r, v uint8, take step) {
	pulled := c.bug.JoinWithoutEntering || c.bug.MergeTakesOldLog
	if (c.Epoch(v) == c.Epoch(c.Node[r].View) || pulled) && c.mayLeave(r, v) && c.changing(v) {
		take(func(t *Cluster) { t.leave(r, v) })
	}
}

func (c *Cluster) joinLate(r, e uint8, take step) {
	v, behind := c.First(e)+1, e > c.Epoch(c.Node[r].View)
	if behind && c.running(e) && c.mayLeave(r, v) && !c.bug.LaggardNeverJoins {
		take(func(t *Cluster) { t.leave(r, v) })
	}
}

// those is Membership!Those.
func (c *Cluster) those(s NodeSet, v uint8, has func(m vote) bool) (found NodeSet) {
	for _, m := range c.View[v].votes {
		if s.Has(m.replica) && has(m) {
			found |= 1 << m.replica
		}
	}
	return found
}

func (c *Cluster) allHeard(s NodeSet, v uint8) bool {
	return c.VotersOf(v)&^s&^c.withStatus(Wiped) == 0
}

func (c *Cluster) hasQuorum(s NodeSet, v uint8) bool {
	quorum := c.viewChangeQuorum(c.Epoch(v))
	if s.Size() < quorum || c.those(s, v, func(vote) bool { return true }) != s {
		return false
	}
	return c.those(s, v, func(m vote) bool { return m.trusted }).Size() >= quorum || c.allHeard(s, v)
}

func (c *Cluster) isBest(m vote, s NodeSet, v uint8) bool {
	return c.those(s, v, func(x vote) bool {
		return x.logView > m.logView || x.logView == m.logView && x.log.Head > m.log.Head
	}) == 0
}

func (c *Cluster) mayDrop(s NodeSet, v uint8, l Log, op uint8) bool {
	proving := c.those(s, v, func(m vote) bool { return op <= m.held && Same(m.log, l, op) })
	nacking := c.those(s, v, func(m vote) bool {
		return m.trusted && (op > m.claimed || !Same(m.log, l, op))
	})
	return (op > c.opening(v) || c.bug.MergeDropsOpening) && proving == 0 &&
		(nacking.Size() >= c.nackQuorum(c.Epoch(v)) || c.allHeard(s, v))
}

func (c *Cluster) available(l Log, op, v uint8) bool {
	sources := c.holders(l, op)
	if c.bug.RemovedKeepsBodies {
		sources &= c.VotersOf(v)
	}
	return sources != 0
}

// mergedLogs returns the logs with which the votes of s can start view v.
func (c *Cluster) mergedLogs(s NodeSet, v uint8) (all []Log) {
	for _, m := range c.View[v].votes {
		if !s.Has(m.replica) || !c.isBest(m, s, v) {
			continue
		}
		if c.Epoch(m.logView) != c.Epoch(v) && !c.bug.MergeTakesOldLog {
			continue
		}
		for op := range m.log.Head + 1 {
			decided := op == m.log.Head || c.mayDrop(s, v, m.log, op+1)
			if decided && c.available(m.log, op, v) && !slices.Contains(all, m.log.Prefix(op)) {
				all = append(all, m.log.Prefix(op))
			}
		}
	}
	return all
}

func (c *Cluster) startView(p uint8, s NodeSet, take step) {
	v := c.Node[p].View
	if c.Node[p].Status != ViewChange || !s.Has(p) || s&^c.electors(v) != 0 {
		return
	}
	if c.Primary(v) != p || !c.hasQuorum(s, v) {
		return
	}
	for _, l := range c.mergedLogs(s, v) {
		take(func(t *Cluster) {
			n, own := &t.Node[p], &t.View[v]
			n.setWholeLog(l)
			n.Status, n.LogView, n.Trusted = Normal, v, true
			own.Log, own.startHead, own.started = l, l.Head, true
			own.Commit = min(l.Head, c.opening(v))
			t.Acknowledge(p)
		})
	}
}

func (c *Cluster) follow(r, v uint8, l Log, take step) {
	if r == c.Primary(v) {
		return
	}
	take(func(t *Cluster) {
		n := &t.Node[r]
		n.setHeaders(l, n.Trusted || c.bug.RejoinedNacks && n.Status == Wiped && c.Epoch(v) > 0)
		n.Status, n.View, n.LogView, n.Trusted = Normal, v, v, true
		t.Acknowledge(r)
	})
}

func (c *Cluster) adopt(r, v uint8, take step) {
	n, own := &c.Node[r], &c.View[v]
	listens := n.Status == Normal || n.Status == ViewChange
	behind := v >= n.View && v > n.LogView
	if listens && behind && own.started && v > c.First(c.Epoch(v)) {
		c.follow(r, v, own.Log.Prefix(own.startHead), take)
	}
}
