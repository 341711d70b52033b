package nodes

import (
	"cmp"

	"github.com/viewstamp/viewstamp/impl/batch"
	library "github.com/viewstamp/viewstamp/impl/client"
	"github.com/viewstamp/viewstamp/impl/internal/crossplane"
	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/statemachine/metadata"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// Actors that behave as Apache Iggy's clients also share a topic of two partitions, outside their
// history. Partition 1 changes hands as they join and leave its consumer group. A handover must
// wait for the old owner's commit (ConsumerGroups!HandoverAfterCommit).

// member is an actor's part in that group. Its open request, if any, has the code open.
type member struct {
	steps int
	open  protocol.Code
	// offset is the last one polled. It is uncommitted if reader, the poll's connection, is not nil.
	offset         uint64
	asking, reader *connection
}

// memberStep returns the next request about the shared topic.
func (c *client) memberStep() library.Request {
	m, stream, name := &c.member, protocol.Named(crossplane.Stream), protocol.Named(choreName)
	at := protocol.GetOffset{
		Consumer: protocol.Consumer{Kind: protocol.Group, ID: name}, Stream: stream, Topic: name,
		Partition: protocol.InPartition(1),
	}
	var body protocol.Body = &protocol.GroupRef{Stream: stream, Topic: name, Group: name}
	step := m.steps
	m.steps++
	if step > 3 {
		step = 2 + c.s.chances.clients.IntN(8)
	}
	m.open, m.asking = protocol.CodeJoinGroup, nil
	switch step {
	case 0:
		m.open, body = protocol.CodeCreateTopic, &protocol.CreateTopic{
			Stream: stream, Name: choreName, Partitions: 2, Options: []protocol.Option{persisted},
		}
	case 1:
		m.open, body = protocol.CodeCreateGroup,
			&protocol.CreateGroup{Stream: stream, Topic: name, Name: choreName}
	case 2:
		var b batch.Builder
		_ = b.Append(batch.Message{Timestamp: 1, Payload: []byte{1}}) // It fits.
		m.open, body = protocol.CodeSend, &protocol.Send{
			Stream: stream, Topic: name, Messages: 1, Batch: b.Bytes(),
			Partitioning: protocol.Partitioning{Kind: protocol.ToPartition, Partition: 1},
		}
	case 5, 6, 7:
		m.open, body = protocol.CodePoll, &protocol.Poll{
			Consumer: at.Consumer, Stream: stream, Topic: name, Partition: at.Partition,
			Strategy: protocol.FromLast, Count: 1,
		}
		if c.connected.served == 1 { // Apache Iggy's clients never have one id on two connections.
			m.asking = c.connected.connection
		}
	case 8:
		m.open, m.reader = protocol.CodeStoreOffset, nil
		body = &protocol.StoreOffset{GetOffset: at, Offset: m.offset, Quorum: true}
	case 9:
		m.open = protocol.CodeLeaveGroup
	}
	return library.Request{Code: m.open, Body: protocol.MustAppend(nil, body)}
}

func (m *member) done(o *library.Outcome) {
	var reply protocol.PollReply
	if m.open == protocol.CodePoll && protocol.Decode(o.Payload, &reply) == nil && reply.Count > 0 {
		m.offset, m.reader = reply.Current, m.asking
	}
	m.open = 0
}

// handedOver checks the handovers that an op has ended. A timeout lasts at least the absence
// divided by the speed of the fastest clock.
func (c *checker) handedOver(m *metadata.Machine, op *wire.PrepareHeader) {
	s, began := c.s, map[metadata.Handover]int{}
	topic := protocol.TopicRef{Stream: protocol.Named(crossplane.Stream), Topic: it}
	shared, _ := m.FindPartition(topic, 1)
	for _, h := range m.Handovers() { //nolint:maporder // Each by itself.
		if h.Partition == shared.ID {
			began[h] = cmp.Or(c.handovers[h], s.schedule.Now)
		}
	}
	for h, at := range c.handovers { //nolint:maporder // There is at most one.
		if _, pending := began[h]; pending || op.Operation != metadata.OperationEndHandovers {
			continue
		}
		s.result.Brokers[brokerHandover]++
		from := s.clients[clientOf(h.From)]
		if reader := from.member.reader; reader != nil && reader == from.connected.connection &&
			s.schedule.Now-at < s.plan.front.absenceTicks/s.fastestClock() {
			s.fail(FailExecution, "op %d takes a partition from client %d after %d ticks, although it "+
				"has not stored the offset of what it polled", op.Op, from.place, s.schedule.Now-at)
		}
	}
	c.handovers = began
}
