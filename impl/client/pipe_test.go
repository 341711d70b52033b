package client_test

import (
	"context"
	"net"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/sync/errgroup"

	"github.com/viewstamp/viewstamp/impl/client"
	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
)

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
	if g.held = append(g.held, frame...); g.wanted.Add(-1) > 0 {
		return len(frame), nil
	}
	_, err := g.Conn.Write(g.held)
	return len(frame), err
}

// No send gets its reply before all three are on the connection.
func TestConcurrentSendsShareAConnection(t *testing.T) {
	t.Parallel()
	var wanted atomic.Int32
	c := open(t, start(t, 1), func(o *client.Options) {
		o.Silence = o.Timeout
		o.Dial = func(ctx context.Context, address string) (net.Conn, error) {
			conn, err := new(net.Dialer).DialContext(ctx, "tcp", address)
			return &gathering{Conn: conn, wanted: &wanted}, err
		}
	})
	shop(t, c)
	for round := range 2 { // The first opens the producer sessions.
		wanted.Store(int32(3 * round))
		var senders errgroup.Group
		for id := range uint32(3) {
			to, batch := orders, messages(t, "a")
			to.ID = id
			senders.Go(func() error {
				_, err := c.Send(t.Context(), to, batch, false)
				return err
			})
		}
		require.NoError(t, senders.Wait())
	}
}
