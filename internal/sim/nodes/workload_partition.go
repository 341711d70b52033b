package nodes

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/viewstamp/viewstamp/impl/batch"
	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
	"github.com/viewstamp/viewstamp/internal/storage/segment"
	lin "github.com/viewstamp/viewstamp/linearizability"
)

// partitionLog is the workload for a partition that keeps all messages: sends, polls and consumer
// offsets.
type partitionLog struct{}

// A request names its partition by these numbers. Only a broker reads them, and a client with a
// connection replaces them ([client.bodyWithTopic]).
const (
	streamOfLog    = 1
	topicOfLog     = 1
	partitionOfLog = 0
)

// segmentBytes is small, so that each run has many segment files.
const segmentBytes = 4096

// String returns the name.
func (partitionLog) String() string { return "partition" }

func segmentConfig(group wire.GroupID) segment.Config {
	return segment.Config{
		Directory: datadir.Segments(group), Group: group, SegmentBytes: segmentBytes, IndexBytes: 512,
	}
}

func (partitionLog) begin(c *client) {
	chance, o := c.s.random.clients, &c.operation
	o.Key = c.historyKey(consumerPrefix, chance.IntN(c.s.plan.shape.keys))
	c.model = lin.Offsets
	switch kind := chance.IntN(8); {
	case kind < 6 || c.knownNumber < 0:
		c.beginSend()
	case kind == 6:
		offset := chance.IntN(int(c.knownNumber) + 1)
		o.Kind, o.Input.Number = lin.StoreOffset, lin.Int(int64(offset))
		c.request.Operation = protocol.OperationStoreOffset
		c.request.Body = protocol.MustAppend(nil, &protocol.StoreOffset{
			GetOffset: consumer(o.Key), Offset: c.firstOffset() + uint64(offset),
			Quorum: chance.Chance(3, 4),
		})
	default:
		o.Kind = lin.DeleteOffset
		c.request.Operation = protocol.OperationDeleteOffset
		c.request.Body = protocol.MustAppend(nil, &protocol.DeleteOffset{
			GetOffset: consumer(o.Key),
		})
	}
}

// beginSend begins the send of a unique message.
func (c *client) beginSend() {
	o := &c.operation
	payload := strconv.FormatInt(o.Call, 10) + " of client " + strconv.Itoa(c.index)
	if most := c.s.plan.space.padding; most > 0 {
		payload += strings.Repeat(".", c.s.random.clients.IntN(most+1))
	}
	o.Key, o.Kind, o.Input.Value = c.key, lin.Append, lin.Text(payload)
	c.model = lin.Partition
	c.request.Operation, c.request.Body = protocol.OperationSend, c.s.history.scratch.sendBody(payload)
}

func (partitionLog) end(c *client, result []byte) string {
	o := &c.operation
	if o.Kind == lin.Append {
		offset, ok := confirmedOffset(result)
		if !ok {
			return fmt.Sprintf("cannot decode a send's confirmation: %x", result)
		}
		offset -= c.firstOffset()
		o.Output.Number = lin.Int(int64(offset))
		c.knownNumber = max(c.knownNumber, int64(offset))
		return ""
	}
	r, err := c.s.history.scratch.decodeResult(result)
	if err != nil {
		return err.Error()
	}
	o.Output.OK = o.Kind == lin.DeleteOffset && len(r.Rejections) == 0
	if o.Kind == lin.StoreOffset && len(r.Rejections) > 0 {
		return fmt.Sprintf("the offset of an existing message was refused: %v",
			r.Rejections[0].Status)
	}
	return ""
}

// confirmedOffset returns the offset in the reply to a send.
func confirmedOffset(result []byte) (offset uint64, ok bool) {
	var r protocol.SendReply
	if len(result) == 0 || protocol.Decode(result, &r) != nil || len(r.Confirmations) != 1 {
		return 0, false
	}
	return r.Confirmations[0].BaseOffset, true
}

const consumerPrefix = "consumer-"

func consumerOf(key int) string { return consumerPrefix + strconv.Itoa(key) }

// consumer returns the fields of a request that name a consumer and its partition.
func consumer(name string) protocol.GetOffset {
	return protocol.GetOffset{
		Consumer: protocol.Consumer{Kind: protocol.Single, ID: protocol.Named(name)},
		Stream:   protocol.ID(streamOfLog), Topic: protocol.ID(topicOfLog),
		Partition: protocol.InPartition(partitionOfLog),
	}
}

// sendBody returns the body of a send with one message.
func (s *scratch) sendBody(payload string) []byte {
	b := &s.builder
	b.Reset()
	if err := b.Append(batch.Message{Timestamp: 1, Payload: []byte(payload)}); err != nil {
		panic(fmt.Sprintf("nodes: a message of %d bytes: %v", len(payload), err))
	}
	const metadataBytes = 32 // The fields before the batch fit into this.
	return protocol.MustAppend(make([]byte, 0, metadataBytes+b.Size()), &protocol.Send{
		Stream: protocol.ID(streamOfLog), Topic: protocol.ID(topicOfLog),
		Partitioning: protocol.Partitioning{Kind: protocol.ToPartition, Partition: partitionOfLog},
		Messages:     1, Batch: b.Bytes(),
	})
}
