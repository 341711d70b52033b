package partition

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/internal/storage/segment"
)

const (
	magic = "VSPL"
	// version and versionOrigins are the two versions of the format. versionOrigins also stores, with
	// each batch, the start of the request that carried it (record.origin). It is written only if some
	// batch has an origin.
	version, versionOrigins = 1, 2
	// headBytes is the size of the header that precedes the state.
	headBytes = 8

	extentBytes = 32
)

// AppendSnapshot appends the state in the format shown in doc.go. Messages in segment files are not
// included: the snapshot has only a mark, the position at which those files end. The batches that
// are still in memory (the tail) are included. [Machine.Materialise] moves them to the files.
// Directly after that call, equal states have equal snapshots.
func (m *Machine) AppendSnapshot(dst []byte) []byte {
	dst = append(dst, magic...)
	origins := slices.ContainsFunc(m.tail, func(r record) bool { return r.origin != nil })
	if dst = append(dst, version, 0, 0, 0); origins {
		dst[len(dst)-4] = versionOrigins
	}
	dst = m.appendState(dst)
	dst, _ = m.mark().AppendBinary(dst) // Its error is always nil.
	dst = binary.LittleEndian.AppendUint64(dst, uint64(len(m.tail)))
	for _, r := range m.tail {
		dst = binary.LittleEndian.AppendUint64(dst, uint64(r.op))
		if origins {
			dst = append(binary.LittleEndian.AppendUint64(dst, uint64(len(r.origin))), r.origin...)
		}
		dst = append(append(dst, r.bytes...), r.frames...)
	}
	return dst
}

func (m *Machine) mark() segment.Mark {
	if m.log == nil {
		return segment.Mark{}
	}
	return m.log.Mark()
}

// appendState appends the part of the state that is the same whether messages are in memory or in
// files.
func (m *Machine) appendState(dst []byte) []byte {
	dst = slices.Grow(dst, 256+(len(m.extents)+2*len(m.offsets))*extentBytes) // enough, mostly
	for _, word := range []uint64{
		uint64(m.config.Partition), m.start, m.next, m.timestamp, m.generation,
		m.chain.Lo, m.chain.Hi, uint64(len(m.extents)),
	} {
		dst = binary.LittleEndian.AppendUint64(dst, word)
	}
	for _, e := range m.extents {
		dst = binary.LittleEndian.AppendUint64(dst, e.start)
		dst = binary.LittleEndian.AppendUint64(dst, e.next)
		dst = binary.LittleEndian.AppendUint64(dst, uint64(e.bytes))
		dst = binary.LittleEndian.AppendUint64(dst, e.timestamp)
	}
	dst = binary.LittleEndian.AppendUint64(dst, uint64(len(m.offsets)))
	for _, s := range m.offsets {
		dst = binary.LittleEndian.AppendUint64(dst, s.offset)
		dst = appendConsumer(dst, s.consumer)
	}
	return dst
}

func appendConsumer(dst []byte, c protocol.Consumer) []byte {
	dst = append(dst, byte(c.Kind), byte(c.ID.Kind))
	if c.ID.Kind == protocol.ByID {
		return binary.LittleEndian.AppendUint32(append(dst, 4), c.ID.ID)
	}
	return append(append(dst, byte(len(c.ID.Name))), c.ID.Name...)
}

// Restore replaces the machine's state with that of a snapshot. It opens the segment files, and
// removes any data beyond the snapshot's mark.
//
// Errors, which leave the state unchanged: the bytes are not a snapshot of this partition; the
// snapshot refers to files, and the machine has no disk; [*segment.LostError] if the files lack
// data up to the mark; disk errors. Only an error in closing the previous state's files comes after
// the state has been replaced.
func (m *Machine) Restore(snapshot []byte) error {
	next := &Machine{config: m.config, store: m.store}
	mark, err := next.decode(snapshot)
	if err != nil {
		return fmt.Errorf("restore partition %d: %w", m.config.Partition, err)
	}
	if m.config.Disk != nil {
		log, err := m.openSegments(snapshot, mark)
		if err != nil {
			return fmt.Errorf("restore partition %d: %w", m.config.Partition, err)
		}
		next.log = log
	}
	err = m.Close()
	*m = *next
	if err != nil { // The error is from closing the previous state's files.
		return fmt.Errorf("restore partition %d: close what was open: %w", m.config.Partition, err)
	}
	return nil
}

// MarkOf returns the mark at which a snapshot's segment files end. It serves callers that have a
// partition's files but not its configuration. It returns false if the bytes do not begin like a
// partition's snapshot.
func MarkOf(snapshot []byte) (mark segment.Mark, ok bool) {
	_, rest, err := splitSnapshot(snapshot)
	r := &reader{rest: rest, err: err}
	r.note(mark.UnmarshalBinary(r.take(segment.MarkBytes)))
	return mark, r.err == nil
}

// known reports whether the bytes begin like a snapshot of a version that this package reads.
func known(p []byte) bool {
	return len(p) >= headBytes && string(p[:4]) == magic && string(p[5:8]) == "\x00\x00\x00" &&
		(p[4] == version || p[4] == versionOrigins)
}

var errEnd = errors.New("the snapshot ends early")

func (m *Machine) decode(p []byte) (segment.Mark, error) {
	if !known(p) {
		return segment.Mark{}, errors.New("not a partition snapshot of version 1 or 2")
	}
	r := &reader{rest: p[headBytes:]}
	m.decodeState(r)
	var mark segment.Mark
	if b := r.take(segment.MarkBytes); b != nil {
		r.note(mark.UnmarshalBinary(b))
	}
	m.decodeTail(r, p[4] == versionOrigins)
	if r.err == nil && len(r.rest) > 0 {
		r.refuse("%d bytes after the tail, expected none", len(r.rest))
	}
	if r.err == nil {
		r.note(m.checkState(mark))
	}
	return mark, r.err
}
