package wire

import (
	"fmt"
	"slices"

	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// Frames between a client and a node have Apache Iggy's layout. They carry no checksums, and rely
// on TCP and TLS for integrity. They name no group and no cluster, unless [PinRequest] or
// [NameCluster] adds one. Replicas exchange only sealed frames, which have checksums.

// commandEviction ends a client's session. It is not a [Command], because replicas never send it to
// each other.
const commandEviction = 13

// EvictionReason says why a session ended, or never began. The numbers are Apache Iggy's.
type EvictionReason uint8

// The reasons.
const (
	// EvictedNoSession: the client has no session, or the cluster has forgotten it.
	EvictedNoSession EvictionReason = iota + 1
	// EvictedReleaseTooLow and EvictedReleaseTooHigh: the client's release is too old or too new.
	EvictedReleaseTooLow
	EvictedReleaseTooHigh
	// EvictedInvalidOperation: clients may not use the request's operation.
	EvictedInvalidOperation
	// EvictedInvalidBody and EvictedInvalidBodySize: the request cannot be prepared.
	EvictedInvalidBody
	EvictedInvalidBodySize
	// EvictedSessionTooLow: a later Register of the client ended the session.
	EvictedSessionTooLow
	// EvictedSessionRelease: the session was opened with another release of the client.
	EvictedSessionRelease
	// EvictedInvalidCredentials, EvictedInvalidToken, EvictedUserInactive: the login failed.
	EvictedInvalidCredentials
	EvictedInvalidToken
	EvictedUserInactive
	// EvictedSessionError: the session failed for an unspecified reason.
	EvictedSessionError
	// EvictedStaleClient: the client was silent for too long.
	EvictedStaleClient
	// EvictedIncompatibleProtocol: the node does not support the client's protocol version.
	EvictedIncompatibleProtocol
	// EvictedMalformedLogin: the body of the login cannot be decoded.
	EvictedMalformedLogin
)

var evictionReasons = [...]string{
	EvictedNoSession:            "no_session",
	EvictedReleaseTooLow:        "client_release_too_low",
	EvictedReleaseTooHigh:       "client_release_too_high",
	EvictedInvalidOperation:     "invalid_request_operation",
	EvictedInvalidBody:          "invalid_request_body",
	EvictedInvalidBodySize:      "invalid_request_body_size",
	EvictedSessionTooLow:        "session_too_low",
	EvictedSessionRelease:       "session_release_mismatch",
	EvictedInvalidCredentials:   "invalid_credentials",
	EvictedInvalidToken:         "invalid_token",
	EvictedUserInactive:         "user_inactive",
	EvictedSessionError:         "session_error",
	EvictedStaleClient:          "stale_client",
	EvictedIncompatibleProtocol: "incompatible_protocol",
	EvictedMalformedLogin:       "malformed_login",
}

// String returns the name in snake_case, or "eviction(N)".
func (r EvictionReason) String() string { return lists.Name(evictionReasons[:], r, "eviction") }

// Eviction tells a client that its session has ended or never began. The session's pending requests
// have an unknown outcome.
type Eviction struct {
	Client ClientID // never zero
	Reason EvictionReason
	// ProtocolMax and ProtocolMin bound the protocol versions that the node supports. They are set
	// only with EvictedIncompatibleProtocol.
	ProtocolMax, ProtocolMin uint32
}

const (
	evictionClient      = 128
	evictionProtocolMax = 144
	evictionProtocolMin = 148
	evictionReason      = 255
)

// AppendClientRequest appends the frame of a request as a client sends it. Cluster and group
// are left out: the node knows its cluster, and the operation and body name the group.
func AppendClientRequest(dst []byte, m *Request) []byte {
	checkBody(m.Command(), len(m.Body))
	bare := *m
	bare.Cluster, bare.Group = ClusterID{}, 0
	return appendUnsealed(dst, CommandRequest, len(m.Body), func(frame []byte) {
		putRequest(frame, &bare)
	})
}

// PinRequest writes a group into a frame made by [AppendClientRequest]. Each partition has a
// replica group of its own, and gets a new one if it is deleted and created again. A node refuses
// the request if its body names a partition of another group. Group 0 removes the pin.
func PinRequest(frame []byte, group GroupID) { putGroup(frame, requestGroup, group) }

// OperationOf returns the operation in the header of a request's frame. It verifies nothing.
func OperationOf(frame []byte) Operation { return Operation(frame[requestOperation]) }

// RequestOfHeader decodes the header of a client's request whose body was not read, so that a
// node can address its refusal. It ignores the declared size and the checksums, and does not
// change header. It returns false if the bytes are not the header of a request.
func RequestOfHeader(header []byte) (*Request, bool) {
	if len(header) != HeaderBytes {
		return nil, false
	}
	bare := slices.Clone(header)
	// Turn the header into a whole frame without checksums and without a body, which Decode accepts.
	clear(bare[offsetChecksum:offsetCluster])
	putU32(bare, offsetSize, HeaderBytes)
	message, err := Decode(bare)
	request, ok := message.(*Request)
	return request, ok && err == nil
}

// AppendClientReply appends the frame of a reply as a client gets it. Cluster and group are
// left out.
func AppendClientReply(dst []byte, m *Reply) []byte {
	bare := *m
	bare.Cluster, bare.Group = ClusterID{}, 0
	return appendUnsealed(dst, CommandReply, len(m.Body), func(frame []byte) {
		putU32(frame, offsetView, uint32(m.View))
		frame[offsetReplica] = uint8(m.Replica)
		putReply(frame, &bare)
	})
}

// NameCluster writes a cluster's identity into a frame made by [AppendClientReply], where the
// client finds it as Reply.Cluster.
func NameCluster(frame []byte, id ClusterID) { putU128(frame, offsetCluster, Uint128(id)) }

// AppendClientReplyHeader is [AppendClientReply] without the body, which the caller sends next.
func AppendClientReplyHeader(dst []byte, m *Reply) []byte {
	bare, start := *m, len(dst)
	bare.Body = nil
	dst = AppendClientReply(dst, &bare)
	putU32(dst[start:], offsetSize, uint32(HeaderBytes+len(m.Body)))
	return dst
}

// AppendEviction appends the frame of an eviction.
func AppendEviction(dst []byte, m *Eviction) []byte {
	return appendUnsealed(dst, commandEviction, 0, func(frame []byte) {
		putU128(frame, evictionClient, Uint128(m.Client))
		putU32(frame, evictionProtocolMax, m.ProtocolMax)
		putU32(frame, evictionProtocolMin, m.ProtocolMin)
		frame[evictionReason] = uint8(m.Reason)
	})
}

// appendUnsealed appends a frame without checksums. put writes the command's own fields and body.
func appendUnsealed(dst []byte, command Command, bodyBytes int, put func([]byte)) []byte {
	size := HeaderBytes + bodyBytes
	if size > MaxFrameBytes {
		panic(fmt.Sprintf("encode %s: frame of %d bytes, max %d", command, size, MaxFrameBytes))
	}
	start := len(dst)
	dst = slices.Grow(dst, size)[:start+size]
	frame := dst[start:]
	clear(frame[:HeaderBytes])
	putU32(frame, offsetSize, uint32(size))
	frame[offsetCommand] = uint8(command)
	put(frame)
	return dst
}

// FromNode is a message that a client receives. Exactly one field is set.
type FromNode struct {
	Reply    *Reply
	Eviction *Eviction
}

// DecodeFromNode reads one whole frame that a node sent to a client. A reply's body aliases the
// frame. Checksums are verified if the frame has them. Apache Iggy's nodes send none.
//
// Errors: always a [*FrameError].
func DecodeFromNode(frame []byte) (FromNode, error) {
	from, refused := decodeFromNode(frame)
	if refused != nil {
		return FromNode{}, refused // A nil *FrameError would make a non-nil error.
	}
	return from, nil
}

func decodeFromNode(frame []byte) (FromNode, *FrameError) {
	size, refused := frameSize(frame)
	if refused != nil {
		return FromNode{}, refused
	}
	if size != len(frame) {
		return FromNode{}, refuse(ReasonSize, "size", size,
			fmt.Sprintf("the frame's length %d", len(frame)))
	}
	if !unsealed(frame) {
		if refused := checkFrame(frame); refused != nil {
			return FromNode{}, refused
		}
	}
	if commandOf(frame) == CommandReply {
		m, refused := getReply(frame)
		if refused != nil {
			return FromNode{}, refused
		}
		return FromNode{Reply: m.(*Reply)}, nil
	}
	if commandOf(frame) == commandEviction {
		m, refused := getEviction(frame)
		return FromNode{Eviction: m}, refused
	}
	return FromNode{}, refuse(ReasonCommand, "command", commandOf(frame), "reply or eviction")
}

var evictionReserved = []span{
	{offsetCluster, offsetSize},
	{offsetView, offsetView + 4},
	{offsetReplica, offsetReplica + 1},
	{152, evictionReason},
}

func getEviction(frame []byte) (*Eviction, *FrameError) {
	if refused := checkHeaderOnly(frame, evictionReserved); refused != nil {
		return nil, refused
	}
	m := &Eviction{
		Client:      ClientID(getU128(frame, evictionClient)),
		Reason:      EvictionReason(frame[evictionReason]),
		ProtocolMax: getU32(frame, evictionProtocolMax),
		ProtocolMin: getU32(frame, evictionProtocolMin),
	}
	switch {
	case m.Client.IsZero():
		return nil, refuse(ReasonRange, "client", 0, "nonzero")
	case m.Reason == 0:
		return nil, refuse(ReasonRange, "reason", 0, "nonzero")
	case m.Reason != EvictedIncompatibleProtocol && (m.ProtocolMax != 0 || m.ProtocolMin != 0):
		return nil, refuse(ReasonRange, "protocol window",
			fmt.Sprintf("%d to %d", m.ProtocolMin, m.ProtocolMax), "0 with reason "+m.Reason.String())
	}
	return m, nil
}
