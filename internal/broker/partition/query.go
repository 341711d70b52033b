package partition

import (
	"cmp"
	"encoding/binary"
	"slices"

	"github.com/viewstamp/viewstamp/impl/batch"
	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/internal/storage/segment"
	"github.com/viewstamp/viewstamp/internal/util/buffers"
)

// Query answers [protocol.CodePoll] and [protocol.CodeGetOffset] from the current state. The caller
// must ensure the requested consistency level (R19). If the query is malformed or finds nothing,
// Query returns the empty answer for that code. For an unknown code it returns nil.
//
// A query changes no replicated state, so Query does not store the offset of a poll with
// AutoCommit. The caller gets that offset from the answer with [Reached], and submits an op that
// stores it.
func (m *Machine) Query(code uint32, body []byte) []byte {
	m.unreadable = nil
	switch protocol.Code(code).Query() { //nolint:exhaustive // the others are not this machine's
	case protocol.CodePoll:
		return m.poll(body)
	case protocol.CodeGetOffset:
		return m.getOffset(body)
	}
	return nil
}

func (m *Machine) getOffset(body []byte) []byte {
	var ask protocol.GetOffset
	if protocol.Decode(body, &ask) != nil {
		return nil
	}
	offset, found := m.offsets.get(ask.Consumer)
	if !found {
		return nil
	}
	return protocol.MustAppend(nil, &protocol.OffsetReply{
		Partition: m.config.Partition, Current: m.current(), Stored: offset,
	})
}

// current is the offset of the newest message, 0 if there never was one.
func (m *Machine) current() uint64 { return max(m.next, 1) - 1 }

// pollHeaderBytes is the size of an answer to a poll without messages. atPollCount is the position
// of the message count in it.
const (
	pollHeaderBytes = 16
	atPollCount     = 12
)

// polling collects the answer to a poll.
type polling struct {
	answer []byte
	// next is the next offset to read, and left the number of messages that are still wanted.
	next uint64
	left uint32
	// there counts the messages that the log has from the poll's first offset on.
	there uint64
	// bytes is how large the answer may become. The first batch is taken even if it is larger.
	bytes int
}

// take appends the wanted messages of a batch to the answer, and reports whether more are wanted.
func (p *polling) take(encoded []byte) bool {
	if len(p.answer) > pollHeaderBytes && len(p.answer)+len(encoded) > p.bytes {
		p.left = 0
		return false
	}
	b, _ := batch.View(encoded)
	if len(p.answer) == pollHeaderBytes { // Allocate once, estimating from the first batch.
		batches := min(uint64(p.left), p.there) / uint64(max(1, b.Header().Messages))
		expected := int(min(batches*uint64(len(encoded)), uint64(p.bytes)))
		p.answer = append(buffers.Get(pollHeaderBytes+expected), p.answer...)
	}
	var n uint32
	p.answer, n = b.AppendRange(p.answer, p.next, p.left)
	p.next += uint64(n)
	p.left -= n
	return p.left > 0
}

// poll returns the answer to a poll. If the first batch that it finds has expired, it reads again
// from the first batch that has not.
func (m *Machine) poll(body []byte) []byte {
	m.cachedUntil = m.timestamp + cachedMicroseconds
	p := polling{bytes: pollHeaderBytes + m.config.PollBytes}
	p.answer = protocol.MustAppend(nil, &protocol.PollReply{
		Partition: m.config.Partition, Current: m.current(),
	})
	var ask protocol.Poll
	if protocol.Decode(body, &ask) != nil || ask.Count == 0 || m.start == m.next {
		return p.answer
	}
	from, err := m.seek(&ask)
	if err == nil {
		err = m.read(&p, from, ask.Count)
	}
	if err == nil && m.beginsExpired(p.answer) {
		if from, err = m.seekTime(m.freshFrom); err == nil {
			err = m.read(&p, from, ask.Count)
		}
	}
	if err != nil {
		// A read has failed. An answer cannot say that some messages are missing, so it gets none at all.
		// The caller learns of the error from Unreadable.
		m.unreadable = err
		return p.answer[:pollHeaderBytes]
	}
	binary.LittleEndian.PutUint32(p.answer[atPollCount:], uint32(p.next-from))
	return p.answer
}

// PollLater lets a poll read its files on another goroutine. It returns nil if [Machine.Query] can
// answer the poll without reading a file, or if [Machine.Detach] has not been called. Otherwise it
// captures the state, and returns a function that reads the answer. Any goroutine may call that
// function while the machine executes further ops. The function returns the read errors that
// [Machine.Unreadable] would report. The function can also fail because a later op has dropped the
// messages, and their files are gone.
func (m *Machine) PollLater(body []byte) func() ([]byte, error) {
	var ask protocol.Poll
	if m.store == nil || protocol.Decode(body, &ask) != nil || !m.readsFiles(&ask) {
		return nil
	}
	m.cachedUntil = m.timestamp + cachedMicroseconds
	captured := *m // Ops only append to the tail, and the log is an immutable view.
	captured.extents, captured.offsets, captured.unreadable = nil, nil, nil
	if offset, found := m.offsets.get(ask.Consumer); found {
		captured.offsets = offsets{{ask.Consumer, offset}}
	}
	body = slices.Clone(body)
	return func() ([]byte, error) {
		answer := captured.poll(body)
		return answer, captured.unreadable
	}
}

