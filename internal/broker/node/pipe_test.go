package node_test

import (
	"context"
	"net"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"golang.org/x/sync/errgroup"

	"github.com/viewstamp/viewstamp/impl/batch"
	"github.com/viewstamp/viewstamp/impl/client"
	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// pipelined returns a function that sends to one of a new node's three partitions, through
// connections that wrap changes. The client's mock cluster would not do: it numbers no sends.
func pipelined(
	t *testing.T, o client.Options, wrap func(net.Conn) net.Conn,
) func(ctx context.Context, partition uint32) error {
	t.Helper()
	p := newInside(t, "10s")
	t.Cleanup(func() { p.stop(); require.NoError(t, p.end(t)) })
	o.Addresses, o.User, o.Password = p.client.addresses, "root", rootPassword
	o.Dial = func(ctx context.Context, address string) (net.Conn, error) {
		conn, err := new(net.Dialer).DialContext(ctx, "tcp", address)
		return wrap(conn), err
	}
	setup, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	c, err := client.Open(setup, o)
	require.NoError(t, err)
	t.Cleanup(c.Close)
	_, err = c.CreateTopic(setup, protocol.Named("s"), "piped", 3)
	require.NoError(t, err)
	var b batch.Builder
	require.NoError(t, b.Append(batch.Message{Payload: []byte("a")}))
	messages := b.Bytes()
	send := func(ctx context.Context, id uint32) error {
		to := client.Partition{Stream: protocol.Named("s"), Topic: protocol.Named("piped"), ID: id}
		_, err := c.Send(ctx, to, messages, false)
		return err
	}
	for id := range uint32(3) { // These open the producer sessions.
		require.NoError(t, send(setup, id))
	}
	return send
}

// gathering is a connection that holds back sends until it has some of them.
type gathering struct {
	net.Conn
	wanted *atomic.Int32
	held   []byte
}

func (g *gathering) Write(frame []byte) (int, error) {
	if wire.OperationOf(frame) != protocol.OperationSendNumbered || g.wanted.Load() == 0 {
		return g.Conn.Write(frame)
	}
	g.held = append(g.held, frame...)
	if g.wanted.Add(-1) > 0 {
		return len(frame), nil
	}
	_, err := g.Conn.Write(g.held)
	return len(frame), err
}

// No send gets its reply before all three are on the connection.
func TestConcurrentSendsShareAConnection(t *testing.T) {
	t.Parallel()
	var wanted atomic.Int32
	send := pipelined(t, client.Options{Timeout: patience, Silence: patience},
		func(conn net.Conn) net.Conn { return &gathering{Conn: conn, wanted: &wanted} })
	wanted.Store(3)
	var senders errgroup.Group
	for id := range uint32(3) {
		senders.Go(func() error { return send(t.Context(), id) })
	}
	require.NoError(t, senders.Wait())
	require.Zero(t, wanted.Load())
}

// losing is a connection that loses sends while some are left to lose.
type losing struct {
	net.Conn
	left *atomic.Int32
	lost func()
}

func (l losing) Write(frame []byte) (int, error) {
	if wire.OperationOf(frame) == protocol.OperationSendNumbered && l.left.Add(-1) >= 0 {
		l.lost()
		return len(frame), nil
	}
	return l.Conn.Write(frame)
}

// The node answers pings, so only the context or Silence can end the wait.
func TestAPipelinedSendWithoutAReplyEnds(t *testing.T) {
	t.Parallel()
	const long, short = time.Minute, 2 * time.Second
	for name, tc := range map[string]struct {
		silence, timeout time.Duration
		cancels          bool
		want             error
	}{
		"by a cancel":                 {long, long, true, context.Canceled},
		"by the default timeout":      {long, short, false, context.DeadlineExceeded},
		"by silence, and is repeated": {short, long, false, nil},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			var left atomic.Int32
			lost := func() {
				if tc.cancels {
					cancel()
				}
			}
			send := pipelined(t, client.Options{Silence: tc.silence, Timeout: tc.timeout},
				func(conn net.Conn) net.Conn { return losing{conn, &left, lost} })
			left.Store(1)
			err := send(ctx, 0)
			require.LessOrEqual(t, left.Load(), int32(0))
			if require.ErrorIs(t, err, tc.want); err != nil {
				require.ErrorIs(t, err, client.ErrUnknown)
			}
			again, cancelAgain := context.WithTimeout(t.Context(), patience)
			defer cancelAgain()
			require.NoError(t, send(again, 0))
		})
	}
}

// tapped is a connection that shows each request to a function.
type tapped struct {
	net.Conn
	see func(*wire.Request)
}

func (o tapped) Write(frame []byte) (int, error) {
	if request, ok := wire.RequestOfHeader(frame[:wire.HeaderBytes]); ok {
		o.see(request)
	}
	return o.Conn.Write(frame)
}

// One partition's change of primary must not pause the other partitions of a connection.
func TestSendsGoOnThroughARefreshOfTheRosterWhileAnotherSendWaits(t *testing.T) {
	t.Parallel()
	var left, refreshes atomic.Int32
	lost := make(chan struct{})
	count := func(r *wire.Request) {
		if protocol.Code(r.Code) == protocol.CodeClusterMetadata {
			refreshes.Add(1)
		}
	}
	send := pipelined(t, client.Options{Timeout: time.Hour, Silence: time.Hour},
		func(conn net.Conn) net.Conn {
			return tapped{losing{conn, &left, func() { close(lost) }}, count}
		})
	left.Store(1)
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	var waiting errgroup.Group
	waiting.Go(func() error { return send(ctx, 0) })
	<-lost
	for refreshes.Store(0); refreshes.Load() == 0; time.Sleep(10 * time.Millisecond) {
		require.NoError(t, send(ctx, 1))
	}
	cancel()
	require.ErrorIs(t, waiting.Wait(), context.Canceled)
}
