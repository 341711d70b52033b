package client

import (
	"context"
	"net"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
)

// unmeasured hides the kernel's round trip of a connection.
type unmeasured struct{ net.Conn }

func TestOnlyASlowerReplyOnAPathThatMayBeSlowCausesAPing(t *testing.T) {
	t.Parallel()
	const ms = time.Millisecond
	for _, measured := range []bool{true, false} {
		c, address, _ := withOutdatedRoute(t)
		c.cluster.dial = func(ctx context.Context, address string) (net.Conn, error) {
			conn, err := new(net.Dialer).DialContext(ctx, "tcp", address)
			if measured || err != nil {
				return conn, err
			}
			return unmeasured{conn}, nil
		}
		conn, err := c.dial(address, wire.ClientID{Lo: 1})
		require.NoError(t, err)
		for _, step := range []struct{ waited, askedAfter time.Duration }{
			{500 * ms, 0},
			{600 * ms, 600 * ms},
			{750 * ms, 600 * ms},
			{800 * ms, 800 * ms},
			{time.Minute, time.Minute},
			{ms, 0},
			{600 * ms, 600 * ms},
		} {
			conn.mu.Lock()
			conn.askAfterSlowReply(step.waited)
			got := conn.ping.askedAfter
			conn.mu.Unlock()
			if measured {
				assert.Zero(t, got, "loopback is quick, after %v", step.waited)
			} else {
				assert.Equal(t, step.askedAfter, got, "after %v", step.waited)
			}
		}
		conn.fail(errDropped)
	}
}
