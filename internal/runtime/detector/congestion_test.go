package detector

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/viewstamp/viewstamp/impl/wire"
)

func TestOnlyANodeWhoseRoundTripsStandOutIsCongested(t *testing.T) {
	t.Parallel()
	type links [][2]wire.ReplicaID
	for name, tc := range map[string]struct {
		slow            links
		dead, congested Nodes
	}{
		"one node":           {slow: links{{0, 2}, {1, 2}}, congested: 0b100},
		"one link":           {slow: links{{0, 2}}},
		"all links":          {slow: links{{0, 2}, {1, 2}, {0, 1}}},
		"the only live link": {slow: links{{0, 2}}, dead: 0b010},
	} {
		c := newCluster()
		c.dead = tc.dead
		measure := func(ticks int) {
			for _, ends := range tc.slow {
				c.nodes[ends[0]].RoundTrip(ends[1], ticks)
				c.nodes[ends[1]].RoundTrip(ends[0], ticks)
			}
		}
		measure(times.Timeout)
		c.pass(times.linkTicks())
		assert.Zero(t, c.at(0).Congested, "%s: a short delay is harmless", name)
		c.pass(times.Interval)
		for _, node := range []int{0, 2} {
			assert.Equal(t, tc.congested, c.at(node).Congested, name)
			assert.Equal(t, tc.congested, c.at(node).Unstable, name)
		}
		measure(times.Interval)
		c.pass(times.Interval)
		assert.Zero(t, c.at(2).Congested, name)
		assert.Equal(t, tc.congested, c.at(0).Unstable, "%s: the load would return", name)
	}
}

func TestAShortQueueIsCongestionButDistanceIsNot(t *testing.T) {
	t.Parallel()
	const distant = 30
	for name, tc := range map[string]struct {
		first, later int
		congested    Nodes
	}{
		"a near node behind a short queue": {first: 0, later: distant, congested: 0b100},
		"a distant node":                   {first: distant, later: distant + times.Interval/2},
		"a distant node behind a queue":    {first: distant, later: 2 * distant, congested: 0b100},
		"a queue from the start":           {first: 3 * distant, later: 3 * distant, congested: 0b100},
	} {
		c := newCluster()
		for _, ticks := range []int{tc.first, tc.later} {
			for peer := range wire.ReplicaID(2) {
				c.nodes[peer].RoundTrip(2, ticks)
				c.nodes[2].RoundTrip(peer, ticks)
			}
			c.pass(times.Timeout)
		}
		assert.Equal(t, tc.congested, c.at(0).Congested, name)
		assert.Equal(t, tc.congested, c.at(2).Congested, name)
	}
}

// vary lets 20 s pass, in which the round trips of some links follow a pattern, one per interval.
// It returns every node that node 0 has found congested.
func (c *cluster) vary(patterns map[[2]wire.ReplicaID][]int) (ever Nodes) {
	for step := range 100 {
		for ends, ticks := range patterns {
			for i, peer := range ends {
				d := c.nodes[ends[1-i]]
				d.Report(peer, new(*d.LastReport(peer))) // The echo comes in a heartbeat, maybe relayed.
				d.RoundTrip(peer, ticks[step%len(ticks)])
			}
		}
		c.pass(times.Interval)
		ever |= c.at(0).Congested
	}
	return ever
}

func TestAQueueThatEmptiesAtTimesIsCongestion(t *testing.T) {
	t.Parallel()
	mostly, rarely := []int{0, 15, 25, 15}, []int{0, 0, 0, 50}
	assert.Equal(t, Only(2),
		newCluster().vary(map[[2]wire.ReplicaID][]int{{0, 2}: mostly, {1, 2}: mostly}))
	assert.Zero(t, newCluster().vary(map[[2]wire.ReplicaID][]int{{0, 2}: rarely, {1, 2}: rarely}))
}

