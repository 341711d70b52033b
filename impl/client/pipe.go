package client

import (
	"cmp"
	"context"
	"sync"
	"sync/atomic"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// Unlike metadata requests, the requests for partitions need a session only as proof of a login,
// and need not run one at a time. Many can therefore be in flight on one connection, and be matched
// to their replies by number. A pipe makes one attempt at such a request. route.go decides whether
// and where to try again.

// pipe carries the requests for partitions to one node, and connects again when its connection has
// ended. Any goroutine may call its methods.
type pipe struct {
	client  *Client
	address string
	// session logs in on each connection. Only the goroutine that opens a connection uses it.
	session *Session
	// sequence is the number of the last request.
	sequence atomic.Uint64

	// mu guards last.
	mu sync.Mutex
	// last is the latest attempt to connect, or nil.
	last *opening
}

// opening is one attempt to connect and log in. It goes on if its callers give up.
type opening struct {
	// done is closed once the other fields are set.
	done chan struct{}
	// conn is nil if the attempt has failed.
	conn *connection
	// session is the state after the login. Each request works on a copy of it.
	session Session
	// failure says why the attempt has failed.
	failure Outcome
}

// pipedRequest is the memory of one attempt at a request. The client reuses it.
type pipedRequest struct {
	exchange
	// own is a copy of the session. It handles only this request, so that the rules of [Session]
	// decide the outcome.
	own Session
	// call is that session's memory for the request.
	call call
}

func (c *Client) newPipe(address string) *pipe {
	return &pipe{client: c, address: address, session: c.cluster.session()}
}

// isOver reports whether the attempt to connect has failed, or its connection has ended.
func (o *opening) isOver() bool {
	select {
	case <-o.done:
		return o.conn == nil || o.conn.err() != nil
	default:
		return false
	}
}

func (p *pipe) needsLogin() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.last == nil || p.last.isOver()
}

// open returns the latest attempt to connect, which may still be running. If that attempt has
// failed or its connection has ended, open starts a new one.
func (p *pipe) open() *opening {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.last == nil || p.last.isOver() {
		p.last = &opening{done: make(chan struct{})}
		go p.logIn(p.last)
	}
	return p.last
}

func (p *pipe) logIn(o *opening) {
	defer close(o.done)
	conn, out, err := p.client.logIn(p.address, p.session)
	if out.LoggedIn != nil {
		o.conn, o.session = conn, *p.session
		return
	}
	if conn != nil {
		conn.fail(errDropped)
	}
	switch refused := out.LoginFailed; {
	case refused != nil:
		o.failure = Outcome{Status: refused.Status, Eviction: refused.Eviction, Cause: refused}
	// The node has put the login off, and another node or a later attempt may accept it.
	case out.Pause.Open():
		o.failure.Status = out.Pause
	default:
		o.failure.Cause = cmp.Or(err, errDropped)
	}
}

// await returns a connection that has logged in, or else nil and the outcome of the request.
func (p *pipe) await(ctx context.Context, r Request) (*opening, Outcome) {
	if ctx.Err() != nil {
		return nil, r.failed(context.Cause(ctx))
	}
	o := p.open()
	if !p.client.waiter.Wait(ctx, o.done) {
		return nil, r.failed(context.Cause(ctx))
	}
	if o.conn == nil {
		failure := o.failure
		failure.Verdict, failure.Code = Failed, r.Code
		return nil, failure
	}
	return o, Outcome{}
}

// do makes one attempt at a request. It returns at the latest when the context ends.
func (p *pipe) do(ctx context.Context, r Request) Outcome {
	o, failure := p.await(ctx, r)
	if o == nil {
		return failure
	}
	// r.flight is set for a request that changes state. An idle connection may be dead, which would
	// make the outcome unknown, so test it with a query first.
	if r.flight != nil && o.conn.needsProbe(ctx) {
		p.client.noteRoster(p.attempt(ctx, o, p.client.rosterQuery()))
	}
	return p.attempt(ctx, o, r)
}

// attempt sends a request once on the connection of o, and returns its outcome.
func (p *pipe) attempt(ctx context.Context, o *opening, r Request) Outcome {
	conn := o.conn
	if ctx.Err() != nil || !p.client.waiter.Wait(ctx, conn.slots) {
		return r.failed(context.Cause(ctx))
	}
	x := p.newRequest(o, r)
	out := x.own.Submit(r)
	if out.Done != nil {
		conn.slots <- struct{}{}
		return *out.Done
	}
	err := conn.roundTrip(ctx, &x.exchange, out.Send)
	if x.abandoned {
		// The node would go on holding an abandoned wait for new messages, so close its connection.
		if r.Code == protocol.CodeWait { // Nothing else would end it at the node.
			conn.fail(err)
		}
		return r.conclude(r.failed(err))
	}
	defer p.recycle(x)
	if err == nil {
		out = x.deliver()
	}
	if out.Drop {
		conn.fail(errDropped)
		err = conn.err()
	}
	if out.Done == nil {
		out = x.own.GiveUp()
	}
	outcome := *out.Done
	// The node has refused this copy of the request, so r.flight must no longer count it as a copy
	// that may take effect.
	if outcome.Verdict == Failed && !x.sent.IsZero() {
		r.flight.Refused()
	}
	if !outcome.hasReason() && outcome.Cause == nil {
		outcome.Cause = err
	}
	return outcome
}

// recycle returns the memory of an attempt to the client's pool. The pool must not keep a large
// body or reply alive.
func (p *pipe) recycle(x *pipedRequest) {
	x.from, x.frame, x.call = wire.FromNode{}, nil, call{}
	p.client.requests.Put(x)
}

// newRequest prepares an attempt, with a copy of the logged-in session. That session increments its
// sequence before it numbers a request, so the sequence starts one below the request's number.
func (p *pipe) newRequest(o *opening, r Request) *pipedRequest {
	x, reused := p.client.requests.Get().(*pipedRequest)
	if !reused {
		x = &pipedRequest{exchange: exchange{ended: make(chan struct{}, 1)}}
	}
	buffer := frames.Get().(*[]byte)
	x.exchange = exchange{session: &x.own, flight: r.flight, buffer: buffer, ended: x.ended}
	x.own = o.session
	x.own.spare = &x.call
	x.own.buffer, x.own.sequence = (*buffer)[:0], wire.RequestNumber(p.sequence.Add(1)-1)
	return x
}
