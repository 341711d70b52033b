package groups

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

// isEverUnstable runs the cluster for 10 s, and reports whether any node avoids the given one.
func (c *cluster) isEverUnstable(node *testNode) (unstable bool) {
	for range 1000 {
		c.pass(1)
		for _, n := range c.nodes {
			unstable = unstable || n.Unstable(node.id)
		}
	}
	return unstable
}

// The same delays without a crowd are the negative control.
func TestACrowdedNodeIsUnstableOnlyIfItsTimersHardlyRun(t *testing.T) {
	t.Parallel()
	for _, delays := range []struct {
		readTicks, skippedTicks int
		alone, crowded          bool // Whether the node becomes unstable.
	}{
		{readTicks: 0},
		{readTicks: 15},
		{readTicks: 25, alone: true},
		{readTicks: 45, alone: true},
		{readTicks: 25, skippedTicks: 1, alone: true},
		{readTicks: 25, skippedTicks: 3, alone: true},
		{skippedTicks: 3, alone: true},
		{skippedTicks: 8, alone: true, crowded: true},
	} {
		for crowded, unstable := range map[bool]bool{false: delays.alone, true: delays.crowded} {
			c := newCluster(t, 3, First)
			busy := c.nodes[0]
			busy.crowded, busy.readTicks, busy.skippedTicks = crowded, delays.readTicks, delays.skippedTicks
			assert.Equal(t, unstable, c.isEverUnstable(busy), "%+v with a crowd: %v", delays, crowded)
		}
	}
}

func TestACrowdedNodeThatFreezesIsDownAsSoonAsAnyOther(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3, First)
	busy := c.nodes[0]
	busy.crowded = true
	c.pass(100)
	busy.skippedTicks = 1000
	c.within(135, func() bool { return !c.nodes[1].Up().Has(busy.id) })
}

func TestRoundTripsCountAgainAfterTheCrowdHasGone(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3, First)
	busy := c.nodes[0]
	busy.crowded, busy.readTicks = true, 30
	assert.False(t, c.isEverUnstable(busy))
	busy.crowded = false
	assert.True(t, c.isEverUnstable(busy))
}
