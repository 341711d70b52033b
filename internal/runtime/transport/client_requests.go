package transport

import (
	"context"
	"errors"
	"os"
	"runtime"
	"sync"
	"time"

	"github.com/viewstamp/viewstamp/internal/runtime/exchange"
	"github.com/viewstamp/viewstamp/internal/util/buffers"
)

// A connection goes on reading while its requests are in flight. This file decides when the next
// one may begin: an exclusive request, such as a login, runs alone, and all others together are
// limited in number. A request stays in flight until its reply is written, so that limit also
// bounds the replies that wait for a slow client.

// inFlightMax limits the requests that one connection has in flight. The Go client's pipeline has
// the same length.
const inFlightMax = 64

// request is one request in flight. It implements [exchange.Responder], and is reused after its
// reply is written.
type request struct {
	conn *clientConn
	// session serves the request. It is the connection's own session if the request is exclusive, and
	// otherwise the field fork.
	session exchange.Session
	// fork is a copy of the connection's session, with the same login, so that requests can run
	// concurrently. It is kept for the next request that reuses this struct, and is nil at first.
	fork exchange.Session
	// forkedAfter is the table's count of exclusive requests when fork was made. If the count has
	// grown since, the login may have changed, and fork is made again.
	forkedAfter uint64
	// frameBytes is how much of the server's memory budget the request's frame uses.
	frameBytes int
	// pending is the work in an event loop that the request waits for, or nil. The table's lock guards
	// it.
	pending exchange.Pending
	// reply holds the answer until it is written.
	reply exchange.Reply
}

// serve begins the request, and does all its work that may block.
func (r *request) serve(ctx context.Context, frame []byte) {
	r.conn.server.turnstile.run(func() {
		if rest := r.session.Begin(ctx, frame, r); rest != nil {
			rest()
		}
	})
}

// Reply implements [exchange.Responder].
func (r *request) Reply(reply exchange.Reply) {
	c := r.conn
	c.server.turnstile.pass() // Pace the goroutines: one event can wake all clients' requests.
	// A nil result means that another goroutine is writing replies, and will write this one too.
	if r.Queue(reply) == nil {
		return
	}
	if c.requests.count() > 1 {
		runtime.Gosched() // Other goroutines may be about to reply, and can share the write.
	}
	c.replies.writeAll()
}

// Queue implements [exchange.Responder].
func (r *request) Queue(reply exchange.Reply) exchange.Flusher {
	c := r.conn
	c.server.budget.Release(r.frameBytes)
	r.reply = reply
	if c.replies.add(r) {
		return &c.replies
	}
	return nil
}

// Go implements [exchange.Responder].
func (r *request) Go(work func()) { r.conn.server.running.Go(work) }

// Watch implements [exchange.Responder].
func (r *request) Watch(pending exchange.Pending) {
	t := &r.conn.requests
	t.mu.Lock()
	r.pending = pending
	givenUp := t.givenUp
	t.mu.Unlock()
	if givenUp {
		pending.GiveUp()
	}
}

// requestTable has the requests of one connection.
type requestTable struct {
	conn *clientConn

	// mu guards the fields below.
	mu sync.Mutex
	// changed is signalled when a request ends. Only the connection's goroutine waits for it.
	changed sync.Cond
	// all has every entry, whether it is in flight or free.
	all []*request
	// free has the entries that are not in flight. The last one is used next.
	free []*request
	// exclusives counts the exclusive requests that have begun.
	exclusives uint64
	// lastWasExclusive is set if the request that began last is exclusive.
	lastWasExclusive bool
	// lastReply is when the last request ended, or zero.
	lastReply time.Time
	// reading is set while the connection's goroutine reads a frame.
	reading bool
	// givenUp is set once giveUp has run, because the server has cancelled its requests.
	givenUp bool
	// failure is the first error that has closed the connection. No request begins afterwards.
	failure error
}

