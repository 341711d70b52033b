package sweep

import (
	"context"
	"errors"
	"net"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/batch"
	"github.com/viewstamp/viewstamp/impl/client"
	"github.com/viewstamp/viewstamp/impl/protocol"
)

// caller is a client whose connections the test can cut.
type caller struct {
	*client.Client
	t testing.TB
	// connections has each open net.Conn as a key.
	connections sync.Map
	// offsets and streams have the result of each call that has succeeded, by its name.
	offsets, streams sync.Map
	// consumers has the name of each call of storeOffset as a key.
	consumers sync.Map
}

func (b *brokers) newCaller() *caller {
	c, dial := &caller{t: b.world.t}, b.options.Dial
	b.options.Dial = func(ctx context.Context, address string) (net.Conn, error) {
		conn, err := dial(ctx, address)
		if err == nil {
			c.connections.Store(conn, nil)
		}
		return conn, err
	}
	c.Client = b.open(c.t.Context())
	return c
}

// cut ends all connections. What the client has written still arrives, but no reply does.
func (c *caller) cut() {
	for conn := range c.connections.Range {
		c.connections.Delete(conn)
		_ = conn.(net.Conn).Close()
	}
}

func outcomeOf(err error) outcome {
	switch {
	case err == nil:
		return succeeded
	case errors.Is(err, client.ErrUnknown):
		return unknown
	}
	return noEffect
}

// send is a numbered request of a partition, which concurrent calls share.
func (c *caller) send(ctx context.Context, name string) outcome {
	var b batch.Builder
	assert.NoError(c.t, b.Append(batch.Message{Payload: []byte(name)}))
	offset, err := c.Send(ctx, jobs, b.Bytes(), false)
	clear(b.Bytes())
	if err == nil {
		c.offsets.Store(name, offset)
	}
	return outcomeOf(err)
}

// createStream is a numbered request of the metadata. A second execution would be rejected.
func (c *caller) createStream(ctx context.Context, name string) outcome {
	stream, err := c.CreateStream(ctx, name)
	if err == nil {
		c.streams.Store(name, stream.ID)
	}
	return outcomeOf(err)
}

// storeOffset is a request of a partition that no number protects.
func (c *caller) storeOffset(ctx context.Context, name string) outcome {
	c.consumers.Store(name, nil)
	return outcomeOf(c.StoreOffset(ctx, jobs, consumerNamed(name), 0))
}

func consumerNamed(name string) protocol.Consumer {
	return protocol.Consumer{Kind: protocol.Single, ID: protocol.Named(name)}
}

// effects returns the names of all messages, streams and stored offsets. Each must match the result
// of its call.
func (c *caller) effects() (names []string) {
	ctx := c.t.Context()
	polled, err := c.Poll(ctx, jobs, consumerNamed("reader"),
		client.PollFrom{Strategy: protocol.FromFirst}, 10_000, false, client.Linearizable)
	require.NoError(c.t, err)
	for _, m := range polled.Messages {
		names = append(names, string(m.Payload))
		if offset, told := c.offsets.Load(string(m.Payload)); told {
			require.Equal(c.t, m.Offset, offset, "%s", m.Payload)
		}
	}
	streams, err := c.Streams(ctx)
	require.NoError(c.t, err)
	for _, s := range streams[1:] { // The first is that of jobs.
		names = append(names, s.Name)
		if id, told := c.streams.Load(s.Name); told {
			require.Equal(c.t, s.ID, id, s.Name)
		}
	}
	for name := range c.consumers.Range {
		_, found, err := c.StoredOffset(ctx, jobs, consumerNamed(name.(string)), client.Linearizable)
		require.NoError(c.t, err)
		if found {
			names = append(names, name.(string))
		}
	}
	return names
}

func TestAClientsCallThatIsAbandonedAtAnyMomentHasATrueOutcome(t *testing.T) {
	t.Parallel()
	simulate(t, func(w *world) {
		b := w.newBrokers()
		c, l := b.newCaller(), w.newLedger()
		w.set(withHop(longHop))
		calls := []namedCall{c.send, c.createStream, c.storeOffset}
		l.complete(c.send)                            // An offset can be stored only for a message.
		l.abandonAt(moments(longHop, 10), c.send, 24) // Sixteen sends leave alone, and the rest wait.
		l.abandonAt(moments(longHop, 8), c.createStream, 2)
		l.abandonAt(moments(longHop, 6), c.storeOffset, 2)
		for _, call := range calls {
			for _, at := range moments(longHop, 5)[1:] {
				l.abandonDuring(call, at, c.cut)
			}
		}
		for _, at := range moments(longHop, 6) { // A new login must find out what has happened.
			for _, call := range calls[:2] {
				cutting := time.AfterFunc(at, c.cut)
				l.complete(call)
				cutting.Stop()
			}
		}

		// The nodes stop one after the other. The first stop is a failover, the second ends the quorum.
		var callers sync.WaitGroup
		for _, call := range calls {
			callers.Go(func() {
				for limit := longHop; limit < 2*time.Second; limit *= 2 {
					l.try(call, limit)
				}
			})
		}
		time.Sleep(5 * longHop)
		b.stops[0]()
		time.Sleep(50 * longHop)
		b.stops[1]()
		callers.Wait()
		for _, call := range calls {
			require.NotEqual(w.t, succeeded, l.try(call, 100*time.Millisecond))
		}
		b.start(0)
		for _, call := range calls {
			l.complete(call)
		}
		w.set(usual)
		l.requireTrue(c.effects(), noEffect, unknown)
	})
}
