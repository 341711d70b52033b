package client_test

import (
	"context"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/client"
	"github.com/viewstamp/viewstamp/impl/client/clienttest"
	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
)

// stoppable is a connection whose writes go nowhere once its node has stopped.
type stoppable struct {
	net.Conn
	stopped *atomic.Bool
}

func (s stoppable) Write(b []byte) (int, error) {
	if s.stopped.Load() {
		return len(b), nil
	}
	return s.Conn.Write(b)
}

// The client is given one address. The request's time ends before Silence does.
func TestAStoppedNodeIsLeftBeforeSilenceEnds(t *testing.T) {
	t.Parallel()
	cluster := start(t, 3)
	first := cluster.Addresses()[0]
	var stopped atomic.Bool
	c := open(t, cluster, func(o *client.Options) {
		o.Addresses, o.Silence, o.Timeout = []string{first}, 15*time.Second, 14*time.Second
		o.Dial = func(ctx context.Context, address string) (net.Conn, error) {
			conn, err := new(net.Dialer).DialContext(ctx, "tcp", address)
			if address == first && err == nil {
				conn = stoppable{conn, &stopped}
			}
			return conn, err
		}
	})
	cluster.SetPrimary(1, 1)
	stopped.Store(true)
	require.NoError(t, c.Ping(t.Context()))
}

// Finding one stopped node after the other would take two seconds each.
func TestSeveralStoppedNodesAreFoundAtOnce(t *testing.T) {
	t.Parallel()
	cluster := start(t, 5)
	addresses := cluster.Addresses()
	var stopped atomic.Bool
	var pinged sync.Map
	c := open(t, cluster, func(o *client.Options) {
		o.Addresses = addresses
		o.Dial = func(ctx context.Context, address string) (net.Conn, error) {
			conn, err := new(net.Dialer).DialContext(ctx, "tcp", address)
			if slices.Contains(addresses[:2], address) && err == nil {
				conn = stoppable{conn, &stopped}
			}
			if stopped.Load() {
				pinged.LoadOrStore(address, time.Now())
			}
			return conn, err
		}
	})
	cluster.SetPrimary(2, 2)
	stopped.Store(true)
	require.NoError(t, c.Ping(t.Context()))
	first, _ := pinged.Load(addresses[0])
	require.Eventually(t, func() bool { // The race may end before each of its pings has begun.
		_, found := pinged.Load(addresses[1])
		return found
	}, 30*time.Second, time.Millisecond)
	second, _ := pinged.Load(addresses[1])
	require.WithinDuration(t, first.(time.Time), second.(time.Time), time.Second)
}

// A client that is not logged in cannot ask for a better node, and must not wait for Patience.
func TestARefusedLoginIsTriedAtTheNextNode(t *testing.T) {
	t.Parallel()
	cluster := start(t, 3)
	cluster.Inject(clienttest.Fault{Code: protocol.CodeLogin, Status: protocol.StatusNotAccepted})
	var dialed []string
	open(t, cluster, func(o *client.Options) {
		o.Patience, o.Silence = time.Hour, time.Hour
		o.Dial = func(ctx context.Context, address string) (net.Conn, error) {
			dialed = append(dialed, address)
			return new(net.Dialer).DialContext(ctx, "tcp", address)
		}
	})
	require.Greater(t, len(dialed), 1)
	require.Equal(t, cluster.Addresses()[:2], dialed[:2])
}

// The link to a partition's primary gives up at a refusal. Its next request must log in again, and
// not wait for a reply that it has had already.
func TestARequestAfterARefusedLoginLogsInAgain(t *testing.T) {
	t.Parallel()
	cluster := start(t, 1)
	c := open(t, cluster, func(o *client.Options) { o.Silence = time.Hour })
	shop(t, c)
	cluster.Inject(clienttest.Fault{Code: protocol.CodeLogin, Status: protocol.StatusNotAccepted})
	_, err := c.Send(t.Context(), orders, messages(t, "a"), false)
	require.NoError(t, err)
}

// Node 0 has stopped. Node 1 is next in turn and passes a ping, but its path is slow.
func TestAClientMovesToTheNodeThatAnswersFirst(t *testing.T) {
	t.Parallel()
	cluster := start(t, 5)
	addresses := cluster.Addresses()
	var stopped, usedSlowNode atomic.Bool
	c := open(t, cluster, func(o *client.Options) {
		o.Addresses, o.Silence, o.Timeout = addresses, 10*time.Second, time.Minute
		o.Dial = func(ctx context.Context, address string) (net.Conn, error) {
			conn, err := new(net.Dialer).DialContext(ctx, "tcp", address)
			switch {
			case err != nil:
			case address == addresses[0]:
				conn = stoppable{conn, &stopped}
			case address == addresses[1]:
				conn = slowPath{conn, &usedSlowNode}
			}
			return conn, err
		}
	})
	cluster.SetPrimary(2, 2)
	stopped.Store(true)
	require.NoError(t, c.Ping(t.Context()))
	require.False(t, usedSlowNode.Load())
}

// slowPath delays each write, and notes one that is longer than a ping.
type slowPath struct {
	net.Conn
	used *atomic.Bool
}

func (s slowPath) Write(b []byte) (int, error) {
	if len(b) > wire.HeaderBytes+len(members.HealthPing) {
		s.used.Store(true)
	}
	<-time.After(2 * time.Second)
	return s.Conn.Write(b)
}
