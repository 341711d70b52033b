package wire

import (
	"fmt"
	"slices"
)

// A request batch is the body of a prepare that several requests share ([OperationBatch]). It takes
// one op of the log, and is stored and acknowledged once. All integers are little-endian:
//
//	0  count     4   of requests, at least 1
//	4  reserved  4   zero
//	8  requests, one behind the other, each:
//	     0  client            16
//	    16  request_checksum  16
//	    32  request            8   the request number
//	    40  session            8
//	    48  body_size          4
//	    52  user_id            4
//	    56  operation          1   not register, logout, batch or non_replicated
//	    57  reserved           7   zero
//	    64  body, body_size bytes
//
// The prepare's own client, session, request, request checksum and user are zero. Each request must
// obey the same rules as a request in its own frame. The prepare's checksum covers the whole batch.
const (
	batchHeaderBytes = 8
	// BatchRequestBytes is the size of a request's header within a batch.
	BatchRequestBytes = 64

	batchReserved = 4

	batchClient    = 0
	batchChecksum  = 16
	batchNumber    = 32
	batchSession   = 40
	batchBodySize  = 48
	batchUserID    = 52
	batchOperation = 56
	batchBlank     = 57
)

// BatchBytes is the size of a batch of requests whose bodies have this many bytes altogether.
func BatchBytes(requests, bodyBytes int) int {
	return batchHeaderBytes + requests*BatchRequestBytes + bodyBytes
}

// AppendBatch appends the body of a prepare that these requests share, in this order, and returns
// it. Like [Encode], it does not validate the requests.
func AppendBatch(dst []byte, requests []*Request) []byte {
	bodies := 0
	for _, m := range requests {
		bodies += len(m.Body)
	}
	dst = slices.Grow(dst, BatchBytes(len(requests), bodies))
	var header [batchHeaderBytes]byte
	putU32(header[:], 0, uint32(len(requests)))
	dst = append(dst, header[:]...)
	for _, m := range requests {
		var b [BatchRequestBytes]byte
		putU128(b[:], batchClient, Uint128(m.Client))
		putU128(b[:], batchChecksum, Uint128(m.RequestChecksum))
		putU64(b[:], batchNumber, uint64(m.Number))
		putU64(b[:], batchSession, uint64(m.Session))
		putU32(b[:], batchBodySize, uint32(len(m.Body)))
		putU32(b[:], batchUserID, m.UserID)
		b[batchOperation] = uint8(m.Operation)
		dst = append(append(dst, b[:]...), m.Body...)
	}
	return dst
}

// Unbatch returns the requests of a prepare in execution order. For a batch, it returns each
// request as a separate prepare. For any other prepare, it returns p itself. The results have the
// op, timestamp and identity of p, and share its body's memory. They are only for execution, and
// must never be stored or sent.
//
// Errors: a [*FrameError] if the body is not a valid batch. [Decode] refuses such a prepare, so it
// never enters a log.
func Unbatch(p *Prepare) ([]*Prepare, error) {
	if p.Header.Operation != OperationBatch {
		return []*Prepare{p}, nil
	}
	var requests []*Prepare
	err := EachRequest(p, func(q *Prepare) {
		one := *q
		requests = append(requests, &one)
	})
	if err != nil {
		return nil, err
	}
	return requests, nil
}

// EachRequest calls yield for each request that [Unbatch] would return. The argument is valid only
// during the call, but its body is valid as long as the body of p.
//
// Errors: those of [Unbatch]. The requests before the malformed one have already been yielded.
func EachRequest(p *Prepare, yield func(*Prepare)) error {
	if p.Header.Operation != OperationBatch {
		yield(p)
		return nil
	}
	one := Prepare{Header: p.Header}
	refused := eachBatched(p.Body, func(m *Request) {
		h := &one.Header
		h.Client, h.Session, h.Request = m.Client, m.Session, m.Number
		h.RequestChecksum, h.Operation, h.UserID = m.RequestChecksum, m.Operation, m.UserID
		one.Body = m.Body
		yield(&one)
	})
	if refused != nil {
		return refused
	}
	return nil
}

