package groups

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/detector"
)

func TestANodeIsPassedOverOnlyIfTheOthersCanGoOnWithoutIt(t *testing.T) {
	t.Parallel()
	n, all := newCluster(t, 3, First).nodes[0], nodesOf(0, 1, 2)
	self := nodesOf(0)
	for name, tc := range map[string]struct {
		verdict              detector.Verdict
		passedOver, degraded bool
		unready              Unready
	}{
		"healthy":       {verdict: detector.Verdict{Up: all}},
		"only unfit":    {verdict: detector.Verdict{Up: all, Unfit: self}},
		"only unstable": {verdict: detector.Verdict{Up: all, Unstable: self}},
		"needed":        {verdict: detector.Verdict{Up: nodesOf(0, 1), Stalled: self}},
		"alone":         {verdict: detector.Verdict{Up: self}, unready: UnreadyNoPrimary},
		"stalled":       {detector.Verdict{Up: all, Stalled: self}, true, false, UnreadyPassedOver},
		"unfit and unstable": {
			detector.Verdict{Up: all, Unfit: self, Unstable: self}, true, false, UnreadyPassedOver,
		},
		"degraded": {
			detector.Verdict{Up: all, Unstable: self, Degraded: true}, true, true, UnreadyPassedOver,
		},
	} {
		n.assume(tc.verdict)
		assert.Equal(t, tc.passedOver, n.PassedOver(0), name)
		assert.False(t, n.PassedOver(1), name)
		assert.Equal(t, tc.degraded, n.Degraded(), name)
		assert.Equal(t, tc.unready, n.Group(First).Unready(), name)
		assert.Equal(t, tc.unready == "", n.ReachesQuorum(), name)
		assert.Equal(t, tc.unready != "", n.Group(First).CutOff(), name)
	}
}

func TestSpaceIsLackingOnlyIfThePeersWithSpaceMakeNoQuorum(t *testing.T) {
	t.Parallel()
	n, all := newCluster(t, 3, First).nodes[0], nodesOf(0, 1, 2)
	for verdict, want := range map[detector.Verdict]bool{
		{Up: all}:                              false,
		{Up: all, Short: nodesOf(0, 1)}:        false,
		{Up: all, Short: nodesOf(1, 2)}:        true,
		{Up: nodesOf(0, 1), Short: nodesOf(1)}: true,
		{Up: nodesOf(0)}:                       false,
	} {
		n.assume(verdict)
		assert.Equal(t, want, n.LacksSpace(), "%+v", verdict)
	}
}

func TestAGroupServesOnlyInANormalViewWithAReachablePrimary(t *testing.T) {
	t.Parallel()
	n := newCluster(t, 3, First).nodes[0]
	n.assume(detector.Verdict{Up: nodesOf(0, 1)})
	assert.True(t, n.Serves(vsr.Standing{Status: vsr.StatusNormal, Primary: 1}))
	assert.False(t, n.Serves(vsr.Standing{Status: vsr.StatusNormal, Primary: 2}))
	assert.False(t, n.Serves(vsr.Standing{Status: vsr.StatusRecovering, Primary: 1}))
}

func TestHeartbeatsArePeriodicAndHaveTheFormOfTheFeatureLevel(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3, First, func(config *Config) {
		config.MayFound = func() bool { return false }
	})
	n := c.nodes[0]
	n.sent = nil
	c.pass(3 * Timers().CommitTicks)
	beats := sentOf[*wire.Heartbeat](n)
	require.Len(t, beats, 3*2)
	assert.InDelta(t, beats[0].Clock, beats[0].Echo, float64(2*testTick.Microseconds()))
	assert.False(t, beats[0].DiskShort || beats[0].DiskStalled || beats[0].Halted || beats[0].Leaving)
	n.HoldLevel(1)
	for _, leaving := range []bool{false, true} {
		require.True(t, c.nodes[1].hearHeartbeat(0, n.heartbeatFor(1, wire.Heartbeat{Leaving: leaving})))
		want := wire.Heartbeat{Hears: uint8(nodesOf(1)), Leaving: leaving}
		assert.Equal(t, want, *c.nodes[1].peers.LastReport(0))
	}
	assert.False(t, n.hearHeartbeat(1, &wire.Commit{Kind: wire.CommitIdle}))
}

