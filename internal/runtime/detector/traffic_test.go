package detector

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

// kilobit is 1 kbit/s in bytes a tick.
const kilobit = 1.25

// fillLinksOfNode2 lets node 2 send at a rate. Its heartbeats wait for a second behind those bytes.
func fillLinksOfNode2(c *cluster, kilobits float64) {
	c.full = map[link]int{}
	for _, out := range []link{{2, 0}, {2, 1}} {
		c.full[out], c.delay[out] = int(kilobits*kilobit), 100
	}
}

func TestFullLinksMakeANodeUnstableOnlyBelowTheLeastBandwidth(t *testing.T) {
	t.Parallel()
	for kilobits, unstable := range map[float64]bool{
		50: true, 200: true, 350: true, 500: false, 1000: false, 100_000: false,
	} {
		c := newCluster()
		fillLinksOfNode2(c, kilobits)
		c.pass(10 * times.Timeout)
		for node := range c.nodes {
			assert.Equal(t, unstable, c.at(node).Unstable.Has(2), "%v kbit/s, at %d", kilobits, node)
			assert.True(t, unstable || c.at(node).Bypassed == 0, "%v kbit/s, at %d", kilobits, node)
		}
	}
}

func TestFullLinksMakeANodeUnstableIfOthersCarryMuchMore(t *testing.T) {
	t.Parallel()
	c := newCluster()
	fillLinksOfNode2(c, 2000)
	c.full[link{0, 1}], c.full[link{1, 0}] = 100_000*kilobit, 100_000*kilobit
	c.pass(3 * times.Timeout)
	assert.Equal(t, Only(2), c.at(0).Unstable)
}

func TestFullLinksDoNotHideAPause(t *testing.T) {
	t.Parallel()
	c := newCluster()
	fillLinksOfNode2(c, 1000)
	c.delay = map[link]int{}
	c.pass(times.Timeout)
	c.paused = Only(2)
	c.pass(times.Slow + 5)
	assert.Equal(t, Only(2), c.at(0).Unfit)
}

func TestHeartbeatsBehindMovingBytesAreHeldUp(t *testing.T) {
	t.Parallel()
	c := newCluster()
	fillLinksOfNode2(c, 1000)
	c.pass(times.Slow + times.Interval)
	assert.Equal(t, Only(2), c.at(0).HeldUp)
	c.pass(times.Timeout)
	assert.Zero(t, c.at(0).HeldUp, "they arrive again, although late")
}

func TestADiskIsSlowOnlyBesideMuchQuickerOnes(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		others, own uint8
		unstable    bool
	}{
		{0, 21, true},
		{10, 21, true},
		{19, 21, false},
		{20, 40, false},
		{19, 40, true},
		{21, 90, false},
	} {
		c := newCluster()
		c.reports[0].DiskTicks, c.reports[1].DiskTicks = tc.others, tc.others
		c.reports[2].DiskTicks = tc.own
		c.pass(3 * times.Timeout)
		assert.Equal(t, tc.unstable, c.at(0).Unstable.Has(2), "%+v", tc)
	}
}