// PollRange returns the offset at which a poll would begin now, and how many messages it would
// return if neither their size nor their age mattered. It reads no file, so known is false for a
// poll by timestamp.
func (m *Machine) PollRange(ask *protocol.Poll) (from uint64, count uint32, known bool) {
	if ask.Strategy == protocol.FromTimestamp {
		return 0, 0, false
	}
	from, _ = m.seek(ask) // Only a search by time can fail.
	return from, uint32(min(uint64(ask.Count), m.next-min(from, m.next))), true
}

// readsFiles reports whether a poll begins in the segment files.
func (m *Machine) readsFiles(ask *protocol.Poll) bool {
	filed := m.mark()
	if ask.Strategy == protocol.FromTimestamp {
		return m.log != nil && filed.Timestamp >= ask.Value
	}
	from, _ := m.seek(ask) // Only a search by time reads.
	return from < filed.Next
}

func (m *Machine) read(p *polling, from uint64, count uint32) error {
	p.answer, p.next, p.left = p.answer[:pollHeaderBytes], from, count
	if from >= m.next {
		return nil
	}
	p.there = m.next - from
	return m.collect(p)
}

// seek returns the offset at which a poll starts. It is m.next or above if there is nothing to
// read.
func (m *Machine) seek(ask *protocol.Poll) (uint64, error) {
	switch ask.Strategy {
	case protocol.FromOffset:
		return max(ask.Value, m.start), nil
	case protocol.FromTimestamp:
		return m.seekTime(ask.Value)
	case protocol.FromLast:
		return max(m.start, m.next-min(m.next, uint64(ask.Count))), nil
	case protocol.FromNext:
		if offset, found := m.offsets.get(ask.Consumer); found {
			return max(offset+1, m.start), nil
		}
	case protocol.FromFirst:
	}
	return m.start, nil
}

// seekTime returns the offset of the first message whose batch has the given timestamp or a later
// one.
func (m *Machine) seekTime(timestamp uint64) (uint64, error) {
	if timestamp > m.timestamp {
		return m.next, nil
	}
	if m.log != nil && m.log.Mark().Timestamp >= timestamp {
		found, err := m.log.Find(timestamp)
		if err != nil || found < m.log.Mark().Next {
			return max(found, m.start), err
		}
	}
	i, _ := slices.BinarySearchFunc(m.tail, timestamp, func(r record, t uint64) int {
		return cmp.Compare(r.timestamp, t)
	})
	if i == len(m.tail) {
		return m.next, nil
	}
	return max(m.tail[i].offset, m.start), nil
}

// intact reports whether a batch that was read from a segment file is undamaged. It verifies the
// XXH3 checksums inside the batch, and not the segment's BLAKE3 checksum, which costs several times
// as much. The XXH3 checksums cover every byte that a poll returns. They need not be cryptographic,
// because only a disk fault can have changed the bytes. The periodic check of all files (the scrub)
// verifies the segment's other bytes.
func (m *Machine) intact(stored segment.Batch) bool {
	b, err := batch.Decode(stored.Body)
	if err != nil {
		return false
	}
	h := b.Header()
	return h.Partition == uint64(m.config.Partition) && b.First() == stored.Offset &&
		h.BaseTimestamp == stored.Timestamp && h.Messages == stored.Messages
}

func (m *Machine) collect(p *polling) error {
	if m.log != nil && p.next < m.log.Mark().Next {
		err := m.log.FromChecked(p.next, m.intact, func(b segment.Batch) bool { return p.take(b.Body) })
		if err != nil {
			return err
		}
	}
	if p.left == 0 {
		return nil
	}
	i, found := slices.BinarySearchFunc(m.tail, p.next, func(r record, offset uint64) int {
		switch {
		case r.next <= offset:
			return -1
		case r.offset > offset:
			return 1
		}
		return 0
	})
	for found && i < len(m.tail) && p.take(m.tail[i].whole()) {
		i++
	}
	return nil
}

// Reached returns the offset of the last message in the answer to a poll, if it has any. An
// automatic commit stores that offset.
func Reached(answer []byte) (offset uint64, found bool) {
	var reply protocol.PollReply
	if protocol.Decode(answer, &reply) != nil {
		return 0, false
	}
	next := uint64(0)
	for rest := reply.Batches; len(rest) > 0; {
		b, after, err := batch.DecodeFirst(rest)
		if err != nil {
			return 0, false
		}
		next, rest = b.Next(), after
	}
	return next - min(next, 1), next > 0
}