func TestEachChangeOfAPeerIsLoggedOnce(t *testing.T) {
	t.Parallel()
	n, all, peers := newCluster(t, 3, First).nodes[0], nodesOf(0, 1, 2), nodesOf(1, 2)
	for _, step := range []struct {
		verdict detector.Verdict
		want    string // Empty if nothing is logged.
	}{
		{detector.Verdict{Up: all, Hears: peers}, ""},
		{detector.Verdict{Up: nodesOf(0, 1)}, `"lost a peer"`},
		{detector.Verdict{Up: nodesOf(0)}, "reaches no quorum"},
		{detector.Verdict{Up: all}, "reaches a quorum again"},
		{detector.Verdict{Up: nodesOf(0, 1), Leaving: nodesOf(2)}, "has shut down"},
		{detector.Verdict{Up: all}, "is back"},
		{detector.Verdict{Up: nodesOf(0, 1), Deaf: nodesOf(2)}, "does not hear this node"},
		{detector.Verdict{Up: all}, "is back"},
		{detector.Verdict{Up: all, Stalled: nodesOf(1)}, "does not answer"},
		{detector.Verdict{Up: all, Unstable: nodesOf(1)}, "keeps losing a peer"},
		{detector.Verdict{Up: all, Bypassed: nodesOf(1)}, "another node relays"},
		{detector.Verdict{Up: all, Degraded: true}, DegradedReasons},
		{detector.Verdict{Up: all}, ""},
		{detector.Verdict{Up: nodesOf(0), Leaving: nodesOf(0)}, ""},
	} {
		n.log.Reset()
		n.logPeers(&step.verdict)
		n.logPeers(&step.verdict)
		if step.want == "" {
			assert.Empty(t, n.log.String())
		} else {
			assert.Equal(t, 1, n.logged(step.want), "%s in %s", step.want, n.log.String())
		}
	}
}

// R28: one wrong clock moves neither the time that has certainly passed, nor the log at once.
func TestAWrongClockIsOutvotedAndLoggedAfterAWhile(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3, First)
	n, wrong := c.nodes[0], c.nodes[2]
	wrong.ahead = time.Hour
	c.pass(skewTicks)
	assert.Zero(t, n.logged("differ"))
	c.pass(skewTicks)
	assert.Equal(t, 1, n.logged("differ"))
	assert.InDelta(t, 3600, n.ClockOffset(2).Seconds(), 1)
	assert.LessOrEqual(t, wrong.Reached(), nodeClock{n}.Now())
	wrong.ahead = 0
	c.within(2*skewTicks, func() bool { return n.logged("agree again") == 1 })
}

// R27: the groups do not notice a broken link while a third node reaches both ends.
func TestAThirdNodeRelaysAroundABrokenLink(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3, First)
	c.cutLink(0, 2)
	c.pass(100)
	n := c.nodes[2]
	assert.Equal(t, wire.ReplicaID(1), n.Relay(0))
	assert.True(t, n.Reaches(0))
	assert.Zero(t, n.Group(First).Ask(c.after(20), n.request(First)).Status)
	assert.Zero(t, n.Group(First).host.Standing().View)
}

