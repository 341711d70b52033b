package detector

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/util/longtest"
)

func TestANodeThatMovesFarAwayStaysFit(t *testing.T) {
	t.Parallel()
	c := newCluster()
	c.dead = Only(2)
	c.pass(times.Timeout)
	c.slowDown(2, 15) // 150 ms each way.
	c.boot(2)
	c.pass(times.Timeout)
	for range times.memoryTicks() {
		c.pass(1)
		for node := range c.nodes {
			require.Zero(t, c.at(node).Unfit|c.at(node).Unstable)
		}
	}
}

func TestLearnersCountTowardsNoMajority(t *testing.T) {
	t.Parallel()
	const voters, learners = 0b00111, 0b11000
	for name, fault := range faults {
		c := newIdleCluster(5)
		c.dead = learners // They have not been started yet.
		for _, d := range c.nodes {
			d.SetMembers(voters|learners, voters)
		}
		c.pass(2 * times.Timeout)
		c.lapse(fault)
		c.lapse(fault)
		assert.Equal(t, Only(2), c.at(0).Unstable, name)
		assert.True(t, c.at(2).Degraded, name)
	}
}

func TestANodeThatMovesFarAwayWhileItRunsRecovers(t *testing.T) {
	t.Parallel()
	c := newCluster()
	c.slowDown(2, 7) // A round trip takes 140 ms longer.
	c.pass(times.memoryTicks() / 2)
	assert.Zero(t, c.at(2).Unstable)
	c.slowDown(2, 15)
	c.pass(2 * times.Timeout)
	assert.True(t, c.at(2).Degraded, "that looks like a queue")
	c.pass(times.memoryTicks())
	assert.False(t, c.at(2).Degraded)
}

func TestOneLateLinkIsBypassedAndMakesNoNodeUnfit(t *testing.T) {
	t.Parallel()
	c := newCluster()
	c.delay[link{0, 2}] = times.Slow + 1
	for range 2 * times.Timeout {
		c.pass(1)
		require.Zero(t, c.at(0).Unfit)
	}
	assert.EqualValues(t, 1, c.at(0).Via[2])
	assert.EqualValues(t, 1, c.at(2).Via[0])
}

func TestOnlyANodeWhoseLinksFailInTurnIsUnstable(t *testing.T) {
	t.Parallel()
	for want, peers := range map[Nodes][]wire.ReplicaID{0: {0, 0}, Only(2): {0, 1}} {
		c := newCluster()
		for _, peer := range peers {
			c.cut[link{2, peer}] = true
			c.pass(times.Timeout)
			clear(c.cut)
			c.pass(2 * times.Timeout)
		}
		assert.Equal(t, want, c.at(0).Unstable)
		assert.Equal(t, want != 0, c.at(2).Degraded)
		c.pass(times.memoryTicks() + times.recoveryTicks())
		assert.False(t, c.at(2).Degraded)
	}
}

func TestAPeerThatAnswersWithoutHeartbeatsIsUnfit(t *testing.T) {
	t.Parallel()
	c := newCluster()
	c.paused = Only(2)
	for range 2 * times.Timeout {
		c.nodes[0].Heard(2)
		c.nodes[1].Heard(2)
		c.pass(1)
	}
	assert.Equal(t, Only(2), c.at(0).Unstable)
}

func TestTheHiccupsOfABusyMachineAreNoLapses(t *testing.T) {
	t.Parallel()
	c := newCluster()
	for range 2 * times.Interval { // Each hiccup begins at another time after a heartbeat.
		c.reports[2].DiskTicks = 35
		c.slowDown(2, 17)
		c.pass(times.Interval)
		c.reports[2].DiskTicks = 0
		c.slowDown(2, 0)
		c.pass(times.Timeout + 1)
		require.Zero(t, c.at(0).Unstable)
	}
}

func TestShortTicksDoNotMakeTheNoiseOfAMachineALapse(t *testing.T) {
	t.Parallel()
	c := newCluster()
	for _, d := range c.nodes {
		d.times.Slow *= 5 // A tick has 2 ms.
	}
	for range 3 {
		c.lapse(faults["slow disk"])
		c.lapse(faults["congested"])
	}
	assert.Zero(t, c.at(0).Unstable)
}

