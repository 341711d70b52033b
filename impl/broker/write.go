package broker

import (
	"context"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/replica"
	"github.com/viewstamp/viewstamp/impl/statemachine/partition"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// The broker may have to resend a write after a view change, and the partition must still execute
// it once. Plain sends carry no number for that, so each connection opens a client-table session of
// its own in each partition, and numbers its writes there (R18).

// hashedSendBytes is the size above which reusing a send's hash is worth the space in the segment.
const hashedSendBytes = 1024

// writer is a session in a partition's client table.
type writer struct {
	// client is the session's id in that table.
	client wire.ClientID
	// session is its number, or 0 until its Register is answered.
	session wire.SessionNumber
	// last is the number of its last request that was executed.
	last wire.RequestNumber
}

// submitToPartition submits an operation to a partition, and translates the reply for the client.
func (s *Session) submitToPartition(ctx context.Context, m *wire.Request) ([]byte, error) {
	s.balancedTicket = 0
	_, reply := s.dispatch(ctx, m, true, func(t target, held bool) (*wire.Reply, bool) {
		if m.Operation == protocol.OperationSendNumbered {
			return s.sendNumbered(ctx, t, held)
		}
		return s.write(ctx, t, m.Operation, held)
	})
	response := *reply
	switch status := protocol.Status(response.Status); {
	case status == statusHandover, status == protocol.StatusMemberNotFound && s.usesIggyStatuses():
		response.Status = uint32(protocol.StatusNotAssigned)
	case s.isIggyNotFound(status) && s.clientStatus(status) != protocol.StatusGroupIDNotFound:
		response.Status = uint32(protocol.StatusResourceNotFound)
	default:
		response.Status = uint32(s.clientStatus(status))
	}
	if !s.numbered && m.Operation == protocol.OperationStoreOffset && tooManyOffsets(reply) {
		response.Body = protocol.Reject(nil, protocol.StatusTooManyOffsets)
	}
	response.Operation = m.Operation
	response.Client, response.Number, response.RequestChecksum = m.Client, m.Number, m.RequestChecksum
	return wire.AppendClientReply(nil, &response), nil
}

// write executes an operation once in a partition's group. The argument held tells whether a log
// may hold an earlier copy, and the result whether one may now.
func (s *Session) write(ctx context.Context, t target, operation wire.Operation, held bool) (
	*wire.Reply, bool,
) {
	g := t.group
	w := s.writers[g.id]
	if w == nil {
		w = &writer{client: s.broker.runtime.DrawClient()}
		s.writers[g.id] = w
	}
	if w.session == 0 { // After a timeout, this repeats the same Register.
		if status := s.register(ctx, g, w); status != protocol.StatusOK {
			return g.refusal(&wire.Request{Operation: operation}, status), false
		}
	}
	request := s.nextRequest(w, operation, t.stamp, t.body)
	reply, held := g.runtime.Attempt(ctx, request, held)
	switch protocol.Status(reply.Status) { //nolint:exhaustive // The others are unknown outcomes.
	case protocol.StatusOK:
		w.last++
		g.acknowledged.raise(reply.Op)
		s.recordStoredOffset(t, reply)
	case statusStale, protocol.StatusNotAccepted, protocol.StatusDiskFull,
		protocol.StatusMessagesTooLarge: // The number was not used, so the next request takes it.
	default: // The client table may have evicted the session, so the outcome is unknown.
		delete(s.writers, g.id)
		reply = g.refusal(request, protocol.StatusNotCommitted)
	}
	return reply, held
}

// register opens a writer's session. If it fails, the client's request has entered no log.
func (s *Session) register(ctx context.Context, g *Group, w *writer) protocol.Status {
	reply := g.runtime.Register(ctx, &wire.Request{
		Client: w.client, Operation: wire.OperationRegister, UserID: s.user,
		Body: s.broker.registerBody(false),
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

// nextRequest returns the next request of a writer.
func (s *Session) nextRequest(w *writer, operation wire.Operation, stamp wire.Op, body []byte,
) *wire.Request {
	m := &wire.Request{
		Client: w.client, Session: w.session, Number: w.last + 1, Operation: operation,
		UserID: s.user, Body: body, Timestamp: stampFlag | uint64(stamp),
	}
	m.HashBody()
	if operation == protocol.OperationSend && len(body) > hashedSendBytes {
		m.Operation = partition.OperationSendHashed
	}
	return m
}

// autoCommit stores the offset of the last polled message, if the poll asks for that. It returns a
// status if the poll must be refused, because the consumer would otherwise get the same messages
// forever.
func (s *Session) autoCommit(ctx context.Context, t target, answer []byte) protocol.Status {
	var ask protocol.Poll
	if protocol.Decode(t.body, &ask) != nil || !ask.AutoCommit {
		return protocol.StatusOK
	}
	offset, found := partition.Reached(answer)
	if !found {
		return protocol.StatusOK
	}
	store := &wire.Request{Group: t.desc.ID, Operation: protocol.OperationStoreOffset}
	store.Body = protocol.MustAppend(nil, &protocol.StoreOffset{
		GetOffset: protocol.GetOffset{
			Consumer: ask.Consumer, Stream: ask.Stream, Topic: ask.Topic,
			Partition: protocol.InPartition(t.desc.Partition),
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
