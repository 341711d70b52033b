package segment

import (
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/zeebo/blake3"

	"github.com/viewstamp/viewstamp/impl/internal/u128"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// BatchHeaderBytes is what a batch takes beside its body.
const BatchHeaderBytes = 80

// BodyBytesMax bounds the body of a batch.
const BodyBytesMax = wire.MaxBodyBytes

// StampBytes is how much of a body with an origin may differ from the request that it came in.
const StampBytes = 48

const magicBatch, magicOrigin = "VSB1", "VSB2"

// Offsets in a batch, as drawn in doc.go.
const (
	atMagic     = 16
	atSize      = 20
	atGroup     = 24
	atChain     = 32
	atOp        = 48
	atOffset    = 56
	atTimestamp = 64
	atMessages  = 72
	atOrigin    = 76
)

// Batch is what a request has added to a partition. Several may be of one op.
type Batch struct {
	Op wire.Op
	// Offset is that of the first message; the others follow without gaps.
	Offset uint64
	// Timestamp is the op's, in the state machine's unit; it never falls.
	Timestamp uint64
	// Messages is at least 1.
	Messages uint32
	Body     []byte
	// Rest continues Body, so that an appender need not join two parts. Reads leave it nil.
	Rest []byte
	// Origin, unless it is empty, is the beginning of the request that the body came in. The request
	// continues like the body from StampBytes on. An appender that knows the request's checksum puts
	// it into Request, and the log does not hash those bytes again. Reads leave Request zero.
	Origin  []byte
	Request wire.Checksum
}

func (b Batch) bodyBytes() int64 { return int64(len(b.Origin) + len(b.Body) + len(b.Rest)) }

// bytes is the size of the batch on disk.
func (b Batch) bytes() int64 { return BatchHeaderBytes + b.bodyBytes() }

// next is the offset behind the batch.
func (b Batch) next() uint64 { return b.Offset + uint64(b.Messages) }

// encode returns the bytes of a batch and its checksum, in the memory given if it is enough.
func (b Batch) encode(
	memory []byte, group wire.GroupID, chain wire.Checksum,
) ([]byte, wire.Checksum) {
	p := slices.Grow(memory[:0], int(b.bytes()))[:BatchHeaderBytes]
	clear(p)
	copy(p[atMagic:], magicOf(int64(len(b.Origin))))
	binary.LittleEndian.PutUint32(p[atSize:], uint32(b.bytes()))
	binary.LittleEndian.PutUint64(p[atGroup:], uint64(group))
	u128.Put(p[atChain:], chain)
	binary.LittleEndian.PutUint64(p[atOp:], uint64(b.Op))
	binary.LittleEndian.PutUint64(p[atOffset:], b.Offset)
	binary.LittleEndian.PutUint64(p[atTimestamp:], b.Timestamp)
	binary.LittleEndian.PutUint32(p[atMessages:], b.Messages)
	binary.LittleEndian.PutUint32(p[atOrigin:], uint32(len(b.Origin)))
	p = append(append(append(p, b.Origin...), b.Body...), b.Rest...)
	sum := checksumOf(p, b.Request)
	u128.Put(p, sum)
	return p, sum
}

func magicOf(originBytes int64) string {
	if originBytes > 0 {
		return magicOrigin
	}
	return magicBatch
}

// bodyAt returns the position of the body in a batch.
func bodyAt(header []byte) int64 {
	return BatchHeaderBytes + int64(binary.LittleEndian.Uint32(header[atOrigin:]))
}

// checksumOf returns the checksum of a batch of a valid size. It hashes the request unless the
// caller knows its checksum.
func checksumOf(p []byte, request wire.Checksum) wire.Checksum {
	body := bodyAt(p)
	if body == BatchHeaderBytes {
		return wire.ChecksumOf(p[atMagic:])
	}
	shared := min(body+StampBytes, int64(len(p)))
	if request.IsZero() {
		h := blake3.New()
		_, _ = h.Write(p[BatchHeaderBytes:body]) // It never fails.
		_, _ = h.Write(p[shared:])
		request = u128.Get[wire.Checksum](h.Sum(nil))
	}
	return wire.ChecksumOf(u128.Append(append(make([]byte, 0, 256), p[atMagic:shared]...), request))
}

// sizeOf reads how long a batch says it is; 0 if that cannot be.
func sizeOf(header []byte) int64 {
	size, body := int64(binary.LittleEndian.Uint32(header[atSize:])), bodyAt(header)
	if string(header[atMagic:atSize]) != magicOf(body-BatchHeaderBytes) ||
		size < body || size > min(body, BatchHeaderBytes+StampBytes)+BodyBytesMax {
		return 0
	}
	return size
}

// link is a batch's place among the others.
type link struct {
	group         wire.GroupID
	before, after wire.Checksum
}

// decode reads a batch from exactly its bytes. The body is not copied. Nothing is returned
// unless reason is zero.
func decode(p []byte) (b Batch, l link, reason Reason) { return decodeChecked(p, nil) }

// decodeChecked is decode that skips the checksum if intact, which may be nil, accepts the batch.
func decodeChecked(p []byte, intact func(Batch) bool) (b Batch, l link, reason Reason) {
	if len(p) < BatchHeaderBytes {
		return Batch{}, link{}, Short
	}
	if sizeOf(p) != int64(len(p)) {
		return Batch{}, link{}, Damaged
	}
	sum := u128.Get[wire.Checksum](p)
	b = Batch{
		Op:        wire.Op(binary.LittleEndian.Uint64(p[atOp:])),
		Offset:    binary.LittleEndian.Uint64(p[atOffset:]),
		Timestamp: binary.LittleEndian.Uint64(p[atTimestamp:]),
		Messages:  binary.LittleEndian.Uint32(p[atMessages:]),
		Body:      p[bodyAt(p):],
	}
	b.Origin = append(b.Origin, p[BatchHeaderBytes:bodyAt(p)]...)
	l = link{
		group:  wire.GroupID(binary.LittleEndian.Uint64(p[atGroup:])),
		before: u128.Get[wire.Checksum](p[atChain:]), after: sum,
	}
	if (intact == nil || !intact(b)) && checksumOf(p, wire.Checksum{}) != sum {
		return Batch{}, link{}, Damaged
	}
	if b.Op == 0 || b.Messages == 0 || b.next() < b.Offset {
		return Batch{}, link{}, Invalid
	}
	return b, l, 0
}

// check returns what is wrong with a batch that is to follow a mark.
func (b Batch) check(after Mark) error {
	switch {
	case b.Messages == 0:
		return fmt.Errorf("op %d has no messages, expected at least 1", b.Op)
	case b.bodyBytes() > BodyBytesMax+int64(min(len(b.Origin), StampBytes)):
		return fmt.Errorf("op %d has %d bytes, expected at most %d", b.Op, b.bodyBytes(), BodyBytesMax)
	case b.Op == 0, b.Op < after.Op:
		return fmt.Errorf("op %d, expected at least %d", b.Op, max(after.Op, 1))
	case b.Offset != after.Next:
		return fmt.Errorf("op %d has offset %d, expected %d", b.Op, b.Offset, after.Next)
	case b.next() < b.Offset:
		return fmt.Errorf("op %d has %d messages at offset %d, expected no more offsets than "+
			"64 bits hold", b.Op, b.Messages, b.Offset)
	case b.Timestamp < after.Timestamp:
		return fmt.Errorf("op %d has timestamp %d, expected at least %d",
			b.Op, b.Timestamp, after.Timestamp)
	}
	return nil
}
