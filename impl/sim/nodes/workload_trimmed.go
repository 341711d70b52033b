package nodes

import (
	"fmt"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/statemachine/partition"
	"github.com/viewstamp/viewstamp/impl/wire"
	lin "github.com/viewstamp/viewstamp/linearizability"
)

// trimmedLog is a partition that drops its oldest messages, which the model of histories does not
// know of. Its sends are in the history; a poll is held against what each offset was seen to have.
type trimmedLog struct{ partitionLog }

// String returns the name.
func (trimmedLog) String() string { return "trimmed" }

func (trimmedLog) begin(c *client) {
	if c.connected != nil || !c.beginChore(partitionChores, 1) {
		c.beginSend()
	}
}

func (l trimmedLog) end(c *client, result []byte) string {
	if wrong := l.partitionLog.end(c, result); wrong != "" {
		return wrong
	}
	return c.sees(uint64(c.known), c.operation.Input.Value.Text)
}

func (trimmedLog) ask(c *client) uint32 {
	c.operation.Kind, c.model = lin.Poll, unrecorded
	c.request.Body = pollBody(uint64(c.s.chances.clients.IntN(int(c.known)+2)), pollMax)
	return uint32(protocol.CodePoll)
}

func (trimmedLog) told(c *client, answer []byte) string {
	first, messages, wrong := polled(answer)
	for i := 0; i < len(messages) && wrong == ""; i++ {
		wrong = c.sees(first+uint64(i), messages[i])
	}
	return wrong
}

// sees returns what is wrong with a message at an offset: another one was seen there.
func (c *client) sees(offset uint64, payload string) string {
	seen := c.s.check.groups[c.group].messages
	if before, known := seen[offset]; known && before != payload {
		return fmt.Sprintf("offset %d has %q, but earlier had %q", offset, payload, before)
	}
	seen[offset] = payload
	return ""
}

// trimmed demands that an op which drops segments has left the newest message, and, if it holds
// back for consumers, all that lies behind the stored offset.
func (m *partitionMachine) trimmed(p *wire.Prepare, before partition.Stats) {
	kept := max(before.Next, 1) - 1
	if p.Header.Operation == partition.OperationRetain && p.Body[16] == 1 {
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
