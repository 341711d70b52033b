package segment

import (
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/zeebo/blake3"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/util/u128"
)

// BatchHeaderBytes is the size of a batch's header on the disk.
const BatchHeaderBytes = 80

// BodyBytesMax bounds the body of a batch.
const BodyBytesMax = wire.MaxBodyBytes

// StampBytes is how many bytes at the start of a body may differ from the request that carried it.
// They are a header, which the state machine rewrites when it executes the request. See
// Batch.Origin.
const StampBytes = 48

const (
	// magicBatch marks a batch of version 1, which has no origin.
	magicBatch = "VSB1"
	// magicOrigin marks a batch of version 2, which has one.
	magicOrigin = "VSB2"
)

// Offsets in a batch, as drawn in doc.go.
const (
	offsetMagic        = 16
	offsetSize         = 20
	offsetGroup        = 24
	offsetChain        = 32
	offsetOp           = 48
	offsetFirstMessage = 56
	offsetTimestamp    = 64
	offsetMessages     = 72
	offsetOriginSize   = 76
)

// Batch is the messages that one request has added to a partition.
type Batch struct {
	// Op is the op that carried the request. An op with several requests has several batches.
	Op wire.Op
	// Offset is the offset of the first message. The others follow without gaps.
	Offset uint64
	// Timestamp is the timestamp of the op, in the state machine's unit. It never decreases.
	Timestamp uint64
	// Messages is the number of messages, at least 1.
	Messages uint32
	// Body is the serialized messages, which this package does not interpret.
	Body []byte
	// Rest continues Body, so that an appender need not join two parts. Reads leave it nil.
	Rest []byte
	// Origin is optional, and saves hashing the body twice. The body arrived in a request, whose
	// checksum is already known. That request consists of Origin, followed by the body without its
	// first StampBytes. The batch's checksum covers the request's checksum in place of the bytes that
	// the two share. Origin is stored so that a reader can compute the request's checksum again, and
	// verify the batch.
	Origin []byte
	// Request is the checksum of that request, if the appender knows it. The log then does not hash
	// the body again. Reads leave it zero.
	Request wire.Checksum
}

// bodyBytes is the size of everything after the header, including the origin.
func (b Batch) bodyBytes() int64 { return int64(len(b.Origin) + len(b.Body) + len(b.Rest)) }

func (b Batch) diskBytes() int64 { return BatchHeaderBytes + b.bodyBytes() }

func (b Batch) nextOffset() uint64 { return b.Offset + uint64(b.Messages) }

