package broker

import (
	"context"
	"encoding/binary"

	"github.com/viewstamp/viewstamp/impl/batch"
	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// Only the primary knows what a linearizable poll must return. If the client has asked a backup and
// the primary supplies the messages, they cross the network twice and are hashed on both hops. So
// the primary only names their offsets, and the node that the client has asked reads the messages
// from its own replica (R19, R22; spec/Planes.tla).
//
// The asked node returns no message beyond the named range, even if it has one. Such a message
// could have been written after the client lost its permission. If the node lacks part of the
// range, the primary sends the messages in the same reply.
//
// For example, a client asks a backup that has offsets 0 to 99 for ten messages from offset 80. The
// primary names 80 to 89, and the backup reads them. Now suppose that the client asks for ten from
// offset 95, and the primary has up to offset 104. The backup lacks 100 to 104, so the primary
// sends all ten itself.

const (
	// codePollRange asks a partition's primary for a [pollRange]. Its body is a [rangeAsker] followed
	// by a poll. The primary may instead reply with the poll's full answer. A poll's answer never has
	// pollRangeBytes bytes, so the size tells the two apart.
	codePollRange protocol.Code = 0x4000_0105
	// pollRangeLevel is the feature level from which all nodes know that code.
	pollRangeLevel = 2

	// rangeAskerBytes is the encoded size of a rangeAsker.
	rangeAskerBytes = 9
	// pollRangeBytes is the encoded size of a pollRange.
	pollRangeBytes = 20
	// pollCurrentAt is where an encoded [protocol.PollReply] has the partition's newest offset.
	pollCurrentAt = 4
	// pollBatchesAt is where its batches begin.
	pollBatchesAt = 16
)

// rangeAsker describes the node that the client has asked.
type rangeAsker struct {
	// Next is the offset after the last message that this node has.
	Next uint64
	// Replica is the node's number.
	Replica wire.ReplicaID
}

// pollRange is the primary's decision which messages a poll returns.
type pollRange struct {
	// From is the offset of the first of them.
	From uint64
	// Current is the offset of the primary's newest message.
	Current uint64
	// Count is how many are returned.
	Count uint32
}

// pollLinearizably answers a linearizable poll, with this node's copy of the messages if it can.
func (s *Session) pollLinearizably(ctx context.Context, t target) *wire.Reply {
	b := s.broker
	if b.meta.levels.Load().Enabled < pollRangeLevel {
		return s.readStamped(ctx, t.group, t.stamp, protocol.CodePoll, t.body)
	}
	asker := rangeAsker{Next: t.group.retention.counters.next.Load(), Replica: b.config.Replica}
	body, _ := binary.Append(nil, binary.LittleEndian, asker) // Its size is fixed.
	reply := s.readStamped(ctx, t.group, t.stamp, codePollRange, append(body, t.body...))
	if reply.Status != 0 || len(reply.Body) != pollRangeBytes {
		return reply
	}
	var named pollRange
	_, _ = binary.Decode(reply.Body, binary.LittleEndian, &named) // The size is right.
	if answer := s.readRange(ctx, t.group, reply.View, named); answer != nil {
		return &wire.Reply{Body: answer, View: reply.View}
	}
	return s.readStamped(ctx, t.group, t.stamp, protocol.CodePoll, t.body)
}

// nameRange answers [codePollRange] at the primary, after a quorum has confirmed the view. It names
// a range if the asker is another node that has all the messages. Otherwise, and for a poll by
// timestamp or one that finds nothing, it returns the poll's full answer. It is the action
// NameRange of the spec.
func (g *Group) nameRange(m *wire.Request, answer func([]byte, protocol.Status)) {
	var asker rangeAsker
	if _, err := binary.Decode(m.Body, binary.LittleEndian, &asker); err != nil {
		answer(nil, protocol.StatusInvalidFormat)
		return
	}
	poll := m.Body[rangeAskerBytes:]
	var ask protocol.Poll
	machine, isRemote := g.retention.machine, asker.Replica != g.broker.config.Replica
	if machine != nil && isRemote && protocol.Decode(poll, &ask) == nil {
		from, count, known := machine.PollRange(&ask)
		if known && count > 0 && from+uint64(count) <= asker.Next {
			named := pollRange{From: from, Count: count, Current: machine.Stats().Next - 1}
			body, _ := binary.Append(nil, binary.LittleEndian, named) // Its size is fixed.
			answer(body, protocol.StatusOK)
			return
		}
	}
	g.evaluate(m.UserID, uint32(protocol.CodePoll), poll, g.retention.hiddenAge(), answer)
}

// readRange returns the reply for a range that the primary of a view has named, or nil if this
// node's replica cannot supply it. It is the action ReadRange of the spec.
func (s *Session) readRange(ctx context.Context, g *Group, view wire.View, r pollRange) []byte {
	poll := pollOfRange(r.From, r.Count)
	reply := s.evaluateHere(ctx, g, protocol.CodePoll, poll, func() (uint64, protocol.Status) {
		// This replica must be in the primary's view. Under the replicated durability policy, a power
		// loss can erase messages, and a later view can have others at the same offsets.
		now := g.Host().Standing()
		sameView := now.Status == vsr.StatusNormal && now.View == view
		if !sameView || g.Host().Halted() || !g.hasCurrentOptions() ||
			g.retention.machine.Stats().Next < r.From+uint64(r.Count) {
			return 0, protocol.StatusNotAccepted
		}
		return g.retention.hiddenAge(), protocol.StatusOK
	})
	if reply.Status != 0 || len(reply.Body) <= pollBatchesAt {
		return nil
	}
	if first, _ := batch.View(reply.Body[pollBatchesAt:]); first.First() != r.From {
		return nil // The first messages have been deleted or have expired since.
	}
	binary.LittleEndian.PutUint64(reply.Body[pollCurrentAt:], r.Current)
	return reply.Body
}

// pollOfRange returns the body of a poll for count messages from an offset. Its consumer, stream
// and topic are placeholders, so the partition must already be chosen and authorized.
func pollOfRange(from uint64, count uint32) []byte {
	return protocol.MustAppend(nil, &protocol.Poll{
		Consumer: protocol.Consumer{Kind: protocol.Single, ID: protocol.ID(0)},
		Stream:   protocol.ID(0), Topic: protocol.ID(0),
		Strategy: protocol.FromOffset, Value: from, Count: count,
	})
}
