package broker

import (
	"context"
	"errors"
	"fmt"
	"math"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/metadata"
	"github.com/viewstamp/viewstamp/internal/runtime/groups"
	"github.com/viewstamp/viewstamp/internal/util/buffers"
)

// Each client connection has a Session. This file handles every request except writes to partitions
// (write.go): it checks the login, and dispatches the request by its kind. Such a request runs on a
// goroutine of the connection, and may block. The file also submits metadata operations.

// errEnded closes a connection after its client has been sent the reason.
var errEnded = errors.New("the session has ended")

// Session is the state of one client connection. Use it from one goroutine at a time.
type Session struct {
	// broker is the broker that the client is connected to.
	broker *Broker
	// conn is the session's entry in the table of connections.
	conn *connection

	// loginState is the session's own copy of conn.loginState, which it reads without a lock.
	loginState
	// token is the access token of the login, if it used one.
	token tokenLogin
	// member is the client whose consumer groups the connection uses. It equals client unless the
	// connection has attached to another one.
	member wire.ClientID
	// memberConn is the connection of that member.
	memberConn *connection
	// timedOutHandover is the generation (the id) of the last handover for which a request has waited
	// in vain. A handover passes a partition from one member of a consumer group to another. Later
	// requests do not wait for that handover again.
	timedOutHandover uint64
	// seen is the last metadata op that the client may have observed. The session never answers from
	// older metadata.
	seen wire.Op

	// routes caches the topics that the client has used. A login or a further metadata op resets it.
	routes map[protocol.TopicRef]*route
	// writers has the connection's entry in the client table of each partition that it has written to.
	// A login resets it.
	writers map[wire.GroupID]*writer
	// lastProducer caches the last producer's hashed name, so that a numbered send need not compute it
	// again. The zero value matches no producer.
	lastProducer producerName
	// reader numbers the linearizable reads.
	reader reader
	// routesOp is the metadata op at which routes was filled.
	routesOp uint64
	// roundRobin counts the balanced sends, and the polls that leave the partition to the broker.
	roundRobin uint32
	// export is the checkpoint that a data backup is reading.
	export export
	// balancedTicket is the current send's place in its topic's rotation, when the cluster imitates
	// Apache Iggy (the Iggy profile). It is 0 until the send is first routed. A send that is routed
	// again keeps its place, and so its partition.
	balancedTicket uint32
	// replyBody is the body of the current reply, if it is kept apart from its header. It is moved
	// into the reply, and then reset.
	replyBody []byte
	// send is memory for decoding a numbered send. The codec takes interfaces, so a local variable
	// would escape to the heap.
	send protocol.NumberedSend
}

// Open begins the session of a connection; remote is its address, for the log.
func (b *Broker) Open(remote string) *Session {
	return &Session{broker: b, conn: b.connections.open(remote)}
}

func (s *Session) serve(ctx context.Context, request *wire.Request) ([]byte, error) {
	// A wait for new messages uses connCtx, which Config.Deadline does not limit.
	connCtx := ctx
	ctx, cancel := s.broker.env.Clock.WithTimeout(ctx, s.broker.config.Deadline)
	defer cancel()
	if request.Operation != wire.OperationRegister {
		if refusal, err := s.refuseToken(ctx, request); refusal != nil {
			return refusal, err
		}
	}
	switch {
	case !s.trimBody(request):
		return s.refuse(request, protocol.StatusUnknownOption), nil
	case request.Operation == wire.OperationRegister:
		return s.login(ctx, request)
	case s.isWait(request):
		return s.wait(connCtx, request), nil
	case request.Operation == wire.OperationNonReplicated:
		return s.serveQuery(ctx, request)
	case request.Operation == wire.OperationLogout:
		return s.logout(ctx, request), nil
	case s.session == 0 && s.usesIggyStatuses():
		return s.evict(request.Client, wire.EvictedNoSession)
	case s.session == 0 || request.Client != s.client:
		return s.refuse(request, protocol.StatusUnauthenticated), nil
	case protocol.PlaneOf(request.Operation) == protocol.PlaneMetadata:
		return s.submitMetadata(ctx, request)
	}
	return s.evict(request.Client, wire.EvictedInvalidOperation)
}

