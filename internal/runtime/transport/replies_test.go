package transport_test

import (
	"bytes"
	"net"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/runtime/transport"
)

// counted counts the writes to the connections that it accepts.
type counted struct {
	net.Listener
	writes atomic.Int64
}

func (l *counted) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	return countedConn{conn, &l.writes}, err
}

type countedConn struct {
	net.Conn
	writes *atomic.Int64
}

func (c countedConn) Write(p []byte) (int, error) {
	c.writes.Add(1)
	return c.Conn.Write(p)
}

// One op answers many pipelined requests at once. Which replies share a write is up to the
// scheduler, so the test only demands that some do.
func TestRepliesThatAreReadyTogetherShareWrites(t *testing.T) {
	t.Parallel()
	const rounds, depth = 50, 32
	session := &stubborn{entered: make(chan struct{}, depth), release: make(chan struct{}, depth)}
	listener := &counted{Listener: listen(t)}
	server, err := transport.OpenServer(transport.ServerConfig{
		Listener: listener, Log: quiet(),
		Open: func(net.Addr) transport.Session { return overlapping{inOrder{session}} },
	})
	require.NoError(t, err)
	conn, requests := dial(t, listener.Addr().String()), bytes.Repeat(request(5000), depth)
	for range rounds {
		send(t, conn, requests)
		for range depth {
			<-session.entered
		}
		for range depth {
			session.release <- struct{}{}
		}
		expect(t, conn, requests)
	}
	require.NoError(t, server.Shutdown(t.Context()))
	require.Less(t, listener.writes.Load(), int64(rounds*depth))
}
