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
	require.Equal(t, outdated, c.address(t.Context(), followed, 0, ""))
	cluster.SetPrimary(0, 1)
	return c, outdated, primary
}

func TestARouteInUseFollowsItsPrimary(t *testing.T) {
	t.Parallel()
	c, _, primary := withOutdatedRoute(t)
	require.Eventually(t, func() bool {
		c.checkRoute(followed)
		return c.address(t.Context(), followed, 0, "") == primary
	}, 30*time.Second, 10*time.Millisecond)
}

func TestARouteIsCheckedAfterAReplyAndNotBeforeIt(t *testing.T) {
	t.Parallel()
	c, outdated, _ := withOutdatedRoute(t)
	c.routes[followed] = routed{address: outdated, checkAfter: time.Second}
	<-c.main.turn // The check cannot end, and so leaves the route as it is.
	defer func() { c.main.turn <- struct{}{} }()
	c.address(t.Context(), followed, 0, "")
	assert.Zero(t, c.routes[followed].checkDue)
	require.Equal(t, Succeeded, c.partition(t.Context(), followed, c.cluster.healthPing()).Verdict)
	assert.NotZero(t, c.routes[followed].checkDue)
}

func TestARouteDoesNotReturnToANodeThatHasFailed(t *testing.T) {
	t.Parallel()
	for name, fail := range map[string]func(c *Client, node string){
		"an earlier failure": func(c *Client, node string) { c.cluster.selector.NoteFailure(node) },
		"a closed port": func(c *Client, _ string) {
			c.cluster.dial = func(context.Context, string) (net.Conn, error) {
				return nil, syscall.ECONNREFUSED
			}
		},
		"a changed password": func(c *Client, _ string) {
			require.NoError(t, c.credentials.set(clienttest.User, "outdated", ""))
		},
	} {
		c, outdated, primary := withOutdatedRoute(t)
		fail(c, primary)
		c.followPrimary(followed, outdated)
		assert.Equal(t, outdated, c.routes[followed].address, name)
		assert.True(t, c.cluster.selector.Avoids(primary), name)
	}
}

func TestAFailureOfANodeEndsAllRoutesToIt(t *testing.T) {
	t.Parallel()
	c, outdated, primary := withOutdatedRoute(t)
	c.cluster.selector.NoteFailure(outdated)
	assert.NotEqual(t, outdated, c.address(t.Context(), followed, 0, ""))
	require.Eventually(t, func() bool { // Either of the other nodes may have won the race.
		c.checkRoute(followed)
		return c.address(t.Context(), followed, 0, "") == primary
	}, 30*time.Second, 10*time.Millisecond)
}

func TestAnAvoidedPrimaryIsUsedOnlyIfTheOthersAreOfNoUse(t *testing.T) {
	t.Parallel()
	c, _, primary := withOutdatedRoute(t)
	c.cluster.selector.NoteFailure(primary)
	assert.NotEqual(t, primary, c.unlessAvoided(primary, 1))
	assert.Equal(t, primary, c.unlessAvoided(primary, 2))
	assert.NotEqual(t, primary, c.unlessAvoided(primary, 3), "the primary may be of no use too")
}

func TestACheckDoesNotUndoANewerRoute(t *testing.T) {
	t.Parallel()
	c, outdated, _ := withOutdatedRoute(t)
	c.routes[followed] = routedTo("newer:1")
	c.followPrimary(followed, outdated)
	assert.Equal(t, "newer:1", c.routes[followed].address)
}

// The main link may lead to the same slow node, so a query for the primary would wait there too.
func TestARouteLeavesAFailedNodeWithoutAQuery(t *testing.T) {
	t.Parallel()
	c, outdated, _ := withOutdatedRoute(t)
	c.routes[followed] = routed{address: outdated}
	c.cluster.selector.NoteFailure(outdated)
	<-c.main.turn // No query can end.
	defer func() { c.main.turn <- struct{}{} }()
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
	defer cancel()
	assert.NotEqual(t, outdated, c.address(ctx, followed, 0, ""))
	assert.NoError(t, ctx.Err())
}

func TestOnlyOneRouteIsCheckedAtATime(t *testing.T) {
	t.Parallel()
	c, outdated, _ := withOutdatedRoute(t)
	<-c.main.turn // The first check cannot end.
	defer func() { c.main.turn <- struct{}{} }()
	begun := 0
	for partition := range uint32(100) {
		at := route{followed.stream, followed.topic, partition}
		c.routes[at] = routed{address: outdated}
		c.checkRoute(at)
		if !c.routes[at].checkDue.IsZero() {
			begun++
		}
	}
	assert.Equal(t, 1, begun)
}

func TestAClientForgetsPartitionsThatItNoLongerUses(t *testing.T) {
	t.Parallel()
	c, _, _ := withOutdatedRoute(t)
	steady := Partition{Stream: followed.stream, Topic: followed.topic}
	kept := c.sender(steady, false)
	for id := range uint32(20) {
		once := Partition{Stream: followed.stream, Topic: protocol.ID(id)}
		c.sender(once, false)
		c.address(t.Context(), steady.route(), 0, "")
		c.routesSwept = time.Now().Add(-routeLifetime)
		c.address(t.Context(), once.route(), 0, "")
	}
	assert.Same(t, kept, c.sender(steady, false))
	c.mu.Lock()
	defer c.mu.Unlock()
	assert.Len(t, c.routes, 2)
	assert.Len(t, c.senders, 2)
}
