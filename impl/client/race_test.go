package client

import (
	"context"
	"errors"
	"net"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/selector"
)

// pingedNode answers pings.
type pingedNode struct {
	// delay is how long it takes to connect.
	delay     time.Duration
	unhealthy bool
	// healthyFor postpones unhealthy.
	healthyFor time.Duration
}

var (
	nearNode      = pingedNode{delay: time.Millisecond}
	fartherNode   = pingedNode{delay: 20 * time.Millisecond}
	slowNode      = pingedNode{delay: time.Second}
	muteNode      = pingedNode{delay: time.Hour}
	unhealthyNode = pingedNode{unhealthy: true}
)

// withNodes runs a test in virtual time. The nodes have the addresses "a", "b" and so on.
func withNodes(t *testing.T, nodes []pingedNode, test func(*cluster)) (dials int) {
	t.Helper()
	var count atomic.Int32
	synctest.Test(t, func(t *testing.T) {
		c, began := &Client{}, time.Now()
		o, err := newCluster(Options{Addresses: []string{"a:1"}, User: "root"}, environment{c})
		require.NoError(t, err)
		c.cluster = o
		for i := range nodes {
			o.roster.Store(string(rune('a'+i)), nil)
		}
		o.dial = func(ctx context.Context, address string) (net.Conn, error) {
			count.Add(1)
			return nodes[address[0]-'a'].dial(ctx, time.Since(began))
		}
		test(o)
		<-time.After(time.Minute) // The last pings end.
	})
	return int(count.Load())
}

func (n pingedNode) dial(ctx context.Context, age time.Duration) (net.Conn, error) {
	select {
	case <-ctx.Done():
		return nil, ctx.Err()
	case <-time.After(n.delay):
	}
	reply := &wire.Reply{Operation: wire.OperationNonReplicated}
	if n.unhealthy && age >= n.healthyFor {
		reply.Status = uint32(protocol.StatusNotAccepted)
	}
	client, node := net.Pipe()
	go func() {
		if _, err := readFrame(node); err == nil {
			_, _ = node.Write(wire.AppendClientReply(nil, reply))
		}
	}()
	return client, nil
}

func TestTheFirstHealthyNodeToAnswerIsTheSubstitute(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		nodes         []pingedNode
		avoided, want string
		pings         int
	}{
		"the nearest":           {[]pingedNode{muteNode, fartherNode, nearNode}, "", "c", 3},
		"two unhealthy nodes":   {[]pingedNode{unhealthyNode, unhealthyNode, nearNode}, "", "c", 3},
		"two slow nodes":        {[]pingedNode{slowNode, slowNode, nearNode}, "", "c", 3},
		"a head start":          {[]pingedNode{fartherNode, nearNode, nearNode}, "", "", 1},
		"none is better":        {[]pingedNode{unhealthyNode, unhealthyNode, muteNode}, "", "", 3},
		"the nearest avoided":   {[]pingedNode{muteNode, fartherNode, nearNode}, "c", "b", 2},
		"the only one avoided":  {[]pingedNode{muteNode, muteNode, nearNode}, "c", "c", 3},
		"the current avoided":   {[]pingedNode{nearNode, fartherNode}, "a", "b", 1},
		"there is no other one": {[]pingedNode{muteNode}, "", "", 0},
	} {
		dials := withNodes(t, tc.nodes, func(o *cluster) {
			o.selector.NoteFailure(tc.avoided)
			var callers sync.WaitGroup
			for range 10 {
				callers.Go(func() {
					assert.Equal(t, tc.want, o.substituteFor(context.Background(), "a"), name)
				})
			}
			callers.Wait()
			assert.Equal(t, tc.want != "", o.selector.Avoids("a"), name)
			<-time.After(selector.Avoidance)
			assert.False(t, o.selector.Avoids("a"), name)
		})
		assert.Equal(t, tc.pings, dials, "%s: the callers share their pings", name)
	}
}

