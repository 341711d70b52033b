package transport

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"io"
	"net"
	"os"
	"syscall"
	"time"

	"github.com/viewstamp/viewstamp/internal/runtime/exchange"
	"github.com/viewstamp/viewstamp/internal/util/socket"
)

// Each client's connection has one goroutine, which reads frames and begins their requests. This
// file has the code of that goroutine. client_requests.go tracks the requests in flight, and
// client_replies.go writes their replies.

const (
	// lingerTime and lingerBytes limit what linger reads before a connection is closed.
	lingerTime  = time.Second
	lingerBytes = 4 << 20
	readBytes   = 4 << 10 // The size of a connection's read buffer.
	loginBytes  = 8 << 10 // The largest frame of a connection that has not logged in.
)

// clientConn is one client's connection.
type clientConn struct {
	server *Server
	// conn is the socket, without TLS. Closing it ends the connection's goroutine.
	conn net.Conn
	// requests are the requests in flight.
	requests requestTable
	// replies are the replies that wait for the socket.
	replies replyQueue
}

func newClientConn(server *Server, conn net.Conn) *clientConn {
	c := &clientConn{server: server, conn: conn}
	c.requests.conn, c.requests.changed.L = c, &c.requests.mu
	c.replies.conn = c
	return c
}

func (c *clientConn) close() { _ = c.conn.Close() } // An error would change nothing.

func (c *clientConn) run() {
	defer c.server.forget(c)
	defer c.close()
	var raw syscall.RawConn
	if tcp, ok := c.conn.(*net.TCPConn); ok {
		raw, _ = tcp.SyscallConn() // It fails only for a zero TCPConn.
		socket.RetransmitSooner(raw)
	}
	stats := &c.server.stats
	conn, err := c.server.secure(socket.Wrap(c.conn))
	if err != nil {
		stats.broken.Add(1)
		c.server.config.Log.Debug("client refused", "address", c.conn.RemoteAddr().String(),
			"reason", err)
		return
	}
	if !hasCertificates(conn) {
		c.replies.raw = raw
		stats.plaintextAccepted.Add(1)
		stats.plaintext.Add(1)
		defer stats.plaintext.Add(-1)
	}
	c.replies.stream = conn
	session := c.server.config.Open(conn.RemoteAddr())
	defer session.Close()
	err = c.serve(conn, session)
	if failure := c.requests.failed(); failure != nil {
		err = failure
	}
	if err != nil && !errors.Is(err, io.EOF) && !errors.Is(err, net.ErrClosed) {
		c.server.config.Log.Debug("client's connection ended", "address",
			conn.RemoteAddr().String(), "reason", err)
	}
}

