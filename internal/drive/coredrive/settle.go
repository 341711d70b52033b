package coredrive

import (
	"slices"

	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/model/core"
)

// This file has the end of each run, in which the hosts must make progress on a fair network.

const (
	// roundsPerView is how many rounds of ticks and messages a view gets to repair all replicas.
	roundsPerView = 40
	// roundsMax leaves time for a view of each voter, and for one more.
	roundsMax = 4 * roundsPerView
)

// settle stops the replicas that the run keeps down, and boots the others. Those must then execute
// the log of one view.
func (c *cluster) settle() {
	defer c.catch()
	for _, n := range c.nodes {
		if c.run.Down.Has(n.id) {
			n.kill()
		} else if c.failure == "" && n.host == nil {
			n.boot(false)
		}
	}
	if c.failure != "" {
		return
	}
	c.runFairly(len(c.network), 0)
	if c.run.Down == 0 || c.failure != "" {
		return
	}
	// Replicas that agree on a log may still be unable to commit.
	view, from := c.highestView(), len(c.network)
	write := c.state.In(view).Tip.Len() + 1
	c.now++
	c.primaryOf(view).request(0)
	c.runFairly(from, write)
}

// runFairly delivers each message from an index on, until all running hosts have executed the log
// of one view, which must reach an op. It ends a view only if the primary of that view does not
// lead.
func (c *cluster) runFairly(from int, op core.Op) {
	for round := 1; c.failure == "" && !c.isSettled(op); round++ {
		for _, n := range c.running() {
			n.storage.Tick()
			n.host.Tick()
			n.flush()
		}
		c.exchange(from, anything, (*node).flush)
		from = len(c.network)
		view := c.highestView()
		primary := c.primaryOf(view)
		leads := primary.host != nil && c.state.IsPrimary(primary.id) && primary.model().View == view
		switch {
		case round == roundsPerView && c.mayStop():
			return
		case round == roundsMax:
			c.fail("the hosts make no progress in view %s, although no message is lost (R9, R10)",
				viewText(view))
		case !leads && round%(2*backoffTicks) == 0:
			for _, n := range c.running() {
				n.host.LeaveView()
			}
		}
	}
}

// mayStop reports whether faults have struck more replicas than the voters of some epoch tolerate.
// A run that keeps replicas down claims that the others go on, so it has no such excuse.
func (c *cluster) mayStop() bool {
	fewest := c.run.Replicas
	for _, voters := range c.run.Voters {
		fewest = min(fewest, voters.Count())
	}
	return c.run.Down == 0 && c.victims.Count() > (fewest-1)/2
}

func (c *cluster) running() []*node {
	return lists.Filter(c.nodes, func(n *node) bool { return n.host != nil })
}

func (c *cluster) highestView() (view core.View) {
	for _, n := range c.running() {
		view = max(view, n.model().View)
	}
	return view
}

func (c *cluster) isSettled(op core.Op) bool {
	view := c.highestView()
	head := c.state.In(view).Tip.Len()
	isBehind := func(n *node) bool {
		r := n.model()
		return r.Status != core.Normal || r.View != view || r.Pending.Kind != 0 || r.CommitMin != head
	}
	return head >= op && c.primaryOf(view).host != nil && !slices.ContainsFunc(c.running(), isBehind)
}
