package metadata

import (
	"encoding/binary"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// These are the operations that a node logs in place of a client's operation. The state machine
// still executes the replaced operations with their old meaning, so that logs of earlier releases
// replay to the same state.
const (
	// OperationDeleteExactPartitions replaces [protocol.OperationDeletePartitions], which deletes
	// all partitions if the count is too high. This one refuses such a count.
	OperationDeleteExactPartitions wire.Operation = 209
	// OperationDeleteSegmentsOf replaces [protocol.OperationDeleteSegments], whose offset could be
	// applied to another partition, if the original was deleted and created again meanwhile. This one
	// also names the partition's replica group. [WithGroup] makes its body.
	OperationDeleteSegmentsOf wire.Operation = 210
	// OperationCreateTopic2 replaces [protocol.OperationCreateTopic]. It creates a topic whose
	// [topicconfig.TopicOptions].Version is 1.
	OperationCreateTopic2 wire.Operation = 211
	// OperationJoinWithHandover replaces [protocol.OperationJoinGroup]. A partition that is taken from
	// such a member begins a [Handover], in which the new owner waits until that member has finished.
	OperationJoinWithHandover wire.Operation = 212
	// OperationCreateTopic3 replaces [OperationCreateTopic2] from feature level 7 on. It creates a
	// topic whose [topicconfig.TopicOptions].Version is 2. Unless the cluster imitates Apache Iggy
	// (the Iggy profile), the default size of the topic's segments follows its size limit.
	OperationCreateTopic3 wire.Operation = 216
)

// Operations that the cluster proposes by itself.
const (
	// OperationEndHandovers ends the handovers that its body lists, see [HandoversBody].
	OperationEndHandovers wire.Operation = 213
	// OperationAdoptIggy selects the Iggy profile for a cluster that is still [Machine.Unused].
	OperationAdoptIggy wire.Operation = 214
	// OperationAbsences records each [Absence] of its body. It needs feature level 7.
	OperationAbsences wire.Operation = 217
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
