package sweep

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
)

// Patience with what is slow must not delay the end of what is broken.

// watchedPath is a client's way to the nodes. It counts the connections, and can silence a node.
type watchedPath struct {
	dial  func(context.Context, string) (net.Conn, error)
	dials atomic.Int64
	// last is the address that was written to last, and silent the one that gets nothing.
	last, silent atomic.Value
}

type watchedConn struct {
	net.Conn
	path    *watchedPath
	address string
}

func (c watchedConn) Write(p []byte) (int, error) {
	if c.path.silent.Load() == c.address {
		return len(p), nil
	}
	c.path.last.Store(c.address)
	return c.Conn.Write(p)
}

func (b *brokers) openWatched() (*client.Client, *watchedPath) {
	p := &watchedPath{dial: b.options.Dial}
	b.options.Dial = func(ctx context.Context, address string) (net.Conn, error) {
		p.dials.Add(1)
		conn, err := p.dial(ctx, address)
		if err != nil {
			return nil, err
		}
		return watchedConn{conn, p, address}, nil
	}
	return b.open(b.world.t.Context()), p
}

func TestAClientStaysWithABusyNodeAndLeavesASilentOne(t *testing.T) {
	t.Parallel()
	simulate(t, func(w *world) {
		c, path := w.newBrokers().openWatched()
		send := func(count int) (took time.Duration) {
			began := time.Now()
			for range count {
				_, err := c.Send(w.t.Context(), jobs, batchOf(w.t, 1, 256), false)
				require.NoError(w.t, err)
			}
			return time.Since(began)
		}
		for range 10 { // The client finds the primary.
			send(1)
			time.Sleep(time.Second)
		}
		send(1)
		before, busy := path.dials.Load(), usual
		busy.sync = 900 * time.Millisecond
		w.set(busy)
		assert.Greater(w.t, send(10), 10*busy.sync)
		assert.Equal(w.t, before, path.dials.Load(), "the pings use the open connection")

		w.set(usual)
		send(20)
		path.silent.Store(path.last.Load())
		time.AfterFunc(760*time.Millisecond, func() {
			assert.NotEqual(w.t, path.silent.Load(), path.last.Load(), "it has turned to another node")
		})
		assert.Less(w.t, send(1), 1500*time.Millisecond)
	})
}

// The timeouts of an outage lengthen a client's patience. The first replies must take that back.
func TestAClientLeavesASilentNodeSoonAfterAnOutage(t *testing.T) {
	t.Parallel()
	simulate(t, func(w *world) {
		b := w.newBrokers()
		c, path := b.openWatched()
		send := func() (took time.Duration) {
			began := time.Now()
			_, err := c.Send(w.t.Context(), jobs, batchOf(w.t, 1, 256), false)
			assert.NoError(w.t, err)
			return time.Since(began)
		}
		send()
		for _, stop := range b.stops {
			stop()
		}
		var during sync.WaitGroup
		during.Go(func() { send() })
		time.Sleep(10 * time.Second)
		for i := range b.stops {
			b.start(i)
		}
		during.Wait()
		time.Sleep(2 * time.Second)
		send()
		path.silent.Store(path.last.Load())
		assert.Less(w.t, send(), 1500*time.Millisecond)
	})
}

// A refused send looks up its primary on the client's other connection. That one may lead to the
// node which the send has just left, and the timeout there has lengthened the client's patience.
func TestANodeThatHasFailedOneConnectionGetsNoPatienceOnAnother(t *testing.T) {
	t.Parallel()
	simulate(t, func(w *world) {
		c, path := w.newBrokers().openWatched()
		send := func() {
			_, err := c.Send(w.t.Context(), jobs, batchOf(w.t, 1, 256), false)
			require.NoError(w.t, err)
		}
		lookUp := func() (took time.Duration) {
			began := time.Now()
			_, err := c.Roster(w.t.Context())
			require.NoError(w.t, err)
			return time.Since(began)
		}
		send()
		node := path.last.Load()
		lookUp()
		require.Equal(w.t, node, path.last.Load(), "both connections lead to one node")
		path.silent.Store(node)
		send()
		assert.Less(w.t, lookUp(), 250*time.Millisecond)
	})
}
