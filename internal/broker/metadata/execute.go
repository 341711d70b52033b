package metadata

import (
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/credentials"
	"github.com/viewstamp/viewstamp/internal/broker/topicconfig"
)

// Execute executes one op, and returns the body of its reply. The reply has a result. After the
// successful creation of a stream, a topic, a consumer group or a user, it also has a payload. If
// the op is refused, the result's status gives the cause. A refused op changes nothing, except that
// it may remove expired tokens. A request body that cannot be decoded gets
// [protocol.StatusInvalidFormat], and an operation that does not concern the metadata gets
// [protocol.StatusInvalidCommand].
//
// The machine keeps no reference to the prepare. Equal results may share their bytes, so the caller
// must not change them.
func (m *Machine) Execute(p *wire.Prepare) []byte {
	h := &p.Header
	e := execution{Machine: m, now: h.Timestamp, user: h.UserID, client: h.Client, op: h.Operation}
	payload, status := e.execute(p.Header.Operation, p.Body)
	m.pruneHandovers()
	if status != protocol.StatusOK || payload == nil {
		return m.bare(status)
	}
	result, err := protocol.Success(nil, payload)
	if err != nil {
		panic(fmt.Sprintf("execute op %d: cannot encode the reply: %v", p.Header.Op, err))
	}
	return result
}

// bare returns a result without a payload. Most results have none, so it caches the encoded result
// for each status.
func (m *Machine) bare(status protocol.Status) []byte {
	result := m.results[status]
	switch {
	case result != nil:
		return result
	case status == protocol.StatusOK:
		result, _ = protocol.Success(nil, nil) // Only a payload can fail to encode.
	default:
		result = protocol.Reject(nil, status)
	}
	m.results[status] = slices.Clip(result)
	return m.results[status]
}

// execution has the timestamp, the user and the client of the op that is being executed. Each
// handler looks up its stream, topic or user, checks the permission, and then makes the change. So
// a request that fails both the lookup and the check gets "not found" and not "unauthorized", as in
// Apache Iggy.
type execution struct {
	*Machine
	now    uint64
	user   uint32
	client wire.ClientID
	op     wire.Operation
}

// execute runs the handler of an operation, and returns the reply's payload, if any, and its
// status. An unknown or inactive user may do nothing.
func (e *execution) execute(
	op wire.Operation, body []byte,
) (protocol.Body, protocol.Status) {
	if u, found := e.users.byID(e.user); !found || u.status != protocol.UserActive {
		return nil, protocol.StatusUnauthorized
	}
	switch op { //nolint:exhaustive // the others are refused, or not the metadata's
	case protocol.OperationCreateStream:
		return answeredIn(&e.requests.create, body, e.onCreateStream)
	case protocol.OperationCreateTopic, OperationCreateTopic2, OperationCreateTopic3:
		return answered(body, e.onCreateTopic)
	case protocol.OperationCreateGroup:
		return answered(body, e.onCreateGroup)
	case protocol.OperationCreateUser:
		return answered(body, e.onCreateUser)
	}
	return nil, e.change(op, body)
}

