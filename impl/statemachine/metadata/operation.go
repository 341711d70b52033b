package metadata

import (
	"encoding/binary"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// Operations that a node logs in place of a client's. The client's operations keep their old
// meaning here, so that logs of earlier releases replay to the same state.
const (
	// OperationDeleteExactPartitions replaces [protocol.OperationDeletePartitions], which deletes
	// all partitions if the count is too high. This one refuses such a count.
	OperationDeleteExactPartitions wire.Operation = 209
	// OperationDeleteSegmentsOf replaces [protocol.OperationDeleteSegments], whose offset could
	// reach a partition that was created again meanwhile. [WithGroup] makes its body.
	OperationDeleteSegmentsOf wire.Operation = 210
)

// groupBytes is the size of the group id that ends an [OperationDeleteSegmentsOf].
const groupBytes = 8

// WithGroup appends to the result of [WithOffset] the group that the offset was read from.
func WithGroup(body []byte, group wire.GroupID) []byte {
	return binary.LittleEndian.AppendUint64(body, uint64(group))
}

func (m *Machine) deleteExactPartitions(now uint64, t *topic, count uint32) protocol.Status {
	if uint64(count) > uint64(len(t.partitions)) {
		return protocol.StatusInvalidPartitions
	}
	return m.deletePartitions(now, t, count)
}

func (e *execution) onDeleteSegmentsOf(body []byte) protocol.Status {
	at := len(body) - groupBytes
	if at < 0 {
		return protocol.StatusInvalidFormat
	}
	return e.onDeleteSegments(body[:at], wire.GroupID(binary.LittleEndian.Uint64(body[at:])))
}
