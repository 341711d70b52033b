package transport

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/exchange"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// Session serves one client's connection.
type Session interface {
	exchange.Session
	// Refuse returns the reply to a frame that the server has rejected. It gets only the frame's
	// header.
	Refuse(header []byte, why Refusal) []byte
	// LoggedIn reports whether the client has logged in. Until then it may send only small frames,
	// and its connection is closed after the time [ServerLimits].Login.
	LoggedIn() bool
	// Close is called when the connection has ended.
	Close()
}

// Refusal says why a client's frame was rejected.
type Refusal uint8

// The reasons.
const (
	// RefusedSize: the frame exceeds the size limit for clients. The connection ends, unless the
	// client has logged in and the frame can be skipped.
	RefusedSize Refusal = iota + 1
	// RefusedMemory: the memory budget has no room for the frame now. The connection stays open.
	RefusedMemory
)

var refusalNames = [...]string{RefusedSize: "size", RefusedMemory: "memory"}

// String returns the name in snake_case, suitable for a metric's label.
func (r Refusal) String() string { return lists.Name(refusalNames[:], r, "refusal") }

// ServerConfig holds the listener, the handler and the limits of a [Server].
type ServerConfig struct {
	// Listener is where clients connect. The server closes it.
	Listener net.Listener
	// TLS wraps the connections, if it is set.
	TLS *tls.Config
	// AllowsPlaintext lets a server with TLS also serve the clients that do not use TLS.
	AllowsPlaintext bool
	// Open makes the session of a new connection.
	Open   func(remote net.Addr) Session
	Log    *slog.Logger
	Limits ServerLimits
}

// ServerLimits bound the memory and time that clients may use. Zero fields stand for the defaults.
type ServerLimits struct {
	// Connections limits the open connections. Further connections are closed without being read.
	Connections int
	// FrameBytes is the largest frame.
	FrameBytes int
	// MemoryBytes bounds the frames that are being read or served, all together.
	MemoryBytes int64
	// Handshake limits the time for the TLS handshake, and Write the time to write a reply.
	Handshake, Write time.Duration
	// Login is how long a connection may be open without a login.
	Login time.Duration
	// Pace limits how slowly frames may arrive, and how long a client may be idle.
	Pace Pace
}

func (l ServerLimits) withDefaults() ServerLimits {
	l.Connections = cmp.Or(l.Connections, 10_000)
	l.FrameBytes = cmp.Or(l.FrameBytes, 16<<20)
	l.MemoryBytes = cmp.Or(l.MemoryBytes, 512<<20)
	l.Handshake = cmp.Or(l.Handshake, 10*time.Second)
	l.Login = cmp.Or(l.Login, 10*time.Second)
	l.Write = cmp.Or(l.Write, 10*time.Second)
	l.Pace.Idle = cmp.Or(l.Pace.Idle, 10*time.Minute)
	l.Pace.Frame = cmp.Or(l.Pace.Frame, 10*time.Second)
	l.Pace.BytesPerSecond = cmp.Or(l.Pace.BytesPerSecond, 64<<10)
	return l
}

// Server accepts clients' connections, reads their frames, and passes each connection's requests to
// its [Session]. Its methods may be used from several goroutines.
type Server struct {
	config   ServerConfig
	budget   *Budget
	running  sync.WaitGroup
	done     context.Context
	stop     context.CancelFunc
	draining atomic.Bool
	stats    serverCounters
	// turnstile paces the requests when very many clients are active, so that their goroutines do not
	// crowd out others in the Go scheduler.
	turnstile *turnstile
	// logins is the context for requests on connections that have not logged in. It ends as soon as a
	// shutdown begins. Finishing a login would be useless, because the server reads no further
	// request.
	logins    context.Context
	endLogins context.CancelFunc

	mu    sync.Mutex
	conns map[*clientConn]struct{}
	// warnedAt is when the server last logged that the limit of connections is reached.
	warnedAt time.Time
}

type serverCounters struct {
	turnedAway, requests, replies, tooLarge, noMemory atomic.Uint64
	broken, plaintextAccepted                         atomic.Uint64
	plaintext                                         atomic.Int64
}