// RequestsOf returns the request count that a batch declares, or 1 for any other prepare. It does
// not verify the count, but caps it at the number of requests that fit into the body.
func RequestsOf(p *Prepare) int {
	if p.Header.Operation != OperationBatch {
		return 1
	}
	if len(p.Body) < batchHeaderBytes {
		return 0
	}
	return int(min(int64(getU32(p.Body, 0)), int64(len(p.Body)/BatchRequestBytes)))
}

// MayShareOp reports whether a request of this operation may share a prepare with others. Register
// and Logout each need their own op, because a session is identified by an op number (R18).
func MayShareOp(operation Operation) bool {
	return operation != OperationRegister && operation != OperationLogout
}

// eachBatched decodes a batch and yields its requests. Each is valid only during the call.
func eachBatched(b []byte, yield func(*Request)) *FrameError {
	if len(b) < batchHeaderBytes {
		return refuse(ReasonBody, "batch", fmt.Sprintf("%d bytes", len(b)), "a count of requests")
	}
	count := getU32(b, 0)
	if count == 0 {
		return refuse(ReasonRange, "batch.count", 0, "at least 1")
	}
	if reserved := getU32(b, batchReserved); reserved != 0 {
		return refuse(ReasonReserved, "batch.reserved", reserved, "0")
	}
	b = b[batchHeaderBytes:]
	var m Request // It escapes to the heap, so it is declared once and reused.
	for i := range count {
		size, refused := batchedSize(b)
		if refused == nil {
			getBatched(b[:size:size], &m)
			refused = checkBatched(b, &m)
		}
		if refused != nil {
			refused.Field = fmt.Sprintf("batch.requests[%d].%s", i, refused.Field)
			return refused
		}
		yield(&m)
		b = b[size:]
	}
	if len(b) != 0 {
		return refuse(ReasonBody, "batch", fmt.Sprintf("%d bytes longer", len(b)),
			fmt.Sprintf("%d requests", count))
	}
	return nil
}

// batchedSize returns the size of the first request in b, including its body.
func batchedSize(b []byte) (int, *FrameError) {
	if len(b) < BatchRequestBytes {
		return 0, refuse(ReasonBody, "size", len(b), fmt.Sprintf("at least %d", BatchRequestBytes))
	}
	body, left := getU32(b, batchBodySize), len(b)-BatchRequestBytes
	if int64(body) > int64(left) {
		return 0, refuse(ReasonBody, "body_size", body, fmt.Sprintf("at most %d", left))
	}
	return BatchRequestBytes + int(body), nil
}

// getBatched decodes one request of a batch into m. It allocates nothing, because each batch is
// decoded many times.
func getBatched(b []byte, m *Request) {
	m.Client = ClientID(getU128(b, batchClient))
	m.RequestChecksum = Checksum(getU128(b, batchChecksum))
	m.Number = RequestNumber(getU64(b, batchNumber))
	m.Session = SessionNumber(getU64(b, batchSession))
	m.UserID, m.Operation, m.Body = getU32(b, batchUserID), Operation(b[batchOperation]), nil
	if len(b) > BatchRequestBytes {
		m.Body = b[BatchRequestBytes:]
	}
}

// checkBatched validates m, which was decoded from the request at the start of b.
func checkBatched(b []byte, m *Request) *FrameError {
	for i, blank := range b[batchBlank:BatchRequestBytes] {
		if blank != 0 {
			return refuse(ReasonReserved, fmt.Sprintf("reserved byte %d", batchBlank+i), blank, "0")
		}
	}
	if m.Operation == OperationNonReplicated || !MayShareOp(m.Operation) {
		return refuse(ReasonRange, "operation", m.Operation, "a batchable, replicated operation")
	}
	return checkRequest(m)
}

func checkBatch(p *Prepare) *FrameError {
	if p.Header.Operation != OperationBatch {
		return nil
	}
	h := &p.Header
	if !h.Client.IsZero() || h.Session != 0 || h.Request != 0 || h.UserID != 0 ||
		h.RequestChecksum != (Checksum{}) {
		return refuse(ReasonReserved, "client", h.Client, "none of one request in a batch")
	}
	return eachBatched(p.Body, func(*Request) {})
}