// change executes the operations whose reply has no payload.
func (e *execution) change(op wire.Operation, body []byte) protocol.Status {
	switch op { //nolint:exhaustive // the others are refused
	case protocol.OperationUpdateStream:
		return decodeAndRun(body, e.onUpdateStream)
	case protocol.OperationDeleteStream:
		return decodeIntoAndRun(&e.requests.stream, body, e.onStream(e.deleteStream))
	case protocol.OperationPurgeStream:
		return decodeAndRun(body, e.onStream(e.purgeStream))
	case protocol.OperationUpdateTopic:
		return decodeAndRun(body, e.onUpdateTopic)
	case protocol.OperationDeleteTopic:
		return decodeAndRun(body, e.onTopic(e.deleteTopic))
	case protocol.OperationPurgeTopic:
		return decodeAndRun(body, e.onTopic(e.purgeTopic))
	case protocol.OperationCreatePartitions:
		return decodeAndRun(body, e.onPartitions(e.createPartitions))
	case protocol.OperationDeletePartitions:
		return decodeAndRun(body, e.onPartitions(e.deletePartitions))
	case protocol.OperationDeleteSegments:
		return e.onDeleteSegments(body, 0)
	case OperationDeleteExactPartitions:
		return decodeAndRun(body, e.onPartitions(e.deleteExactPartitions))
	case OperationDeleteSegmentsOf:
		return e.onDeleteSegmentsOf(body)
	case protocol.OperationDeleteGroup:
		return decodeAndRun(body, e.changeGroup(e.deleteGroup))
	case OperationEndHandovers:
		return e.endHandovers(body)
	case OperationAbsences:
		return e.recordAbsences(body)
	case OperationLevel:
		return e.levels.record(body)
	case OperationAdoptIggy:
		return e.adoptIggy()
	case protocol.OperationJoinGroup, OperationJoinWithHandover:
		return decodeAndRun(body, e.changeGroup(e.join))
	case protocol.OperationLeaveGroup:
		return decodeAndRun(body, e.changeGroup(e.leave))
	case protocol.OperationUpdateUser:
		return decodeAndRun(body, e.onUpdateUser)
	case protocol.OperationDeleteUser:
		return decodeAndRun(body, e.onDeleteUser)
	case protocol.OperationChangePassword:
		return decodeAndRun(body, e.onChangePassword)
	case protocol.OperationUpdatePermissions:
		return decodeAndRun(body, e.onUpdatePermissions)
	case protocol.OperationCreateToken:
		return e.onCreateToken(body)
	case protocol.OperationDeleteToken:
		return decodeAndRun(body, e.onDeleteToken)
	}
	return protocol.StatusInvalidCommand
}

// bodyOf is a pointer to a body of type T.
type bodyOf[T any] interface {
	*T
	protocol.Body
}

// answered decodes body as a T, and passes it to a handler whose reply has a payload.
func answered[T any, P bodyOf[T]](
	body []byte, do func(*T) (protocol.Body, protocol.Status),
) (protocol.Body, protocol.Status) {
	return answeredIn[T, P](new(T), body, do)
}

// answeredIn is like answered, but decodes into request to avoid an allocation.
func answeredIn[T any, P bodyOf[T]](
	request *T, body []byte, do func(*T) (protocol.Body, protocol.Status),
) (protocol.Body, protocol.Status) {
	*request = *new(T)
	if protocol.Decode(body, P(request)) != nil {
		return nil, protocol.StatusInvalidFormat
	}
	return do(request)
}

func decodeAndRun[T any, P bodyOf[T]](
	body []byte, do func(*T) protocol.Status,
) protocol.Status {
	return decodeIntoAndRun[T, P](new(T), body, do)
}

// decodeIntoAndRun is decodeAndRun without an allocation: it overwrites request.
func decodeIntoAndRun[T any, P bodyOf[T]](
	request *T, body []byte, do func(*T) protocol.Status,
) protocol.Status {
	*request = *new(T)
	if protocol.Decode(body, P(request)) != nil {
		return protocol.StatusInvalidFormat
	}
	return do(request)
}

// may returns StatusOK if the op's user may perform act on the stream s and the topic t, either of
// which may be nil.
func (e *execution) may(act action, s *stream, t *topic) protocol.Status {
	return refuseIf(!e.allowed(e.user, act, s, t), protocol.StatusUnauthorized)
}

func (e *execution) onCreateStream(r *protocol.CreateStream) (protocol.Body, protocol.Status) {
	if len(r.Options) > 0 { // Streams have no options.
		return nil, protocol.StatusInvalidFormat
	}
	if status := e.may(actCreateStream, nil, nil); status != protocol.StatusOK {
		return nil, status
	}
	s, status := e.createStream(e.now, r.Name)
	if status != protocol.StatusOK {
		return nil, status
	}
	return s.header(nil), status
}

func (e *execution) onUpdateStream(r *protocol.UpdateStream) protocol.Status {
	if len(r.Options) > 0 {
		return protocol.StatusInvalidFormat
	}
	return e.onStream(func(s *stream) protocol.Status {
		return e.updateStream(s, r.Name)
	})(&protocol.StreamRef{Stream: r.Stream})
}

// onStream returns a handler that finds the request's stream, checks that the user may change it,
// and calls do.
func (e *execution) onStream(
	do func(*stream) protocol.Status,
) func(*protocol.StreamRef) protocol.Status {
	return func(r *protocol.StreamRef) protocol.Status {
		s, status := e.findStream(r.Stream)
		if status == protocol.StatusOK {
			status = e.may(actChangeStream, s, nil)
		}
		if status != protocol.StatusOK {
			return status
		}
		return do(s)
	}
}

