package client_test

import (
	"context"
	"net"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/client"
	"github.com/viewstamp/viewstamp/impl/client/clienttest"
	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// tapped is a connection that shows each request to a function, and drops it if that returns false.
type tapped struct {
	net.Conn
	passes func(*wire.Request) bool
}

func (c tapped) Write(frame []byte) (int, error) {
	if request, is := wire.RequestOfHeader(frame[:wire.HeaderBytes]); is && !c.passes(request) {
		return len(frame), nil
	}
	return c.Conn.Write(frame)
}

// tappedConsumer returns a consumer of an empty partition, and its client.
func tappedConsumer(
	t *testing.T, cluster *clienttest.Cluster, passes func(address string, r *wire.Request) bool,
) (*client.Client, *client.Consumer) {
	t.Helper()
	c := open(t, cluster, func(o *client.Options) {
		o.Silence = 5 * time.Second
		o.Dial = func(ctx context.Context, address string) (net.Conn, error) {
			conn, err := new(net.Dialer).DialContext(ctx, "tcp", address)
			return tapped{conn, func(r *wire.Request) bool { return passes(address, r) }}, err
		}
	})
	shop(t, c)
	return c, c.NewConsumer(orders, client.ConsumerOptions{Interval: time.Millisecond})
}

// If the waits were only at a minority, those nodes could vanish together, and the consumer would
// sleep until its waits time out.
func TestAWaitThatLastsIsHeldByAMajority(t *testing.T) {
	t.Parallel()
	for nodes, majority := range map[int]int{3: 2, 4: 3, 5: 3} {
		var mu sync.Mutex
		holders := map[string]bool{}
		c, consumer := tappedConsumer(t, start(t, nodes), func(address string, r *wire.Request) bool {
			mu.Lock()
			defer mu.Unlock()
			waits := protocol.Code(r.Code) == protocol.CodeWait
			if waits {
				holders[address] = true
			}
			return !waits
		})
		ctx, cancel := context.WithCancel(t.Context())
		var waiting sync.WaitGroup
		waiting.Go(func() { assert.ErrorIs(t, c.Wait(ctx, consumer), context.Canceled) })
		held := assert.Eventually(t, func() bool {
			mu.Lock()
			defer mu.Unlock()
			return len(holders) >= majority
		}, 30*time.Second, 10*time.Millisecond, "%d nodes", nodes)
		cancel()
		waiting.Wait()
		require.True(t, held)
	}
}

func TestWaitsDoNotKeepTryingAPasswordThatWasRefused(t *testing.T) {
	t.Parallel()
	const waits = 20
	cluster := start(t, 1)
	var logins atomic.Int32
	c, consumer := tappedConsumer(t, cluster, func(_ string, r *wire.Request) bool {
		if r.Operation == wire.OperationRegister {
			logins.Add(1)
		}
		return true
	})
	_, err := consumer.Poll(t.Context())
	require.NoError(t, err)
	logins.Store(0)
	for range waits {
		cluster.Inject(clienttest.Fault{
			Code: protocol.CodeLogin, Status: protocol.StatusInvalidCredentials,
		})
		require.NoError(t, c.Wait(t.Context(), consumer))
	}
	assert.EqualValues(t, 1, logins.Load())
	_, err = consumer.Poll(t.Context())
	assert.NoError(t, err, "the open session goes on")
}
