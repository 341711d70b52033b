package detector

import (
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

// lastingPrimaries returns the nodes whose views no quorum asks to end. It returns false if no node
// has links to such a quorum.
func (c *cluster) lastingPrimaries() (lasting Nodes, promised bool) {
	voters, quorum := members.Below(len(c.nodes)), vsr.QuorumsOf(len(c.nodes)).ViewChange
	for primary := range voters.All {
		promised = promised || c.at(int(primary)).Links.Count()+1 >= quorum
		asking := 0
		for node := range c.nodes {
			if candidates, enough := c.at(node).Candidates(voters); enough && !candidates.Has(primary) {
				asking++
			}
		}
		lasting.AddIf(asking < quorum, primary)
	}
	return lasting, promised
}

func TestInEveryPartialPartitionAllPrimariesReachEachOther(t *testing.T) {
	t.Parallel()
	graphsMax := uint32(1024) // That is all graphs of up to five nodes, and a sample of larger ones.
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
			c := linkedBy(count, links)
			lasting, promised := c.lastingPrimaries()
			if !promised {
				continue
			}
			require.NotZero(t, lasting, "%d nodes with the links %b", count, links)
			for node := range lasting.All {
				require.Zero(t, lasting&^c.at(int(node)).Up,
					"%d nodes with the links %b: primaries that node %d does not reach", count, links, node)
			}
		}
	}
}