// onCreateTopic executes all three versions of the operation that creates a topic. The operation
// decides the topic's options.Version: 0, 1 or sharesVersion. Unless the cluster imitates Apache
// Iggy, OperationCreateTopic3 also chooses a default segment size that suits the topic's size
// limit.
func (e *execution) onCreateTopic(r *protocol.CreateTopic) (protocol.Body, protocol.Status) {
	s, status := e.findStream(r.Stream)
	if status == protocol.StatusOK {
		status = e.may(actCreateTopic, s, nil)
	}
	if status != protocol.StatusOK {
		return nil, status
	}
	defaults, given := topicconfig.DefaultTopicOptions(), r.Options
	if e.op == OperationCreateTopic3 && !e.iggy {
		defaults, given = fitSegments(given, r.Partitions)
	}
	t, status := e.createTopic(e.now, s, r.Name, r.Partitions, defaults, given)
	if status != protocol.StatusOK {
		return nil, status
	}
	if e.op == OperationCreateTopic2 {
		t.options.Version = 1
	}
	if e.op == OperationCreateTopic3 {
		t.options.Version = sharesVersion
	}
	return t.details(nil), status
}

// changedTopic finds a topic that the user may change.
func (e *execution) changedTopic(r protocol.TopicRef) (*topic, protocol.Status) {
	t, status := e.findTopic(r)
	if status == protocol.StatusOK {
		status = e.may(actChangeTopic, t.stream, t)
	}
	return t, status
}

func (e *execution) onTopic(
	do func(*topic) protocol.Status,
) func(*protocol.TopicRef) protocol.Status {
	return func(r *protocol.TopicRef) protocol.Status {
		t, status := e.changedTopic(*r)
		if status != protocol.StatusOK {
			return status
		}
		return do(t)
	}
}

func (e *execution) onUpdateTopic(r *protocol.UpdateTopic) protocol.Status {
	t, status := e.changedTopic(protocol.TopicRef{Stream: r.Stream, Topic: r.Topic})
	if status != protocol.StatusOK {
		return status
	}
	return e.updateTopic(t, r.Name, r.Options)
}

func (e *execution) onPartitions(
	do func(now uint64, t *topic, count uint32) protocol.Status,
) func(*protocol.ChangePartitions) protocol.Status {
	return func(r *protocol.ChangePartitions) protocol.Status {
		t, status := e.changedTopic(protocol.TopicRef{Stream: r.Stream, Topic: r.Topic})
		if status != protocol.StatusOK {
			return status
		}
		return do(e.now, t, r.Count)
	}
}

// onDeleteSegments executes a DeleteSegments, whose body is the request followed by an offset.
// source is the replica group from which that offset was read, or 0 if it is unknown. If the
// partition now has another group, the partition was deleted and created again, and nothing is
// deleted.
func (e *execution) onDeleteSegments(body []byte, source wire.GroupID) protocol.Status {
	at := len(body) - offsetBytes
	if at < 0 {
		return protocol.StatusInvalidFormat
	}
	return decodeAndRun(body[:at], func(r *protocol.DeleteSegments) protocol.Status {
		t, status := e.changedTopic(protocol.TopicRef{Stream: r.Stream, Topic: r.Topic})
		switch {
		case status != protocol.StatusOK:
			return status
		case uint64(r.Partition) >= uint64(len(t.partitions)):
			return protocol.StatusPartitionNotFound
		case source != 0 && source != t.partitions[r.Partition].group:
			return protocol.StatusOK // The segments were deleted together with their partition.
		}
		return e.deleteSegments(t, r.Partition, binary.LittleEndian.Uint64(body[at:]))
	})
}

func (e *execution) onCreateGroup(r *protocol.CreateGroup) (protocol.Body, protocol.Status) {
	t, status := e.findTopic(protocol.TopicRef{Stream: r.Stream, Topic: r.Topic})
	if status == protocol.StatusOK {
		status = e.may(actReadTopic, t.stream, t)
	}
	if status != protocol.StatusOK {
		return nil, status
	}
	g, status := e.createConsumerGroup(e.now, t, r.Name)
	if status != protocol.StatusOK {
		return nil, status
	}
	return &protocol.GroupDetails{GroupHeader: t.groupHeader(g)}, status
}

