package applications

import (
	"context"
	"net"
	"slices"
	"syscall"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/client"
	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker"
)

// path is an application's way to the nodes. The cluster's lock guards it.
type path struct {
	cluster *cluster
	// delay is the time that a frame takes in each direction.
	delay time.Duration
	// cut makes the nodes drop the application's connections, and take no new ones.
	cut bool
	// silent holds up all frames and new connections, as when the application's machine freezes.
	silent bool
	// closed refuses new connections. See [path.kill].
	closed bool
	// rate, unless it is 0, is how many bytes of a reply arrive in a second.
	rate int
	// onWrite, unless it is nil, sees each frame that the application writes.
	onWrite func(frame []byte)
	// rewrite, unless it is nil, returns the frame that the node gets for one that is written.
	rewrite func(frame []byte) []byte
	// hangUps counts the working connections with sends that the application has closed.
	hangUps int
}

// socket is a TCP connection. Like the kernel, it takes each write at once, and keeps the order.
type socket struct {
	// Conn is the application's end of a pipe, which carries only the replies.
	net.Conn
	path *path
	node *node
	// toClient has the replies that have arrived. Closing it ends the stream.
	toClient chan []byte
	// requests and replies are under way. A nil frame closes the connection.
	requests, replies []segment
	// partial is the start of a frame that is being written.
	partial []byte
	// hasSent is set once the socket has carried a send.
	hasSent bool

	// session is nil once the node has forgotten the connection.
	session *broker.Session
	// cancels end the requests that the node is serving, by their numbers in order of arrival.
	cancels map[int]context.CancelFunc
	// arrivals counts the requests.
	arrivals int
	// exclusive reports that the request which began last runs alone.
	exclusive bool
}

type segment struct {
	due   time.Time
	frame []byte
}

func (c *cluster) newPath(delay time.Duration) *path { return &path{cluster: c, delay: delay} }

// kill closes the application's connections, as the kernel does for a process that has died, or a
// proxy that restarts. It opens no new ones while closed stays set.
func (p *path) kill() {
	p.cluster.locked(func() {
		p.closed = true
		for _, s := range p.cluster.sockets {
			if s.path == p {
				s.forget(true)
			}
		}
	})
}

func (p *path) options() client.Options {
	options := client.Options{Token: p.cluster.token, Dial: p.dial}
	for _, n := range p.cluster.nodes {
		options.Addresses = append(options.Addresses, n.address())
	}
	return options
}

// open returns a client that lasts until the end of the test.
func (p *path) open() *client.Client { return p.cluster.openWith(p.options()) }

func (c *cluster) openWith(options client.Options) *client.Client {
	opened, err := client.Open(c.t.Context(), options)
	require.NoError(c.t, err)
	c.t.Cleanup(opened.Close)
	return opened
}

func (c *cluster) openAs(user, password string) *client.Client {
	options := c.newPath(0).options()
	options.User, options.Password, options.Token = user, password, ""
	return c.openWith(options)
}

func (c *cluster) createToken() {
	root := c.openAs("root", password)
	token, err := root.CreateToken(c.t.Context(), protocol.CreateToken{Name: "tests"})
	require.NoError(c.t, err)
	c.token = token
}

// dial implements client.Options.Dial. It tries again each second, as TCP does.
func (p *path) dial(ctx context.Context, address string) (conn net.Conn, err error) {
	c := p.cluster
	n := c.nodes[slices.IndexFunc(c.nodes, func(n *node) bool { return n.address() == address })]
	for pause := 2*p.delay + step; conn == nil && err == nil; pause = time.Second {
		if !sleep(ctx, pause) {
			return nil, ctx.Err()
		}
		c.locked(func() {
			switch {
			case n.dark || p.cut || p.silent:
			case n.Up && !p.closed:
				conn = p.accept(n)
			default:
				err = syscall.ECONNREFUSED
			}
		})
	}
	return conn, err
}

