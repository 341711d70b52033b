package groups

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/runtime/detector"
	"github.com/viewstamp/viewstamp/internal/runtime/placement"
)

func rebalancing(config *Config) { config.Rebalance = 2 * time.Second }

func TestNewGroupsAreSpreadOverTheNodesOnlyIfTheClusterRebalances(t *testing.T) {
	t.Parallel()
	spread, plain := newCluster(t, 3, 4, rebalancing), newCluster(t, 3, 4)
	for id, node := range []int{0, 0, 1, 2, 0} {
		assert.True(t, spread.leads(node, wire.GroupID(id))(), "group %d", id)
		assert.True(t, plain.leads(0, wire.GroupID(id))(), "group %d", id)
	}
}

func TestASleepingGroupFailsOverAndReturnsToItsPreferredNode(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3, 2, rebalancing)
	c.nodes[1].down = true
	c.within(Timers().HeartbeatTicks, c.leads(2, 2))
	c.nodes[1].down = false
	c.pass(150)
	assert.True(t, c.leads(2, 2)(), "the nodes have not been stable for a whole period")
	c.within(4000, c.leads(1, 2))
	c.pass(20)
	assert.Zero(t, c.nodes[2].members.turns.Load())
	assert.True(t, c.leads(0, First)())
}

func TestAPrimaryHandsOverOnlyToAStableNodeThatKeepsUp(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3, 3)
	n, all := c.nodes[0], nodesOf(0, 1, 2)
	g := n.Group(3)
	for range placement.LagOps + 2 {
		require.Zero(t, g.Ask(c.after(20), n.request(3)).Status)
	}
	for name, tc := range map[string]struct {
		holds    wire.Op
		granted  members.Nodes
		unstable members.Nodes
		want     wire.View
	}{
		"it lags by the limit":    {holds: 2, want: 2},
		"it lags by more":         {holds: 1},
		"it sleeps":               {granted: nodesOf(2), want: 2},
		"another node sleeps":     {granted: nodesOf(1)},
		"it is unstable":          {holds: 2, unstable: nodesOf(2)},
		"the primary is unstable": {holds: 2, unstable: nodesOf(0)},
	} {
		n.assume(detector.Verdict{Up: all, Unstable: tc.unstable})
		g.observe()
		g.target.view, g.target.preferredHolds, g.sleep.granted = 0, tc.holds, uint32(tc.granted)
		assert.True(t, g.moveToPreferred(), name)
		assert.Equal(t, tc.want, g.target.view, name)
		g.endTurn()
	}
}

// Node 0 is about to hand over to view 2, but node 1 has just begun view 1.
func TestAHandOverGivesWayToAViewChangeThatHasBegun(t *testing.T) {
	t.Parallel()
	for _, decidesFirst := range []bool{true, false} {
		c := newCluster(t, 3, 3)
		n := c.nodes[0]
		g := n.Group(3)
		require.Zero(t, g.Ask(c.after(20), n.request(3)).Status)
		decide := func() {
			g.target.preferredHolds = 1
			require.True(t, g.moveToPreferred())
			require.Equal(t, wire.View(2), g.target.view)
		}
		if decidesFirst {
			decide()
		}
		cluster := Identity{Cluster: "c"}.State().Cluster
		g.host.Receive(&wire.StartViewChange{Cluster: cluster, Group: 3, View: 1, Replica: 1})
		require.True(t, g.host.InTransition())
		if !decidesFirst {
			decide()
		}
		c.pass(Timers().HeartbeatTicks)
		assert.Equal(t, wire.View(1), g.observe().View, "it decides first: %t", decidesFirst)
	}
}

// The preferred node passes every test for a move, but cannot keep the view.
func TestAGroupWaitsAfterAMoveThatDidNotLast(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3, 2, rebalancing)
	period := int(c.nodes[0].config.ticks(c.nodes[0].config.Rebalance))
	losesView := func() {
		g := c.nodes[1].Group(2)
		g.target.view = g.observe().View + 1
		g.Wake()
		c.within(period, c.leads(2, 2))
	}
	losesView()
	c.within(2*period, c.leads(1, 2)) // Node 2 has not handed the group over before.

	losesView()
	c.pass((placement.WaitFactor - 1) * period)
	assert.True(t, c.leads(2, 2)(), "the group must wait")
	c.within(2*period, c.leads(1, 2))

	losesView()
	c.pass(2 * placement.WaitFactor * period)
	assert.True(t, c.leads(2, 2)(), "the second wait is longer")
	restart := &wire.RequestStartView{Replica: 1, Incarnation: wire.Incarnation{Lo: 2}}
	c.nodes[2].Group(2).noteTarget(restart)
	c.within(2*period, c.leads(1, 2))
}

