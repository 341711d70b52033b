package broker

import (
	"context"
	"errors"
	"fmt"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/statemachine/metadata"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// errEnded ends a connection whose client has been told why.
var errEnded = errors.New("the session has ended")

// Session is one client's connection: who it is, and what it has open. Use it from one goroutine
// at a time.
type Session struct {
	broker *Broker
	remote string

	// client, user and number are those of the login; number is 0 before it.
	client wire.ClientID
	user   uint32
	number wire.SessionNumber
	// numbered says that the login had a number: the client logs in again when its session is gone.
	numbered bool
	// seen is the last op of the metadata that the client knows has happened.
	seen wire.Op

	routes     map[protocol.TopicRef]*route
	writers    map[wire.GroupID]*writer
	reader     reader
	version    uint64 // op of the catalogue that routes are of
	roundRobin uint32
}

// Open begins the session of a connection; remote is its address, for the log.
func (b *Broker) Open(remote string) *Session { return &Session{broker: b, remote: remote} }

// Serve answers one frame with one, within Config.Deadline.
//
// Errors: the connection is to be closed, after the frame if there is one.
func (s *Session) Serve(ctx context.Context, frame []byte) ([]byte, error) {
	message, err := wire.Decode(frame)
	if err != nil {
		return nil, fmt.Errorf("request refused: %w", err)
	}
	request, ok := message.(*wire.Request)
	if !ok {
		return nil, fmt.Errorf("request refused: a %s, expected a request", message.Command())
	}
	ctx, cancel := s.broker.around.Clock.WithTimeout(ctx, s.broker.config.Deadline)
	defer cancel()
	switch {
	case request.Operation == wire.OperationRegister:
		return s.login(ctx, request)
	case request.Operation == wire.OperationNonReplicated:
		return s.question(ctx, request)
	case s.number == 0 || request.Client != s.client:
		return s.refuse(request, protocol.StatusUnauthenticated), nil
	case protocol.PlaneOf(request.Operation) == protocol.PlanePartition:
		return s.partition(ctx, request)
	case protocol.PlaneOf(request.Operation) == protocol.PlaneMetadata:
		return s.metadata(ctx, request)
	}
	return s.evict(request.Client, wire.EvictedInvalidOperation)
}

// Refuse answers a frame of which only the header was taken, as it is too large or as there is no
// room for it now; nil if the header is not that of a request.
func (s *Session) Refuse(header []byte, tooLarge bool) []byte {
	request, ok := wire.RequestOfHeader(header)
	if !ok {
		return nil
	}
	if tooLarge {
		return wire.AppendEviction(nil, &wire.Eviction{
			Client: request.Client, Reason: wire.EvictedInvalidBodySize,
		})
	}
	return s.refuse(request, protocol.StatusNotAccepted)
}

// Close says that the client is not connected any more. All else that a connection holds, it holds
// alone, and the log forgets clients by itself.
func (s *Session) Close() {
	if s.number != 0 {
		s.broker.connected.add(s.client, -1)
	}
}

// answer is the reply to a request that entered no log.
func (s *Session) answer(m *wire.Request, status protocol.Status, body []byte) []byte {
	return wire.AppendClientReply(nil, &wire.Reply{
		Replica: s.broker.config.Replica, Client: m.Client, Number: m.Number, Operation: m.Operation,
		RequestChecksum: m.RequestChecksum, Status: uint32(status), Body: body,
	})
}

func (s *Session) refuse(m *wire.Request, status protocol.Status) []byte {
	return s.answer(m, status, nil)
}

// evict ends the connection with a reason.
func (s *Session) evict(client wire.ClientID, why wire.EvictionReason) ([]byte, error) {
	return wire.AppendEviction(nil, &wire.Eviction{Client: client, Reason: why}),
		fmt.Errorf("%w: %s", errEnded, why)
}

// metadata puts an operation into the log of the metadata, in the client's own session.
func (s *Session) metadata(ctx context.Context, m *wire.Request) ([]byte, error) {
	b := s.broker
	if s.numbered && m.Operation != wire.OperationLogout && s.evicted(ctx) {
		// An eviction frame would leave the outcome unknown. This copy has entered no log.
		return s.refuse(m, protocol.StatusInvalidSession), nil
	}
	admitted, token, err := s.admit(ctx, m)
	if err != nil {
		return s.refuse(m, protocol.StatusNotAccepted), nil
	}
	reply := *b.ask(ctx, b.catalogue.group, admitted)
	reply.Operation = m.Operation
	s.seen = max(s.seen, reply.Op)
	switch {
	case reply.Status == uint32(protocol.StatusInvalidSession):
		return s.evict(m.Client, wire.EvictedNoSession)
	case reply.Status != 0:
	case m.Operation == protocol.OperationCreateToken:
		reply.Body = metadata.TokenReply(reply.Body, token)
	case !s.fenceOp(ctx, reply.Op): // It is committed. Asking again gets its reply from the table.
		return s.refuse(m, protocol.StatusNotCommitted), nil
	}
	return wire.AppendClientReply(nil, &reply), nil
}

// evicted reports whether this replica knows that the client table has dropped the session.
func (s *Session) evicted(ctx context.Context) bool {
	c, gone := s.broker.catalogue, false
	err := c.do(ctx, func() {
		table := c.group.host.Sessions().Table()
		_, _, found := table.SessionOf(s.client)
		gone = !found && table.Op() >= wire.Op(s.number)
	})
	return err == nil && gone
}

// admit returns a metadata request as it enters the log, and the secret of a new access token.
func (s *Session) admit(ctx context.Context, m *wire.Request) (*wire.Request, string, error) {
	admitted := *m
	admitted.UserID = s.user
	var token string
	var err error
	switch m.Operation { //nolint:exhaustive // The catalogue admits the others.
	case wire.OperationLogout:
	case protocol.OperationDeletePartitions:
		admitted.Operation = metadata.OperationDeleteExactPartitions
	case protocol.OperationDeleteSegments:
		admitted.Operation = metadata.OperationDeleteSegmentsOf
		admitted.Body, err = s.withOffset(ctx, m.Body)
	default:
		admitted.Body, token, err = s.broker.catalogue.admit(ctx, m)
	}
	return &admitted, token, err
}
