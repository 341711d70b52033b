package detector

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
)

func TestAHealthyClusterIsUpAndStable(t *testing.T) {
	t.Parallel()
	direct := [7]wire.ReplicaID{0, 1, 2, 3, 4, 5, 6}
	assert.Equal(t, &Verdict{Hears: 0b110, Links: 0b110, Up: 0b111, Via: direct},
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
	c.cut[link{0, 2}] = true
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
		c.boot(2)
		c.cut[link{1, 2}] = true // Node 1 has yet to connect again.
		c.pass(times.Interval / 2)
		clear(c.cut)
		c.pass(times.Timeout)
		assert.Zero(t, c.at(2).Bypassed, "phase %d", phase)
	}
}

func TestALateNodeRelaysOnlyIfNoOtherCan(t *testing.T) {
	t.Parallel()
	c := newClusterOf(4)
	c.slowDown(1, times.Slow)
	c.cut[link{0, 3}] = true
	c.pass(times.Timeout)
	assert.EqualValues(t, 2, c.at(0).Via[3])
	c.dead = Only(2)
	c.pass(times.Timeout)
	assert.EqualValues(t, 1, c.at(0).Via[3])
}
