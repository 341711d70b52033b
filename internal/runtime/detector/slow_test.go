package detector

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/viewstamp/viewstamp/impl/wire"
)

// waitForDisk lets node 2 report a write that takes 0.8 s, and then 4 s without one.
func (c *cluster) waitForDisk() {
	c.reports[2].DiskTicks = 80
	c.nodes[2].Report(2, new(c.reports[2]))
	c.pass(80)
	c.reports[2].DiskTicks = 0
	c.nodes[2].Report(2, new(c.reports[2]))
	c.pass(400)
}

func TestADiskThatKeepsHangingBrieflyDegradesItsNode(t *testing.T) {
	t.Parallel()
	c := newCluster()
	c.waitForDisk()
	assert.Zero(t, c.at(0).Unstable, "one wait is harmless")
	assert.False(t, c.at(2).Degraded)

	c.waitForDisk()
	assert.Equal(t, Only(2), c.at(0).Unstable)
	assert.True(t, c.at(2).Degraded)
	assert.False(t, c.at(0).Degraded)

	c.pass(symptomTimeouts * times.Timeout)
	assert.Equal(t, Only(2), c.at(0).Unstable)
	assert.False(t, c.at(2).Degraded, "it serves clients before it leads again")
}

// silence lets node 2 be unheard for about half a second, and then work for 4 s.
func (c *cluster) silence() {
	c.isolate(false, true)
	c.pass(2 * times.Interval)
	c.isolate(false, false)
	c.pass(400)
}

func TestTwoLongGapsMakeANodeUnstable(t *testing.T) {
	t.Parallel()
	c := newCluster()
	c.silence()
	assert.Zero(t, c.at(0).Unstable)
	c.silence()
	assert.Equal(t, Only(2), c.at(0).Unstable)
	assert.True(t, c.at(2).Degraded)
	c.pass(symptomTimeouts * times.Timeout)
	assert.False(t, c.at(2).Degraded, "the network has been repaired")

	c.nodes[2].Elapsed(times.Pause)
	c.pass(1)
	assert.False(t, c.at(2).Degraded, "the pause is harmless")

	c.nodes[2].Elapsed(times.Pause + 1)
	c.nodes[0].Elapsed(times.Pause + 1)
	c.pass(1)
	assert.True(t, c.at(2).Degraded)
	assert.False(t, c.at(0).Degraded, "no majority blames it")
}

func TestANodeThatAMajorityBlamesDoesNotBlameTheOthers(t *testing.T) {
	t.Parallel()
	c := newCluster()
	for range 3 {
		c.isolate(true, true)
		c.pass(times.Timeout)
		c.isolate(false, false)
		c.pass(times.Timeout)
	}
	assert.Equal(t, Nodes(0b011), c.at(2).Blames)
	assert.Equal(t, Only(2), c.at(2).Unstable)
}

func TestANodeWithoutSpaceLeadsOnlyIfTheOthersAreTooFew(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct{ short, unstable, want Nodes }{
		"one is short":         {short: 0b001, want: 0b110},
		"two are short":        {short: 0b011, want: 0b111},
		"another is unstable":  {short: 0b001, unstable: 0b010, want: 0b110},
		"all are short":        {short: 0b111, unstable: 0b010, want: 0b101},
		"only one is unstable": {unstable: 0b010, want: 0b101},
	} {
		verdict := Verdict{Up: 0b111, Short: tc.short, Unstable: tc.unstable}
		nodes, quorum := verdict.Candidates(0b111)
		assert.Equal(t, tc.want, nodes, name)
		assert.True(t, quorum, name)
	}
}

func TestShortTicksDoNotMakeTheNoiseOfAMachineSlow(t *testing.T) {
	t.Parallel()
	for name, disturb := range map[string]func(*cluster){
		"round trips": func(c *cluster) {
			for _, ticks := range []int{0, 2 * times.Interval} {
				c.vary(map[[2]wire.ReplicaID][]int{{0, 2}: {ticks}, {1, 2}: {ticks}})
			}
		},
		"disk": func(c *cluster) {
			c.reports[2].DiskTicks = uint8(2 * times.Interval)
			c.pass(2 * times.Timeout)
		},
		"gaps": func(c *cluster) {
			for range 3 {
				c.silence()
			}
		},
	} {
		for pause, want := range map[int]Nodes{times.Pause: Only(2), 5 * times.Pause: 0} {
			c := newCluster()
			for _, d := range c.nodes {
				d.times.Pause = pause
			}
			disturb(c)
			assert.Equal(t, want, c.at(0).Unstable, "%s, with a pause of %d ticks", name, pause)
		}
	}
}
