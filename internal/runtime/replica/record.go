package replica

import (
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/storage/wal"
	"github.com/viewstamp/viewstamp/internal/util/u128"
)

// The WAL stores opaque bodies, and this file defines them. A prepare's record is its frame: header
// and body. A state record has this layout, little-endian:
//
//	offset  bytes
//	     0      8  base          op below the first header; 0 if there is none
//	     8     16  checksum      of the base's prepare
//	    24      4  headers       number of headers
//	    28      4  marks         number of marks
//	    32         headers, 256 bytes each, rising ops
//	               marks of possibly acknowledged ops, 24 bytes each: op and checksum
//
// A log is untrusted if it may lack acknowledged ops. The record of an empty, untrusted log has one
// more byte, with the value 1. Without that byte, the record would equal the one that release 0.1.0
// wrote for a replica whose disk was replaced, and a boot would confuse the two (R16).
const (
	stateHeadBytes = 32
	identityBytes  = 24
)

// The bodies of the state record of an empty log, trusted and untrusted.
var (
	emptyState          = string(make([]byte, stateHeadBytes))
	untrustedEmptyState = emptyState + "\x01"
)

func prepareRecord(p vsr.StorePrepare) wal.Record {
	h := &p.Prepare.Header
	return wal.Record{
		Head: wal.Head{
			Kind: wal.KindPrepare, Group: h.Group, Op: h.Op, Checksum: h.Checksum,
			LogView: p.LogView, Fill: p.Fill,
		},
		Body: wire.AppendPrepareHeader(nil, h), Rest: p.Prepare.Body, ChecksumBody: h.Checksum,
	}
}

func decodePrepare(body []byte) (*wire.Prepare, error) {
	m, err := wire.Decode(body)
	if err != nil {
		return nil, fmt.Errorf("decode record: %w", err)
	}
	p, ok := m.(*wire.Prepare)
	if !ok {
		return nil, fmt.Errorf("decode record: a %s, expected a prepare", m.Command())
	}
	return p, nil
}

// stateRecord returns the WAL record of a log view and its log (R2).
func stateRecord(group wire.GroupID, s *vsr.StateRecord) wal.Record {
	b := make([]byte, stateHeadBytes, stateHeadBytes+len(s.Headers)*wire.HeaderBytes+
		len(s.Doubtful)*identityBytes)
	appendID(b[:0], s.Base) // This overwrites the first 24 bytes of b.
	binary.LittleEndian.PutUint32(b[24:], uint32(len(s.Headers)))
	binary.LittleEndian.PutUint32(b[28:], uint32(len(s.Doubtful)))
	head := s.Base.Op
	for i := range s.Headers {
		b = wire.AppendPrepareHeader(b, &s.Headers[i])
		head = s.Headers[i].Op
	}
	for _, id := range s.Doubtful {
		b = appendID(b, id)
	}
	if s.Untrusted && string(b) == emptyState {
		b = []byte(untrustedEmptyState)
	}
	return wal.Record{
		Head: wal.Head{
			Kind: wal.KindState, Group: group, Op: head, LogView: s.LogView, InDoubt: s.Untrusted,
		},
		Body: b,
	}
}

func appendID(b []byte, id wire.PrepareID) []byte {
	b = binary.LittleEndian.AppendUint64(b, uint64(id.Op))
	return u128.Append(b, id.Checksum)
}

func getID(b []byte) wire.PrepareID {
	op := wire.Op(binary.LittleEndian.Uint64(b))
	return wire.PrepareID{Op: op, Checksum: u128.Get[wire.Checksum](b[8:])}
}

// decodeState reads the body of a state record.
//
// Errors: the body has a form that stateRecord never writes. Such a record has passed its checksum,
// so it is not corrupt: another program has written it.
func decodeState(logView wire.View, b []byte) (vsr.StateRecord, error) {
	s := vsr.StateRecord{LogView: logView}
	if string(b) == untrustedEmptyState {
		s.Untrusted = true
		return s, nil
	}
	if len(b) < stateHeadBytes {
		return s, fmt.Errorf("decode state record: %d bytes, expected at least %d",
			len(b), stateHeadBytes)
	}
	headers := int64(binary.LittleEndian.Uint32(b[24:]))
	marks := int64(binary.LittleEndian.Uint32(b[28:]))
	want := stateHeadBytes + headers*wire.HeaderBytes + marks*identityBytes
	if int64(len(b)) != want {
		return s, fmt.Errorf("decode state record: %d bytes, expected %d for %d headers and %d "+
			"possibly acknowledged ops", len(b), want, headers, marks)
	}
	s.Base = getID(b)
	b = b[stateHeadBytes:]
	s.Headers = slices.Grow(s.Headers, int(headers))
	for range headers {
		h, err := wire.DecodePrepareHeader(b[:wire.HeaderBytes])
		if err != nil {
			return s, fmt.Errorf("decode state record: %w", err)
		}
		s.Headers = append(s.Headers, h)
		b = b[wire.HeaderBytes:]
	}
	for range marks {
		s.Doubtful = append(s.Doubtful, getID(b))
		b = b[identityBytes:]
	}
	return s, nil
}
