package transport

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"os"
	"runtime"
	"slices"
	"sync"
	"syscall"
	"time"

	"github.com/viewstamp/viewstamp/internal/socket"
)

const (
	lingerTime  = time.Second
	lingerBytes = 4 << 20
	readBytes   = 4 << 10 // The size of a connection's read buffer.
	loginBytes  = 8 << 10 // The largest frame of a connection that has not logged in.
	forksMax    = 64      // Of the requests that one connection has in flight.
)

// clientConn is one client's connection: a request, its reply, the next request.
type clientConn struct {
	server *Server
	conn   net.Conn

	// forks serve pipelined requests; each has a token in slots while it does.
	forks sync.WaitGroup
	slots chan struct{}
	// pipelines reports that the client has sent a request before the last one was answered.
	pipelines bool

	mu, writing sync.Mutex
	busy        int       // Frames that have been read and are not answered yet.
	idle        []Session // Forks that wait for a request.
	ready       [][]byte  // Replies that wait for a write.
	writeBy     time.Time // The connection's write deadline; guarded by writing.
}

// wake ends the wait for the next request. It leaves requests that are being served alone: the
// last of them ends the connection once it is answered.
func (c *clientConn) wake() { c.addBusy(0) }

// addBusy counts requests, and reports whether the connection may go on.
func (c *clientConn) addBusy(requests int) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	draining := c.server.draining.Load()
	c.busy += requests
	if c.busy == 0 && draining {
		_ = c.conn.Close() // Its goroutine ends.
	}
	return !draining
}

// fork serves a frame on a goroutine of its own, and then calls done.
func (c *clientConn) fork(
	ctx context.Context, conn net.Conn, of Pipelined, frame []byte, done func(),
) {
	c.slots <- struct{}{}
	c.mu.Lock()
	if len(c.idle) == 0 {
		c.idle = append(c.idle, of.Fork())
	}
	session := c.idle[len(c.idle)-1]
	c.idle, c.busy = c.idle[:len(c.idle)-1], c.busy+1
	c.mu.Unlock()
	c.forks.Go(func() {
		defer done()
		if c.answer(ctx, conn, session, frame) != nil {
			_ = c.conn.Close() // Its goroutine ends.
		}
		c.mu.Lock()
		c.idle = append(c.idle, session)
		c.mu.Unlock()
		<-c.slots
		c.addBusy(-1)
	})
}

func (c *clientConn) answer(ctx context.Context, conn net.Conn, by Session, frame []byte) error {
	c.server.stats.requests.Add(1)
	reply, body, err := serveParts(ctx, by, frame)
	c.server.budget.Release(len(frame))
	if body == nil {
		err = cmp.Or(c.reply(conn, reply), err)
	} else {
		err = cmp.Or(c.replyInParts(conn, reply, body), err)
	}
	if r, ok := by.(recycler); ok {
		r.Recycle(reply)
		r.Recycle(body)
	}
	return err
}

// splitter is a [Session] that can leave a large body apart from its header, to save a copy.
type splitter interface {
	ServeParts(ctx context.Context, frame []byte) (reply, body []byte, err error)
}

func serveParts(ctx context.Context, by Session, frame []byte) (reply, body []byte, err error) {
	if s, ok := by.(splitter); ok {
		return s.ServeParts(ctx, frame)
	}
	reply, err = by.Serve(ctx, frame)
	return reply, nil, err
}

// holder is a [Pipelined] session with requests that it may hold for minutes. The connection goes
// on reading meanwhile, so that such a request ends when its client closes the connection.
type holder interface{ Holds(frame []byte) bool }

// hold serves a request that may be held. It ends the request before the connection counts as idle.
func (c *clientConn) hold(open context.Context, conn net.Conn, of Pipelined, frame []byte) {
	ctx, cancel := context.WithTimeout(open, c.server.config.Limits.Pace.Idle/2)
	c.fork(ctx, conn, of, frame, cancel)
}

