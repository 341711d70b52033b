package groups

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
)

// asleep returns the nodes on which a group sleeps.
func (c *cluster) asleep(id wire.GroupID) (set members.Nodes) {
	for _, n := range c.nodes {
		set.AddIf(n.Group(id).sleep.asleep, n.id)
	}
	return set
}

func (c *cluster) sleepsOn(id wire.GroupID, nodes ...wire.ReplicaID) func() bool {
	return func() bool { return c.asleep(id) == nodesOf(nodes...) }
}

func TestAnIdleGroupSleepsUntilItsNextRequest(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3, 1)
	assert.Zero(t, c.asleep(First))
	require.Equal(t, nodesOf(0, 1, 2), c.asleep(1))
	n := c.nodes[1]
	ticks := n.Group(1).Ticks()
	c.pass(200)
	assert.Equal(t, ticks, n.Group(1).Ticks())
	require.Zero(t, n.Group(1).Ask(c.after(20), n.request(1)).Status)
	assert.Zero(t, c.asleep(1))
	c.within(60, c.sleepsOn(1, 0, 1, 2))
	assert.Equal(t, wire.Op(1), c.nodes[2].Group(1).host.Standing().CommitMin)
}

func TestAServiceOrAPendingRequestKeepsItsGroupAwake(t *testing.T) {
	t.Parallel()
	for name, keep := range map[string]func(*Group){
		"busy":       func(g *Group) { serviceOf(g).busy = true },
		"no suspend": func(g *Group) { serviceOf(g).staysAwake = true },
		"pending":    func(g *Group) { g.await(Call{request: &wire.Request{}}) },
	} {
		c := newCluster(t, 1, 1)
		g := c.nodes[0].Group(1)
		require.True(t, g.sleep.asleep)
		keep(g)
		g.Wake()
		c.pass(50)
		assert.False(t, g.sleep.asleep, name)
	}
}

func TestAnAlarmWakesAPrimaryAtItsTick(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1, 1)
	g := c.nodes[0].Group(1)
	serviceOf(g).alarmTicks = 30
	g.Wake()
	c.pass(30)
	assert.Zero(t, serviceOf(g).alarms)
	c.pass(1)
	assert.Equal(t, 1, serviceOf(g).alarms)
}

// R24: a primary is awake while a backup that it can reach lags.
func TestAPrimarySleepsWithoutABackupOnlyWhileThatIsDown(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3, 1)
	n, lagging := c.nodes[0], c.nodes[2]
	lagging.down = true
	require.Zero(t, n.Group(1).Ask(c.after(20), n.request(1)).Status)
	c.within(200, func() bool { return n.Group(1).sleep.asleep })
	lagging.down = false
	c.within(200, func() bool { return lagging.Group(1).host.Standing().CommitMin == 1 })
}

func TestAPrimaryGrantsSleepOnlyAtItsOwnViewAndCommitNumber(t *testing.T) {
	t.Parallel()
	n := newCluster(t, 3, 1).nodes[0]
	for _, tc := range []struct {
		view   wire.View
		commit wire.Op
		grants int
	}{{0, 0, 1}, {0, 1, 0}, {2, 0, 0}} {
		n.sent = nil
		n.Receive(1, &wire.Commit{
			Cluster: n.Node.cluster, Group: 1, Replica: 1, Kind: wire.CommitIdle,
			View: tc.view, Commit: tc.commit,
		})
		assert.Len(t, n.sent, tc.grants)
		assert.Equal(t, tc.grants == 1, members.Nodes(n.Group(1).sleep.granted).Has(1))
	}
}

func TestManyAwakeGroupsGetAllTheirTicksInBatches(t *testing.T) {
	t.Parallel()
	const last = 2 * groupsPerTick // With the first group, that makes batches of three ticks.
	c := newCluster(t, 1, First)
	n := c.nodes[0]
	for id := range wire.GroupID(last) {
		serviceOf(n.host(id + 1)).busy = true
	}
	c.pass(30)
	assert.Equal(t, 1, n.Group(First).batch)
	assert.InDelta(t, 1+last/3, len(n.schedule.due), 1)
	g, periods := n.Group(7), 0
	assert.Equal(t, 3, g.batch)
	assert.Equal(t, 30, int(g.Ticks())+g.sleep.owed)
	for range 60 {
		c.pass(1)
		if g.sleep.owed == 0 && g.Every(10) {
			periods++
		}
	}
	assert.Equal(t, 6, periods)
	for range 3 {
		g.Hurry()
		c.pass(1)
		assert.Zero(t, g.sleep.owed)
	}
}
