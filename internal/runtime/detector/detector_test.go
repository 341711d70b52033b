package detector

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
)

var times = Times{Interval: 20, Timeout: 150, Pause: 30}

// cluster is detectors that exchange heartbeats as brokers do: at each interval and each change.
type cluster struct {
	nodes   []*Detector
	reports []wire.Heartbeat
	// cut loses what one node sends to another. dead nodes have closed their connections.
	cut   map[[2]wire.ReplicaID]bool
	dead  Nodes
	ticks int
	// closed has, for each node, the living peers to which it has no connection.
	closed [7]Nodes
}

func newCluster() *cluster { return newClusterOf(3) }

func newClusterOf(count int) *cluster {
	c := newIdleCluster(count)
	c.pass(times.Timeout)
	return c
}

// newIdleCluster returns a cluster before its first tick.
func newIdleCluster(count int) *cluster {
	c := &cluster{reports: make([]wire.Heartbeat, count), cut: map[[2]wire.ReplicaID]bool{}}
	for node := range wire.ReplicaID(count) {
		c.nodes = append(c.nodes, New(node))
		c.nodes[node].Start(times, members.Below(count))
	}
	return c
}

func (c *cluster) pass(ticks int) {
	for range ticks {
		c.ticks++
		for i, d := range c.nodes {
			from := wire.ReplicaID(i)
			connected := ^(c.dead | c.closed[from])
			if c.dead.Has(from) || !d.Tick(connected, true) && c.ticks%times.Interval != 0 {
				continue
			}
			report := c.reports[from]
			d.Verdict().Describe(&report)
			for to, peer := range c.nodes {
				if !c.cut[[2]wire.ReplicaID{from, wire.ReplicaID(to)}] {
					peer.Heard(from)
					peer.Report(from, &report)
				} else if c.relays(from, peer.self) {
					peer.Report(from, &report)
				}
			}
		}
	}
}

// relays reports whether a node's route to another leads through a third, and works.
func (c *cluster) relays(from, to wire.ReplicaID) bool {
	via := c.nodes[from].Verdict().Via[to]
	broken := c.cut[[2]wire.ReplicaID{from, via}] || c.cut[[2]wire.ReplicaID{via, to}]
	return via != to && !broken && !c.dead.Has(via)
}

// isolate cuts or restores the links of node 2.
func (c *cluster) isolate(inbound, outbound bool) {
	const node = 2
	for peer := range wire.ReplicaID(len(c.nodes)) {
		c.cut[[2]wire.ReplicaID{peer, node}] = inbound && peer != node
		c.cut[[2]wire.ReplicaID{node, peer}] = outbound && peer != node
	}
}

func (c *cluster) at(node int) *Verdict { return c.nodes[node].Verdict() }

func TestAHealthyClusterIsUpAndStable(t *testing.T) {
	t.Parallel()
	direct := [7]wire.ReplicaID{0, 1, 2, 3, 4, 5, 6}
	assert.Equal(t, &Verdict{Hears: 0b110, Links: 0b110, Up: 0b111, Steady: true, Via: direct},
		newCluster().at(0))
}

func TestANodeIsDownUnlessMessagesGoBothWays(t *testing.T) {
	t.Parallel()
	for name, cut := range map[string][2]bool{
		"deaf": {true, false}, "mute": {false, true}, "cut off": {true, true},
	} {
		c := newCluster()
		c.isolate(cut[0], cut[1])
		c.pass(times.Timeout / 2)
		assert.Equal(t, Nodes(0b111), c.at(0).Up, "%s: a short fault ends no view", name)
		c.pass(times.Timeout / 2)
		assert.Equal(t, Nodes(0b011), c.at(0).Up, name)
		assert.Equal(t, Nodes(0b100), c.at(2).Up, "%s: the node knows it too", name)
		c.isolate(false, false)
		c.pass(2 * times.Interval)
		assert.Equal(t, Nodes(0b111), c.at(0).Up, name)
		assert.Zero(t, c.at(0).Unstable, "%s: one failure is no instability", name)
	}
}

func TestAnEndedProcessIsDownWithinOneInterval(t *testing.T) {
	t.Parallel()
	c := newCluster()
	c.dead = Only(2)
	c.pass(times.Interval)
	assert.Equal(t, Nodes(0b011), c.at(0).Up)
}

func TestABrokenLinkIsBypassedUntilItHasBeenStable(t *testing.T) {
	t.Parallel()
	c := newCluster()
	c.cut[[2]wire.ReplicaID{0, 2}] = true
	for range 2 * times.Timeout {
		c.pass(1)
		require.Equal(t, Nodes(0b111), c.at(0).Up&c.at(2).Up)
	}
	assert.EqualValues(t, 1, c.at(0).Via[2])
	assert.EqualValues(t, 1, c.at(2).Via[0])
	clear(c.cut)
	c.pass(times.Timeout)
	assert.EqualValues(t, 1, c.at(0).Via[2], "the link may be flapping")
	c.pass(times.memoryTicks())
	assert.EqualValues(t, 2, c.at(0).Via[2])
}

