package nodes

import (
	"fmt"

	"github.com/viewstamp/viewstamp/impl/batch"
	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	lin "github.com/viewstamp/viewstamp/linearizability"
)

// beginRead polls from a random offset, or asks for a consumer's stored offset.
func (partitionLog) beginRead(c *client) uint32 {
	chance, o := c.s.random.clients, &c.operation
	if chance.IntN(3) == 0 {
		o.Key += "." + consumerOf(chance.IntN(c.s.plan.shape.keys))
		o.Kind, c.model = lin.GetOffset, lin.Offsets
		ask := consumer(o.Key)
		c.request.Body = protocol.MustAppend(nil, &ask)
		return uint32(protocol.CodeGetOffset)
	}
	from := chance.IntN(int(c.knownNumber) + 2)
	o.Kind, c.model = lin.Poll, lin.Partition
	o.Input = lin.Input{Number: lin.Int(int64(from)), Max: lin.Int(pollMax)}
	c.request.Body = pollBody(c.firstOffset()+uint64(from), pollMax)
	return uint32(protocol.CodePoll)
}

func (partitionLog) endRead(c *client, answer []byte) (wrong string) {
	o := &c.operation
	if o.Kind == lin.Poll {
		_, o.Output.Values, wrong = decodePoll(answer)
		return wrong
	}
	if len(answer) == 0 {
		return "" // No offset is stored.
	}
	var reply protocol.OffsetReply
	if err := protocol.Decode(answer, &reply); err != nil {
		return fmt.Sprintf("cannot decode an offset reply: %v", err)
	}
	o.Output.Number = lin.Int(int64(reply.Stored - c.firstOffset()))
	return ""
}

// pollBody returns the body of a poll for at most so many messages from an offset.
func pollBody(from uint64, most int) []byte {
	ask := consumer("reader")
	return protocol.MustAppend(nil, &protocol.Poll{
		Consumer: ask.Consumer, Stream: ask.Stream, Topic: ask.Topic, Partition: ask.Partition,
		Strategy: protocol.FromOffset, Value: from, Count: uint32(most),
	})
}

// decodePoll returns the messages in a poll's reply and the offset of the first. wrong describes a
// reply that is malformed or has a gap in its offsets.
func decodePoll(answer []byte) (first uint64, messages []string, wrong string) {
	var reply protocol.PollReply
	if err := protocol.Decode(answer, &reply); err != nil {
		return 0, nil, fmt.Sprintf("cannot decode a poll reply: %v", err)
	}
	messages = make([]string, 0, min(reply.Count, pollMax))
	for rest := reply.Batches; len(rest) > 0; {
		b, behind, err := batch.DecodeFirst(rest)
		if err != nil {
			return 0, nil, fmt.Sprintf("cannot decode a batch of a poll reply: %v", err)
		}
		for m := range b.Messages() {
			if len(messages) == 0 {
				first = m.Offset
			}
			if m.Offset != first+uint64(len(messages)) {
				return 0, nil, fmt.Sprintf("a poll has offset %d after %d from %d on", m.Offset,
					len(messages), first)
			}
			messages = append(messages, string(m.Payload))
		}
		rest = behind
	}
	return first, messages, ""
}

const (
	// pollMax is how many messages a poll asks for. Few suffice, and keep the histories small.
	pollMax = 5
	// pollOffsetMax bounds the offset at which a local poll begins, so that the bodies can be cached.
	pollOffsetMax = 32
)

// pollAgainOdds saves time: a replica that has executed nothing since its last poll is polled only
// one time in so many.
const pollAgainOdds = 8

// pollSomewhere polls a random replica of a partition directly. The result may be stale. But it
// must come from a prefix of the log that is no shorter than what this boot has shown before.
func (s *simulation) pollSomewhere() {
	chance := s.random.clients
	p, group := s.processes[chance.IntN(len(s.processes))], chance.IntN(len(s.plan.shape.workloads))
	from := chance.IntN(pollOffsetMax)
	if !p.has(wire.GroupID(group)) || s.workloadOf(wire.GroupID(group)) != (partitionLog{}) {
		return
	}
	w := s.check.groups[group]
	if w.polledAt[p.ID] != w.executedThrough[p.ID] || chance.Chance(1, pollAgainOdds) {
		w.polledAt[p.ID] = w.executedThrough[p.ID]
		s.poll(p, wire.GroupID(group), uint64(from), pollMax, p.reader(), lin.LevelSerializable)
	}
}

// pollBody is the function [pollBody] with a cache, because pollSomewhere runs at each tick.
func (s *simulation) pollBody(from uint64, most int) []byte {
	if from >= pollOffsetMax || most != pollMax {
		return pollBody(from, most)
	}
	if s.pollBodies[from] == nil {
		s.pollBodies[from] = pollBody(from, most)
	}
	return s.pollBodies[from]
}

// readerIDsPerProcess exceeds the number of a process's boots, each of which is a separate reader
// in the history.
const readerIDsPerProcess = 1 << 20

// reader returns the client number under which the history records the local polls of this boot.
func (p *process) reader() int { return (p.ID+1)*readerIDsPerProcess + p.Boot }

// poll polls a replica directly, adds the result to the history, and returns the number of
// messages.
func (s *simulation) poll(
	p *process, group wire.GroupID, from uint64, most, reader int, level lin.Level,
) int {
	offset := s.plan.firstOffset(group) + from
	answer, err := p.hostOf(group).Query(uint32(protocol.CodePoll), s.pollBody(offset, most))
	if err != nil {
		if !p.damage.segments {
			s.fail(FailReply, "process %d, group %d: %v", p.ID, group, err)
		}
		return 0
	}
	call := s.history.nextStep()
	o := lin.Operation{
		Client: reader, ID: uint64(call), Call: call, Return: s.history.nextStep(), Kind: lin.Poll,
		Key: groupKey(group),
		Input: lin.Input{
			Number: lin.Int(int64(from)), Max: lin.Int(int64(most)), Level: level,
		},
	}
	var wrong string
	_, o.Output.Values, wrong = decodePoll(answer)
	if wrong != "" {
		s.fail(FailReply, "process %d, group %d: %s", p.ID, group, wrong)
		return 0
	}
	if m, ok := p.sessions(group).Machine().(*partitionMachine); ok && len(o.Output.Values) < most &&
		offset+uint64(len(o.Output.Values)) < m.Stats().Next {
		s.fail(FailRead, "process %d, group %d: shows %d messages from offset %d on, and has more", p.ID,
			group, len(o.Output.Values), from)
	}
	s.history.add(lin.Partition, o)
	return len(o.Output.Values)
}