// recycler is a [Session] that takes back the memory of a reply once that has been written.
type recycler interface{ Recycle(reply []byte) }

func (c *clientConn) run() {
	defer c.server.forget(c)
	defer func() { _ = c.conn.Close() }()
	if tcp, ok := c.conn.(*net.TCPConn); ok {
		raw, _ := tcp.SyscallConn() // It fails only for a zero TCPConn.
		socket.RetransmitSooner(raw)
	}
	conn := socket.Wrap(c.conn)
	if c.server.config.TLS != nil {
		secure := tls.Server(conn, c.server.config.TLS)
		ctx, cancel := context.WithTimeout(c.server.done, c.server.config.Limits.Handshake)
		err := secure.HandshakeContext(ctx)
		cancel()
		if err != nil {
			c.server.stats.broken.Add(1)
			c.server.config.Log.Debug("client refused", "address", c.conn.RemoteAddr().String(),
				"reason", err)
			return
		}
		conn = secure
	}
	session := c.server.config.Open(conn.RemoteAddr())
	defer session.Close()
	err := c.serve(conn, session)
	if err != nil && !errors.Is(err, io.EOF) && !errors.Is(err, net.ErrClosed) {
		c.server.config.Log.Debug("client's connection ended", "address",
			conn.RemoteAddr().String(), "reason", err)
	}
}

