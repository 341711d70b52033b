package detector

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
)

// faults begin and end a fault of node 2. None of them takes that node down within a second.
var faults = map[string]func(c *cluster, on bool){
	"cut off":   func(c *cluster, on bool) { c.isolate(on, on) },
	"congested": func(c *cluster, on bool) { c.slowDown(2, ticksIf(on, 12)) },
	"slow disk": func(c *cluster, on bool) { c.reports[2].DiskTicks = uint8(ticksIf(on, 30)) },
	"hung disk": func(c *cluster, on bool) { c.reports[2].DiskStalled = on },
	"paused": func(c *cluster, on bool) {
		c.paused = 0
		c.paused.AddIf(on, 2)
	},
}

func ticksIf(on bool, ticks int) int {
	if on {
		return ticks
	}
	return 0
}

// lapse lets a fault last for 0.7 s, and then lets 2 s pass.
func (c *cluster) lapse(fault func(*cluster, bool)) {
	fault(c, true)
	c.pass(70)
	fault(c, false)
	c.pass(200)
}

func TestWhateverItsCauseTheSecondLapseMakesANodeUnstable(t *testing.T) {
	t.Parallel()
	for name, fault := range faults {
		c := newCluster()
		c.lapse(fault)
		assert.Zero(t, c.at(0).Unstable|c.at(2).Unstable, "%s: one lapse", name)
		c.lapse(fault)
		for node := range c.nodes {
			assert.Equal(t, Only(2), c.at(node).Unstable, "%s: at node %d", name, node)
			assert.Equal(t, node == 2, c.at(node).Degraded, "%s: at node %d", name, node)
		}
		c.pass(times.recoveryTicks())
		assert.False(t, c.at(2).Degraded, "%s: it takes clients again", name)
		assert.Equal(t, Only(2), c.at(0).Unstable, "%s: but no groups", name)
		c.pass(times.memoryTicks())
		assert.Zero(t, c.at(0).Unstable, name)
	}
}

// The heartbeats that report a lapse need the very connections that are reset.
func TestANodeIsDegradedByLapsesThatOnlyItsPeersSee(t *testing.T) {
	t.Parallel()
	c := newCluster()
	for range 2 {
		c.reset = Only(2)
		c.isolate(true, false)
		c.pass(5)
		c.reset = 0
		c.pass(2)
		c.isolate(false, false)
		c.pass(200)
	}
	require.Equal(t, Only(2), c.at(0).Blames)
	require.Zero(t, c.at(2).Blames)
	assert.True(t, c.at(2).Degraded)
	c.pass(times.recoveryTicks())
	assert.False(t, c.at(2).Degraded)
}

func TestRareLapsesAreForgiven(t *testing.T) {
	t.Parallel()
	for name, fault := range faults {
		c := newCluster()
		for range 3 {
			c.lapse(fault)
			assert.Zero(t, c.at(0).Unstable, name)
			c.pass(times.memoryTicks())
		}
	}
}

func TestALastingLapseCountsAgainUpToALimit(t *testing.T) {
	t.Parallel()
	c := newCluster()
	faults["congested"](c, true)
	c.pass(2 * times.Timeout)
	assert.Equal(t, Only(2), c.at(0).Unstable)
	c.pass(5 * times.memoryTicks())
	faults["congested"](c, false)
	c.pass(2*times.memoryTicks() + times.Timeout)
	assert.Zero(t, c.at(0).Unstable)
}

func TestOneLongOutageIsOneLapse(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"cut off", "paused"} {
		for ticks := times.Timeout / 2; ticks < 3*times.Timeout; ticks += 7 {
			c := newCluster()
			faults[name](c, true)
			c.pass(ticks)
			faults[name](c, false)
			c.pass(2 * times.Timeout)
			assert.Zero(t, c.at(0).Unstable, "%s for %d ticks", name, ticks)
		}
	}
}

func TestCrashesAreLapsesButShutdownsAreNot(t *testing.T) {
	t.Parallel()
	for leaving, want := range map[bool]Nodes{false: Only(2), true: 0} {
		c := newCluster()
		for range 2 {
			c.reports[2].Leaving = leaving
			c.pass(times.Interval)
			c.dead, c.reports[2].Leaving = Only(2), false
			c.pass(times.Timeout)
			c.boot(2)
			c.pass(times.Timeout)
		}
		assert.Equal(t, want, c.at(0).Unstable)
		assert.False(t, c.at(2).Degraded, "it has had no lapse in this boot")
	}
}

// A supervisor may restart a node so soon that its peers still count on a relay for it.
func TestEachCrashIsOneLapseHoweverShortItIs(t *testing.T) {
	t.Parallel()
	for _, downTicks := range []int{0, times.Timeout} {
		for leaving, want := range map[bool]Nodes{false: Only(2), true: 0} {
			c := newCluster()
			c.nodes[0].Probed(2, wire.Incarnation{Lo: 1})
			for crash := range uint64(2) {
				require.Zero(t, c.at(0).Blames, "down for %d ticks", downTicks)
				c.reports[2].Leaving = leaving
				c.pass(times.Interval)
				c.dead, c.reports[2].Leaving = Only(2), false
				c.pass(downTicks)
				c.dead = 0
				if downTicks > 0 {
					c.boot(2)
				}
				for range 2 { // The probe may come late, and is repeated.
					c.pass(times.Timeout)
					c.nodes[0].Probed(2, wire.Incarnation{Lo: 2 + crash})
				}
				c.pass(times.Timeout)
			}
			assert.Equal(t, want, c.at(0).Blames, "down for %d ticks", downTicks)
		}
	}
}

