package detector

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
)

func TestNodesThatNeedOneRelayForAQuorumNameIt(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		nodes int
		links []link
		// relays has the sole relay of each node that has one.
		relays map[int]wire.ReplicaID
	}{
		"a triangle":        {3, []link{{0, 1}, {0, 2}, {1, 2}}, nil},
		"a star of three":   {3, []link{{0, 2}, {1, 2}}, map[int]wire.ReplicaID{0: 2, 1: 2}},
		"a node is cut off": {3, []link{{1, 2}}, nil},
		"a ring":            {5, []link{{0, 1}, {1, 2}, {2, 3}, {3, 4}, {0, 4}}, nil},
		"two triangles that share a node": {
			5,
			[]link{{0, 1}, {0, 2}, {1, 2}, {2, 3}, {2, 4}, {3, 4}},
			map[int]wire.ReplicaID{0: 2, 1: 2, 3: 2, 4: 2},
		},
		"a triangle with a tail": {
			5, []link{{0, 1}, {1, 2}, {2, 3}, {2, 4}, {3, 4}}, map[int]wire.ReplicaID{1: 2},
		},
	} {
		c, voters := newClusterOf(tc.nodes), members.Below(tc.nodes)
		for a := range voters.All {
			for b := range voters.All {
				c.cut[link{a, b}] = a != b && !slices.Contains(tc.links, link{min(a, b), max(a, b)})
			}
		}
		c.pass(2 * times.Timeout)
		for node, d := range c.nodes {
			want, wanted := tc.relays[node]
			relay, found := d.SoleRelay(voters)
			assert.Equal(t, wanted, found, "%s: node %d", name, node)
			assert.Equal(t, want, relay, "%s: node %d", name, node)
		}

		clear(c.cut)
		c.pass(times.Timeout)
		for node, d := range c.nodes {
			_, found := d.SoleRelay(voters)
			assert.False(t, found, "%s: node %d has its links again", name, node)
		}
	}
}

func TestInEveryPartialPartitionARestartIsSafeIfAllOthersAreReady(t *testing.T) {
	t.Parallel()
	eachPartialPartition(func(c *cluster, name string) {
		voters := members.Below(len(c.nodes))
		if !c.hasLinkedQuorum(voters) {
			return
		}
		var ready Nodes
		for node := range voters.All {
			_, needsRelay := c.nodes[node].SoleRelay(voters)
			reachesQuorum := c.at(int(node)).Up.Count() >= vsr.QuorumsOf(voters.Count()).Replication
			ready.AddIf(reachesQuorum && !needsRelay, node)
		}
		for restarted := range voters.All {
			if others := voters &^ Only(restarted); others&^ready == 0 {
				require.True(t, c.hasLinkedQuorum(others), "%s: without node %d", name, restarted)
			}
		}
	})
}

func TestALearnerCanBeTheSoleRelay(t *testing.T) {
	t.Parallel()
	const voters, learner = 0b011, 2
	relay, found := linkedBy(3, 0b110).nodes[0].SoleRelay(voters)
	assert.True(t, found)
	assert.EqualValues(t, learner, relay)
}
