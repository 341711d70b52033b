package sweep

import (
	"bytes"
	"context"
	"io"
	"net"
	"os"
	"sync"
	"syscall"
	"time"

	"github.com/viewstamp/viewstamp/internal/util/wake"
)

// segmentBytes is how much of one connection a link carries before another has its turn.
const segmentBytes = 4 << 10

// shape describes links. Each direction has the whole bandwidth.
type shape struct {
	roundTrip time.Duration
	// bytesPerSecond is the bandwidth.
	bytesPerSecond int
	// bufferBytes is how much a connection takes from its writer before the link has carried it.
	bufferBytes int
}

// lane is one direction of a link. Its connections share the bandwidth.
type lane struct {
	shape func() shape

	mu sync.Mutex
	// free is when the lane has carried all that it was given.
	free time.Time
}

// carry returns when a segment has left, and says when it arrives.
func (l *lane) carry(size int) (due time.Time) {
	s := l.shape()
	l.mu.Lock()
	if now := time.Now(); l.free.Before(now) {
		l.free = now
	}
	l.free = l.free.Add(time.Duration(size) * time.Second / time.Duration(s.bytesPerSecond))
	left := l.free
	l.mu.Unlock()
	time.Sleep(time.Until(left))
	return left.Add(s.roundTrip / 2)
}

// link joins two machines.
type link struct{ out, back lane }

func newLink(s func() shape) *link { return &link{out: lane{shape: s}, back: lane{shape: s}} }

// segment is on its way. One without data ends the stream.
type segment struct {
	due  time.Time
	data []byte
}

// stream is one direction of a connection.
type stream struct {
	lane *lane
	// written, drained and arrived wake the pump, the writer and the reader.
	written, drained, arrived chan struct{}

	mu sync.Mutex
	// unsent is the sender's buffer. As with TCP, it is still sent after the sender has closed.
	unsent       bytes.Buffer
	writerClosed bool
	readerClosed bool
	onTheWay     []segment
}

func newStream(l *lane) *stream {
	s := &stream{
		lane: l, written: make(chan struct{}, 1), drained: make(chan struct{}, 1),
		arrived: make(chan struct{}, 1),
	}
	go s.pump()
	return s
}

// pump moves the sender's buffer onto the lane, until the stream ends.
func (s *stream) pump() {
	for {
		// A segment takes at least a millisecond, so that a fast link needs few of them.
		size := max(segmentBytes, s.lane.shape().bytesPerSecond/1000)
		s.mu.Lock()
		data := bytes.Clone(s.unsent.Next(size))
		ends, unwanted := s.writerClosed && len(data) == 0, s.readerClosed
		s.mu.Unlock()
		if unwanted {
			return
		}
		if len(data) == 0 && !ends {
			<-s.written
			continue
		}
		wake.Up(s.drained)
		due := s.lane.carry(len(data))
		s.mu.Lock()
		s.onTheWay = append(s.onTheWay, segment{due, data})
		s.mu.Unlock()
		wake.Up(s.arrived)
		if ends {
			return
		}
	}
}

// await waits for a signal, or until the earlier of two times. A zero time never comes.
func await(signal <-chan struct{}, due, deadline time.Time) error {
	if !deadline.IsZero() && !time.Now().Before(deadline) {
		return os.ErrDeadlineExceeded
	}
	if due.IsZero() || !deadline.IsZero() && deadline.Before(due) {
		due = deadline
	}
	if due.IsZero() {
		<-signal
		return nil
	}
	timer := time.NewTimer(time.Until(due))
	defer timer.Stop()
	select {
	case <-signal:
	case <-timer.C:
	}
	return nil
}

// tryRead takes bytes that have arrived. If there are none, it says when the next ones are due.
func (s *stream) tryRead(p []byte) (n int, due time.Time, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case s.readerClosed:
		return 0, due, net.ErrClosed
	case len(s.onTheWay) == 0:
		return 0, due, nil
	}
	first := &s.onTheWay[0]
	switch {
	case first.due.After(time.Now()):
		return 0, first.due, nil
	case len(first.data) == 0:
		return 0, due, io.EOF
	}
	n = copy(p, first.data)
	first.data = first.data[n:]
	if len(first.data) == 0 {
		s.onTheWay = s.onTheWay[1:]
	}
	return n, due, nil
}