// changeGroup is like onGroup, for an op that changes a consumer group. It calls the
// [Machine.OnRevise] callback, which makes the reply wait until the topic's partitions know of the
// op. It does so even if the op changes nothing, because the reply may reveal an earlier change
// that has not reached the partitions yet.
func (e *execution) changeGroup(
	do func(*topic, *consumerGroup) protocol.Status,
) func(*protocol.GroupRef) protocol.Status {
	return func(r *protocol.GroupRef) protocol.Status {
		t, status := e.findTopic(protocol.TopicRef{Stream: r.Stream, Topic: r.Topic})
		if status == protocol.StatusOK && e.allowed(e.user, actReadTopic, t.stream, t) {
			e.reviseTopic(t)
		}
		return e.onGroup(do)(r)
	}
}

// onGroup returns a handler that finds the request's consumer group, checks that the user may read
// its topic, and calls do.
func (e *execution) onGroup(
	do func(*topic, *consumerGroup) protocol.Status,
) func(*protocol.GroupRef) protocol.Status {
	return func(r *protocol.GroupRef) protocol.Status {
		t, g, status := e.findConsumerGroup(*r)
		if status == protocol.StatusOK {
			status = e.may(actReadTopic, t.stream, t)
		}
		if status != protocol.StatusOK {
			return status
		}
		return do(t, g)
	}
}

func (e *execution) onCreateUser(r *protocol.CreateUser) (protocol.Body, protocol.Status) {
	if status := e.may(actChangeUsers, nil, nil); status != protocol.StatusOK {
		return nil, status
	}
	u, status := e.createUser(e.now, r.Name, r.Password, r.Status, r.Permissions)
	if status != protocol.StatusOK {
		return nil, status
	}
	return u.details(), status
}

// changedUser finds a user, and checks that the requesting user may change users. If so, it tells
// the [Machine.OnRevise] callback that the op may affect requests to all partitions, for which
// MetadataGroup stands.
func (e *execution) changedUser(r protocol.Identifier) (*user, protocol.Status) {
	u, status := e.findUser(r)
	if status == protocol.StatusOK {
		status = e.may(actChangeUsers, nil, nil)
	}
	if status == protocol.StatusOK {
		e.revise(MetadataGroup, false)
	}
	return u, status
}

func (e *execution) onUpdateUser(r *protocol.UpdateUser) protocol.Status {
	u, status := e.changedUser(r.User)
	if status != protocol.StatusOK {
		return status
	}
	return e.updateUser(u, r.Name, r.Status)
}

func (e *execution) onDeleteUser(r *protocol.UserRef) protocol.Status {
	u, status := e.changedUser(r.User)
	if status != protocol.StatusOK {
		return status
	}
	return e.deleteUser(u)
}

// onChangePassword changes a password. Users need no permission to change their own.
func (e *execution) onChangePassword(r *protocol.ChangePassword) protocol.Status {
	u, status := e.findUser(r.User)
	if status == protocol.StatusOK && u.id != e.user {
		status = e.may(actChangeUsers, nil, nil)
	}
	if status != protocol.StatusOK {
		return status
	}
	return e.changePassword(u, r.Current, r.New)
}

func (e *execution) onUpdatePermissions(r *protocol.UpdatePermissions) protocol.Status {
	u, status := e.changedUser(r.User)
	if status != protocol.StatusOK {
		return status
	}
	return e.updatePermissions(u, r.Permissions)
}

// onCreateToken executes a CreateToken, whose body is the request followed by the token's digest.
// Users need no permission to create their own tokens.
func (e *execution) onCreateToken(body []byte) protocol.Status {
	at := len(body) - credentials.DigestBytes
	if at < 0 {
		return protocol.StatusInvalidFormat
	}
	return decodeAndRun(body[:at], func(r *protocol.CreateToken) protocol.Status {
		u, _ := e.users.byID(e.user)
		digest := credentials.Digest(body[at:])
		return e.createToken(e.now, u, r.Name, r.Expiry, digest)
	})
}

func (e *execution) onDeleteToken(r *protocol.TokenRef) protocol.Status {
	u, _ := e.users.byID(e.user)
	return e.deleteToken(e.now, u, r.Name)
}
