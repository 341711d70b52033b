package detector

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/viewstamp/viewstamp/impl/wire"
)

// interrupt lets each link in turn lose one heartbeat from its first node, some ticks apart.
func (c *cluster) interrupt(apart int, links ...[2]wire.ReplicaID) {
	for _, link := range links {
		c.cut[link] = true
		c.pass(times.Interval)
		c.cut[link] = false
		c.pass(apart)
	}
}

func TestANodeWhoseLinksKeepFailingInTurnBlamesItself(t *testing.T) {
	t.Parallel()
	type links [][2]wire.ReplicaID
	for name, tc := range map[string]struct {
		links    links
		apart    int
		unstable Nodes
	}{
		"both links":     {links{{0, 2}, {1, 2}, {0, 2}}, 100, Only(2)},
		"outbound":       {links{{2, 0}, {2, 1}, {2, 0}}, 100, Only(2)},
		"only twice":     {links{{0, 2}, {1, 2}}, 100, 0},
		"rarely":         {links{{0, 2}, {1, 2}, {0, 2}, {1, 2}}, 600, 0},
		"one link":       {links{{0, 2}, {0, 2}, {0, 2}}, 100, 0},
		"the others too": {links{{0, 1}, {0, 2}, {1, 2}, {0, 2}}, 100, 0},
	} {
		c := newCluster()
		c.interrupt(tc.apart, tc.links...)
		for node := range c.nodes {
			assert.Equal(t, tc.unstable, c.at(node).Unstable, "%s, at node %d", name, node)
			assert.Equal(t, tc.unstable.Has(wire.ReplicaID(node)), c.at(node).Degraded, name)
		}
		c.pass(symptomTimeouts * times.Timeout)
		assert.False(t, c.at(2).Degraded, "%s: it serves clients once its links work", name)
	}
}

func TestQuickRestartsOfItsPeersDoNotMakeANodeBlameItself(t *testing.T) {
	t.Parallel()
	c := newClusterOf(5)
	for peer := range wire.ReplicaID(4) {
		c.dead = Only(peer)
		c.pass(times.Interval)
		c.dead = 0
		c.pass(times.linkTicks())
	}
	assert.False(t, c.at(4).Unstable.Has(4))
}

func TestSeveralShortDelaysBetweenTheOthersExcuseANode(t *testing.T) {
	t.Parallel()
	for delays, want := range map[int]Nodes{1: Only(2), 3: 0} {
		c := newCluster()
		c.nodes[0].RoundTrip(1, 0)
		c.nodes[0].RoundTrip(1, times.Interval/4)
		c.pass(delays * times.Interval)
		c.nodes[0].RoundTrip(1, 0)
		c.interrupt(100, [][2]wire.ReplicaID{{0, 2}, {1, 2}, {0, 2}}...)
		assert.Equal(t, want, c.at(2).Unstable, "%d delays", delays)
	}
}