// ServerStats holds counters since the start, and current gauges.
type ServerStats struct {
	Requests, Replies uint64
	// TurnedAway counts the connections that were closed at once, at the limit or during a shutdown.
	TurnedAway uint64
	// Refused counts requests by reason.
	Refused map[Refusal]uint64
	// Broken counts the connections that failed in the TLS handshake, ended within a frame, were too
	// slow, or missed the time limit for a login.
	Broken uint64
	// Connections and MemoryBytes are current values.
	Connections int
	MemoryBytes int64
	// Plaintext counts the open connections without TLS, and PlaintextAccepted all such connections
	// since the start.
	Plaintext         int
	PlaintextAccepted uint64
}

// OpenServer returns a server that has started to accept connections.
func OpenServer(config ServerConfig) (*Server, error) {
	if config.Listener == nil || config.Open == nil || config.Log == nil {
		return nil, errors.New("open server: expected a listener, sessions and a log")
	}
	config.Limits = config.Limits.withDefaults()
	if config.Limits.FrameBytes < wire.HeaderBytes || config.Limits.FrameBytes > wire.MaxFrameBytes {
		return nil, fmt.Errorf("open server: frames of %d bytes, expected %d to %d",
			config.Limits.FrameBytes, wire.HeaderBytes, wire.MaxFrameBytes)
	}
	done, stop := context.WithCancel(context.Background())
	s := &Server{
		config: config, budget: NewBudget(config.Limits.MemoryBytes), done: done, stop: stop,
		conns: map[*clientConn]struct{}{}, turnstile: newTurnstile(),
	}
	s.logins, s.endLogins = context.WithCancel(done)
	s.running.Go(s.listen)
	return s, nil
}

func (s *Server) listen() {
	pause := Backoff{First: time.Millisecond, Most: time.Second}
	for {
		conn, err := s.config.Listener.Accept()
		if errors.Is(err, net.ErrClosed) {
			return
		}
		if err != nil { // The error may be temporary, such as a lack of descriptors.
			s.config.Log.Warn("accept client", "reason", err)
			if !wait(s.done, pause.Next()) {
				return
			}
			continue
		}
		pause.Reset()
		if c := s.admit(conn); c != nil {
			s.running.Go(c.run)
		}
	}
}

// admit registers a new connection. At the limit of connections, or during a shutdown, it closes
// the connection and returns nil.
func (s *Server) admit(conn net.Conn) *clientConn {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.conns) >= s.config.Limits.Connections || s.draining.Load() {
		s.stats.turnedAway.Add(1)
		if !s.draining.Load() && time.Since(s.warnedAt) > time.Minute {
			s.warnedAt = time.Now()
			s.config.Log.Warn("the limit of client connections is reached, and new ones are closed; "+
				"raise clients.connections_max", "limit", s.config.Limits.Connections)
		}
		_ = conn.Close() // It was never used.
		return nil
	}
	c := newClientConn(s, conn)
	s.conns[c] = struct{}{}
	return c
}

func (s *Server) forget(c *clientConn) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.conns, c)
}

// GiveUp cancels the context of all current and future requests. Each request is then answered with
// what is known about its outcome.
func (s *Server) GiveUp() { s.stop() }

// Shutdown stops accepting, closes the idle connections, and waits until the pending requests are
// answered. If the context ends first, it closes all connections.
func (s *Server) Shutdown(ctx context.Context) error {
	s.draining.Store(true)
	s.endLogins()
	err := s.config.Listener.Close()
	s.mu.Lock()
	for c := range s.conns {
		c.requests.closeIfDrained()
	}
	s.mu.Unlock()
	answered := make(chan struct{})
	go func() {
		s.running.Wait()
		close(answered)
	}()
	select {
	case <-answered:
	case <-ctx.Done():
		s.stop()
		s.mu.Lock()
		for c := range s.conns {
			_ = c.conn.Close() // Its goroutine ends.
		}
		s.mu.Unlock()
		<-answered
	}
	s.stop()
	if errors.Is(err, net.ErrClosed) {
		return nil
	}
	return err
}

// Stats returns the counts.
func (s *Server) Stats() ServerStats {
	s.mu.Lock()
	connections := len(s.conns)
	s.mu.Unlock()
	return ServerStats{
		Requests: s.stats.requests.Load(),
		Replies:  s.stats.replies.Load(), TurnedAway: s.stats.turnedAway.Load(),
		Refused: map[Refusal]uint64{
			RefusedSize: s.stats.tooLarge.Load(), RefusedMemory: s.stats.noMemory.Load(),
		},
		Broken: s.stats.broken.Load(), Connections: connections, MemoryBytes: s.budget.Used(),
		Plaintext: int(s.stats.plaintext.Load()), PlaintextAccepted: s.stats.plaintextAccepted.Load(),
	}
}
