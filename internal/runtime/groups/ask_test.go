package groups

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/internal/runtime/replica"
)

// silence, in a script of statuses, leaves a request unanswered.
const silence = ^uint32(0)

// answerWith makes a group answer its requests with a script of statuses, and repeat the last. It
// returns the ticks at which the requests arrive, from now.
func answerWith(c *cluster, g *Group, script ...uint32) *[]int {
	start, arrivals := c.now, &[]int{}
	serviceOf(g).intercept = func(call Call) {
		status := script[min(len(*arrivals), len(script)-1)]
		*arrivals = append(*arrivals, c.now-start)
		if status != silence {
			g.Answer(call, g.ReplyTo(call.Request(), status))
		}
	}
	return arrivals
}

// R18: a refusal is final only while no log can hold a copy of the request.
func TestARequestIsRepeatedUntilItsOutcomeIsKnown(t *testing.T) {
	t.Parallel()
	const refused, full = replica.StatusNotAccepted, replica.StatusDiskFull
	for name, tc := range map[string]struct {
		script         []uint32
		held, wantHeld bool
		want           uint32
		arrivals       []int
	}{
		"an answer":     {script: []uint32{0}, arrivals: []int{0}},
		"a refusal":     {script: []uint32{refused}, want: refused, arrivals: []int{0}},
		"a full disk":   {script: []uint32{full}, want: full, arrivals: []int{0}},
		"a lost reply":  {script: []uint32{silence, 0}, wantHeld: true, arrivals: []int{0, 50}},
		"a new primary": {script: []uint32{statusNewView, 0}, wantHeld: true, arrivals: []int{0, 1}},
		"refusals after a lost reply": {
			script: []uint32{silence, refused, full, 0}, wantHeld: true, arrivals: []int{0, 50, 52, 56},
		},
		"no reply": {
			script: []uint32{silence}, want: StatusUnknown, wantHeld: true, arrivals: []int{0, 50, 150},
		},
		"refusals of a request that a log may hold": {
			script: []uint32{refused}, held: true, want: StatusUnknown, wantHeld: true,
			arrivals: []int{0, 2, 6, 14, 30, 62, 112, 162},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := newCluster(t, 1, First)
			g := c.nodes[0].Group(First)
			arrivals := answerWith(c, g, tc.script...)
			reply, held := g.Attempt(c.after(170), c.nodes[0].request(First), tc.held, nil)
			assert.Equal(t, tc.want, reply.Status)
			assert.Equal(t, tc.wantHeld, held)
			assert.Equal(t, tc.arrivals, *arrivals)
		})
	}
}

func TestAFullQueueRefusesOnlyARequestThatNoLogHolds(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1, First)
	n := c.nodes[0]
	n.queueFull = true
	for held, want := range map[bool]uint32{false: replica.StatusNotAccepted, true: StatusUnknown} {
		reply, stillHeld := n.Group(First).Attempt(c.after(10), n.request(First), held, nil)
		assert.Equal(t, want, reply.Status)
		assert.Equal(t, held, stillHeld)
	}
}

func TestARegisterBacksOffAndThenGivesUp(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1, First)
	g := c.nodes[0].Group(First)
	arrivals := answerWith(c, g, replica.StatusNotAccepted)
	reply := g.Register(c.after(1000), c.nodes[0].request(First))
	assert.Equal(t, replica.StatusNotAccepted, reply.Status)
	assert.Equal(t, []int{0, 1, 3, 7, 15, 31}, *arrivals)
}

func TestARequestWaitsForTheNextPrimary(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3, First)
	c.cutLink(0, 1)
	c.cutLink(0, 2)
	n, start := c.nodes[2], c.now
	assert.Zero(t, n.Group(First).Ask(c.after(1000), n.request(First)).Status)
	assert.Less(t, c.now-start, Timers().HeartbeatTicks, "the detector is faster than the timeout")
}

func TestANodeWithoutAQuorumEndsItsWaitingRequests(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3, First)
	c.cutLink(0, 1)
	c.cutLink(0, 2)
	n, ctx := c.nodes[0], c.after(1000)
	assert.Equal(t, StatusUnknown, n.Group(First).Ask(ctx, n.request(First)).Status)
	assert.Equal(t, replica.StatusNotAccepted, n.Group(First).Ask(ctx, n.request(First)).Status)
	assert.NoError(t, ctx.Err(), "neither has waited for its deadline")
}

// Clients see this number, and decide by it whether a request may be sent again.
func TestAnUnknownOutcomeHasTheStatusOfTheClientProtocol(t *testing.T) {
	t.Parallel()
	assert.Equal(t, protocol.StatusNotCommitted, protocol.Status(StatusUnknown))
}