func TestAMessageIsRelayedOnceAndOnlyBetweenMembers(t *testing.T) {
	t.Parallel()
	n := newCluster(t, 3, First).nodes[1]
	for name, tc := range map[string]struct {
		from, origin, to wire.ReplicaID
		want             int
	}{
		"from its origin":   {0, 0, 2, 1},
		"from another node": {2, 0, 2, 0},
		"from a stranger":   {4, 4, 2, 0},
		"to a stranger":     {0, 0, 4, 0},
		"from this node":    {1, 1, 2, 0},
	} {
		n.sent = nil
		n.Receive(tc.from, &wire.Relay{
			Cluster: n.Node.cluster, Replica: tc.from, Origin: tc.origin, To: tc.to,
			Message: &wire.Commit{Cluster: n.Node.cluster, Replica: tc.origin},
		})
		assert.Len(t, n.sent, tc.want, name)
	}
}

// The heartbeats of such a node's groups come too rarely, so it would lose every view that it led.
func TestANodeWhoseTimersLagIsUnstableEvenIfItsReportKeepsChanging(t *testing.T) {
	t.Parallel()
	for skipped, unstable := range map[int]bool{0: false, 1: false, 8: true} {
		c := newCluster(t, 3, First)
		slow := c.nodes[2]
		slow.skippedTicks = skipped
		for range 1000 {
			slow.members.groupsLeft.Add(1)
			c.pass(1)
		}
		assert.Equal(t, unstable, c.nodes[0].peers.Verdict().Unstable.Has(slow.id), skipped)
	}
}

// Nodes 0 and 2 may both blame themselves. Below level 2 neither learns that of the other, and
// both would leave every view that they are to lead.
func TestANodeGivesUpItsPrimariesOnlyIfItCanTellItsPeers(t *testing.T) {
	t.Parallel()
	c, all := &cluster{t: t}, nodesOf(0, 1, 2)
	t.Cleanup(c.tasks.End)
	c.addNode(3)
	n := c.nodes[0]
	n.assume(detector.Verdict{Up: all, Unstable: nodesOf(0)})
	for level, want := range map[uint8]detector.Nodes{1: all, failoverLevel: nodesOf(1, 2)} {
		n.HoldLevel(level)
		candidates, _ := n.candidates(all)
		assert.Equal(t, want, candidates, "level %d", level)
	}
}

// Node 1 asks about its primary, node 0, in a cluster of five.
func TestAnotherPrimaryHasAQuorumUnlessTheReportsShowOtherwise(t *testing.T) {
	t.Parallel()
	type links = map[wire.ReplicaID]detector.Nodes
	for name, tc := range map[string]struct {
		up      detector.Nodes
		reports links
		level   uint8
		want    bool
	}{
		"direct links":  {nodesOf(0, 1, 2), links{0: nodesOf(1, 2), 2: nodesOf(0)}, 2, true},
		"a relay":       {nodesOf(0, 1, 2), links{0: nodesOf(2), 2: nodesOf(0, 3)}, 2, true},
		"no quorum":     {nodesOf(0, 1), links{0: nodesOf(1)}, 2, false},
		"an old report": {nodesOf(0, 1), links{0: nodesOf(1), 2: nodesOf(0, 1, 3, 4)}, 2, false},
		"level 1":       {nodesOf(0, 1), links{0: nodesOf(1)}, 1, true},
		"no report":     {nodesOf(0, 1), nil, 2, true},
	} {
		n := newCluster(t, 5, First, func(config *Config) {
			config.MayFound = func() bool { return false } // An identity would raise the level.
		}).nodes[1]
		n.HoldLevel(tc.level)
		n.assume(detector.Verdict{Up: tc.up, Links: nodesOf(0)})
		for node := range wire.ReplicaID(5) {
			report := &wire.Heartbeat{}
			if linked, has := tc.reports[node]; has {
				report.Links, report.Clock = uint8(linked), 1
			}
			n.peers.Report(node, report)
		}
		at := vsr.Standing{Status: vsr.StatusNormal, Primary: 0}
		assert.Equal(t, tc.want, n.HasPrimary(at), name)
		assert.True(t, n.Serves(at), "%s: requests take the same route", name)
	}
}
