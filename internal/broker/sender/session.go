package sender

import (
	"context"
	"fmt"
	"sync"

	"github.com/viewstamp/viewstamp/impl/batch"
	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/util/combine"
)

// A send whose reply is lost may or may not have been appended. To retry it safely, the client
// opens a producer session in the partition and numbers its sends. The partition's client table
// then detects a repeated number (R18).

// session is a producer session. It has at most one request in flight.
type session struct {
	// producer is its id in the partition's client table.
	producer wire.ClientID
	// attached is the reply that opened it. It is zero while the session is not open.
	attached protocol.Attached
	// last is the number of its last send that has succeeded.
	last wire.RequestNumber
	// plain makes sends unnumbered. It is set if Config.Unnumbered is set, or if the cluster has no
	// producer sessions.
	plain bool
	// send is memory for the request. The codec takes interfaces, so a local variable would escape to
	// the heap.
	send protocol.NumberedSend
	// reply is memory for the reply, for the same reason.
	reply protocol.SendReply
}

// bodies holds memory for the bodies of sends.
var bodies = sync.Pool{New: func() any { return new([]byte) }}

func (s *Sender) takeSession() *session {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.idle) == 0 {
		return &session{plain: s.config.Unnumbered}
	}
	last := s.idle[len(s.idle)-1]
	s.idle = s.idle[:len(s.idle)-1]
	return last
}

func (ps *session) isOpen() bool { return ps.plain || ps.attached.Session != 0 }

func (s *Sender) putSession(ps *session) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if ps.isOpen() {
		s.idle = append(s.idle, ps)
	}
}

// release ends a request's use of a session. A session is abandoned after a send with an unknown
// outcome. If that happened because the caller's deadline passed, release opens another session in
// the background. Otherwise a caller whose deadline allows only one round trip could never succeed.
// Each call would spend its round trip on opening a session, time out in the send, and so abandon
// the new session too.
func (s *Sender) release(ctx context.Context, ps *session) {
	if ps.isOpen() || s.config.Background == nil || ctx.Err() == nil || s.reopening.Swap(true) {
		s.putSession(ps)
		return
	}
	s.config.Background(func(ctx context.Context) {
		defer s.reopening.Store(false)
		s.attach(ctx, ps)
		s.putSession(ps)
	})
}

// request appends a batch in a producer session. If the partition no longer has that session,
// request sends the batch again in a new one. But a new session cannot detect a duplicate. So if an
// earlier attempt may have been appended, request does this only with Config.Repeat.
func (s *Sender) request(ctx context.Context, b batch.Batch, flight *combine.Flight) Result {
	ps := s.takeSession()
	defer s.release(ctx, ps)
	for uncertain := false; ; {
		result := s.sendOnce(ctx, ps, b, flight)
		if result.Err == nil {
			ps.last++
			return ps.confirmed(result.Payload)
		}
		uncertain = uncertain || result.Unknown
		result.Unknown = uncertain
		sessionLost := result.Status == protocol.StatusProducerExpired ||
			result.Status == protocol.StatusPartitionReplaced
		if uncertain || sessionLost { // The number may have been used, so the session is abandoned.
			ps.attached = protocol.Attached{}
		}
		if !sessionLost || uncertain && !s.config.Repeat {
			return result
		}
	}
}

func (s *Sender) sendOnce(
	ctx context.Context, ps *session, b batch.Batch, flight *combine.Flight,
) Result {
	if !ps.isOpen() {
		if result := s.attach(ctx, ps); result.Err != nil && !ps.plain {
			result.Unknown = false // The batch has not been sent.
			return result
		}
	}
	c := &s.config
	ps.send = protocol.NumberedSend{
		Producer: ps.producer, Session: ps.attached.Session, Number: ps.last + 1,
		Send: protocol.Send{
			Stream: c.Stream, Topic: c.Topic, Messages: b.Header().Messages, Batch: b.Bytes(),
			Partitioning: protocol.Partitioning{Kind: protocol.ToPartition, Partition: c.Partition},
		},
	}
	code, body := protocol.CodeSendNumbered, protocol.Body(&ps.send)
	if ps.plain {
		code, body = protocol.CodeSend, &ps.send.Send
	}
	buffer := bodies.Get().(*[]byte)
	defer bodies.Put(buffer)
	encoded, err := protocol.Append((*buffer)[:0], body)
	ps.send.Batch = nil // It is the caller's memory.
	if err != nil {
		return Result{Err: err}
	}
	*buffer = encoded
	return c.Do(ctx, Request{
		Code: code, Body: encoded, Repeat: c.Repeat || !ps.plain, Incarnation: ps.attached.Incarnation,
		Flight: flight,
	})
}

// attach opens a session. If the node does not support producer sessions, attach sets ps.plain, so
// that sends go unnumbered.
func (s *Sender) attach(ctx context.Context, ps *session) Result {
	c := &s.config
	ps.producer, ps.last = c.NewProducer(), 0
	body, err := protocol.Encode(&protocol.Attach{
		Stream: c.Stream, Topic: c.Topic, Partition: c.Partition, Producer: ps.producer,
	})
	if err != nil {
		return Result{Err: err}
	}
	result := c.Do(ctx, Request{Code: protocol.CodeAttach.Linearizable(), Body: body})
	if result.Err != nil {
		ps.plain = result.Status == protocol.StatusInvalidCommand && !result.Unknown
		return result
	}
	var attached protocol.Attached
	if err := protocol.Decode(result.Payload, &attached); err != nil {
		return Result{Err: fmt.Errorf("read the reply that opens a session: %w", err)}
	}
	ps.attached = attached
	return Result{}
}

func (ps *session) confirmed(payload []byte) Result {
	ps.reply.Confirmations = ps.reply.Confirmations[:0]
	if len(payload) > 0 {
		if err := protocol.Decode(payload, &ps.reply); err != nil {
			return Result{Err: fmt.Errorf("read the reply: %w", err), Unknown: true}
		}
	}
	if n := len(ps.reply.Confirmations); n != 1 {
		return Result{Err: fmt.Errorf("%d confirmations, expected 1", n), Unknown: true}
	}
	return Result{Offset: ps.reply.Confirmations[0].BaseOffset}
}
