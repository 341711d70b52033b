package detector

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/viewstamp/viewstamp/impl/wire"
)

func TestOnlyANodeWhoseLinksFailInTurnIsUnstable(t *testing.T) {
	t.Parallel()
	type links [][2]wire.ReplicaID
	star := links{{0, 1}, {0, 2}, {0, 3}, {1, 2}, {1, 3}, {2, 3}}
	for name, tc := range map[string]struct {
		nodes int
		// phases have the broken links of each period of four timeouts.
		phases   []links
		unstable Nodes
	}{
		"one of three":       {3, []links{{{0, 1}}, {{0, 2}}}, 0b001},
		"with a good period": {3, []links{{{0, 1}}, nil, {{0, 2}}}, 0b001},
		"two of five": {5, []links{
			{{0, 3}, {0, 4}, {1, 3}, {1, 4}}, {{0, 2}, {0, 4}, {1, 2}, {1, 4}},
		}, 0b00011},
		"the same link again":  {3, []links{{{0, 1}}, nil, {{0, 1}}}, 0},
		"long after the first": {3, []links{{{0, 1}}, nil, nil, nil, nil, nil, nil, {{0, 2}}}, 0},
		"a majority is left":   {5, []links{{{0, 1}}, {{0, 2}}}, 0},
		"a star that heals":    {5, []links{star[:1], star, nil}, 0},
	} {
		c := newClusterOf(tc.nodes)
		for _, broken := range tc.phases {
			clear(c.cut)
			for _, link := range broken {
				c.cut[link], c.cut[[2]wire.ReplicaID{link[1], link[0]}] = true, true
			}
			c.pass(4 * times.Timeout)
		}
		var blameThemselves Nodes
		for node, d := range c.nodes {
			blameThemselves.AddIf(c.at(node).Blames.Has(d.self), d.self)
		}
		assert.Equal(t, tc.unstable, blameThemselves, name)
	}
}

func TestBriefBreaksCountToo(t *testing.T) {
	t.Parallel()
	c := newCluster()
	for _, peer := range []wire.ReplicaID{1, 2} {
		assert.Zero(t, c.at(1).Unstable)
		c.cut[[2]wire.ReplicaID{0, peer}] = true
		c.pass(4 * times.Interval)
		clear(c.cut)
		c.pass(4 * times.Timeout)
	}
	assert.Equal(t, Only(0), c.at(1).Unstable)
}

// Node 0 has no route to node 1 while that link connects again.
func TestABreakCountsAfterItsRelayHasFailed(t *testing.T) {
	t.Parallel()
	c := newCluster()
	c.cut[[2]wire.ReplicaID{1, 0}] = true
	c.pass(2 * times.Timeout)
	c.closed[0] = Only(1)
	c.pass(2 * times.Timeout)
	c.cut[[2]wire.ReplicaID{2, 0}] = true
	c.pass(4 * times.Interval)
	assert.False(t, c.at(0).Up.Has(1))
	c.closed[0] = 0
	delete(c.cut, [2]wire.ReplicaID{1, 0})
	c.pass(times.Timeout)
	assert.True(t, c.at(0).Blames.Has(0))
}

func TestAFailedPeerIsNoFurtherBrokenLink(t *testing.T) {
	t.Parallel()
	for name, fail := range map[string]func(*cluster){
		"ended":   func(c *cluster) { c.dead = Only(2) },
		"cut off": func(c *cluster) { c.isolate(true, true) },
	} {
		c := newCluster()
		c.cut[[2]wire.ReplicaID{0, 1}] = true
		c.pass(4 * times.Timeout)
		clear(c.cut)
		c.pass(4 * times.Timeout)
		fail(c)
		c.pass(times.Timeout)
		assert.Zero(t, c.at(0).Unstable|c.at(1).Unstable, name)
	}
}
