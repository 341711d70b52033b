package detector

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/viewstamp/viewstamp/impl/wire"
)

// lose sends 100 packets over each link, one every other tick, and loses some evenly.
func (c *cluster) lose(percent map[[2]wire.ReplicaID]int) {
	for sent := range 100 {
		for link, share := range percent {
			lost := sent * share / 100
			c.nodes[link[0]].Packets(link[1], sent-lost, lost)
		}
		c.pass(2)
	}
}

func TestOnlyANodeWhosePacketLossStandsOutIsCongested(t *testing.T) {
	t.Parallel()
	type percent map[[2]wire.ReplicaID]int
	for name, tc := range map[string]struct {
		loss      percent
		congested Nodes
	}{
		"inbound":        {percent{{0, 2}: 15, {1, 2}: 15}, Only(2)},
		"outbound":       {percent{{2, 0}: 15, {2, 1}: 15}, Only(2)},
		"little":         {percent{{0, 2}: 5, {1, 2}: 5}, 0},
		"one link":       {percent{{0, 2}: 30, {2, 0}: 30}, 0},
		"the others too": {percent{{0, 2}: 15, {1, 2}: 15, {0, 1}: 7}, 0},
	} {
		c := newCluster()
		c.lose(tc.loss)
		for node := range c.nodes {
			assert.Equal(t, tc.congested, c.at(node).Congested, "%s, at node %d", name, node)
		}
		c.pass(times.memoryTicks())
		assert.Zero(t, c.at(2).Congested, "%s: the loss has ended", name)
	}
}

func TestTheRetransmissionsOfOneOutageAreNoFrequentLoss(t *testing.T) {
	t.Parallel()
	c := newCluster()
	for lost := range 10 {
		c.nodes[0].Packets(2, 1, lost)
	}
	c.nodes[0].Packets(2, 2, 10)
	c.pass(times.Timeout)
	assert.Zero(t, c.at(0).Late)
}

func TestANodeProbesOnlyAfterALoss(t *testing.T) {
	t.Parallel()
	d := newCluster().nodes[0]
	d.Packets(1, 1000, 0)
	d.Packets(1, 5, 0)
	assert.Zero(t, d.Probes(0), "a new connection counts from zero")
	d.Packets(1, 6, 1)
	assert.Equal(t, Nodes(0b110), d.Probes(0))
	assert.Zero(t, d.Probes(1))
	d.Packets(1, 6+deliveriesPerLoss, 1)
	assert.Zero(t, d.Probes(0))
}

func TestANodeDoesNotProbeALinkWhoseLossIsBeyondDoubt(t *testing.T) {
	t.Parallel()
	c := newCluster()
	c.lose(map[[2]wire.ReplicaID]int{{0, 2}: 30})
	assert.Equal(t, Only(1), c.nodes[0].Probes(0))
}

func TestALossyLinkIsBypassedOnlyOverSteadyOnes(t *testing.T) {
	t.Parallel()
	for lossOfRelay, via := range map[int]wire.ReplicaID{0: 1, 30: 2} {
		c := newCluster()
		c.lose(map[[2]wire.ReplicaID]int{{0, 2}: 30, {1, 2}: lossOfRelay})
		assert.Equal(t, via, c.at(0).Via[2], "the relay loses %d %%", lossOfRelay)
	}
}

func TestTheWayAroundALossyLinkAvoidsOtherLossyOnes(t *testing.T) {
	t.Parallel()
	c := newClusterOf(5)
	c.lose(map[[2]wire.ReplicaID]int{{2, 0}: 30, {2, 1}: 30})
	assert.Equal(t, []wire.ReplicaID{3, 3}, c.at(2).Via[:2])
}