// inFlight returns how many requests are in flight. The caller holds the lock.
func (t *requestTable) inFlight() int { return len(t.all) - len(t.free) }

func (t *requestTable) count() int {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.inFlight()
}

// admit waits until a request of the given order may begin, and returns its entry. It returns nil
// if the connection has failed. session is nil for a frame that the server refuses itself.
func (t *requestTable) admit(session exchange.Session, order exchange.Order, bytes int) *request {
	r := t.take(order == exchange.Exclusive)
	if r == nil {
		return nil
	}
	r.frameBytes, r.session = bytes, session
	if order != exchange.Exclusive && session != nil {
		if r.fork == nil || r.forkedAfter != t.exclusives { // Only this goroutine changes the count.
			r.fork, r.forkedAfter = session.Fork(r.fork), t.exclusives
		}
		r.session = r.fork
	}
	return r
}

// take is the part of admit that needs the lock.
func (t *requestTable) take(exclusive bool) *request {
	t.mu.Lock()
	defer t.mu.Unlock()
	limit := inFlightMax
	if exclusive || t.lastWasExclusive {
		limit = 1
	}
	for t.inFlight() >= limit {
		t.changed.Wait()
	}
	if t.failure != nil {
		return nil
	}
	t.lastWasExclusive = exclusive
	if exclusive {
		t.exclusives++
	}
	if len(t.free) == 0 {
		r := &request{conn: t.conn}
		t.all = append(t.all, r)
		return r
	}
	r := t.free[len(t.free)-1]
	t.free = t.free[:len(t.free)-1]
	return r
}

// end frees requests whose replies are written. If err is set, their write has failed.
func (t *requestTable) end(written []*request, err error) {
	now := time.Now()
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, r := range written {
		if r.reply.Pooled {
			buffers.Put(r.reply.Frame)
			buffers.Put(r.reply.Body)
		}
		if err == nil {
			err = r.reply.Err
		}
		r.reply, r.pending = exchange.Reply{}, nil
	}
	if err != nil && t.failure == nil {
		t.failure = err
		t.conn.close()
		if errors.Is(err, os.ErrDeadlineExceeded) {
			t.conn.server.stats.broken.Add(1)
		}
	}
	t.free, t.lastReply = append(t.free, written...), now
	t.closeIfDrainedLocked()
	t.changed.Signal()
}

func (t *requestTable) awaitIdle() {
	t.mu.Lock()
	defer t.mu.Unlock()
	for t.inFlight() > 0 {
		t.changed.Wait()
	}
}

func (t *requestTable) idleFor() time.Duration {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.inFlight() > 0 {
		return 0
	}
	return time.Since(t.lastReply)
}

func (t *requestTable) failed() error {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.failure
}

// giveUp answers all present and future requests that wait for an event loop, because that loop may
// have stopped.
func (t *requestTable) giveUp() {
	t.mu.Lock()
	t.givenUp = true
	var waiting []exchange.Pending
	for _, r := range t.all {
		if r.pending != nil {
			waiting = append(waiting, r.pending)
		}
	}
	t.mu.Unlock()
	for _, pending := range waiting {
		pending.GiveUp()
	}
}

// startReading reports whether the connection may read another frame.
func (t *requestTable) startReading() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.reading = t.failure == nil && !t.conn.server.draining.Load()
	return t.reading
}

// stopReading records that the read of a frame has ended, so that a shutdown no longer closes the
// connection as idle.
func (t *requestTable) stopReading() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.reading = false
}

// closeIfDrained ends the wait for the next frame if the server is shutting down. It leaves
// requests in flight alone: the last of them closes the connection once it is answered.
func (t *requestTable) closeIfDrained() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.closeIfDrainedLocked()
}

func (t *requestTable) closeIfDrainedLocked() {
	if t.reading && t.inFlight() == 0 && t.conn.server.draining.Load() {
		t.conn.close()
	}
}
