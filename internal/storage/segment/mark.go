package segment

import (
	"encoding/binary"
	"fmt"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/util/u128"
)

// MarkBytes is the encoded size of a [Mark].
const MarkBytes = 64

// Mark describes where the segments of a partition begin and end. A checkpoint stores it in place
// of the messages. A partition that never had a batch has the zero Mark.
type Mark struct {
	// Start is the first offset that is kept. A segment begins there.
	Start uint64
	// Last is the offset at which the last segment begins.
	Last uint64
	// Bytes is the size of the last segment. It is 0 if no segment is kept, and Start, Last and Next
	// are then equal.
	Bytes int64
	// Next is the offset of the next message.
	Next uint64
	// Op is the op of the last batch, even if that batch has been released.
	Op wire.Op
	// Timestamp is the timestamp of that batch.
	Timestamp uint64
	// Chain is the checksum of that batch.
	Chain wire.Checksum
}

func (m Mark) check() error {
	switch {
	case m.Start > m.Last, m.Last > m.Next, m.Bytes < 0:
	case m.Bytes == 0 && m.Start != m.Next, m.Bytes > 0 && m.Last == m.Next:
	case (m.Op == 0) != m.Chain.IsZero(), (m.Op == 0) != (m.Next == 0):
	default:
		return nil
	}
	return fmt.Errorf("segments from %d to %d, the last from %d with %d bytes, up to op %d: "+
		"expected increasing offsets", m.Start, m.Next, m.Last, m.Bytes, m.Op)
}

// AppendBinary appends the 64 bytes of the mark: its fields in their order. The error is
// always nil.
func (m Mark) AppendBinary(b []byte) ([]byte, error) {
	b = binary.LittleEndian.AppendUint64(b, m.Start)
	b = binary.LittleEndian.AppendUint64(b, m.Last)
	b = binary.LittleEndian.AppendUint64(b, uint64(m.Bytes))
	b = binary.LittleEndian.AppendUint64(b, m.Next)
	b = binary.LittleEndian.AppendUint64(b, uint64(m.Op))
	b = binary.LittleEndian.AppendUint64(b, m.Timestamp)
	return u128.Append(b, m.Chain), nil
}

// UnmarshalBinary reads a mark from exactly 64 bytes.
//
// It fails, and leaves m unchanged, for another length or for fields that contradict each other.
func (m *Mark) UnmarshalBinary(b []byte) error {
	if len(b) != MarkBytes {
		return fmt.Errorf("decode mark: %d bytes, expected %d", len(b), MarkBytes)
	}
	word := func(i int) uint64 { return binary.LittleEndian.Uint64(b[8*i:]) }
	read := Mark{
		Start: word(0), Last: word(1), Bytes: int64(word(2)), Next: word(3),
		Op: wire.Op(word(4)), Timestamp: word(5), Chain: u128.Get[wire.Checksum](b[48:]),
	}
	if err := read.check(); err != nil {
		return fmt.Errorf("decode mark: %w", err)
	}
	*m = read
	return nil
}
