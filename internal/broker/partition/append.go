package partition

import (
	"math"
	"slices"

	"github.com/viewstamp/viewstamp/impl/batch"
	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/storage/segment"
	"github.com/viewstamp/viewstamp/internal/util/u128"
)

// The tail is the newest part of a partition's log, which is in memory. Small batches are copied
// into shared buffers, called slabs. The first slab has slabFirstBytes. Each further slab is twice
// as large, up to slabBytes.
const (
	slabBytes      = 256 << 10
	slabFirstBytes = 4 << 10
)

// record is one batch of the tail.
type record struct {
	op wire.Op
	// offset is the batch's first offset, and next the offset after its last message.
	offset, next, timestamp uint64
	// bytes holds the whole batch if frames is nil. A large batch is not copied at first: bytes then
	// has only its header, and frames points to its messages inside the prepare.
	bytes, frames []byte
	// origin is a copy of the start of the request's body, through the part of the batch's header that
	// execution rewrites. request is the request's checksum. With these two fields the segment can
	// reuse that checksum, and need not hash the messages again; see [segment.Batch]. Both are set
	// only for [OperationSendHashed].
	origin  []byte
	request wire.Checksum
}

func (r *record) size() int64 { return int64(len(r.origin) + len(r.bytes) + len(r.frames)) }

// whole returns the batch in one piece, which must not be changed.
func (r *record) whole() []byte { return append(slices.Clip(r.bytes), r.frames...) }

func (r *record) segmented() segment.Batch {
	return segment.Batch{
		Op: r.op, Offset: r.offset, Timestamp: r.timestamp,
		Messages: uint32(r.next - r.offset), Body: r.bytes, Rest: r.frames,
		Origin: r.origin, Request: r.request,
	}
}

// extent describes one segment as the executed ops define it, whether or not its file is written
// yet. It has the segment's first offset, the offset after its last message, its size, and the
// timestamp of its last batch.
type extent struct {
	start, next uint64
	bytes       int64
	timestamp   uint64
}

// send appends a batch, and returns a confirmation with its base offset. It refuses with an empty
// result, which clients treat as an error, because the result of a send has no field for a reason.
func (m *Machine) send(p *wire.Prepare) []byte {
	content, count, valid := sent(p.Body, &m.scratch.send)
	// Clear the batch and the key, which point into the prepare. Keep the names, because the next send
	// probably has the same.
	m.scratch.send = protocol.Send{Stream: m.scratch.send.Stream, Topic: m.scratch.send.Topic}
	if !valid || m.next > math.MaxUint64-uint64(count) {
		return nil
	}
	m.timestamp = max(m.timestamp, p.Header.Timestamp)
	r := record{op: p.Header.Op, offset: m.next, next: m.next + uint64(count), timestamp: m.timestamp}
	if p.Header.Operation == OperationSendHashed {
		r.origin = slices.Clone(p.Body[:len(p.Body)-len(content)+segment.StampBytes])
		r.request = p.Header.RequestChecksum
	}
	frames := content[batch.HeaderBytes:]
	if m.store != nil && len(content) > slabBytes/8 { // See [Machine.Detach].
		content, r.frames = content[:batch.HeaderBytes], frames
	}
	r.bytes = m.keep(content)
	batch.StampParts(r.bytes, frames, uint64(m.config.Partition), r.offset, r.timestamp)
	m.add(r)
	return m.confirmation(r.offset)
}

// sent returns the batch in the body of a send, without copying it, and the number of its messages.
// It decodes into send, which must be zero apart from its stream and topic names.
func sent(body []byte, send *protocol.Send) (content []byte, messages uint32, valid bool) {
	if protocol.Decode(body, send) != nil {
		return nil, 0, false
	}
	b, err := batch.Decode(send.Batch)
	return send.Batch, send.Messages, err == nil && b.Fresh() && b.Header().Messages == send.Messages
}

// keep copies a batch, or its header, into the tail's memory. The machine writes the offset and the
// timestamp into the header, and must not modify the prepare.
func (m *Machine) keep(content []byte) []byte {
	if len(content) > slabBytes/8 {
		return append([]byte(nil), content...)
	}
	if cap(m.slab)-len(m.slab) < len(content) {
		m.slab = make([]byte, 0, min(slabBytes, max(slabFirstBytes, 2*cap(m.slab), len(content))))
	}
	start := len(m.slab)
	m.slab = append(m.slab, content...)
	return m.slab[start:len(m.slab):len(m.slab)]
}

func (m *Machine) add(r record) {
	m.tail = append(m.tail, r)
	m.tailBytes += r.size()
	m.next = r.next
	m.extents = follow(m.extents, m.config.Segments, r)
	link := u128.Append(m.scratch.link[:0], m.chain)
	m.chain = wire.ChecksumOf(append(link, r.bytes[:chained]...))
}

// chained is how many bytes of a batch's header are hashed into Machine.chain, the running checksum
// of all batches. The remaining header bytes are zero. The hashed bytes include the batch's
// checksum, which covers its messages.
const chained = 52

// follow adds a batch to the last extent, or starts a new extent if the batch does not fit. It uses
// the same rule as [segment.Log.Append].
func follow(extents []extent, config segment.Config, r record) []extent {
	n := len(extents)
	if n == 0 || !config.Fits(extents[n-1].bytes, r.size()) {
		extents = append(extents, extent{start: r.offset})
		n++
	}
	e := &extents[n-1]
	e.next, e.timestamp = r.next, r.timestamp
	e.bytes += segment.BatchHeaderBytes + r.size()
	return extents
}

// confirmationBytes is the size of a count and one confirmation.
const confirmationBytes = 24

func (m *Machine) confirmation(offset uint64) []byte {
	c, s := &m.config, &m.scratch
	s.confirmations[0] = protocol.Confirmation{
		Stream: c.Stream, Topic: c.Topic, Partition: c.Partition, BaseOffset: offset,
	}
	s.reply.Confirmations = s.confirmations[:]
	return protocol.MustAppend(make([]byte, 0, confirmationBytes), &s.reply)
}