// A peer that still hears this node from before its restart has no change to report at once.
func TestARestartedNodeBlamesNoLink(t *testing.T) {
	t.Parallel()
	for phase := range times.Interval {
		c := newCluster()
		c.pass(phase)
		c.nodes[2] = New(2)
		c.nodes[2].Start(times, 0b111)
		c.cut[[2]wire.ReplicaID{1, 2}] = true // Node 1 has yet to connect again.
		c.pass(times.Interval / 2)
		clear(c.cut)
		c.pass(times.Timeout)
		assert.Zero(t, c.at(2).Bypassed, "phase %d", phase)
	}
}

func TestANodeThatKeepsFailingLeadsOnlyIfItMust(t *testing.T) {
	t.Parallel()
	c := newCluster()
	for range 2 {
		c.isolate(true, true)
		c.pass(times.Timeout * 2 / 3)
		c.isolate(false, false)
		c.pass(times.Timeout)
	}
	nodes, _ := c.at(0).Candidates(0b111)
	assert.Equal(t, Nodes(0b011), nodes)
	c.dead = Only(1)
	c.pass(times.Interval)
	nodes, quorum := c.at(0).Candidates(0b111)
	assert.Equal(t, Nodes(0b101), nodes)
	assert.True(t, quorum)
	c.pass(2 * times.memoryTicks()) // The blame for the gaps and for the lost route adds up.
	assert.Zero(t, c.at(0).Unstable)
}

func TestANodeWithoutMemoryAdoptsTheBlameOfAMajority(t *testing.T) {
	t.Parallel()
	d := New(0)
	d.Start(times, 0b11111)
	blames := &wire.Heartbeat{Blames: uint8(Only(4))}
	for _, peer := range []wire.ReplicaID{1, 2, 3} {
		assert.Zero(t, d.Verdict().Unstable, "fewer than three of five nodes blame it")
		d.Report(peer, blames)
		d.Tick(0b11111, true)
	}
	assert.Equal(t, Only(4), d.Verdict().Unstable)
	assert.Zero(t, d.Verdict().Blames, "hearsay is not passed on")
}

func TestADiskCountsAsSlowOnlyBesideFasterOnes(t *testing.T) {
	t.Parallel()
	for want, ticks := range map[Nodes][3]uint8{0b100: {1, 2, 30}, 0: {15, 20, 30}} {
		c := newCluster()
		for node := range c.reports {
			c.reports[node].DiskTicks = ticks[node]
		}
		c.pass(2 * times.Timeout)
		assert.Equal(t, want, c.at(0).Unstable)
	}
}

func TestANodeThatLeavesOrStallsIsNoCandidate(t *testing.T) {
	t.Parallel()
	c := newCluster()
	c.reports[1].Leaving, c.reports[2].DiskStalled = true, true
	c.pass(2 * times.Interval)
	nodes, quorum := c.at(0).Candidates(0b111)
	assert.Equal(t, Nodes(0b001), nodes)
	assert.False(t, quorum)
}

func TestANodeWithFrequentShortOutagesIsUnstable(t *testing.T) {
	t.Parallel()
	for pause, want := range map[int]Nodes{40: Only(2), 1000: 0} {
		c := newCluster()
		for range 20 {
			c.isolate(true, true)
			c.pass(times.Interval) // One heartbeat is lost, and the link stays.
			c.isolate(false, false)
			c.pass(pause)
			require.Equal(t, Nodes(0b110), c.at(0).Links)
		}
		assert.Equal(t, want, c.at(0).Unstable, "outages every %d ticks", pause)
	}
}

func TestShortOutagesOfAllLinksBlameNoNode(t *testing.T) {
	t.Parallel()
	c := newCluster()
	for round := range 60 {
		link := [][2]wire.ReplicaID{{1, 0}, {2, 0}, {1, 2}, {2, 1}, {0, 1}, {0, 2}}[round%6]
		c.cut[link] = true
		c.pass(times.Interval)
		c.cut[link] = false
		c.pass(times.Interval)
		require.Zero(t, c.at(0).Blames)
	}
}

func TestAShortLossOfTheRouteIsNoFailureWhileAllLinksAreBad(t *testing.T) {
	t.Parallel()
	c := newCluster()
	for range 3 {
		for range 3 { // Each link loses a heartbeat.
			c.isolate(true, true)
			c.cut[[2]wire.ReplicaID{0, 1}], c.cut[[2]wire.ReplicaID{1, 0}] = true, true
			c.pass(times.Interval)
			clear(c.cut)
			c.pass(2 * times.Interval)
		}
		c.isolate(true, true)
		c.pass(times.Timeout * 2 / 3)
		require.Equal(t, Only(1), c.at(0).Links)
		c.isolate(false, false)
		c.pass(2 * times.Interval)
	}
	assert.Zero(t, c.at(0).Blames)
}