func TestANodeThatWellConnectedNodesCannotReachIsUnstable(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		links    [5]uint8
		unstable Nodes
	}{
		"a triangle with a tail": {[5]uint8{0b00010, 0b00101, 0b11010, 0b10100, 0b01100}, 0b00001},
		"a chain":                {[5]uint8{0b00010, 0b00101, 0b01010, 0b10100, 0b01000}, 0b10001},
		"a star":                 {[5]uint8{0b00100, 0b00100, 0b11011, 0b00100, 0b00100}, 0},
	} {
		const centre = 2
		d := New(centre)
		d.Start(times, 0b11111, 0b11111)
		for _, want := range []Nodes{0, tc.unstable} { // The first lapse is forgiven.
			for range 3 * times.Timeout / 2 {
				for node, links := range tc.links {
					d.Report(wire.ReplicaID(node), &wire.Heartbeat{Hears: links, Links: links})
				}
				for peer := range Nodes(tc.links[centre]).All {
					d.Heard(peer)
				}
				d.Tick(0b11111, true)
			}
			assert.Equal(t, want, d.Verdict().Unstable, name)
		}
	}
}

// linkedBy returns a cluster that has had only some links since its start. The bits of links stand
// for the pairs of nodes.
func linkedBy(count int, links uint32) *cluster {
	c := newIdleCluster(count)
	for a := range wire.ReplicaID(count) {
		for b := range a {
			c.cut[link{a, b}] = links&1 == 0
			c.cut[link{b, a}] = links&1 == 0
			links >>= 1
		}
	}
	c.pass(3 * times.Timeout)
	return c
}

// hasLinkedQuorum reports whether one of the running nodes has links to a view-change quorum.
func (c *cluster) hasLinkedQuorum(running Nodes) bool {
	for node := range running.All {
		if (c.at(int(node)).Links&running).Count()+1 >= vsr.QuorumsOf(len(c.nodes)).ViewChange {
			return true
		}
	}
	return false
}

// lastingPrimaries returns the nodes whose views no quorum asks to end.
func (c *cluster) lastingPrimaries() (lasting Nodes) {
	voters, quorum := members.Below(len(c.nodes)), vsr.QuorumsOf(len(c.nodes)).ViewChange
	for primary := range voters.All {
		asking := 0
		for node := range c.nodes {
			if candidates, enough := c.at(node).Candidates(voters); enough && !candidates.Has(primary) {
				asking++
			}
		}
		lasting.AddIf(asking < quorum, primary)
	}
	return lasting
}

// eachPartialPartition visits all graphs of up to five nodes and a sample of larger ones. A short
// test samples those of five too.
func eachPartialPartition(visit func(c *cluster, name string)) {
	graphsMax := longtest.Size[uint32](1024, 64)
	for count := 3; count <= vsr.ReplicaCountMax; count++ {
		graphs := uint32(1) << (count * (count - 1) / 2)
		random := rand.New(rand.NewPCG(1, 1)) //nolint:forbidigo // It is seeded.
		for links := range min(graphs, graphsMax) {
			if graphs > graphsMax { // In a denser graph, nearly all nodes reach each other.
				links = random.Uint32N(graphs) & (random.Uint32() | random.Uint32())
			}
			visit(linkedBy(count, links), fmt.Sprintf("%d nodes with the links %b", count, links))
		}
	}
}

func TestInEveryPartialPartitionAllPrimariesReachEachOther(t *testing.T) {
	t.Parallel()
	eachPartialPartition(func(c *cluster, name string) {
		if !c.hasLinkedQuorum(members.Below(len(c.nodes))) {
			return
		}
		lasting := c.lastingPrimaries()
		require.NotZero(t, lasting, name)
		for node := range lasting.All {
			require.Zero(t, lasting&^c.at(int(node)).Up, "%s: out of reach of node %d", name, node)
		}
	})
}
