package client

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/members"
	"github.com/viewstamp/viewstamp/internal/util/lazy"
)

// With one request at a time, a connection carries one send for each round trip. Numbered sends are
// safe to repeat, so they can share the connection and be matched to their replies by number.

// pipeDepth is the number of sends that may be in flight on one connection.
const pipeDepth = 64

// pipe lets numbered sends share a link's connection. A numbered send is appended once however
// often it is repeated, so any trouble may simply break the connection for all of them.
//
// No goroutine belongs to the pipe. One of the waiting senders reads replies for all, until its own
// arrives.
type pipe struct {
	conn    net.Conn
	reader  *bufio.Reader
	reading chan struct{} // Holds a token while a sender reads.

	writing sync.Mutex // Guards writes, and the request numbers of the link's session.

	mu      sync.Mutex
	waiting map[wire.RequestNumber]chan wire.FromNode
	broken  error
	heard   time.Time // When the last frame arrived.
}

func newPipe(conn net.Conn, reader *bufio.Reader) *pipe {
	return &pipe{
		conn: conn, reader: reader, reading: make(chan struct{}, 1),
		waiting: map[wire.RequestNumber]chan wire.FromNode{},
	}
}

// share is [link.do] without holding up other requests, unless the link must log in first.
func (l *link) share(ctx context.Context, r Request) Outcome {
	if r.Code == protocol.CodeClusterMetadata {
		r.Body = []byte(members.UnorderedRoster)
	}
	if outcome, tried := l.pipeline(ctx, r); tried {
		return outcome
	}
	return l.do(ctx, r)
}

// pipeline is [link.do] for a repeatable request that runs concurrently with others. It makes one
// attempt. If the link is not logged in, it sends nothing and returns false.
func (l *link) pipeline(ctx context.Context, r Request) (Outcome, bool) {
	if ctx.Err() != nil || !l.slots.TryAcquire(1) && l.slots.Acquire(ctx, 1) != nil {
		return Outcome{}, false
	}
	defer l.slots.Release(1)
	p := l.pipe
	if l.conn == nil || !l.session.Ready() || p.fail(nil) != nil {
		return Outcome{}, false
	}
	defer l.guard(ctx)()
	reply := make(chan wire.FromNode, 1)

	// A copy of the session follows this one request, so that the usual rules decide its outcome.
	p.writing.Lock()
	session := *l.session
	l.session.sequence++
	buffer := bodies.Get().(*[]byte)
	session.buffer = (*buffer)[:0]
	out := session.Submit(r)
	if out.Send != nil {
		p.mu.Lock()
		p.waiting[session.sequence] = reply
		p.mu.Unlock()
		_, err := p.conn.Write(out.Send)
		_, *buffer = p.fail(err), out.Send
	}
	bodies.Put(buffer)
	p.writing.Unlock()

	if out.Done == nil {
		if from, arrived := p.await(reply); arrived {
			out = session.receive(from)
		}
	}
	if out.Done == nil && !out.Drop {
		out = session.GiveUp()
	}
	if out.Drop {
		_ = p.fail(cmp.Or(context.Cause(ctx), errDropped))
	}
	outcome := cmp.Or(out.Done, session.GiveUp().Done)
	unexplained := outcome.Status == 0 && outcome.Eviction == 0 && outcome.Cause == nil
	if outcome.Verdict != Succeeded && unexplained {
		outcome.Cause = fmt.Errorf("node %s: %w", l.address, p.fail(errDropped))
	}
	return *outcome, true
}

// guard breaks the pipe if the context ends or the node is silent, until stop has returned. It
// takes a single timer unless the request is slow.
func (l *link) guard(ctx context.Context) (stop func()) {
	p, began, stopped := l.pipe, time.Now(), make(chan struct{})
	deadline, _ := ctx.Deadline()
	timer := time.AfterFunc(min(lazy.Grace, l.options.Silence, deadline.Sub(began)), func() {
		defer l.options.selector.Watch(l.address, !l.options.Unnumbered, func() { interrupt(p.conn) })()
		for err := error(nil); p.fail(err) == nil; {
			p.mu.Lock()
			left := l.options.Silence - min(time.Since(began), time.Since(p.heard))
			p.mu.Unlock()
			select {
			case <-stopped:
				return
			case <-ctx.Done():
				err = context.Cause(ctx)
			case <-time.After(left):
				if left <= 0 {
					err = os.ErrDeadlineExceeded
				}
			}
		}
		<-stopped
	})
	return func() {
		if !timer.Stop() {
			stopped <- struct{}{}
		}
	}
}

var errDropped = errors.New("the node ended the session or sent an invalid reply")

// fail closes the connection unless err is nil. It returns the first error that did so.
func (p *pipe) fail(err error) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if err != nil && p.broken == nil {
		p.broken = err
		_ = p.conn.Close() // It ends every read and write.
	}
	return p.broken
}

// await returns a request's reply, or reports false once the pipe is broken.
func (p *pipe) await(reply chan wire.FromNode) (wire.FromNode, bool) {
	select {
	case from := <-reply:
		return from, true
	case p.reading <- struct{}{}:
		defer func() { <-p.reading }()
	}
	for len(reply) == 0 {
		frame, err := readFrame(p.reader)
		if err == nil {
			err = p.deliver(frame)
		}
		if p.fail(err) != nil && len(reply) == 0 {
			return wire.FromNode{}, false
		}
	}
	return <-reply, true
}

// deliver hands a frame to the sender that waits for it, and ignores a duplicate. An eviction names
// no request, so it is an answer only if a single request is in flight.
func (p *pipe) deliver(frame []byte) error {
	from, err := wire.DecodeFromNode(frame)
	if err != nil {
		return err
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.heard = time.Now()
	var number wire.RequestNumber
	switch {
	case from.Reply != nil:
		number = from.Reply.Number
	case len(p.waiting) == 1:
		number = slices.Collect(maps.Keys(p.waiting))[0]
	default:
		return fmt.Errorf("the node ended the session: %s", from.Eviction.Reason)
	}
	if reply := p.waiting[number]; reply != nil {
		delete(p.waiting, number)
		reply <- from
	}
	return nil
}
