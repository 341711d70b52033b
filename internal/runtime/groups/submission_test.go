package groups

import (
	"context"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/exchange"
	"github.com/viewstamp/viewstamp/internal/runtime/replica"
)

// outcomes is a caller that records the statuses which it is told, and the flushes of its output.
type outcomes struct {
	statuses []uint32
	flushes  int
}

func (o *outcomes) Conclude(reply *wire.Reply, _ bool) exchange.Flusher {
	o.statuses = append(o.statuses, reply.Status)
	return o
}

func (o *outcomes) Flush() { o.flushes++ }

func submit(ctx context.Context, n *testNode, id wire.GroupID, held bool) (*Submission, *outcomes) {
	told := &outcomes{}
	s := n.Group(id).NewSubmission(ctx, n.request(id), held, told)
	s.Start()
	return s, told
}

func TestTheEventLoopEndsASubmissionAtItsDeadline(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1, First)
	g := c.nodes[0].Group(First)
	arrivals := answerWith(c, g, silence)
	_, told := submit(c.after(70), c.nodes[0], First, false)
	c.pass(69)
	assert.Empty(t, told.statuses)
	c.pass(200)
	assert.Equal(t, &outcomes{[]uint32{StatusUnknown}, 1}, told)
	assert.Equal(t, []int{0, 50}, *arrivals)
	assert.Empty(t, g.submissions)
}

// R18: a caller who was told "not accepted" may use the request's number again.
func TestNoCopyIsSentAfterASubmissionIsGivenUp(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1, First)
	n := c.nodes[0]
	arrivals := answerWith(c, n.Group(First), silence)
	queued := &outcomes{}
	s := n.Group(First).NewSubmission(t.Context(), n.request(First), false, queued)
	s.GiveUp()
	s.Start()
	assert.Equal(t, &outcomes{[]uint32{replica.StatusNotAccepted}, 1}, queued)
	assert.Empty(t, *arrivals)

	s, sent := submit(t.Context(), n, First, false)
	s.GiveUp()
	s.GiveUp()
	s.Answer(n.Group(First).ReplyTo(n.request(First), 0))
	c.pass(200)
	assert.Equal(t, &outcomes{[]uint32{StatusUnknown}, 1}, sent)
	assert.Len(t, *arrivals, 1)
}

func TestAGroupWithAPausedSubmissionStaysAwakeAndEndsItWhenClosed(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1, 1)
	n := c.nodes[0]
	g := n.Group(1)
	arrivals := answerWith(c, g, replica.StatusNotAccepted)
	_, told := submit(t.Context(), n, 1, true)
	c.pass(300)
	assert.Equal(t, []int{0, 2, 6, 14, 30, 62, 112, 162, 212, 262}, *arrivals)
	n.Unlist(1)
	require.NoError(t, g.Close())
	assert.Equal(t, []uint32{StatusUnknown}, told.statuses)
}

func TestANewViewGetsAWaitingRequestInItsFirstTick(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3, First)
	n := c.nodes[2]
	answerWith(c, c.nodes[0].Group(First), silence)
	submit(t.Context(), n, First, false)
	c.nodes[0].Group(First).Host().LeaveView()
	c.within(40, func() bool {
		now := n.Group(First).Host().Standing()
		return now.View > 0 && now.Status == vsr.StatusNormal
	})
	c.pass(1)
	assert.Len(t, sentOf[*wire.Request](n), 2)
}

// deferring is a shard that keeps the output which it should flush later.
type deferring struct {
	Shard
	later []exchange.Flusher
}

func (s *deferring) FlushLater(f exchange.Flusher) { s.later = append(s.later, f) }

func TestAnEventLoopLeavesTheFlushToItsShard(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1, First)
	g := c.nodes[0].Group(First)
	shard := &deferring{Shard: g.shard}
	g.shard = shard
	answerWith(c, g, 0)
	_, told := submit(t.Context(), c.nodes[0], First, false)
	assert.Equal(t, &outcomes{statuses: []uint32{0}}, told)
	assert.Equal(t, []exchange.Flusher{told}, shard.later)
}
