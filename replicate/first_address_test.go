package replicate_test

import (
	"net"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/util/longtest"
	"github.com/viewstamp/viewstamp/replicate"
)

// firstAt formats a cluster of one node. peer returns its entry of Peers for a free port.
func firstAt(t *testing.T, peer func(port string) string) (c *cluster[*counter], free string) {
	t.Helper()
	c = formattedOnSockets[*counter](t, 1)
	free = c.configs[0].Peers[0]
	_, port, err := net.SplitHostPort(free)
	require.NoError(t, err)
	c.configs[0].Peers, c.configs[0].Key = []string{peer(port)}, []byte("the key of this test")
	return c, free
}

func TestAFirstNodeIsListedWhereItListensOnSockets(t *testing.T) {
	t.Parallel()
	c, free := firstAt(t, func(port string) string { return ":" + port })
	c.configs[0].Listen = free
	c.open(0, newCounter)
	assert.Equal(t, free, c.self(0).Address)
	c.submit(c.add(newCounter), "")

	c, _ = firstAt(t, func(string) string { return "127.0.0.1:0" })
	c.open(0, newCounter)
	c.submit(c.add(newCounter), "")
}

func TestAFirstNodeAtAWildcardTakesOnlyPeersOnLoopbackUntilItMovesOnSockets(t *testing.T) {
	t.Parallel()
	for _, host := range []string{"", "0.0.0.0"} {
		c, free := firstAt(t, func(port string) string { return net.JoinHostPort(host, port) })
		c.open(0, newCounter)
		for _, err := range []error{
			c.nodes[0].AddMember(c.ctx, "far.invalid:7000"),
			c.nodes[0].ReplaceMember(c.ctx, 0, "far.invalid:7000"),
		} {
			require.ErrorIs(t, err, replicate.ErrRefused)
			require.ErrorContains(t, err, "MoveMember")
		}
		require.NoError(t, c.nodes[0].MoveMember(c.ctx, 0, free))
		assert.Equal(t, free, c.self(0).Address)
	}
}

func TestAFirstNodeAtAWildcardGrowsOnOneMachineAndKeepsALaterAddressOnSockets(t *testing.T) {
	t.Parallel()
	longtest.Skip(t)
	c, free := firstAt(t, func(port string) string { return ":" + port })
	c.open(0, newCounter)
	second := c.add(newCounter)
	_, port, _ := net.SplitHostPort(free)
	for _, address := range []string{"localhost:" + port, free} {
		require.NoError(t, c.nodes[0].MoveMember(c.ctx, 0, address))
	}
	require.NoError(t, c.nodes[0].Close())
	c.open(0, newCounter)
	c.submit(0, "")
	c.submit(second, "")
	assert.Equal(t, free, c.self(0).Address)
}
