package client

import (
	"context"
	"net"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/client/clienttest"
	"github.com/viewstamp/viewstamp/impl/protocol"
)

var followed = route{stream: protocol.Named("shop"), topic: protocol.Named("orders")}

// withOutdatedRoute returns a client whose route leads to node 0, although node 1 is the primary.
func withOutdatedRoute(t *testing.T) (c *Client, outdated, primary string) {
	t.Helper()
	cluster, err := clienttest.New(3)
	require.NoError(t, err)
	t.Cleanup(cluster.Close)
	c, err = Open(t.Context(), Options{
		Addresses: cluster.Addresses(), User: clienttest.User, Password: clienttest.Password,
		Silence: time.Minute,
	})
	require.NoError(t, err)
	t.Cleanup(c.Close)
	outdated, primary = cluster.Addresses()[0], cluster.Addresses()[1]
	require.Equal(t, outdated, c.address(t.Context(), followed, 0, outage{}))
	cluster.SetPrimary(0, 1)
	return c, outdated, primary
}

func TestARouteInUseFollowsItsPrimary(t *testing.T) {
	t.Parallel()
	c, _, primary := withOutdatedRoute(t)
	require.Eventually(t, func() bool {
		return c.address(t.Context(), followed, 0, outage{}) == primary
	}, 30*time.Second, 10*time.Millisecond)
}

func TestARouteDoesNotReturnToANodeThatHasFailed(t *testing.T) {
	t.Parallel()
	minuteAgo := time.Now().Add(-time.Minute)
	for name, fail := range map[string]func(o *Options, node string){
		"no answer":     func(o *Options, node string) { o.unanswered.Store(node, minuteAgo) },
		"a failed ping": func(o *Options, node string) { o.failedPings.Store(node, minuteAgo) },
		"a slow node":   func(o *Options, node string) { o.left.Store(node, minuteAgo) },
		"a lossy path":  func(o *Options, node string) { o.lossy.add(node, 3) },
		"a closed port": func(o *Options, _ string) {
			o.Dial = func(context.Context, string) (net.Conn, error) { return nil, syscall.ECONNREFUSED }
		},
	} {
		c, outdated, primary := withOutdatedRoute(t)
		fail(&c.options, primary)
		c.followPrimary(followed, outdated)
		assert.Equal(t, outdated, c.cachedAddress(followed), name)
		assert.True(t, c.options.troubled(primary), name)
	}
}

func TestACheckDoesNotUndoANewerRoute(t *testing.T) {
	t.Parallel()
	c, outdated, _ := withOutdatedRoute(t)
	c.routes[followed] = routedTo("newer:1")
	c.followPrimary(followed, outdated)
	assert.Equal(t, "newer:1", c.cachedAddress(followed))
}

func TestOnlyOneRouteIsCheckedAtATime(t *testing.T) {
	t.Parallel()
	c, outdated, _ := withOutdatedRoute(t)
	require.NoError(t, c.main.slots.Acquire(t.Context(), pipeDepth)) // The first check cannot end.
	defer c.main.slots.Release(pipeDepth)
	begun := 0
	for partition := range uint32(100) {
		at := route{followed.stream, followed.topic, partition}
		c.routes[at] = routed{address: outdated}
		c.cachedAddress(at)
		if !c.routes[at].checkDue.IsZero() {
			begun++
		}
	}
	assert.Equal(t, 1, begun)
}
