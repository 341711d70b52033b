package transport

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net"
	"sync"
	"time"

	"github.com/viewstamp/viewstamp/internal/util/socket"
)

// A program that embeds a node may supply the mesh's listener and its dialer. Their connections can
// be of any type, such as a stream of a multiplexer, the program's own TLS, or a net.Pipe. This
// file wraps them, so that the rest of the mesh can treat them as it treats TCP connections.

// DialFunc opens a connection to an address. The context bounds only the attempt.
type DialFunc = func(ctx context.Context, address string) (net.Conn, error)

// SuppliedListener wraps a program's listener for [MeshConfig]. The result closes that listener
// only once. It also hides the listener's address, which does not show who can connect: a proxy on
// loopback may forward anyone's connections.
func SuppliedListener(l net.Listener) net.Listener {
	return suppliedListener{l, sync.OnceValue(l.Close)}
}

type suppliedListener struct {
	net.Listener
	close func() error
}

func (l suppliedListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	if _, isTCP := conn.(*net.TCPConn); isTCP {
		return conn, nil
	}
	return newSuppliedConn(conn), nil
}

func (l suppliedListener) Close() error { return l.close() }
func (suppliedListener) Addr() net.Addr { return unknownAddress{} }

type unknownAddress struct{}

func (unknownAddress) Network() string { return "unknown" }
func (unknownAddress) String() string  { return "unknown" }

// suppliedConn hides the type of a program's connection. The mesh would take a [*tls.Conn] for its
// own TLS, and omit the encryption by the key. It also compares connections with ==, which panics
// for some types.
type suppliedConn struct {
	net.Conn
	// close closes the connection once. The mesh calls Close from several goroutines.
	close func() error
}

func newSuppliedConn(conn net.Conn) *suppliedConn {
	return &suppliedConn{conn, sync.OnceValue(conn.Close)}
}

func (c *suppliedConn) Close() error { return c.close() }

func (c *suppliedConn) RemoteAddr() net.Addr {
	if address := c.Conn.RemoteAddr(); address != nil {
		return address
	}
	return unknownAddress{}
}

// readAheadChunks is how many reads a [readAheadConn] buffers. It exceeds the number of writes that
// a listener makes in a row: a ticket, an answer, and a closing alert for each layer of TLS.
const readAheadChunks = 16

// readAheadConn is a dialed connection that keeps reading while its user writes. A connection such
// as a net.Pipe has no buffer, so it would deadlock when both ends write at once. They do so when
// the listener refuses a handshake early or sends a TLS session ticket, and when both close their
// TLS. Reading ahead at one end is enough, and the dialer reads only pulses after the handshake.
type readAheadConn struct {
	*suppliedConn
	// chunks has the results of the reads. It is closed after the read that has returned err.
	chunks chan []byte
	err    error
	// unread is the rest of the chunk that Read has taken last.
	unread []byte
}

func newReadAheadConn(conn net.Conn) *readAheadConn {
	c := &readAheadConn{
		suppliedConn: newSuppliedConn(conn), chunks: make(chan []byte, readAheadChunks),
	}
	go func() {
		defer close(c.chunks)
		for buffer := make([]byte, 32<<10); c.err == nil; {
			var n int
			n, c.err = conn.Read(buffer)
			c.chunks <- bytes.Clone(buffer[:n])
		}
	}()
	return c
}

func (c *readAheadConn) Read(p []byte) (int, error) {
	for len(c.unread) == 0 {
		var open bool
		if c.unread, open = <-c.chunks; !open {
			return 0, c.err
		}
	}
	n := copy(p, c.unread)
	c.unread = c.unread[n:]
	return n, nil
}

// Write succeeds if the other end of a pipe has closed, as the first such write does with TCP. The
// next Read then returns that end's reason for a refusal, or else the end of the stream.
func (c *readAheadConn) Write(p []byte) (int, error) {
	n, err := c.suppliedConn.Write(p)
	if errors.Is(err, io.ErrClosedPipe) {
		return len(p), nil
	}
	return n, err
}

// SetDeadline succeeds if the other end of a pipe has closed, for the same reason as Write.
func (c *readAheadConn) SetDeadline(deadline time.Time) error {
	if err := c.suppliedConn.SetDeadline(deadline); !errors.Is(err, io.ErrClosedPipe) {
		return err
	}
	return nil
}

func (c *readAheadConn) Close() error {
	go func() {
		for range c.chunks { // Discarding the chunks lets the reading goroutine end.
		}
	}()
	return c.suppliedConn.Close()
}

// dialSupplied connects with the program's dialer. It returns when the context ends, even if the
// dialer ignores the context, and closes a connection that comes later.
func (c *MeshConfig) dialSupplied(ctx context.Context, address string) (net.Conn, error) {
	type result struct {
		conn net.Conn
		err  error
	}
	dialed := make(chan result)
	go func() {
		conn, err := c.Dial(ctx, address)
		if conn == nil && err == nil {
			err = errors.New("the program's dialer has returned neither a connection nor an error")
		}
		select {
		case dialed <- result{conn, err}:
		case <-ctx.Done():
			if err == nil {
				_ = conn.Close() // Nothing was sent.
			}
		}
	}()
	select {
	case <-ctx.Done():
		return nil, ctx.Err()
	case r := <-dialed:
		if r.err != nil {
			return nil, r.err
		}
		if raw := socket.Below(r.conn); raw != nil {
			_ = tuneLink(raw, c.Limits.Keepalive) // The handshake notices a closed socket.
		}
		if _, isTCP := r.conn.(*net.TCPConn); isTCP {
			return r.conn, nil
		}
		return newReadAheadConn(r.conn), nil
	}
}
