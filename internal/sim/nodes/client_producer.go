package nodes

import (
	"context"
	"fmt"
	"iter"

	"github.com/viewstamp/viewstamp/impl/batch"
	library "github.com/viewstamp/viewstamp/impl/client"
	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/sender"
	"github.com/viewstamp/viewstamp/internal/util/combine"
)

// producer runs the Go client's sender for a client with a connection. One send may take several
// requests. For example, the send with number 8 finds that a power loss has ended its session, so
// the sender opens another and sends the batch again. The sender blocks during each request, so it
// runs as a coroutine.
type producer struct {
	// sender is the Go client's code.
	sender *sender.Sender
	// next runs the coroutine until it has a request or ends. It is nil between two sends.
	next func() (sender.Request, bool)
	// stop ends the coroutine.
	stop func()
	// yield hands a request out of the coroutine.
	yield func(sender.Request) bool
	// result is that of the last request, and in the end that of the send.
	result sender.Result
	// sessions counts the producer sessions that the sender has opened.
	sessions uint64
}

func newProducer(c *client) *producer {
	p := &producer{}
	p.sender = sender.New(sender.Config{
		Stream: groupsStream, Topic: protocol.Named(c.key), Partition: partitionOfLog,
		Do: func(_ context.Context, r sender.Request) sender.Result {
			if !p.yield(r) {
				return sender.Result{Err: context.Canceled}
			}
			if p.result.Status == protocol.StatusProducerExpired {
				c.s.result.Brokers[brokerExpired]++
			}
			return p.result
		},
		NewProducer: func() wire.ClientID {
			p.sessions++
			return wire.ClientID{Hi: p.sessions, Lo: uint64(c.index) + 1}
		},
		// The client has one send at a time, so no call waits for another.
		Environment: combine.Environment{Now: c.s.Now, Yield: func() {}},
	})
	return p
}

// begin hands the batch of an encoded send to the sender, and returns its first request.
func (p *producer) begin(send []byte) library.Request {
	var m protocol.Send
	err := protocol.Decode(send, &m)
	b, _, batchErr := batch.DecodeFirst(m.Batch)
	if err != nil || batchErr != nil {
		panic(fmt.Sprintf("nodes: a send of a client: %v %v", err, batchErr))
	}
	p.next, p.stop = iter.Pull(func(yield func(sender.Request) bool) {
		p.yield = yield
		p.result = p.sender.Send(context.Background(), b)
	})
	r, _ := p.next()
	return library.Request{Code: r.Code, Body: r.Body, Repeat: r.Repeat, Incarnation: r.Incarnation}
}

// resume gives the sender the outcome of its request, and returns its next request if it has one.
// Otherwise it changes the outcome's verdict to that of the whole send.
func (p *producer) resume(o *library.Outcome) (next library.Request, goesOn bool) {
	if p == nil || p.next == nil {
		return next, false
	}
	p.result = sender.Result{
		Payload: o.Payload, Err: o.Err(), Unknown: o.Verdict == library.Unknown, Status: o.Status,
	}
	if r, goesOn := p.next(); goesOn {
		next.Code, next.Body, next.Repeat, next.Incarnation = r.Code, r.Body, r.Repeat, r.Incarnation
		return next, true
	}
	p.end()
	switch {
	case p.result.Unknown:
		o.Verdict = library.Unknown
	case p.result.Err != nil:
		o.Verdict = library.Failed
	}
	return next, false
}

// end ends the coroutine, if there is one.
func (p *producer) end() {
	if p != nil && p.next != nil {
		p.stop()
		p.next = nil
	}
}
