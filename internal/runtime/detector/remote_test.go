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
)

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
		d.Start(times, 0b11111)
		for node, links := range tc.links {
			d.Report(wire.ReplicaID(node), &wire.Heartbeat{Hears: links, Links: links})
		}
		for _, want := range []Nodes{0, tc.unstable} { // The reports need time to agree.
			for range times.linkTicks() {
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
			c.cut[[2]wire.ReplicaID{a, b}] = links&1 == 0
			c.cut[[2]wire.ReplicaID{b, a}] = links&1 == 0
			links >>= 1
		}
	}
	c.pass(2 * times.Timeout)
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
	graphsMax := uint32(1024)
	if testing.Short() {
		graphsMax = 64
	}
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