func TestAFailureOutdatesARaceThatTheNodeHasWon(t *testing.T) {
	t.Parallel()
	withNodes(t, []pingedNode{nearNode, fartherNode}, func(o *cluster) {
		assert.Empty(t, o.substituteFor(context.Background(), "a"))
		o.selector.NoteFailure("a")
		assert.Equal(t, "b", o.substituteFor(context.Background(), "a"))
	})
}

func TestOnlyAMovableRequestLeavesItsNodeEarly(t *testing.T) {
	t.Parallel()
	const ms, stays = time.Millisecond, 5 * time.Second
	worsening := pingedNode{unhealthy: true, healthyFor: 1200 * ms}
	for name, tc := range map[string]struct {
		nodes          []pingedNode
		movable, other time.Duration
	}{
		"healthy":             {[]pingedNode{fartherNode, nearNode}, stays, stays},
		"unhealthy":           {[]pingedNode{unhealthyNode, nearNode}, 500 * ms, stays},
		"after a passed ping": {[]pingedNode{worsening, nearNode}, 1500 * ms, stays},
		"all nodes unhealthy": {[]pingedNode{unhealthyNode, unhealthyNode}, stays, stays},
		"slow":                {[]pingedNode{slowNode, nearNode}, 750 * ms, stays},
		"all nodes slow":      {[]pingedNode{slowNode, slowNode}, stays, stays},
		"mute":                {[]pingedNode{muteNode, nearNode}, 750 * ms, 2000 * ms},
		"all nodes mute":      {[]pingedNode{muteNode, muteNode}, 2000 * ms, 2000 * ms},
	} {
		for movable, want := range map[bool]time.Duration{true: tc.movable, false: tc.other} {
			withNodes(t, tc.nodes, func(o *cluster) {
				began, left := time.Now(), make(chan struct{})
				stop := o.selector.Watch("a", movable, func() { close(left) })
				select {
				case <-left:
				case <-time.After(stays):
				}
				stop()
				assert.WithinDuration(t, began.Add(want), time.Now(), 10*ms, "%s, movable %v", name, movable)
				assert.Equal(t, want != stays, o.selector.Avoids("a"), name)
			})
		}
	}
}

func TestASlowAttemptToConnectEndsOnlyIfAnotherNodeIsBetter(t *testing.T) {
	t.Parallel()
	for other, want := range map[pingedNode]error{nearNode: errSilent, slowNode: nil} {
		withNodes(t, []pingedNode{slowNode, other}, func(o *cluster) {
			conn, err := o.connect(context.Background(), "a", wire.ClientID{Lo: 1})
			assert.Equal(t, want, errors.Unwrap(err))
			if err == nil {
				_ = conn.Close()
			}
		})
	}
}

func TestARequestIsMovableUnlessItCouldBeLostOrDuplicated(t *testing.T) {
	t.Parallel()
	for code, want := range map[protocol.Code]bool{
		protocol.CodeFindPrimary: true, protocol.CodeCreateStream: true, protocol.CodeSendNumbered: true,
		protocol.CodeSend: false, protocol.CodeStoreOffset: false,
	} {
		for _, unnumbered := range []bool{false, true} {
			s := NewSession(SessionConfig{Unnumbered: unnumbered})
			s.Submit(Request{Code: code, Repeat: true})
			assert.Equal(t, !unnumbered, s.movable(), "%s before the login", code)
			s.phase = ready
			require.NotNil(t, s.Retry().Send)
			assert.Equal(t, want && !unnumbered, s.movable(), code)
		}
	}
}

func TestSlowRequestsShareOnePing(t *testing.T) {
	t.Parallel()
	dials := withNodes(t, []pingedNode{muteNode}, func(o *cluster) {
		var requests sync.WaitGroup
		for range 50 {
			requests.Add(1)
			o.selector.Watch("a", false, requests.Done)
		}
		requests.Wait()
	})
	assert.Equal(t, 1, dials)
}