// serve begins requests until the connection ends, and then waits for those in flight. A connection
// that has not logged in may send only small frames, and is closed after the time limits.Login.
func (c *clientConn) serve(conn net.Conn, session Session) error {
	// Creating and cancelling a request's context each lock the parent context. Each connection
	// therefore has its own parent context, so that connections do not contend for one lock.
	requestCtx, stop := context.WithCancel(c.server.done)
	defer stop()
	defer context.AfterFunc(requestCtx, c.requests.giveUp)()
	limits := c.server.config.Limits
	reader := frameReader{
		conn: conn, in: bufio.NewReaderSize(conn, readBytes), pace: limits.Pace,
		maxBytes: limits.FrameBytes, budget: c.server.budget,
	}
	defer c.requests.awaitIdle()
	readingCtx, endReading := context.WithCancel(requestCtx)
	defer endReading()
	expiry := time.AfterFunc(limits.Login, func() {
		c.server.stats.broken.Add(1)
		c.close()
	})
	defer expiry.Stop()
	anonymous := true
	for c.requests.startReading() {
		wasAnonymous := anonymous
		anonymous = !session.LoggedIn()
		if anonymous && !wasAnonymous {
			expiry.Reset(limits.Login)
		} else if wasAnonymous && !anonymous {
			expiry.Stop()
		}
		reader.maxBytes = limits.FrameBytes
		if anonymous {
			reader.maxBytes = min(limits.FrameBytes, loginBytes)
		}
		frame, left, err := c.read(&reader)
		switch {
		case left > 0 && !errors.Is(err, errMemory) && !anonymous:
			// The frame is too large, and its rest is still unread. A client reads no reply before it has
			// written the whole frame, so the rest must be read and discarded.
			c.server.stats.tooLarge.Add(1)
			c.refuse(session.Refuse(reader.header[:], RefusedSize))
			err = reader.skip(left)
		case errors.Is(err, errMemory):
			c.server.stats.noMemory.Add(1)
			if err = reader.skip(left); err == nil {
				c.refuse(session.Refuse(reader.header[:], RefusedMemory))
			}
		case err != nil:
			return c.broken(conn, session, err)
		case anonymous:
			c.begin(c.server.logins, readingCtx, session, frame)
		default:
			c.begin(requestCtx, readingCtx, session, frame)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// read returns the next frame as [frameReader.next] does. The limit on a client's idle time counts
// from its last reply, and not from its last request, because the client may be waiting for that
// reply.
func (c *clientConn) read(reader *frameReader) (frame []byte, left int, err error) {
	defer c.requests.stopReading()
	for limit := reader.pace.Idle; ; {
		err := reader.await(limit)
		if err == nil {
			return reader.next()
		}
		limit = reader.pace.Idle - c.requests.idleFor()
		if limit <= 0 || !errors.Is(err, os.ErrDeadlineExceeded) {
			return nil, 0, err
		}
	}
}

// begin starts a frame's request once its [exchange.Order] allows that. A request normally runs
// with requestCtx, which ends when the server cancels its requests. A request that may wait for
// minutes ([exchange.Held]) runs with readingCtx, which also ends when the connection stops
// reading.
func (c *clientConn) begin(
	requestCtx, readingCtx context.Context, session exchange.Session, frame []byte,
) {
	order := session.Order(frame)
	r := c.requests.admit(session, order, len(frame))
	if r == nil {
		c.server.budget.Release(len(frame))
		return
	}
	c.server.stats.requests.Add(1)
	switch {
	case order == exchange.Exclusive: // No other request can begin, so this goroutine may wait.
		r.serve(requestCtx, frame)
	case order == exchange.Held:
		r.Go(func() {
			// A connection with a request in flight never counts as idle. Without a time limit, a client
			// that has vanished would therefore keep its connection.
			ctx, cancel := context.WithTimeout(readingCtx, c.server.config.Limits.Pace.Idle/2)
			defer cancel()
			r.serve(ctx, frame)
		})
	case len(frame) > readBytes: // Verify a large frame while the next one is being read.
		r.Go(func() { r.serve(requestCtx, frame) })
	default:
		// Begin does not block. It returns the part of the work that may block, if there is any.
		if rest := r.session.Begin(requestCtx, frame, r); rest != nil {
			r.Go(func() { c.server.turnstile.run(rest) })
		}
	}
}

// refuse sends the reply to a frame that is not passed to the session.
func (c *clientConn) refuse(reply []byte) {
	if r := c.requests.admit(nil, exchange.Overlapping, 0); r != nil {
		r.Reply(exchange.Reply{Frame: bytes.Clone(reply)}) // It may alias the reader's buffer.
	}
}

// broken handles a read error that ends the connection, and returns it. It counts the cause. If the
// client uses an old protocol, or has sent a frame of invalid size, broken also sends it a refusal.
func (c *clientConn) broken(conn net.Conn, session Session, err error) error {
	if errors.Is(err, errOldIggy) {
		c.server.config.Log.Warn("client refused", "address", conn.RemoteAddr().String(), "reason", err)
		c.refuse([]byte{7, 0, 0, 0, 0, 0, 0, 0}) // The old protocol's "invalid version".
	}
	var size *SizeError
	if errors.As(err, &size) {
		c.server.stats.tooLarge.Add(1)
		c.refuse(session.Refuse(bytes.Clone(size.Header), RefusedSize))
		linger(conn)
		return err
	}
	if errors.Is(err, io.ErrUnexpectedEOF) || errors.Is(err, os.ErrDeadlineExceeded) {
		c.server.stats.broken.Add(1)
	}
	return err
}

// linger reads and discards some of what the client is still sending. An immediate close would
// reset the connection, and the client could lose the answer.
func linger(conn net.Conn) {
	if conn.SetReadDeadline(time.Now().Add(lingerTime)) == nil {
		_, _ = io.CopyN(io.Discard, conn, lingerBytes) // The connection is closed next.
	}
}
