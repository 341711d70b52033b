package broker

import (
	"context"
	"encoding/binary"
	"io"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/replica"
	"github.com/viewstamp/viewstamp/impl/statemachine/partition"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// writer is a session's own session in a partition's group: the log executes what the process
// sends again on its behalf once (R18), although the client's protocol has no such numbers.
type writer struct {
	client  wire.ClientID
	session wire.SessionNumber // 0 until its Register is answered
	last    wire.RequestNumber
}

// partition puts an operation into the log of a partition.
func (s *Session) partition(ctx context.Context, m *wire.Request) ([]byte, error) {
	t, status, err := s.locate(ctx, m, true)
	if err != nil {
		status = protocol.StatusNotAccepted
	}
	if status != protocol.StatusOK {
		return s.refuse(m, status), nil
	}
	var told wire.Reply
	if m.Operation == protocol.OperationSendNumbered {
		told = *s.sendNumbered(ctx, t)
	} else {
		told = *s.write(ctx, t.group, m.Operation, t.body)
	}
	told.Operation = m.Operation
	told.Client, told.Number, told.RequestChecksum = m.Client, m.Number, m.RequestChecksum
	return wire.AppendClientReply(nil, &told), nil
}

// write executes an operation once in a partition's group.
func (s *Session) write(ctx context.Context, g *Group, operation wire.Operation, body []byte,
) *wire.Reply {
	w := s.writers[g.id]
	if w == nil {
		w = &writer{client: s.broker.drawClient()}
		s.writers[g.id] = w
	}
	if w.session == 0 { // A Register that had no answer in time is asked again, not another one.
		if status := s.register(ctx, g, w); status != protocol.StatusOK {
			return g.refusal(&wire.Request{Operation: operation}, status)
		}
	}
	request := s.next(w, operation, body)
	reply := s.broker.ask(ctx, g, request)
	switch protocol.Status(reply.Status) { //nolint:exhaustive // The others leave it open.
	case protocol.StatusOK:
		w.last++
	case protocol.StatusNotAccepted, protocol.StatusDiskFull,
		protocol.StatusMessagesTooLarge: // The number is still free.
	case protocol.StatusInvalidSession: // Forgotten by the table: so is what it had executed.
		delete(s.writers, g.id)
		unknown := *reply
		unknown.Status = uint32(protocol.StatusNotCommitted)
		return &unknown
	default:
		delete(s.writers, g.id)
	}
	return reply
}

// register opens the session of a writer. If it fails, no request of the client went anywhere.
func (s *Session) register(ctx context.Context, g *Group, w *writer) protocol.Status {
	reply := s.broker.ask(ctx, g, &wire.Request{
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
func (s *Session) next(w *writer, operation wire.Operation, body []byte) *wire.Request {
	return &wire.Request{
		Client: w.client, Session: w.session, Number: w.last + 1, Operation: operation,
		UserID: s.user, Body: body, RequestChecksum: wire.ChecksumOf(body),
	}
}

// drawClient draws the name of a client.
func (b *Broker) drawClient() wire.ClientID {
	var name [clientBytes]byte
	_, _ = io.ReadFull(b.around.Random, name[:]) // It never fails.
	return wire.ClientID{
		Lo: binary.LittleEndian.Uint64(name[:]) | 1, Hi: binary.LittleEndian.Uint64(name[8:]),
	}
}

// advance stores how far a consumer has read that wants this done for it. If it cannot be done
// now, the consumer reads some messages again.
func (s *Session) advance(ctx context.Context, t target, answer []byte) {
	var ask protocol.Poll
	if protocol.Decode(t.body, &ask) != nil || !ask.AutoCommit {
		return
	}
	offset, found := partition.Reached(answer)
	if !found {
		return
	}
	body := protocol.MustAppend(nil, &protocol.StoreOffset{
		GetOffset: protocol.GetOffset{
			Consumer: ask.Consumer, Stream: ask.Stream, Topic: ask.Topic, Partition: ask.Partition,
		},
		Offset: offset, Quorum: true,
	})
	reply := s.write(ctx, t.group, partition.OperationAdvanceOffset, body)
	if reply.Status != 0 {
		s.broker.config.Log.Debug("offset not stored", "group", t.group.id, "status", reply.Status)
	}
}
