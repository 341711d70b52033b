package groups

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/replica"
)

func TestABackupForwardsARequestAndReturnsItsReply(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3, First)
	n := c.nodes[1]
	reply := n.Group(First).Ask(c.after(20), n.request(First))
	assert.Zero(t, reply.Status)
	assert.Equal(t, wire.ReplicaID(0), reply.Replica)
	for _, n := range c.nodes {
		assert.Zero(t, n.Group(First).Pending())
	}
}

func TestAForwardedRequestIsNotForwardedAgain(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3, First)
	n := c.nodes[1]
	n.sent = nil
	n.Receive(2, n.request(First))
	require.Len(t, n.sent, 1)
	assert.Equal(t, wire.ReplicaID(2), n.sent[0].to)
	assert.Equal(t, replica.StatusNotAccepted, sentOf[*wire.Reply](n)[0].Status)
}

func TestAnAddressedRequestGoesToItsNode(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3, First)
	n := c.nodes[1]
	for to, want := range []uint32{10, 11, 12} {
		answerWith(c, c.nodes[to].Group(First), want)
		w := NewWaiter()
		require.True(t, n.Group(First).OfferTo(wire.ReplicaID(to), n.request(First), w))
		assert.Equal(t, want, w.Wait(c.after(5), n.Clock()).Status)
	}
	c.nodes[2].down = true
	w := NewWaiter()
	n.Group(First).OfferTo(2, n.request(First), w)
	assert.Equal(t, replica.StatusNotAccepted, w.Wait(c.after(0), n.Clock()).Status)
}

// unanswered sends a request from a backup to a primary that ignores it.
func unanswered(c *cluster, id wire.GroupID) (*Group, *Waiter) {
	answerWith(c, c.nodes[0].Group(id), silence)
	g, w := c.nodes[1].Group(id), NewWaiter()
	g.Offer(c.nodes[1].request(id), w)
	return g, w
}

func TestAGroupForgetsARequestAfterItsDeadline(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3, First)
	g, w := unanswered(c, First)
	c.pass(200)
	assert.Equal(t, 1, g.Pending())
	c.pass(sweepTicks)
	assert.Zero(t, g.Pending())
	assert.Nil(t, w.reply)
}

func TestOnlyRequestsOfEarlierViewsAreAbandoned(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3, First)
	g, w := unanswered(c, First)
	g.OfferTo(0, c.nodes[1].request(First), NewWaiter())
	view := g.host.Standing().View
	g.abandonAttempts(view)
	assert.Nil(t, w.reply)
	g.abandonAttempts(view + 1)
	assert.Equal(t, statusNewView, w.reply.Status)
	assert.Equal(t, 1, g.Pending(), "an addressed request does not depend on the view")
}

func TestAClosedGroupEndsItsRequestsAndRefusesNewOnes(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3, 1)
	g, w := unanswered(c, 1)
	n := c.nodes[1]
	n.Unlist(1)
	require.NoError(t, g.Close())
	assert.Equal(t, StatusUnknown, w.reply.Status)
	assert.Equal(t, replica.StatusNotAccepted, g.Ask(c.after(5), n.request(1)).Status)
	c.pass(1)
	assert.Equal(t, []*Group{n.Group(First)}, n.schedule.groups)
}

func TestTooManyPendingRequestsAreRefused(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3, First)
	g := c.nodes[1].Group(First)
	for number := range wire.RequestNumber(pendingMax - 1) {
		g.pending[callKey{number: number}] = Call{}
	}
	_, last := unanswered(c, First)
	assert.Nil(t, last.reply)
	_, excess := unanswered(c, First)
	assert.Equal(t, replica.StatusNotAccepted, excess.reply.Status)
}

func TestAnEventKnowsTheSizeOfItsPrepare(t *testing.T) {
	t.Parallel()
	prepare := &wire.Prepare{Header: wire.PrepareHeader{Size: 300}}
	assert.Equal(t, 300, (&Event{message: prepare}).PrepareBytes())
	assert.Equal(t, 300, (&Event{message: &wire.Relay{Message: prepare}}).PrepareBytes())
	assert.Zero(t, (&Event{message: &wire.Commit{}}).PrepareBytes())
}