func TestNoNodeIsBlamedIfAllBecomeSlowAtAboutTheSameTime(t *testing.T) {
	t.Parallel()
	c := newCluster()
	for range 5 {
		for _, ticks := range []uint8{30, 0} {
			c.reports[2].DiskTicks = ticks
			c.broadcast(2)
			c.pass(times.Interval / 2)
			c.reports[0].DiskTicks, c.reports[1].DiskTicks = ticks, ticks
			c.broadcast(0)
			c.broadcast(1)
			c.pass(2 * times.Timeout)
			require.Zero(t, c.at(0).Blames|c.at(2).Blames)
		}
	}
}

func TestAnUnstableNodeLeadsOnlyIfItMust(t *testing.T) {
	t.Parallel()
	c := newCluster()
	c.lapse(faults["cut off"])
	c.lapse(faults["cut off"])
	nodes, _ := c.at(0).Candidates(0b111)
	assert.Equal(t, Nodes(0b011), nodes)
	c.dead = Only(1)
	c.pass(times.Interval)
	nodes, quorum := c.at(0).Candidates(0b111)
	assert.Equal(t, Nodes(0b101), nodes)
	assert.True(t, quorum)
}

func TestANodeWithoutMemoryAdoptsTheBlameOfAMajority(t *testing.T) {
	t.Parallel()
	d := New(0)
	d.Start(times, 0b11111, 0b11111)
	blames := &wire.Heartbeat{Blames: uint8(Only(4))}
	for _, peer := range []wire.ReplicaID{1, 2, 3} {
		assert.Zero(t, d.Verdict().Unstable, "fewer than three of five nodes blame it")
		d.Report(peer, blames)
		d.Tick(0b11111, true)
	}
	assert.Equal(t, Only(4), d.Verdict().Unstable)
	assert.Zero(t, d.Verdict().Blames, "hearsay is not passed on")
}

func TestANodeThatBlamesItselfIsUnstable(t *testing.T) {
	t.Parallel()
	d := New(0)
	d.Start(times, 0b111, 0b111)
	d.Report(2, &wire.Heartbeat{Blames: uint8(Only(2))})
	d.Tick(0b111, true)
	assert.Equal(t, Only(2), d.Verdict().Unstable)
}

func TestANodeAtFaultDefersToTheMajority(t *testing.T) {
	t.Parallel()
	d := New(0)
	d.Start(times, 0b111, 0b111)
	d.penalties[1].ticks = lapsesMax * times.memoryTicks()
	d.Tick(0b111, true)
	assert.Equal(t, Only(1), d.Verdict().Unstable)
	d.Report(1, &wire.Heartbeat{Blames: uint8(Only(0))})
	d.Report(2, &wire.Heartbeat{Blames: uint8(Only(0))})
	d.Tick(0b111, true)
	assert.Equal(t, Only(0), d.Verdict().Unstable)
}

func TestCandidatesAreTheBestNodesThatFormAQuorum(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		verdict Verdict
		want    Nodes
		quorum  bool
	}{
		"one leaves, one stalls":   {Verdict{Leaving: 0b010, Stalled: 0b100}, 0b001, false},
		"one is short of space":    {Verdict{Short: 0b100}, 0b011, true},
		"two are short of space":   {Verdict{Short: 0b110}, 0b111, true},
		"short is the worst":       {Verdict{Short: 0b100, Unstable: 0b010}, 0b011, true},
		"all are unstable":         {Verdict{Unstable: 0b111}, 0b111, true},
		"and one of them is unfit": {Verdict{Unstable: 0b111, Unfit: 0b001}, 0b110, true},
		"a short one is out anyway": {
			Verdict{Unstable: 0b1111, Unfit: 0b001, Short: 0b1000}, 0b110, true,
		},
	} {
		tc.verdict.Up = 0b111
		nodes, quorum := tc.verdict.Candidates(0b111)
		assert.Equal(t, tc.want, nodes, name)
		assert.Equal(t, tc.quorum, quorum, name)
	}
}

// A node may go down without having been late. If it was a relay, no majority may be fit
// afterwards.
func TestEachLossOfTheLastRouteIsALapse(t *testing.T) {
	t.Parallel()
	for _, fit := range []Nodes{Only(0) | Only(1) | Only(2), Only(0)} {
		d := newCluster().nodes[0]
		now := *d.Verdict()
		d.routes[2].unrouted = 1
		d.updatePenalties(fit, &now)
		assert.Positive(t, d.penalties[2].due)
		assert.Zero(t, d.penalties[1].due)
	}
}

// Node 0 avoids its link to node 1, so its only prompt route leads through node 2.
func TestTheQuickRestartOfARelayIsNoLapseOfTheNodeThatUsesIt(t *testing.T) {
	t.Parallel()
	for _, restarts := range []bool{true, false} {
		c := newCluster()
		d := c.nodes[0]
		d.routes[1].avoidLink = times.memoryTicks()
		c.pass(times.Timeout)
		d.Tick(Only(1), true) // The connection to node 2 is closed for one tick.
		require.Equal(t, Only(0), d.Verdict().Unfit&Only(0))
		c.pass(2)
		if restarts {
			d.Probed(2, wire.Incarnation{Lo: 1})
		}
		c.pass(times.Interval)
		assert.Equal(t, restarts, d.penalties[0].ticks == 0, "restarts: %t", restarts)
	}
}
