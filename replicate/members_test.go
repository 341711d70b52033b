package replicate_test

import (
	"context"
	"os"
	"slices"
	"strconv"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/util/longtest"
	"github.com/viewstamp/viewstamp/internal/util/ports"
	"github.com/viewstamp/viewstamp/replicate"
)

// join starts another node, which knows only its address and that of node via. change must add that
// address. join returns the node's index in the cluster.
func (c *cluster[M]) join(via int, newMachine func() M, change func(address string) error) int {
	c.t.Helper()
	i := c.reserve()
	address, config := c.at[i], &c.configs[i]
	config.Cluster, config.Key, config.TLS = "", c.configs[via].Key, c.configs[via].TLS
	var changing sync.WaitGroup
	defer changing.Wait()
	changing.Go(func() { assert.NoError(c.t, change(address)) })
	require.NoError(c.t, replicate.Join(c.ctx, *config, address, c.self(via).Address))
	c.open(i, newMachine)
	return i
}

// add adds a node that has the key and the TLS settings of node 0, and returns its index.
func (c *cluster[M]) add(newMachine func() M) int {
	c.t.Helper()
	return c.join(0, newMachine, func(a string) error { return c.nodes[0].AddMember(c.ctx, a) })
}

func (c *cluster[M]) self(i int) replicate.Member {
	all := c.nodes[i].Members()
	return all[slices.IndexFunc(all, func(m replicate.Member) bool { return m.Self })]
}

func TestAClusterGrowsReplacesAllItsNodesAndShrinks(t *testing.T) {
	t.Parallel()
	longtest.Skip(t)
	synctest.Test(t, func(t *testing.T) {
		c := started(t, 1, newCounter)
		count := 0
		submitAt := func(nodes ...int) {
			for _, i := range nodes {
				count++
				require.Equal(t, strconv.Itoa(count), c.submit(i, "x"))
			}
		}
		submitAt(0)
		for range 2 {
			submitAt(c.add(newCounter))
			for _, m := range c.nodes[0].Members() {
				require.Equal(t, "voter", m.Role)
			}
		}
		for old := range 3 { // The node that leaves makes the call.
			leaving, number := c.nodes[old], c.self(old).Node
			submitAt(c.join(old, newCounter, func(a string) error {
				return leaving.ReplaceMember(c.ctx, number, a)
			}))
			require.ErrorIs(t, leaving.Wait(), replicate.ErrRemoved)
			_, err := replicate.Open(c.listening(old), newCounter)
			require.ErrorIs(t, err, replicate.ErrRemoved)
		}
		c.closeAll()
		for i := 3; i < 6; i++ {
			c.open(i, newCounter)
		}
		submitAt(3, 4, 5)
		for _, i := range []int{3, 4} {
			// The nodes have just started, and a change is refused until they have all their links.
			require.EventuallyWithT(t, func(attempt *assert.CollectT) {
				assert.NoError(attempt, c.nodes[5].RemoveMember(c.ctx, c.self(i).Node))
			}, patience, 50*time.Millisecond)
			require.Len(t, c.nodes[5].Members(), 5-i)
			submitAt(5)
		}
		require.NoError(t, c.nodes[5].Close())
		c.open(5, newCounter)
		submitAt(5)
		require.Len(t, c.nodes[5].Members(), 1)
	})
}

func TestANodeMovesAndLosesItsDiskAfterAChange(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := started(t, 3, newCounter)
		c.awaitLog(2, "the cluster has its identity") // Without it, it may take node 1 for a stranger.
		c.submit(0, "x")
		require.NoError(t, c.nodes[2].Close())
		added := c.join(0, newCounter, func(address string) error {
			return c.nodes[0].ReplaceMember(c.ctx, 2, address)
		})
		c.at[added] = "moved.invalid:1"
		require.NoError(t, c.nodes[added].MoveMember(c.ctx, c.self(added).Node, c.at[added]))
		require.NoError(t, c.nodes[added].Close())
		require.NoError(t, os.RemoveAll(c.configs[added].Dir))
		require.NoError(t, replicate.Join(c.ctx, c.configs[added], c.at[added], c.self(0).Address))
		c.open(added, newCounter)
		c.await(added, ready)
		require.NoError(t, c.nodes[0].Close())
		require.Equal(t, "2", c.submit(added, "x"))

		c.open(2, newCounter) // It was down during its removal, and learns of it now.
		require.ErrorIs(t, c.nodes[2].Wait(), replicate.ErrRemoved)
	})
}

func TestAChangeThatCannotWorkIsRefusedOrTakenBackOnSockets(t *testing.T) {
	t.Parallel()
	c := startedOnSockets(t, 3, newCounter)
	node := c.nodes[0]
	c.await(1, ready)
	connected := func() bool { return node.Members()[1].Reachable && node.Members()[2].Reachable }
	c.eventually(connected)
	require.NoError(t, c.nodes[2].Close())
	c.eventually(func() bool { return !node.Members()[2].Reachable })
	for text, err := range map[string]error{
		"repair or remove node 2": node.RemoveMember(c.ctx, 1),
		"node 5 is no member":     node.RemoveMember(c.ctx, 5),
		"node -1 is no member":    node.ReplaceMember(c.ctx, -1, "localhost:1"),
		"expected HOST:PORT":      node.AddMember(c.ctx, "nowhere"),
		"node 1 has the address":  node.MoveMember(c.ctx, 0, c.configs[0].Peers[1]),
		"set Config.Key":          node.AddMember(c.ctx, "node.invalid:1"),
	} {
		require.ErrorIs(t, err, replicate.ErrRefused, text)
		require.ErrorContains(t, err, text)
	}

	absent, err := ports.Free(1)
	require.NoError(t, err)
	waiting, cancel := context.WithCancel(c.ctx)
	defer cancel()
	result := make(chan error, 1)
	go func() { result <- node.AddMember(waiting, absent[0]) }()
	c.eventually(func() bool { return len(node.Members()) == 4 })
	require.Equal(t, "learner", node.Members()[3].Role)
	require.Equal(t, "1", c.submit(0, "x"), "a learner that is down counts in no quorum")
	require.NoError(t, node.RemoveMember(c.ctx, 3))
	require.ErrorContains(t, <-result, "has been removed meanwhile")
}

func TestJoinRefusesAWrongKey(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := started(t, 1, newCounter)
		c.reserve()
		config := c.configs[1]
		config.Key = []byte("wrong")
		err := replicate.Join(c.ctx, config, c.at[1], c.configs[0].Peers[0])
		require.ErrorContains(t, err, "another key")
	})
}
