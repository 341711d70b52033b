package nodes

import (
	"cmp"
	"slices"

	"github.com/viewstamp/viewstamp/impl/batch"
	library "github.com/viewstamp/viewstamp/impl/client"
	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/metadata"
	"github.com/viewstamp/viewstamp/internal/sim/crossplane"
)

// Actors that behave as Apache Iggy's clients also share a topic of two partitions, outside their
// history. Partition 1 changes hands as they join and leave its consumer group. A handover must
// wait for the old owner's commit (ConsumerGroups!HandoverAfterCommit).

// member is an actor's state as a member of that consumer group.
type member struct {
	// steps counts its requests. The first four create the topic and the group, send a message and
	// join. Later ones are random.
	steps int
	// pending is the code of its request in flight, or 0.
	pending protocol.Code
	// offset is the last offset that it has polled.
	offset uint64
	// pollConn is the connection of the poll in flight, or nil if that poll is not checked.
	pollConn *connection
	// uncommittedOn is the connection on which offset was polled. It is nil once the member begins to
	// store that offset.
	uncommittedOn *connection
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
		step = 2 + c.s.random.clients.IntN(8)
	}
	m.pending, m.pollConn = protocol.CodeJoinGroup, nil
	switch step {
	case 0:
		m.pending, body = protocol.CodeCreateTopic, &protocol.CreateTopic{
			Stream: stream, Name: choreName, Partitions: 2, Options: []protocol.Option{persistedOption},
		}
	case 1:
		m.pending, body = protocol.CodeCreateGroup,
			&protocol.CreateGroup{Stream: stream, Topic: name, Name: choreName}
	case 2:
		var b batch.Builder
		_ = b.Append(batch.Message{Timestamp: 1, Payload: []byte{1}}) // It fits.
		m.pending, body = protocol.CodeSend, &protocol.Send{
			Stream: stream, Topic: name, Messages: 1, Batch: b.Bytes(),
			Partitioning: protocol.Partitioning{Kind: protocol.ToPartition, Partition: 1},
		}
	case 5, 6, 7:
		m.pending, body = protocol.CodePoll, &protocol.Poll{
			Consumer: at.Consumer, Stream: stream, Topic: name, Partition: at.Partition,
			Strategy: protocol.FromLast, Count: 1,
		}
		if c.connected.served == 1 { // Apache Iggy's clients never have one id on two connections.
			m.pollConn = c.connected.connection
		}
	case 8:
		m.pending, m.uncommittedOn = protocol.CodeStoreOffset, nil
		body = &protocol.StoreOffset{GetOffset: at, Offset: m.offset, Quorum: true}
	case 9:
		m.pending = protocol.CodeLeaveGroup
	}
	return library.Request{Code: m.pending, Body: protocol.MustAppend(nil, body)}
}

// finish records the outcome of the pending request.
func (m *member) finish(o *library.Outcome) {
	var reply protocol.PollReply
	if m.pending == protocol.CodePoll && protocol.Decode(o.Payload, &reply) == nil && reply.Count > 0 {
		m.offset, m.uncommittedOn = reply.Current, m.pollConn
	}
	m.pending = 0
}

// checkHandovers checks the handovers that an op has ended. One that ends before the old owner has
// stored its offset must have timed out.
//
// For example, with an allowed absence of 400 ticks and a clock that runs twice as fast, a timeout
// takes at least 200 ticks.
func (c *checker) checkHandovers(m *metadata.Machine, op *wire.PrepareHeader) {
	s, began := c.s, map[metadata.Handover]int{}
	topic := protocol.TopicRef{Stream: protocol.Named(crossplane.Stream), Topic: choreID}
	shared, _ := m.FindPartition(topic, 1)
	for _, h := range m.Handovers() { //nolint:maporder // The entries are independent.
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
		if reader := from.member.uncommittedOn; reader != nil && reader == from.connected.connection &&
			s.schedule.Now-at < s.plan.clients.absenceTicks/s.fastestClock() {
			s.fail(FailExecution, "op %d takes a partition from client %d after %d ticks, although it "+
				"has not stored the offset of what it polled", op.Op, from.index, s.schedule.Now-at)
		}
	}
	c.handovers = began
}

// checkConsumerGroups requires that each member of a consumer group has a session, and that each
// partition of a group with a present member has exactly one owner (R5, R18).
func (c *checker) checkConsumerGroups(p *process, m *metadata.Machine) {
	if len(m.MayBeMembers()) == 0 {
		return
	}
	absent, misassigned := 0, 0
	unheard := m.Absences()
	for client, joined := range m.Memberships() { //nolint:maporder // It only counts.
		if _, _, found := p.sessions(metadataGroup).Table().SessionOf(client); !found {
			absent++
		}
		for _, group := range joined { // While all members are absent, a partition may have no owner.
			if unheard[client] == 0 && !hasOneOwnerEach(m, group) {
				misassigned++
			}
		}
	}
	if absent+misassigned > 0 {
		c.s.fail(FailState, "process %d: %d members of consumer groups have no session, and %d are in "+
			"a group whose partitions do not have one owner each", p.ID, absent, misassigned)
	}
}

// hasOneOwnerEach reports whether a consumer group assigns each partition to exactly one member.
func hasOneOwnerEach(m *metadata.Machine, group protocol.Membership) bool {
	ask := protocol.MustAppend(nil, &protocol.GroupRef{
		Stream: protocol.ID(group.Stream), Topic: protocol.ID(group.Topic),
		Group: protocol.ID(group.Group),
	})
	var details protocol.GroupDetails
	if protocol.Decode(m.Query(uint32(protocol.CodeGetGroup), ask), &details) != nil {
		return false
	}
	var owned []uint32
	for _, member := range details.Assignments {
		owned = append(owned, member.Partitions...)
	}
	slices.Sort(owned)
	return len(owned) == int(details.Partitions) && len(slices.Compact(owned)) == len(owned)
}