// encode returns the bytes of a batch and its checksum. It writes them into the slice memory, if
// that has enough capacity. chain is the checksum of the previous batch.
func (b Batch) encode(
	memory []byte, group wire.GroupID, chain wire.Checksum,
) ([]byte, wire.Checksum) {
	p := slices.Grow(memory[:0], int(b.diskBytes()))[:BatchHeaderBytes]
	clear(p)
	copy(p[offsetMagic:], magicOf(int64(len(b.Origin))))
	binary.LittleEndian.PutUint32(p[offsetSize:], uint32(b.diskBytes()))
	binary.LittleEndian.PutUint64(p[offsetGroup:], uint64(group))
	u128.Put(p[offsetChain:], chain)
	binary.LittleEndian.PutUint64(p[offsetOp:], uint64(b.Op))
	binary.LittleEndian.PutUint64(p[offsetFirstMessage:], b.Offset)
	binary.LittleEndian.PutUint64(p[offsetTimestamp:], b.Timestamp)
	binary.LittleEndian.PutUint32(p[offsetMessages:], b.Messages)
	binary.LittleEndian.PutUint32(p[offsetOriginSize:], uint32(len(b.Origin)))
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

func bodyAt(header []byte) int64 {
	return BatchHeaderBytes + int64(binary.LittleEndian.Uint32(header[offsetOriginSize:]))
}

// checksumOf returns the checksum of an encoded batch whose size is valid. Without an origin, it is
// the hash of all bytes after the checksum field. With an origin, the request's checksum stands in
// for the body after its first StampBytes. checksumOf computes the request's checksum if the
// argument request is zero.
func checksumOf(p []byte, request wire.Checksum) wire.Checksum {
	body := bodyAt(p)
	if body == BatchHeaderBytes {
		return wire.ChecksumOf(p[offsetMagic:])
	}
	sharedFrom := min(body+StampBytes, int64(len(p)))
	if request.IsZero() {
		h := blake3.New()
		_, _ = h.Write(p[BatchHeaderBytes:body]) // It never fails.
		_, _ = h.Write(p[sharedFrom:])
		request = u128.Get[wire.Checksum](h.Sum(nil))
	}
	covered := append(make([]byte, 0, 256), p[offsetMagic:sharedFrom]...)
	return wire.ChecksumOf(u128.Append(covered, request))
}

// declaredSize returns the size of a batch according to its header, or 0 if the magic or the size
// is invalid. The header is not verified yet.
func declaredSize(header []byte) int64 {
	size, body := int64(binary.LittleEndian.Uint32(header[offsetSize:])), bodyAt(header)
	if string(header[offsetMagic:offsetSize]) != magicOf(body-BatchHeaderBytes) ||
		size < body || size > min(body, BatchHeaderBytes+StampBytes)+BodyBytesMax {
		return 0
	}
	return size
}

// chainLink is the part of a header that ties a batch to its log.
type chainLink struct {
	group wire.GroupID
	// previous is the checksum of the previous batch.
	previous wire.Checksum
	// checksum is the checksum of this batch.
	checksum wire.Checksum
}

// decode verifies and decodes one batch, which must fill p exactly. The body points into p. If
// reason is not zero, the other results are empty.
func decode(p []byte) (b Batch, l chainLink, reason Reason) { return decodeChecked(p, nil) }

// decodeChecked is like decode, but first passes the batch to the function intact, unless that is
// nil. If intact returns true, the batch's checksum is not verified.
func decodeChecked(p []byte, intact func(Batch) bool) (b Batch, l chainLink, reason Reason) {
	if len(p) < BatchHeaderBytes {
		return Batch{}, chainLink{}, Short
	}
	if declaredSize(p) != int64(len(p)) {
		return Batch{}, chainLink{}, Damaged
	}
	sum := u128.Get[wire.Checksum](p)
	b = Batch{
		Op:        wire.Op(binary.LittleEndian.Uint64(p[offsetOp:])),
		Offset:    binary.LittleEndian.Uint64(p[offsetFirstMessage:]),
		Timestamp: binary.LittleEndian.Uint64(p[offsetTimestamp:]),
		Messages:  binary.LittleEndian.Uint32(p[offsetMessages:]),
		Body:      p[bodyAt(p):],
	}
	b.Origin = append(b.Origin, p[BatchHeaderBytes:bodyAt(p)]...)
	l = chainLink{
		group:    wire.GroupID(binary.LittleEndian.Uint64(p[offsetGroup:])),
		previous: u128.Get[wire.Checksum](p[offsetChain:]), checksum: sum,
	}
	if (intact == nil || !intact(b)) && checksumOf(p, wire.Checksum{}) != sum {
		return Batch{}, chainLink{}, Damaged
	}
	if b.Op == 0 || b.Messages == 0 || b.nextOffset() < b.Offset {
		return Batch{}, chainLink{}, Invalid
	}
	return b, l, 0
}

// check returns an error unless the batch is valid and continues the log that ends at the mark.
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
	case b.nextOffset() < b.Offset:
		return fmt.Errorf("op %d has %d messages at offset %d, expected no more offsets than "+
			"64 bits hold", b.Op, b.Messages, b.Offset)
	case b.Timestamp < after.Timestamp:
		return fmt.Errorf("op %d has timestamp %d, expected at least %d",
			b.Op, b.Timestamp, after.Timestamp)
	}
	return nil
}
