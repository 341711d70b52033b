package client

import (
	"context"
	"crypto/tls"
	"net"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/selector"
)

// lateReads is a connection whose reader gets no turn, as in a process that is overloaded.
type lateReads struct {
	net.Conn
	// turn is closed when the reader may go on.
	turn <-chan struct{}
}

func (l lateReads) NetConn() net.Conn { return l.Conn }

func (l lateReads) Read(p []byte) (int, error) {
	<-l.turn
	return l.Conn.Read(p)
}

// withLateReader returns a new connection, which reads nothing until resume is called.
func withLateReader(t *testing.T) (conn *connection, resume func()) {
	t.Helper()
	c, address, _ := withOutdatedRoute(t)
	turn := make(chan struct{})
	resume = sync.OnceFunc(func() { close(turn) })
	t.Cleanup(resume)
	c.cluster.dial = func(ctx context.Context, address string) (net.Conn, error) {
		dialed, err := new(net.Dialer).DialContext(ctx, "tcp", address)
		return lateReads{dialed, turn}, err
	}
	c.cluster.TLS = &tls.Config{} // The dial then reads no reply to a greeting.
	conn, err := c.dial(address, wire.ClientID{Lo: 1})
	require.NoError(t, err)
	return conn, resume
}

func TestAPingDoesNotTimeOutWhileItsAnswerIsUnread(t *testing.T) {
	t.Parallel()
	conn, resume := withLateReader(t)
	answer := conn.sendPing()
	require.Eventually(t, conn.hasUnread, time.Minute, time.Millisecond)
	time.AfterFunc(200*time.Millisecond, resume)
	result, _ := conn.awaitPing(answer, time.Now())
	assert.Equal(t, selector.Healthy, result)
}

func TestARequestIsNotOverdueWhileBytesOfItsNodeAreUnread(t *testing.T) {
	t.Parallel()
	for _, unread := range []bool{true, false} {
		conn, _ := withLateReader(t)
		if unread {
			conn.sendPing()
			require.Eventually(t, conn.hasUnread, time.Minute, time.Millisecond)
		}
		conn.mu.Lock()
		overdue := time.Now().Add(-2 * conn.overdueAfter())
		conn.inFlight = []*exchange{{session: conn.client.cluster.session(), sent: overdue}}
		require.NoError(t, conn.inspectOldest())
		assert.Equal(t, unread, conn.watchdog.stopRace == nil)
		conn.stopRace()
		conn.inFlight = nil
		conn.mu.Unlock()
	}
}