// R4: a primary that has restarted never leads its view again.
func TestOnlyAProbeOfTheRestartedPrimaryEndsItsView(t *testing.T) {
	t.Parallel()
	g := newCluster(t, 3, First).nodes[1].Group(First)
	boot := wire.Incarnation{Lo: 2}
	g.noteTarget(&wire.RequestStartView{Replica: 2, Incarnation: boot})
	g.noteTarget(&wire.RequestStartView{Replica: 0})
	g.noteTarget(&wire.RequestStartView{Replica: 0, Incarnation: boot, View: 3})
	assert.Zero(t, g.target.view)
	g.noteTarget(&wire.RequestStartView{Replica: 0, Incarnation: boot})
	assert.Equal(t, wire.View(1), g.target.view)
}

func TestANodeWhoseProbesShowRestartsIsBlamed(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3, First)
	n := c.nodes[0]
	for boot := range uint64(3) {
		c.pass(Timers().HeartbeatTicks + 1)
		assert.Zero(t, n.peers.Verdict().Blames)
		n.Group(First).noteTarget(
			&wire.RequestStartView{Replica: 2, Incarnation: wire.Incarnation{Lo: 100 + boot}})
	}
	c.pass(Timers().HeartbeatTicks)
	assert.True(t, n.peers.Verdict().Blames.Has(2))
}

func TestANodeThatLeavesHandsOverAndStaysOutForTwoTimeouts(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3, 1)
	n := c.nodes[0]
	n.Leave()
	assert.False(t, n.Group(First).HandedOver())
	assert.False(t, n.Group(1).HandedOver())
	c.pass(20)
	for id := range wire.GroupID(2) {
		assert.True(t, n.Group(id).HandedOver())
		assert.True(t, c.leads(1, id)())
	}
	c.pass(2*Timers().ViewChangeStatusTicks - 20)
	assert.True(t, n.Leaving())
	c.pass(1)
	assert.False(t, n.Leaving())
}

// R26: a node that is cut off does not raise its view, so its return disturbs no other node.
func TestAnIsolatedBackupStaysInItsView(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3, First)
	c.cutLink(2, 0)
	c.cutLink(2, 1)
	c.pass(400)
	g := c.nodes[2].Group(First)
	assert.Zero(t, g.host.Standing().View)
	assert.True(t, g.target.stranded.Load())
	assert.False(t, g.expectsPrimary())
	assert.False(t, c.nodes[1].Group(First).CutOff())
}

func TestNeitherTheFirstGroupNorOneThatHasATurnHandsOver(t *testing.T) {
	t.Parallel()
	n := newCluster(t, 3, 3).nodes[0]
	require.True(t, n.Group(3).takeTurn(turnToChange, turnTicks))
	for id, moves := range map[wire.GroupID]bool{First: false, 2: true, 3: false} {
		g := n.Group(id)
		g.sleep.granted = uint32(nodesOf(1, 2))
		assert.True(t, g.moveToPreferred())
		assert.Equal(t, moves, g.change.turn == turnToHandOver, "group %d", id)
	}
}

func TestARebalanceIsDueAfterEachPeriodWithoutAChangeOfNodes(t *testing.T) {
	t.Parallel()
	for ticks, want := range map[time.Duration]uint64{0: 0, 1: 100, 25: 4} {
		c := newCluster(t, 1, First, func(config *Config) { config.Rebalance = ticks * testTick })
		rebalances := &c.nodes[0].peers.rebalances
		before := rebalances.Load()
		c.pass(100)
		assert.Equal(t, want, rebalances.Load()-before)
	}
}

// A node whose disk is slow may store each op in time, and yet fall far behind in executing them.
func TestThePreferredNodeLagsByTheOpsThatItHasNotExecuted(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3, 3)
	primary, preferred := c.nodes[0].Group(3), c.nodes[2].Group(3)
	executed := preferred.host.Standing().CommitMin
	ok := &wire.PrepareOK{Replica: 2, Op: executed + 205, Commit: executed + 200}
	preferred.reportBacklog(ok)
	primary.noteTarget(ok)
	assert.Equal(t, executed+5, primary.target.preferredHolds)
}
