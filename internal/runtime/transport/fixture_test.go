package transport_test

import (
	"context"
	"crypto/tls"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/exchange"
	"github.com/viewstamp/viewstamp/internal/runtime/transport"
	"github.com/viewstamp/viewstamp/internal/util/ports"
)

// patience bounds every wait of these tests. It is reached by failures only.
const patience = time.Minute

func quiet() *slog.Logger { return slog.New(slog.DiscardHandler) }

func listen(t *testing.T) net.Listener {
	t.Helper()
	free, err := ports.Free(1) // A test may close the listener and open it again.
	require.NoError(t, err)
	l, err := net.Listen("tcp", free[0])
	require.NoError(t, err)
	t.Cleanup(func() { _ = l.Close() }) // Mostly closed by its owner before.
	return l
}

// echo answers each frame with itself, and notes what happens to it.
type echo struct {
	refused chan transport.Refusal
	closed  chan struct{}
}

func newEcho() *echo {
	return &echo{refused: make(chan transport.Refusal, 64), closed: make(chan struct{}, 2048)}
}

func (e *echo) Serve(_ context.Context, frame []byte) ([]byte, error) { return frame, nil }
func (e *echo) Refuse(header []byte, why transport.Refusal) []byte {
	e.refused <- why
	answer := append([]byte(nil), header...)
	answer[48], answer[49], answer[50], answer[51] = 0, 1, 0, 0
	answer[61] = byte(why)
	return answer
}
func (e *echo) Close() { e.closed <- struct{}{} }

// answerer is a session of these tests. Its Serve may wait, and returns the reply.
type answerer interface {
	Serve(ctx context.Context, frame []byte) ([]byte, error)
	Refuse(header []byte, why transport.Refusal) []byte
	Close()
}

// inOrder serves one request at a time.
type inOrder struct{ answerer }

func (s inOrder) Begin(ctx context.Context, frame []byte, to exchange.Responder) func() {
	return func() {
		reply, err := s.Serve(ctx, frame)
		to.Reply(exchange.Reply{Frame: reply, Err: err})
	}
}
func (s inOrder) LoggedIn() bool                         { return true }
func (s inOrder) Order([]byte) exchange.Order            { return exchange.Exclusive }
func (s inOrder) Fork(exchange.Session) exchange.Session { return s }

// overlapping lets every frame with a body overlap.
type overlapping struct{ inOrder }

func (overlapping) Order(frame []byte) exchange.Order {
	if len(frame) > wire.HeaderBytes {
		return exchange.Overlapping
	}
	return exchange.Exclusive
}

func openServer(
	t *testing.T, session transport.Session, limits transport.ServerLimits,
) (*transport.Server, string) {
	t.Helper()
	listener := listen(t)
	server, err := transport.OpenServer(transport.ServerConfig{
		Listener: listener, Open: func(net.Addr) transport.Session { return session },
		Log: quiet(), Limits: limits,
	})
	require.NoError(t, err)
	t.Cleanup(func() {
		ctx, cancel := context.WithTimeout(context.Background(), patience)
		defer cancel()
		_ = server.Shutdown(ctx) // A test of its own looks at the result.
	})
	return server, listener.Addr().String()
}

// connectTo opens a server that the test must shut down, and dials it with or without TLS.
func connectTo(t *testing.T, session transport.Session, secure bool) (*transport.Server, net.Conn) {
	t.Helper()
	config := transport.ServerConfig{
		Listener: listen(t), Log: quiet(), Open: func(net.Addr) transport.Session { return session },
	}
	conn := dial(t, config.Listener.Addr().String())
	if secure {
		certified := httptest.NewTLSServer(nil) // Only its certificate is needed.
		defer certified.Close()
		trust := certified.Client().Transport.(*http.Transport).TLSClientConfig.Clone()
		trust.ServerName = "example.com"
		config.TLS, conn = certified.TLS, tls.Client(conn, trust)
	}
	server, err := transport.OpenServer(config)
	require.NoError(t, err)
	return server, conn
}

func eventually(t *testing.T, holds func() bool, msgAndArgs ...any) {
	t.Helper()
	require.Eventually(t, holds, patience, time.Millisecond, msgAndArgs...)
}

func dial(t *testing.T, address string) net.Conn {
	t.Helper()
	conn, err := net.Dial("tcp", address)
	require.NoError(t, err)
	t.Cleanup(func() { _ = conn.Close() })
	require.NoError(t, conn.SetDeadline(time.Now().Add(patience)))
	return conn
}

// request is a frame as a client sends it.
func request(body int) []byte {
	return wire.Encode(&wire.Request{
		Client: wire.ClientID{Lo: 1}, Session: 1, Number: 1, Operation: 240, Body: make([]byte, body),
	})
}

// roundTrip sends a frame and reads one of the same size.
func roundTrip(t *testing.T, conn net.Conn, frame []byte) []byte {
	t.Helper()
	send(t, conn, frame)
	answer := make([]byte, len(frame))
	_, err := io.ReadFull(conn, answer)
	require.NoError(t, err)
	return answer
}

// ended waits until the other end has closed a connection.
func ended(t *testing.T, conn net.Conn) {
	t.Helper()
	_, err := io.Copy(io.Discard, conn)
	var timeout net.Error
	if err != nil {
		require.ErrorAs(t, err, &timeout)
		require.False(t, timeout.Timeout(), "the connection is still open")
	}
}
