package broker

import (
	"context"
	"encoding/binary"

	"github.com/viewstamp/viewstamp/impl/internal/u128"
	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
)

// For each connection, the broker opens a session in a partition's client table. That session
// deduplicates only the broker's own resends. A client that resends on another connection needs a
// session of its own in the partition: it opens one with an attach, and numbers its sends. The
// client table then executes each number once (R18).
//
// For example, a producer sends number 7 through node 0, which crashes before it replies. The
// producer sends number 7 again through node 1. If the first copy was committed, the second only
// gets its reply.

// attach answers [protocol.CodeAttach].
func (s *Session) attach(ctx context.Context, m *wire.Request, strict bool) ([]byte, error) {
	t, status := s.locate(ctx, m, strict)
	var w writer
	if status == protocol.StatusOK && !t.producer.client.IsZero() {
		w = s.producer(t)
		status = s.register(ctx, t.group, &w)
	}
	if status != protocol.StatusOK {
		return s.refuse(m, status), nil
	}
	attached := protocol.Attached{Incarnation: t.desc.ID, Session: w.session}
	return s.answer(m, protocol.StatusOK, protocol.MustAppend(nil, &attached)), nil
}

// producer returns the writer of a request's producer. Its name in the client table depends on the
// user, so that no user can send in another's session.
func (s *Session) producer(t target) writer {
	w := t.producer
	name := u128.Append(make([]byte, 0, clientBytes+4), w.client)
	sum := wire.ChecksumOf(binary.LittleEndian.AppendUint32(name, s.user))
	w.client = wire.ClientID{Lo: sum.Lo | 1, Hi: sum.Hi}
	return w
}

// sendNumbered appends a batch in its producer's session.
func (s *Session) sendNumbered(ctx context.Context, t target, held bool) (*wire.Reply, bool) {
	w := s.producer(t)
	send := t.body[protocol.NumberedSendPrefixBytes:]
	request := s.nextRequest(&w, protocol.OperationSend, t.stamp, send)
	reply, held := t.group.runtime.Attempt(ctx, request, held)
	switch {
	case reply.Status != uint32(protocol.StatusInvalidSession):
	case held: // An earlier copy may have been executed before the session ended.
		reply = t.group.refusal(request, protocol.StatusNotCommitted)
	default:
		reply = t.group.refusal(request, protocol.StatusProducerExpired)
	}
	return reply, held
}

// Overlaps reports whether a frame is a numbered send, or an unordered query for the list of nodes.
// Neither keeps state in the connection, so a [Session.Fork] can serve it beside others.
func (s *Session) Overlaps(frame []byte) bool {
	if s.numbered && wire.OperationOf(frame) == wire.OperationNonReplicated {
		query, ok := wire.RequestOfHeader(frame[:min(len(frame), wire.HeaderBytes)])
		return ok && protocol.Code(query.Code) == protocol.CodeClusterMetadata &&
			string(frame[wire.HeaderBytes:]) == members.UnorderedRoster
	}
	return s.numbered && wire.OperationOf(frame) == protocol.OperationSendNumbered
}

// Fork returns a session with the same login, for another goroutine. Do not close the fork.
func (s *Session) Fork() *Session {
	fork := *s
	fork.routes, fork.writers, fork.reader = nil, nil, reader{}
	return &fork
}
