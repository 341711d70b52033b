package nodes

import (
	"fmt"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/partition"
	lin "github.com/viewstamp/viewstamp/linearizability"
)

// trimmedLog is the workload for a partition that deletes its oldest messages. The model of
// linearizability has no deletion, so only its sends enter the history. Its polls must agree with
// what any client has seen at each offset.
type trimmedLog struct{ partitionLog }

// String returns the name.
func (trimmedLog) String() string { return "trimmed" }

func (trimmedLog) begin(c *client) {
	chores := partitionChores
	if c.connected != nil {
		chores = []chore{purgeOwnTopic}
	}
	if !c.beginChore(chores, 1) && !c.beginExpiryChange() {
		c.beginSend()
	}
}

// purgeOwnTopic goes through the metadata. Under the replicated policy a power loss can then take
// the partition's part of an acknowledged purge (R22).
var purgeOwnTopic = chore{"purge_topic", protocol.OperationPurgeTopic, func(c *client) []byte {
	topic := protocol.TopicRef{Stream: groupsStream, Topic: protocol.Named(c.key)}
	return protocol.MustAppend(nil, &topic)
}}

func (l trimmedLog) end(c *client, result []byte) string {
	if wrong := l.partitionLog.end(c, result); wrong != "" {
		return wrong
	}
	return c.checkMessage(uint64(c.knownNumber), c.operation.Input.Value.Text)
}

// beginRead polls with any strategy. A client with a connection may also let the broker store the
// offset of what it has polled.
func (trimmedLog) beginRead(c *client) uint32 {
	chance, ask := c.s.random.clients, consumer(choreName)
	poll := protocol.Poll{
		Consumer: ask.Consumer, Stream: ask.Stream, Topic: ask.Topic, Partition: ask.Partition,
		Strategy: protocol.Strategy(chance.Between(int(protocol.FromOffset), int(protocol.FromNext))),
		Count:    pollMax, AutoCommit: c.connected != nil && chance.Chance(1, 2),
	}
	if c.connected != nil {
		c.connected.autoCommits = poll.AutoCommit
	}
	if poll.Strategy == protocol.FromOffset {
		poll.Value = c.firstOffset() + uint64(chance.IntN(int(c.knownNumber)+2))
	}
	if poll.Strategy == protocol.FromTimestamp {
		poll.Value = chance.Uint64N(c.s.Now() + 1)
	}
	c.notePoll(&poll)
	c.operation.Kind, c.model = lin.Poll, unrecorded
	c.request.Body = protocol.MustAppend(nil, &poll)
	return uint32(protocol.CodePoll)
}

func (trimmedLog) endRead(c *client, answer []byte) string {
	first, messages, wrong := decodePoll(answer)
	for i := 0; i < len(messages) && wrong == ""; i++ {
		wrong = c.checkMessage(first-c.firstOffset()+uint64(i), messages[i])
	}
	if wrong == "" {
		c.checkNothingSkipped(answer, first)
	}
	return wrong
}

// seenMessage is what clients have seen at an offset.
type seenMessage struct {
	// payload is the message.
	payload string
	// at is the history's time at which the first of them saw it.
	at int64
}

// checkMessage records the payload at an offset. It returns a description of the violation if
// another payload was seen there, and otherwise "".
func (c *client) checkMessage(offset uint64, payload string) string {
	seen := c.s.check.groups[c.group].messages
	if before, known := seen[offset]; known && before.payload != payload {
		return fmt.Sprintf("offset %d has %q, but earlier had %q", offset, payload, before.payload)
	} else if !known {
		seen[offset] = seenMessage{payload, c.s.history.clock}
	}
	return ""
}

// retains reports whether an operation deletes the oldest segments by age and size.
func retains(o wire.Operation) bool {
	return o == partition.OperationRetain || o == partition.OperationRetainAtLeast
}

// checkRetained checks an op that deletes segments. It must keep the newest message. If it holds
// messages back for consumers, it must also keep all that follow the stored offset.
func (m *partitionMachine) checkRetained(p *wire.Prepare, before partition.Stats) {
	kept := max(before.Next, 1) - 1
	if retains(p.Header.Operation) && p.Body[16] == 1 {
		var reply protocol.OffsetReply
		ask := protocol.MustAppend(nil, new(consumer(choreName)))
		if protocol.Decode(m.Query(uint32(protocol.CodeGetOffset), ask), &reply) == nil {
			kept = min(kept, reply.Stored+1)
		}
	}
	if start := m.Stats().Start; start > max(before.Start, kept) {
		m.check.s.fail(FailDurability, "process %d, group %d: op %d drops all messages below "+
			"offset %d, but offset %d must be retained",
			m.process, m.group, p.Header.Op, start, kept)
	}
}