func (p *path) accept(n *node) *socket {
	near, far := net.Pipe()
	s := &socket{
		Conn: near, path: p, node: n, toClient: make(chan []byte, 256),
		session: n.broker.Open("application"), cancels: map[int]context.CancelFunc{},
	}
	go func() {
		for frame := range s.toClient {
			_, _ = far.Write(frame) // The application may have closed its end.
		}
		_ = far.Close()
	}()
	p.cluster.sockets = append(p.cluster.sockets, s)
	return s
}

func (s *socket) segment(frame []byte) segment {
	return segment{time.Now().Add(s.path.delay), frame}
}

// Write takes a frame, or the next piece of one.
func (s *socket) Write(piece []byte) (int, error) {
	s.path.cluster.locked(func() {
		s.partial = append(s.partial, piece...)
		if size, _ := wire.FrameSize(s.partial[:wire.HeaderBytes]); len(s.partial) >= size {
			s.send(s.partial)
			s.partial = nil
		}
	})
	return len(piece), nil
}

func (s *socket) send(frame []byte) {
	if s.path.onWrite != nil {
		s.path.onWrite(frame)
	}
	if s.path.rewrite != nil {
		frame = s.path.rewrite(frame)
	}
	s.hasSent = s.hasSent || wire.OperationOf(frame) == protocol.OperationSendNumbered
	s.requests = append(s.requests, s.segment(frame))
}

func (s *socket) Close() error {
	s.path.cluster.locked(func() {
		if s.hasSent && s.session != nil {
			s.path.hangUps++
		}
		s.requests = append(s.requests, s.segment(nil))
	})
	return s.Conn.Close()
}

// forget ends the node's side. The application learns of that only if told is set.
func (s *socket) forget(told bool) {
	for _, cancel := range s.cancels {
		cancel()
	}
	if s.session != nil && len(s.cancels) == 0 {
		s.session.Close()
	}
	s.session = nil
	if told {
		s.replies = append(s.replies, s.segment(nil))
	}
}

// breakSockets ends the connections of a node that has crashed. Without power it closes none.
func (c *cluster) breakSockets(n *node) {
	for _, s := range c.sockets {
		if s.node == n {
			s.forget(!n.dark)
		}
	}
}

// carryFrames delivers what is due in both directions.
func (c *cluster) carryFrames() {
	now := time.Now()
	c.sockets = slices.DeleteFunc(c.sockets, func(s *socket) bool {
		if s.path.cut {
			s.forget(false)
			return false
		}
		if s.path.silent {
			return false
		}
		for len(s.requests) > 0 && !s.requests[0].due.After(now) && s.take(s.requests[0].frame) {
			s.requests = s.requests[1:]
		}
		for ; len(s.replies) > 0 && !s.replies[0].due.After(now); s.replies = s.replies[1:] {
			if s.replies[0].frame == nil {
				close(s.toClient)
				return true
			}
			s.toClient <- s.replies[0].frame
		}
		return false
	})
}

// take begins a request, or reports false if it must wait. The order is that of package transport.
func (s *socket) take(frame []byte) bool {
	if s.node.dark || s.node.Paused() {
		return false
	}
	if s.session == nil || frame == nil {
		s.forget(true)
		return true
	}
	own, serving := s.session, s.session
	if len(s.cancels) > 0 && (s.exclusive || !own.Overlaps(frame)) {
		return false
	}
	s.exclusive = !own.Overlaps(frame)
	if !s.exclusive {
		serving = own.Fork()
	}
	ctx, cancel := context.WithCancel(context.Background())
	s.arrivals++
	number := s.arrivals
	s.cancels[number] = cancel
	s.node.tasks.Spawn(func() {
		reply, err := serving.Serve(ctx, frame)
		delete(s.cancels, number)
		if s.session == nil {
			if len(s.cancels) == 0 {
				own.Close()
			}
			return
		}
		answer := s.segment(reply)
		if rate := s.path.rate; rate > 0 {
			answer.due = answer.due.Add(time.Duration(len(reply)) * time.Second / time.Duration(rate))
		}
		s.replies = append(s.replies, answer)
		if err != nil {
			s.forget(true)
		}
	})
	return true
}
