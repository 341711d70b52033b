package groups

import (
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// All nodes stop at about the same time. Some have begun to hand over, so their stored views
// differ. The nodes must not wait for a timeout after their boot, which would take 1 to 3 s.
func TestAViewStartsSoonAfterARestartOfAllNodes(t *testing.T) {
	t.Parallel()
	for number := range 27 {
		views := []int{number % 3, number / 3 % 3, number / 9}
		for _, bootsAt := range [][]int{{0, 0, 0}, {0, 30, 30}, {30, 0, 50}, {50, 30, 0}} {
			t.Run(fmt.Sprint("views ", views, " booted at ", bootsAt), func(t *testing.T) {
				c := newCluster(t, 3, First)
				c.stopInViews(views)
				for tick := range slices.Max(bootsAt) + 1 {
					c.pass(1)
					for id, at := range bootsAt {
						if at == tick {
							c.reboot(id).host(First)
						}
					}
				}
				c.within(60, func() bool {
					return c.leads(0, First)() || c.leads(1, First)() || c.leads(2, First)()
				})
				c.within(2*Timers().HeartbeatTicks, c.allAreNormal)
			})
		}
	}
}

// Node 2 stays in an old view while the others go on. Its probe is no reason to end their view.
func TestANodeThatRestartsInAnOldViewEndsNoWorkingView(t *testing.T) {
	t.Parallel()
	for view := range wire.View(7) {
		c := newCluster(t, 5, First)
		c.nodes[2].down = true
		for c.nodes[0].Group(First).observe().View < view {
			c.nodes[0].Group(First).host.LeaveView()
			c.pass(Timers().HeartbeatTicks)
		}
		working := c.nodes[0].Group(First).observe()
		require.Equal(t, vsr.StatusNormal, working.Status)
		backup := 3
		if working.Primary == 3 {
			backup = 4
		}
		c.reboot(2).host(First)
		c.reboot(backup).host(First)
		c.pass(2 * Timers().HeartbeatTicks)
		assert.True(t, c.allAreNormal())
		assert.Equal(t, working.View, c.nodes[0].Group(First).observe().View)
	}
}

// stopInViews lets each node store a view of which the others do not hear, and then stops it.
func (c *cluster) stopInViews(views []int) {
	for _, n := range c.nodes {
		n.down = true
	}
	for id, n := range c.nodes {
		n.down = false
		for range views[id] {
			n.Group(First).host.LeaveView()
			c.pass(3)
		}
		require.EqualValues(c.t, views[id], n.Group(First).observe().View)
		n.down = true
	}
}

func (c *cluster) allAreNormal() bool {
	return !slices.ContainsFunc(c.nodes, func(n *testNode) bool {
		return n.Group(First).host.Standing().Status != vsr.StatusNormal
	})
}
