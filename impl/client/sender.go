package client

import (
	"context"
	"runtime"
	"time"

	"github.com/viewstamp/viewstamp/impl/batch"
	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/sender"
	"github.com/viewstamp/viewstamp/internal/util/combine"
)

// Package sender combines and numbers the sends to a partition, but does no I/O. This file gives it
// the client's connections and the system's clock.

// senderKey identifies the sends that may share a request.
type senderKey struct {
	route route
	// repeat is their argument of [Client.Send].
	repeat bool
}

func (c *Client) sender(to Partition, repeat bool) *sender.Sender {
	key := senderKey{to.route(), repeat}
	c.mu.Lock()
	defer c.mu.Unlock()
	s := c.senders[key]
	if s == nil {
		s = c.newSender(key.route, repeat)
		c.senders[key] = s
	}
	return s
}

func (c *Client) newSender(at route, repeat bool) *sender.Sender {
	return sender.New(sender.Config{
		Stream: at.stream, Topic: at.topic, Partition: at.partition,
		Repeat: repeat, Unnumbered: c.cluster.Unnumbered,
		Do: func(ctx context.Context, r sender.Request) sender.Result {
			return c.doForSender(ctx, at, r)
		},
		NewProducer: func() wire.ClientID { return wire.ClientID(random128()) },
		Background:  c.inBackground,
		Environment: combine.Environment{
			Now: func() uint64 { return uint64(time.Since(c.opened).Microseconds()) },
			Wait: func(ctx context.Context, signal <-chan struct{}, _ time.Duration) bool {
				return c.waiter.Wait(ctx, signal)
			},
			Go:    func(f func()) { go f() },
			Yield: runtime.Gosched,
		},
	})
}

func (c *Client) inBackground(work func(context.Context)) {
	go func() {
		ctx, cancel := c.withDefaultTimeout(c.closing)
		defer cancel()
		work(ctx)
	}()
}

// doForSender sends a sender's request to the partition. It sets no timeout. A request can carry
// the batches of several callers. That request ends when its last caller gives up, and that caller
// may have a later deadline than Options.Timeout.
func (c *Client) doForSender(ctx context.Context, at route, r sender.Request) sender.Result {
	outcome := c.deliver(ctx, at, Request{
		Code: r.Code, Body: r.Body, Repeat: r.Repeat, Incarnation: r.Incarnation, flight: r.Flight,
	})
	return sender.Result{
		Payload: outcome.Payload, Err: outcome.Err(), Unknown: outcome.Verdict == Unknown,
		Status: outcome.Status,
	}
}

func (c *Client) send(
	ctx context.Context, to Partition, b batch.Batch, repeat bool,
) (uint64, error) {
	ctx, cancel := c.withDefaultTimeout(ctx)
	defer cancel()
	result := c.sender(to, repeat).Send(ctx, b)
	if result.Err == nil {
		return result.Offset, nil
	}
	outcome := outcomeOrFailure(result.Err)
	outcome.Code, outcome.Verdict = protocol.CodeSend, Failed
	if result.Unknown {
		outcome.Verdict = Unknown
	}
	return 0, c.explainStop(ctx, outcome, nil).Err()
}

// errNoAttach matches the answer of a node that does not know [protocol.CodeAttach].
const errNoAttach = StatusError(protocol.StatusInvalidCommand)

// attach asks for a partition's incarnation, which differs if it is deleted and created again. It
// opens no session. level is the consistency of that read.
func (c *Client) attach(ctx context.Context, of Partition, level Level) (
	reply protocol.Attached, err error,
) {
	r, err := request(level.code(protocol.CodeAttach), &protocol.Attach{
		Stream: of.Stream, Topic: of.Topic, Partition: of.ID,
	})
	if err == nil {
		_, err = decodeReply(c.partition(ctx, of.route(), r), &reply)
	}
	return reply, err
}