func TestNoNodeBecomesCongestedWhileAllLinksAreUnsteady(t *testing.T) {
	t.Parallel()
	mostly, often := []int{0, 15, 25, 15}, []int{0, 15, 0, 15}
	patterns := map[[2]wire.ReplicaID][]int{{0, 2}: mostly, {1, 2}: mostly, {0, 1}: often}
	assert.Zero(t, newCluster().vary(patterns))

	c := newCluster()
	c.vary(map[[2]wire.ReplicaID][]int{{0, 2}: mostly, {1, 2}: mostly})
	c.vary(patterns)
	assert.Equal(t, Only(2), c.at(0).Congested, "a congested node stays so")
}

func TestASevereDelayIsCongestionEvenWhileAllLinksAreUnsteady(t *testing.T) {
	t.Parallel()
	always, often := []int{2 * times.Interval}, []int{0, 15, 0, 15}
	c := newCluster()
	c.vary(map[[2]wire.ReplicaID][]int{{0, 2}: often, {1, 2}: often, {0, 1}: often})
	assert.False(t, c.at(0).Steady)
	assert.Equal(t, Only(2),
		c.vary(map[[2]wire.ReplicaID][]int{{0, 2}: always, {1, 2}: always, {0, 1}: often}))
}

func TestTheDetourThroughARelayIsNoQueue(t *testing.T) {
	t.Parallel()
	const link = 15
	c := newCluster()
	c.vary(map[[2]wire.ReplicaID][]int{{0, 1}: {link}, {0, 2}: {link}, {1, 2}: {link}})
	c.cut[[2]wire.ReplicaID{2, 0}] = true
	c.pass(times.Timeout)
	c.vary(map[[2]wire.ReplicaID][]int{{0, 2}: {2 * link}})
	assert.Equal(t, wire.ReplicaID(1), c.at(0).Via[2])
	assert.Zero(t, c.at(0).Late)

	c.vary(map[[2]wire.ReplicaID][]int{{0, 2}: {4 * link}})
	assert.Equal(t, Only(2), c.at(0).Late, "a queue on the detour still counts")
}

// Node 4 has failed more often than the congested nodes 1 and 3, but its links are good now.
func TestPresentCongestionOutweighsPastFailures(t *testing.T) {
	t.Parallel()
	c := newClusterOf(5)
	c.cut[[2]wire.ReplicaID{0, 2}] = true
	for peer := range wire.ReplicaID(5) {
		for congested := range (Nodes(0b01010) &^ Only(peer)).All {
			c.nodes[peer].RoundTrip(congested, times.Timeout)
			c.nodes[congested].RoundTrip(peer, times.Timeout)
		}
	}
	c.nodes[0].nodes[4].blame = 3 * times.memoryTicks()
	c.pass(2 * times.Timeout)
	assert.Equal(t, wire.ReplicaID(4), c.at(0).Via[2])
	candidates, _ := c.at(0).Candidates(0b11111)
	assert.Equal(t, Nodes(0b10101), candidates)
}

// Bytes keep arriving from node 2, but its heartbeats are stuck behind them.
func TestAnOverdueHeartbeatCountsAsASlowRoundTrip(t *testing.T) {
	t.Parallel()
	c := newCluster()
	c.vary(map[[2]wire.ReplicaID][]int{{0, 1}: {0}, {0, 2}: {0}, {1, 2}: {0}})
	c.isolate(false, true)
	trickle := func(ticks int) {
		for range ticks {
			c.nodes[0].Heard(2)
			c.nodes[1].Heard(2)
			c.pass(1)
		}
	}
	trickle(times.linkTicks())
	assert.Zero(t, c.at(0).Congested)
	trickle(2 * times.Interval)
	assert.Equal(t, Only(2), c.at(0).Congested)
}

func TestOnlyANodeWithWorseLinksThanOthersIsImpaired(t *testing.T) {
	t.Parallel()
	often := []int{0, 15, 0, 0}
	c := newCluster()
	assert.Zero(t, c.vary(map[[2]wire.ReplicaID][]int{{0, 2}: often, {1, 2}: often}), "congested")
	assert.True(t, c.at(2).Impaired)
	assert.False(t, c.at(0).Impaired)

	c.vary(map[[2]wire.ReplicaID][]int{{0, 2}: often, {1, 2}: often, {0, 1}: often})
	assert.False(t, c.at(2).Impaired, "no node is better")
}