// tryWrite fills the sender's buffer.
func (s *stream) tryWrite(p []byte) (int, error) {
	room := s.lane.shape().bufferBytes
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.writerClosed || s.readerClosed {
		return 0, syscall.EPIPE
	}
	defer wake.Up(s.written)
	return s.unsent.Write(p[:min(len(p), max(room-s.unsent.Len(), 0))])
}

func (s *stream) set(flag *bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	*flag = true
	wake.Up(s.written)
	wake.Up(s.drained)
	wake.Up(s.arrived)
}

// socket is one end of a connection. A new deadline does not reach a call that is waiting.
type socket struct {
	in, out *stream
	address address

	mu                          sync.Mutex
	readDeadline, writeDeadline time.Time
}

func (c *socket) deadlines() (read, write time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.readDeadline, c.writeDeadline
}

func (c *socket) Read(p []byte) (int, error) {
	deadline, _ := c.deadlines()
	for {
		n, due, err := c.in.tryRead(p)
		if n > 0 || err != nil || len(p) == 0 {
			return n, err
		}
		if err := await(c.in.arrived, due, deadline); err != nil {
			return 0, err
		}
	}
}

func (c *socket) Write(p []byte) (written int, _ error) {
	_, deadline := c.deadlines()
	for {
		n, err := c.out.tryWrite(p[written:])
		if written += n; err != nil || written == len(p) {
			return written, err
		}
		if err := await(c.out.drained, time.Time{}, deadline); err != nil {
			return written, err
		}
	}
}

func (c *socket) Close() error {
	c.out.set(&c.out.writerClosed)
	c.in.set(&c.in.readerClosed)
	return nil
}

func (c *socket) LocalAddr() net.Addr  { return c.address }
func (c *socket) RemoteAddr() net.Addr { return c.address }

func (c *socket) SetDeadline(at time.Time) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.readDeadline, c.writeDeadline = at, at
	return nil
}

func (c *socket) SetReadDeadline(at time.Time) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.readDeadline = at
	return nil
}

func (c *socket) SetWriteDeadline(at time.Time) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.writeDeadline = at
	return nil
}

type address string

func (address) Network() string  { return "tcp" }
func (a address) String() string { return string(a) }

// listeners has the open listeners of all runs, by address.
var listeners sync.Map

type listener struct {
	address address
	backlog chan net.Conn
	closed  chan struct{}
	close   func()
}

func listen(at string) (net.Listener, error) {
	l := &listener{address: address(at), backlog: make(chan net.Conn), closed: make(chan struct{})}
	l.close = sync.OnceFunc(func() {
		listeners.Delete(at)
		close(l.closed)
	})
	listeners.Store(at, l)
	return l, nil
}

func (l *listener) Accept() (net.Conn, error) {
	select {
	case conn := <-l.backlog:
		return conn, nil
	case <-l.closed:
		return nil, net.ErrClosed
	}
}

func (l *listener) Close() error {
	l.close()
	return nil
}

func (l *listener) Addr() net.Addr { return l.address }

// dial connects over the link, which takes a round trip.
func (k *link) dial(ctx context.Context, to string) (net.Conn, error) {
	if !sleep(ctx, k.out.shape().roundTrip) {
		return nil, ctx.Err()
	}
	found, listens := listeners.Load(to)
	if !listens {
		return nil, syscall.ECONNREFUSED
	}
	l, out, back := found.(*listener), newStream(&k.out), newStream(&k.back)
	near := &socket{in: back, out: out, address: l.address}
	far := &socket{in: out, out: back, address: l.address}
	select {
	case l.backlog <- far:
	case <-l.closed:
		_ = far.Close()
	}
	return near, nil
}

func sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-time.After(d):
		return true
	case <-ctx.Done():
		return false
	}
}
