package broker

import (
	"context"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/partition"
	"github.com/viewstamp/viewstamp/internal/runtime/replica"
)

// The broker may have to resend a write after a view change, and the partition must still execute
// it once. Plain sends carry no request number that could identify a duplicate, so each connection
// opens a client-table session of its own in each partition, and numbers its writes there (R18).

// hashedSendBytes is the body size above which a send is logged as partition.OperationSendHashed.
// The segment then stores the request's hash, which costs space but saves hashing the messages
// again.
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
