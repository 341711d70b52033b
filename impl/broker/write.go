package broker

import (
	"context"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/replica"
	"github.com/viewstamp/viewstamp/impl/statemachine/partition"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// hashedSendBytes is the size above which reusing a send's hash is worth the space in the segment.
const hashedSendBytes = 1024

// writer is a session's own session in a partition's group: the log executes what the process
// sends again on its behalf once (R18), although the client's protocol has no such numbers.
type writer struct {
	client  wire.ClientID
	session wire.SessionNumber // 0 until its Register is answered
	last    wire.RequestNumber
}

// partition puts an operation into the log of a partition.
func (s *Session) partition(ctx context.Context, m *wire.Request) ([]byte, error) {
	s.turn = 0
	_, reply := s.dispatch(ctx, m, true, func(t target, held bool) (*wire.Reply, bool) {
		if m.Operation == protocol.OperationSendNumbered {
			return s.sendNumbered(ctx, t, held)
		}
		return s.write(ctx, t, m.Operation, held)
	})
	told := *reply
	switch status := protocol.Status(told.Status); {
	case status == statusHandover, status == protocol.StatusMemberNotFound && s.iggy():
		told.Status = uint32(protocol.StatusNotAssigned)
	case s.missing(status) && s.status(status) != protocol.StatusGroupIDNotFound:
		told.Status = uint32(protocol.StatusResourceNotFound)
	default:
		told.Status = uint32(s.status(status))
	}
	if !s.numbered && m.Operation == protocol.OperationStoreOffset && tooManyOffsets(reply) {
		told.Body = protocol.Reject(nil, protocol.StatusTooManyOffsets)
	}
	told.Operation = m.Operation
	told.Client, told.Number, told.RequestChecksum = m.Client, m.Number, m.RequestChecksum
	return wire.AppendClientReply(nil, &told), nil
}

// write executes an operation once in a partition's group. Held says that a log may hold an earlier
// copy of it, before and after.
func (s *Session) write(ctx context.Context, t target, operation wire.Operation, held bool) (
	*wire.Reply, bool,
) {
	g := t.group
	w := s.writers[g.id]
	if w == nil {
		w = &writer{client: s.broker.runtime.DrawClient()}
		s.writers[g.id] = w
	}
	if w.session == 0 { // A Register that had no answer in time is asked again, not another one.
		if status := s.register(ctx, g, w); status != protocol.StatusOK {
			return g.refusal(&wire.Request{Operation: operation}, status), false
		}
	}
	request := s.next(w, operation, t.stamp, t.body)
	reply, held := g.runtime.Attempt(ctx, request, held)
	switch protocol.Status(reply.Status) { //nolint:exhaustive // The others leave it open.
	case protocol.StatusOK:
		w.last++
		g.acknowledged.raise(reply.Op)
		s.stored(t, reply)
	case statusStale, protocol.StatusNotAccepted, protocol.StatusDiskFull,
		protocol.StatusMessagesTooLarge: // The number is still this request's, or free.
	default: // The table may have forgotten the session, and with it what was executed.
		delete(s.writers, g.id)
		reply = g.refusal(request, protocol.StatusNotCommitted)
	}
	return reply, held
}

// register opens the session of a writer. If it fails, no request of the client went anywhere.
func (s *Session) register(ctx context.Context, g *Group, w *writer) protocol.Status {
	reply := g.runtime.Register(ctx, &wire.Request{
		Client: w.client, Operation: wire.OperationRegister, UserID: s.user,
	})
	session, _, _, ok := replica.ParseSessionBody(reply.Body)
	switch {
	case reply.Status == replica.StatusDiskFull:
		return protocol.StatusDiskFull
	case reply.Status != 0 || !ok:
		return protocol.StatusNotAccepted
	}
	w.session = session
	return protocol.StatusOK
}

// next returns the next request of a writer.
func (s *Session) next(w *writer, operation wire.Operation, stamp wire.Op, body []byte,
) *wire.Request {
	m := &wire.Request{
		Client: w.client, Session: w.session, Number: w.last + 1, Operation: operation,
		UserID: s.user, Body: body, Timestamp: stamped | uint64(stamp),
	}
	if m.HashBody(); operation == protocol.OperationSend && len(body) > hashedSendBytes {
		m.Operation = partition.OperationSendHashed
	}
	return m
}

// advance stores how far a consumer has read that wants this done for it. It returns why the
// poll must be refused: the consumer would get the same messages again and again.
func (s *Session) advance(ctx context.Context, t target, answer []byte) protocol.Status {
	var ask protocol.Poll
	if protocol.Decode(t.body, &ask) != nil || !ask.AutoCommit {
		return protocol.StatusOK
	}
	offset, found := partition.Reached(answer)
	if !found {
		return protocol.StatusOK
	}
	store := &wire.Request{Group: t.as.ID, Operation: protocol.OperationStoreOffset}
	store.Body = protocol.MustAppend(nil, &protocol.StoreOffset{
		GetOffset: protocol.GetOffset{
			Consumer: ask.Consumer, Stream: ask.Stream, Topic: ask.Topic,
			Partition: protocol.InPartition(t.as.Partition),
		},
		Offset: offset, Quorum: true,
	})
	_, reply := s.dispatch(ctx, store, true, func(t target, held bool) (*wire.Reply, bool) {
		return s.write(ctx, t, partition.OperationAdvanceOffset, held)
	})
	switch status := protocol.Status(reply.Status); {
	case tooManyOffsets(reply):
		return protocol.StatusTooManyOffsets
	case status == protocol.StatusNotAccepted, status == protocol.StatusDiskFull:
		return status
	case status != protocol.StatusOK: // The offset may be stored, or is another member's by now.
		s.broker.config.Log.Debug("offset not stored", "group", t.group.id, "status", reply.Status)
	}
	return protocol.StatusOK
}

// tooManyOffsets reports whether a partition has refused to store an offset because of its limit.
func tooManyOffsets(reply *wire.Reply) bool {
	var result protocol.Result
	return reply.Status == 0 && protocol.Decode(reply.Body, &result) == nil &&
		len(result.Rejections) == 1 && result.Rejections[0].Status == protocol.StatusFeatureUnavailable
}