// serve answers frames until the connection ends.
func (c *clientConn) serve(conn net.Conn, session Session) error {
	// Each request has a deadline, which takes the lock of the context that it is derived from, twice:
	// that of this connection, and not one that all share.
	done, stop := context.WithCancel(c.server.done)
	defer stop()
	limits := c.server.config.Limits
	reader := frameReader{
		conn: conn, in: bufio.NewReaderSize(conn, readBytes), pace: limits.Pace,
		maxBytes: limits.FrameBytes, budget: c.server.budget,
	}
	pipelined, _ := session.(Pipelined)
	c.slots = make(chan struct{}, forksMax)
	defer c.forks.Wait()
	holding, _ := session.(holder)
	open, closed := context.WithCancel(done)
	defer closed()
	login, _ := session.(Authenticated)
	expiry := time.AfterFunc(limits.Login, func() {
		c.server.stats.broken.Add(1)
		_ = c.conn.Close() // Its goroutine ends.
	})
	defer expiry.Stop()
	anonymous := true
	for c.addBusy(1); c.addBusy(-1); {
		was := anonymous
		if anonymous = login != nil && !login.LoggedIn(); anonymous && !was {
			expiry.Reset(limits.Login)
		} else if was && !anonymous {
			expiry.Stop()
		}
		reader.maxBytes = limits.FrameBytes
		if anonymous {
			reader.maxBytes = min(limits.FrameBytes, loginBytes)
		}
		frame, left, err := reader.next()
		c.addBusy(1)
		switch {
		case left > 0 && !errors.Is(err, errMemory) && login != nil && !anonymous:
			// A client reads no reply before it has written the whole frame.
			c.server.stats.tooLarge.Add(1)
			err = cmp.Or(c.reply(conn, session.Refuse(reader.header[:], RefusedSize)), reader.skip(left))
		case errors.Is(err, errMemory):
			c.server.stats.noMemory.Add(1)
			if err = reader.skip(left); err == nil {
				err = c.reply(conn, session.Refuse(reader.header[:], RefusedMemory))
			}
		case err != nil:
			return c.broken(conn, session, err)
		case pipelined != nil && holding != nil && holding.Holds(frame):
			c.hold(open, conn, pipelined, frame)
		case pipelined == nil || !pipelined.Overlaps(frame):
			c.forks.Wait()
			c.idle = nil // The request may change the login.
			err = c.answer(done, conn, session, frame)
		case c.expectsMore(reader.in) || len(frame) > readBytes:
			c.fork(done, conn, pipelined, frame, func() {})
		default: // A goroutine would cost a small request much, and no other request is waiting.
			err = c.answer(done, conn, session, frame)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// expectsMore reports whether a request may arrive while the present one is served. A client that
// has pipelined once will do so again, and one slow request must not hold up its others.
func (c *clientConn) expectsMore(in *bufio.Reader) bool {
	c.pipelines = c.pipelines || in.Buffered() > 0
	return c.pipelines || len(c.slots) > 0
}

// broken counts why a connection ended, and says so where its other end can still hear it.
func (c *clientConn) broken(conn net.Conn, session Session, err error) error {
	if errors.Is(err, errOldIggy) {
		c.server.config.Log.Warn("client refused", "address", conn.RemoteAddr().String(), "reason", err)
		_ = c.reply(conn, []byte{7, 0, 0, 0, 0, 0, 0, 0}) // Its status "invalid version", and no body.
	}
	var size *SizeError
	if errors.As(err, &size) {
		c.server.stats.tooLarge.Add(1)
		if c.reply(conn, session.Refuse(bytes.Clone(size.Header), RefusedSize)) == nil {
			linger(conn)
		}
		return err
	}
	if errors.Is(err, io.ErrUnexpectedEOF) || errors.Is(err, os.ErrDeadlineExceeded) {
		c.server.stats.broken.Add(1)
	}
	return err
}

// linger takes some of what the other end is still sending: closing at once would reset the
// connection, and the answer could be lost with it.
func linger(conn net.Conn) {
	if conn.SetReadDeadline(time.Now().Add(lingerTime)) == nil {
		_, _ = io.CopyN(io.Discard, conn, lingerBytes) // Whatever it is, nobody wants it.
	}
}

// reply writes a frame, together with those of other forks that are ready.
func (c *clientConn) reply(conn net.Conn, frame []byte) error {
	if frame == nil {
		return nil
	}
	c.mu.Lock()
	c.ready = append(c.ready, frame)
	c.mu.Unlock()
	if len(c.slots) > 1 {
		runtime.Gosched() // The same op has probably answered other forks.
	}
	c.writing.Lock()
	defer c.writing.Unlock()
	c.mu.Lock()
	frames := c.ready
	c.ready = nil
	c.mu.Unlock()
	if len(frames) == 0 {
		return nil // Another fork has written it, or closes the connection.
	} else if len(frames) > 1 {
		frames[0] = slices.Concat(frames...)
	}
	c.limitWrite(conn, len(frames[0]))
	if _, err := conn.Write(frames[0]); err != nil {
		return err
	}
	c.server.stats.replies.Add(uint64(len(frames)))
	return nil
}

// replyInParts writes a frame whose body lies apart from its header. It takes one system call if
// the connection has no TLS and its socket has enough free space.
func (c *clientConn) replyInParts(conn net.Conn, header, body []byte) error {
	c.writing.Lock()
	defer c.writing.Unlock()
	c.limitWrite(conn, len(header)+len(body))
	parts, written := [][]byte{header, body}, 0
	if plain, ok := c.conn.(syscall.Conn); ok && c.server.config.TLS == nil {
		if raw, err := plain.SyscallConn(); err == nil {
			written = tryWrite(raw, parts)
		}
	}
	for _, part := range parts {
		if written < len(part) {
			if _, err := conn.Write(part[written:]); err != nil {
				return err
			}
		}
		written = max(written-len(part), 0)
	}
	c.server.stats.replies.Add(1)
	return nil
}

// limitWrite bounds the time for a write of so many bytes. The caller holds writing.
func (c *clientConn) limitWrite(conn net.Conn, bytes int) {
	limit := c.server.config.Limits.Write + c.server.config.Limits.Pace.limit(bytes)
	if time.Until(c.writeBy) < limit { // Moving a deadline costs a part of a small reply.
		c.writeBy = time.Now().Add(limit + limit/16)
		_ = conn.SetWriteDeadline(c.writeBy) // If it fails, so does the write.
	}
}
