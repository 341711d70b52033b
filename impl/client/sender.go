package client

import (
	"context"
	"errors"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// sender is the client's producer session in one partition. Its sends are numbered, so a send whose
// reply is lost can be repeated at any node and is still appended once (R18).
type sender struct {
	turn chan struct{} // Holds a token while a send is open.
	// What follows belongs to whoever has the turn. The session is open unless attached is zero.
	producer wire.ClientID
	attached protocol.Attached
	last     wire.RequestNumber
	// plain says that the cluster has no producer sessions.
	plain bool
}

// errNoAttach matches the answer of a node that does not know [protocol.CodeAttach].
const errNoAttach = StatusError(protocol.StatusInvalidCommand)

// attach asks for a partition's incarnation, and opens a session unless producer is zero.
func (c *Client) attach(ctx context.Context, of Partition, producer wire.ClientID, level Level) (
	reply protocol.Attached, err error,
) {
	r, err := request(level.code(protocol.CodeAttach), &protocol.Attach{
		Stream: of.Stream, Topic: of.Topic, Partition: of.ID, Producer: producer,
	})
	if err == nil {
		_, err = decodeReply(c.partition(ctx, of.route(), r), &reply)
	}
	return reply, err
}

func (c *Client) sender(to Partition) *sender {
	c.mu.Lock()
	defer c.mu.Unlock()
	s := c.senders[to.route()]
	if s == nil {
		s = &sender{turn: make(chan struct{}, 1), plain: c.options.Unnumbered}
		c.senders[to.route()] = s
	}
	return s
}

// send appends a batch in the partition's producer session. If the session is gone while the
// outcome is unknown, only repeat allows sending the batch in a new one.
func (c *Client) send(ctx context.Context, to Partition, m *protocol.Send, repeat bool) Outcome {
	ctx, cancel := c.limited(ctx)
	defer cancel()
	s := c.sender(to)
	select {
	case s.turn <- struct{}{}:
		defer func() { <-s.turn }()
	case <-ctx.Done():
		return Outcome{Verdict: Failed, Code: protocol.CodeSend, Cause: context.Cause(ctx)}
	}
	for uncertain := false; ; {
		outcome := c.sendOnce(ctx, to, s, m, repeat)
		outcome.Code = protocol.CodeSend
		if outcome.Verdict == Succeeded {
			s.last++
			return outcome
		}
		uncertain = uncertain || outcome.Verdict == Unknown
		gone := outcome.Status == protocol.StatusProducerExpired ||
			outcome.Status == protocol.StatusPartitionReplaced
		if uncertain { // The number may have been used, and is not given to another batch.
			outcome.Verdict = Unknown
		}
		if uncertain || gone {
			s.attached = protocol.Attached{}
		}
		if !gone || uncertain && !repeat {
			return outcome
		}
	}
}

// sendOnce sends a batch in one session, which it opens if need be.
func (c *Client) sendOnce(
	ctx context.Context, to Partition, s *sender, m *protocol.Send, repeat bool,
) Outcome {
	if !s.plain && s.attached.Session == 0 {
		var err error
		s.producer, s.last = wire.ClientID(draw128()), 0
		s.attached, err = c.attach(ctx, to, s.producer, Linearizable)
		if s.plain = errors.Is(err, errNoAttach); err != nil && !s.plain {
			return notSent(err)
		}
	}
	code, body := protocol.CodeSend, protocol.Body(m)
	if !s.plain {
		code, body = protocol.CodeSendNumbered, &protocol.NumberedSend{
			Producer: s.producer, Session: s.attached.Session, Number: s.last + 1, Send: *m,
		}
	}
	r, err := request(code, body)
	if err != nil {
		return notSent(err)
	}
	r.Repeat, r.Incarnation = repeat || !s.plain, s.attached.Incarnation
	return c.partition(ctx, to.route(), r)
}

// notSent is the outcome of a send that failed before its batch left the client.
func notSent(err error) Outcome {
	if outcome, ok := outcomeOf(err); ok {
		return outcome
	}
	return Outcome{Verdict: Failed, Cause: err}
}