// refuseToken returns the refusal of a request if the session's token is not known to be valid, and
// nil otherwise. An invalid token also ends the connection.
func (s *Session) refuseToken(ctx context.Context, m *wire.Request) ([]byte, error) {
	status := s.checkToken(ctx)
	if status == protocol.StatusOK {
		return nil, nil
	}
	if status == protocol.StatusUnauthenticated {
		return s.refuse(m, status), fmt.Errorf("%w: its token is no longer valid", errEnded)
	}
	return s.refuse(m, status), nil
}

// Refuse answers a frame of which only the header was read, because the frame is too large or no
// memory is free for it. It returns nil if the header is not that of a request. If no memory is
// free, the reply has StatusNotAccepted, so that the client can try again.
//
// tooLarge is set if the frame is too large. A client that has logged in then gets
// StatusMessagesTooLarge, if the frame's size is valid in the protocol. Any other client is
// evicted.
func (s *Session) Refuse(header []byte, tooLarge bool) []byte {
	request, ok := wire.RequestOfHeader(header)
	if !ok {
		return nil
	}
	if _, err := wire.FrameSize(header); tooLarge && err == nil && s.LoggedIn() {
		return s.refuse(request, protocol.StatusMessagesTooLarge)
	}
	if tooLarge {
		return wire.AppendEviction(nil, &wire.Eviction{
			Client: request.Client, Reason: wire.EvictedInvalidBodySize,
		})
	}
	return s.refuse(request, protocol.StatusNotAccepted)
}

// Close ends the connection. If the login was numbered, the client's session in the metadata group
// survives, because the client may resume it. A client that pings as a member of a consumer group
// must resume within a few seconds, or it is logged out (members.go). An Apache Iggy client never
// resumes, so Close logs its session out if the client has no other connection to this node. That
// frees the client's partitions at once. That logout has a request number above any that the client
// has used. If the logout is lost, the metadata's primary later finds the member absent.
func (s *Session) Close() {
	b := s.broker
	logout := &wire.Request{
		Cluster: b.cluster, Client: s.client, Session: s.session, Number: math.MaxUint64 - 1,
		UserID: s.user, Operation: wire.OperationLogout,
	}
	if s.pings && s.session != 0 {
		b.connections.noteClosed(s.client, s.session)
	}
	if s.bind(wire.ClientID{}, 0, 0) && logout.Session != 0 && !s.numbered {
		b.meta.group.Ask(logout, groups.NewWaiter())
	}
	b.connections.close(s.conn)
	s.export.close()
}

// apartBytes is the size from which a reply's body is sent apart from its header. Copying such a
// body costs more than a vectored write.
const apartBytes = 32 << 10

// answerApart is like answer, but takes ownership of body. The reply carries history, which
// identifies the version of the log that a poll has read (history.go), or is 0. For a large body it
// returns only the header, and leaves the body in replyBody.
func (s *Session) answerApart(m *wire.Request, body []byte, history uint64) []byte {
	reply := s.replyTo(m, protocol.StatusOK, body)
	reply.Timestamp = history
	if len(body) < apartBytes {
		defer buffers.Put(body) // The frame is a copy.
		return wire.AppendClientReply(buffers.Get(wire.HeaderBytes+len(body)), reply)
	}
	s.replyBody = body
	return wire.AppendClientReplyHeader(nil, reply)
}

// answer returns the reply to a request that entered no log.
func (s *Session) answer(m *wire.Request, status protocol.Status, body []byte) []byte {
	return wire.AppendClientReply(buffers.Get(wire.HeaderBytes+len(body)), s.replyTo(m, status, body))
}

func (s *Session) replyTo(m *wire.Request, status protocol.Status, body []byte) *wire.Reply {
	return &wire.Reply{
		Replica: s.broker.config.Replica, Client: m.Client, Number: m.Number, Operation: m.Operation,
		RequestChecksum: m.RequestChecksum, Status: uint32(s.clientStatus(status)), Body: body,
	}
}

func (s *Session) refuse(m *wire.Request, status protocol.Status) []byte {
	return s.answer(m, status, nil)
}

