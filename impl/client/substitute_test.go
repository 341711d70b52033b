package client

import (
	"context"
	"net"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// pingedNode answers pings.
type pingedNode struct {
	// delay is how long it takes to connect.
	delay time.Duration
	// lag delays each answer on a connection except the first.
	lag       time.Duration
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
func withNodes(t *testing.T, nodes []pingedNode, test func(*Options)) (dials int) {
	t.Helper()
	var count atomic.Int32
	synctest.Test(t, func(t *testing.T) {
		o, began := &Options{Addresses: []string{"a:1"}, User: "root"}, time.Now()
		require.NoError(t, o.withDefaults())
		for i := range nodes {
			o.nodes.Store(string(rune('a'+i)), nil)
		}
		o.Dial = func(ctx context.Context, address string) (net.Conn, error) {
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
		for lag := time.Duration(0); ; lag = n.lag {
			if _, err := readFrame(node); err != nil {
				return
			}
			<-time.After(lag)
			_, _ = node.Write(wire.AppendClientReply(nil, reply))
		}
	}()
	return client, nil
}

func TestSubstitutesArePromptAndHealthy(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		nodes []pingedNode
		want  substitutes
	}{
		"the nearest first":     {[]pingedNode{muteNode, fartherNode, nearNode}, substitutes{"c", "b"}},
		"two unhealthy nodes":   {[]pingedNode{unhealthyNode, unhealthyNode, nearNode}, substitutes{"c"}},
		"two slow nodes":        {[]pingedNode{slowNode, slowNode, nearNode}, substitutes{"c"}},
		"the failed one is fit": {[]pingedNode{fartherNode, nearNode, nearNode}, nil},
		"none is better":        {[]pingedNode{unhealthyNode, unhealthyNode, muteNode}, nil},
	} {
		dials := withNodes(t, tc.nodes, func(o *Options) {
			for range 10 {
				assert.Equal(t, tc.want, o.substitutesFor(context.Background(), "a"), name)
			}
		})
		assert.Equal(t, len(tc.nodes), dials, "%s: the retries share their pings", name)
	}
}

func TestASilentNodeGetsANewSurvey(t *testing.T) {
	t.Parallel()
	withNodes(t, []pingedNode{nearNode, fartherNode}, func(o *Options) {
		assert.Empty(t, o.substitutesFor(context.Background(), "a"))
		o.failedPings.Store("a", time.Now())
		assert.Equal(t, substitutes{"b"}, o.substitutesFor(context.Background(), "a"))
	})
}

func TestAfterLossOneLuckyAnswerMakesNoSubstitute(t *testing.T) {
	t.Parallel()
	lucky := pingedNode{lag: 100 * time.Millisecond}
	for name, notice := range map[string]func(*Options){
		"a stall":      func(o *Options) { o.keepsStalling("a") },
		"a lossy node": func(o *Options) { o.lossy.add("a", 3) },
	} {
		withNodes(t, []pingedNode{muteNode, lucky, nearNode}, func(o *Options) {
			assert.Equal(t, substitutes{"b", "c"}, o.findSubstitutes("a"), name)
			notice(o)
			assert.Equal(t, substitutes{"c"}, o.findSubstitutes("a"), name)
		})
	}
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
		"slow":                {[]pingedNode{slowNode, nearNode}, 1125 * ms, stays},
		"all nodes slow":      {[]pingedNode{slowNode, slowNode}, stays, stays},
		"mute":                {[]pingedNode{muteNode, nearNode}, 1125 * ms, 2000 * ms},
	} {
		for movable, want := range map[bool]time.Duration{true: tc.movable, false: tc.other} {
			withNodes(t, tc.nodes, func(o *Options) {
				conn, _ := net.Pipe()
				began := time.Now()
				_ = conn.SetDeadline(began.Add(stays))
				stop := o.watch(newPipe(conn, nil), "a", movable)
				_, _ = readFrame(conn)
				stop()
				assert.WithinDuration(t, began.Add(want), time.Now(), 10*ms, "%s, movable %v", name, movable)
				assert.Equal(t, want != stays, o.suspect("a"), name)
			})
		}
	}
}

func TestANodeThatHasAnsweredLateIsLeftSoonerTheNextTime(t *testing.T) {
	t.Parallel()
	const ms = time.Millisecond
	for healthyFor, want := range map[time.Duration]time.Duration{
		8 * time.Second: 375 * ms, time.Minute: 1125 * ms,
	} {
		withNodes(t, []pingedNode{slowNode, nearNode}, func(o *Options) {
			require.Equal(t, pingHealthy, o.ping("a"))
			<-time.After(healthyFor)
			conn, _ := net.Pipe()
			began := time.Now()
			stop := o.watch(newPipe(conn, nil), "a", true)
			_, _ = readFrame(conn)
			stop()
			assert.WithinDuration(t, began.Add(want), time.Now(), 10*ms, "after %s", healthyFor)
		})
	}
}

func TestASlowAttemptToConnectEndsOnlyIfAnotherNodeIsBetter(t *testing.T) {
	t.Parallel()
	for other, want := range map[pingedNode]error{nearNode: errSilent, slowNode: nil} {
		withNodes(t, []pingedNode{slowNode, other}, func(o *Options) {
			conn, err := o.connect(context.Background(), "a")
			assert.Equal(t, want, err)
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