func (s *Session) evict(client wire.ClientID, why wire.EvictionReason) ([]byte, error) {
	return wire.AppendEviction(nil, &wire.Eviction{Client: client, Reason: why}),
		fmt.Errorf("%w: %s", errEnded, why)
}

func (s *Session) submitMetadata(ctx context.Context, m *wire.Request) ([]byte, error) {
	b := s.broker
	if s.numbered && s.isEvicted(ctx) {
		// Refuse the request with a status, which tells the client that this attempt has entered no log.
		// An eviction frame would leave the client unsure of that.
		return s.refuse(m, protocol.StatusInvalidSession), nil
	}
	admitted, token, err := s.admit(ctx, m)
	if err != nil {
		status := refusalError(protocol.StatusNotAccepted)
		errors.As(err, &status)
		return s.refuse(m, protocol.Status(status)), nil
	}
	reply := *b.meta.group.runtime.Ask(ctx, admitted)
	reply.Operation = m.Operation
	s.seen = max(s.seen, reply.Op)
	if reply.Status == 0 {
		s.audit(m, &reply)
	}
	switch {
	case reply.Status == uint32(protocol.StatusInvalidSession):
		return s.evict(m.Client, wire.EvictedNoSession)
	case reply.Status != 0:
	case m.Operation == protocol.OperationCreateToken:
		reply.Body = metadata.TokenReply(reply.Body, token)
	case !s.fenceOp(ctx, reply.Op): // It is committed, so a retry gets the stored reply.
		return s.refuse(m, protocol.StatusNotCommitted), nil
	}
	s.adaptResult(&reply)
	return wire.AppendClientReply(nil, &reply), nil
}

// isEvicted reports whether this replica knows that the client table has dropped the session. A
// missing session counts only if the table has executed the session's Register op. Before that, the
// session is missing because this replica lags.
func (s *Session) isEvicted(ctx context.Context) bool {
	c, gone := s.broker.meta, false
	err := c.do(ctx, func() {
		table := c.group.Host().Sessions().Table()
		_, _, found := table.SessionOf(s.client)
		gone = !found && table.Op() >= wire.Op(s.session)
	})
	return err == nil && gone
}

// admit converts a client's metadata request to the form that enters the log. Hashes replace its
// secrets, and some operations are replaced by their newer versions. admit also returns the secret
// of a new access token.
func (s *Session) admit(ctx context.Context, m *wire.Request) (*wire.Request, string, error) {
	admitted := *m
	admitted.UserID = s.user
	var token string
	err := s.broker.meta.waitFor(ctx, s.seen) // Then the node knows the cluster's profile.
	if err == nil && m.Operation == protocol.OperationDeleteGroup {
		err = s.admitGroupDeletion(ctx, m.Body)
	}
	if err == nil {
		admitted.Body, token, err = s.broker.meta.admit(ctx, m)
	}
	if err != nil {
		return nil, "", err
	}
	switch m.Operation { //nolint:exhaustive // The others keep their number.
	case protocol.OperationCreateTopic:
		admitted.Operation = metadata.OperationCreateTopic2
	case protocol.OperationJoinGroup:
		admitted.Operation = metadata.OperationJoinWithHandover
	case protocol.OperationDeletePartitions:
		admitted.Operation = metadata.OperationDeleteExactPartitions
	case protocol.OperationDeleteSegments:
		admitted.Operation = metadata.OperationDeleteSegmentsOf
		admitted.Body, err = s.withOffset(ctx, m.Body)
	}
	admitted.Operation = s.broker.meta.levels.Load().Gated(admitted.Operation)
	return &admitted, token, err
}

// admitGroupDeletion refuses a user who may not delete a consumer group. The state machine does not
// repeat this check when it executes the op, so the node first catches up with every acknowledged
// change of permissions.
func (s *Session) admitGroupDeletion(ctx context.Context, body []byte) error {
	c := s.broker.meta
	if s.user == metadata.RootID || c.iggy.Load() {
		return nil
	}
	var status protocol.Status
	if !s.synchronize(ctx, true) ||
		!s.withMetadata(ctx, func() { status = c.machine.MayDeleteGroup(s.user, body) }) {
		return errBehind
	}
	if status != protocol.StatusOK {
		return refusalError(status)
	}
	return nil
}
