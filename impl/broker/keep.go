package broker

import (
	"context"
	"encoding/binary"
	"sync/atomic"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/statemachine/metadata"
	"github.com/viewstamp/viewstamp/impl/statemachine/partition"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/groups"
)

// retainer is what is asked of a [partition.Machine] beside its log.
type retainer interface {
	Stats() partition.Stats
	Generation() uint64
	WouldTruncate(below uint64) bool
	WouldRetain(now, age, bytes uint64, holdBack bool) bool
	WouldExpire(now, age uint64) bool
	HideExpired(now, age uint64)
	EndOfOldest(segments uint32) uint64
	FirstUnread() uint64
	FindGroup(wanted func(id uint32) bool) (protocol.Consumer, bool)
}

// keeping is what drops messages of a partition: its primary proposes ops for what the metadata
// has decided, and for what is too old or too much. Each says the same however often it is
// executed, so that a proposal that is lost, or made twice, does no harm. All but figures are used
// in turns of the shard alone; machine is nil for the metadata.
type keeping struct {
	machine retainer
	// as is how the metadata describes the partition now.
	as metadata.Group
	// holds reports that no message goes which a consumer with a stored offset has not read, and that
	// the newest segment stays.
	holds bool
	// deleted tells the consumer groups that are gone; nil if there is none.
	deleted func(id uint32) bool
	// every is how many ticks lie between two looks; soon says that the next one comes now.
	every   uint64
	soon    bool
	figures figures
}

// figures are what the partition has here, for those who describe topics.
type figures struct{ segments, next, bytes, messages, purges atomic.Uint64 }

// note takes the figures of the partition as it is.
func (k *keeping) note() {
	if k.machine == nil {
		return
	}
	s := k.machine.Stats()
	k.figures.segments.Store(uint64(s.Segments))
	k.figures.next.Store(s.Next)
	k.figures.bytes.Store(uint64(s.Bytes))
	k.figures.messages.Store(s.Messages)
	k.figures.purges.Store(k.machine.Generation())
}

// figures implements [metadata.Figures], with what this process has executed.
func (b *Broker) figures(id wire.GroupID) metadata.PartitionFigures {
	g := b.Group(id)
	if g == nil {
		return metadata.PartitionFigures{}
	}
	f := &g.keeping.figures
	current := max(f.next.Load(), 1) - 1
	if as, _ := b.catalogue.machine.Group(id); as.Purges > f.purges.Load() {
		// The partition is about to be empty.
		return metadata.PartitionFigures{Current: current}
	}
	return metadata.PartitionFigures{
		Segments: uint32(f.segments.Load()), Current: current, Bytes: f.bytes.Load(),
		Messages: f.messages.Load(),
	}
}

// keepAs says how the metadata describes a partition now. It is hosted: no change comes before
// its creation or after its removal.
func (b *Broker) keepAs(ctx context.Context, as metadata.Group) {
	g, describe := b.Group(as.ID), b.describer(ctx, as)
	_ = g.shard.Do(ctx, func() { // If the context ends so does everything.
		describe(&g.keeping)
		g.runtime.Wake()
	})
}

// describer returns a function that gives a partition what the metadata says of it.
func (b *Broker) describer(ctx context.Context, as metadata.Group) func(*keeping) {
	c, deleted := b.catalogue, make(chan func(uint32) bool, 1)
	if as.DeletedGroups > 0 { // If the context ends so does everything.
		_ = c.do(ctx, func() { deleted <- c.machine.DeletedGroup(as.ID) })
	}
	return func(k *keeping) {
		k.as, k.soon, k.holds = as, true, as.Options.KeepUnread || c.iggy.Load()
		if len(deleted) > 0 {
			k.deleted = <-deleted
		}
	}
}

// keep proposes what is due when it is time to look, if this replica is the primary and has
// executed all that it knows of.
func (g *Group) keep() {
	k := &g.keeping
	k.soon = k.soon || (g.runtime.Ticks()+uint64(g.id))%k.every == 0
	if k.machine == nil || !k.soon {
		return
	}
	standing := g.Host().Standing()
	if standing.CommitMin != standing.CommitMax || standing.Leads && !g.passed(g.gate.proposed) {
		return // The next tick is soon enough.
	}
	k.soon = false
	if !standing.Leads {
		return
	}
	operation, body := k.due(g.broker)
	if operation != 0 {
		g.propose(operation, body)
	}
}

// due returns the next op that the partition needs, or 0 if there is none.
func (k *keeping) due(b *Broker) (wire.Operation, []byte) {
	now := b.runtime.Reached()
	age, bytes := expiryOf(k.as.Options), k.as.Options.MaxBytes
	if bytes == metadata.Unlimited {
		bytes = 0
	}
	bytes /= uint64(max(k.as.Partitions, 1))
	switch operation, body := k.owes(k.as.Purges, k.as.Below); {
	case operation != 0:
		return operation, body
	case !k.holds && k.machine.WouldExpire(now, age):
		return partition.OperationExpire, b.expiringAt(now, partition.ExpireBody(age))
	case k.machine.WouldRetain(now, age, bytes, k.holds):
		return partition.OperationRetain, b.expiringAt(now, partition.RetainBody(age, bytes, k.holds))
	}
	return k.staleOffset()
}

// expiringAt appends the time of expiry to the body of an op. The op would otherwise act on its own
// timestamp, which can be ahead, because timestamps never fall.
func (b *Broker) expiringAt(now uint64, body []byte) []byte {
	if b.catalogue.levels.Load().Enabled < groups.ClockLevel {
		return body
	}
	return binary.LittleEndian.AppendUint64(body, now)
}

// staleOffset returns the op that deletes an offset of a deleted consumer group, or 0. That offset
// would otherwise count against the partition's limit, and hold messages back, forever.
func (k *keeping) staleOffset() (wire.Operation, []byte) {
	if k.deleted == nil {
		return 0, nil
	}
	group, found := k.machine.FindGroup(k.deleted)
	if !found {
		return 0, nil
	}
	return protocol.OperationDeleteOffset, protocol.MustAppend(nil, &protocol.DeleteOffset{
		GetOffset: protocol.GetOffset{
			Consumer: group, Stream: protocol.ID(k.as.Stream), Topic: protocol.ID(k.as.Topic),
		},
	})
}

// hiddenAge returns the age from which polls skip a message, or 0 if they skip none.
func (k *keeping) hiddenAge() uint64 {
	if k.holds {
		return 0
	}
	return expiryOf(k.as.Options)
}

// owes returns the op that carries out a purge or a deletion of segments, or 0 if both are done.
func (k *keeping) owes(purges, below uint64) (wire.Operation, []byte) {
	switch {
	case k.machine == nil:
	case purges > k.machine.Generation():
		return partition.OperationPurge, partition.PurgeBody(purges)
	case k.machine.WouldTruncate(below):
		return partition.OperationTruncate, partition.TruncateBody(below)
	}
	return 0, nil
}

// expiryOf returns the age at which messages expire, or 0 if they never do.
func expiryOf(options metadata.TopicOptions) uint64 {
	if options.Expiry == metadata.Unlimited {
		return 0
	}
	return options.Expiry
}

// codeSegmentsEnd asks a partition's primary where its oldest segments end: a count, 4 bytes; the
// answer is an offset, 8 bytes. Processes ask it of one another, clients cannot.
const codeSegmentsEnd protocol.Code = 0x4000_0100

// withOffset is the body of a DeleteSegments as it enters the log. Its primary says what the
// oldest segments are; the log of the metadata then drops them once, whoever sends again. What
// cannot be read, or is not there, is refused by that log.
//
// Errors: the partition does not answer in time.
func (s *Session) withOffset(ctx context.Context, body []byte) ([]byte, error) {
	var ask protocol.DeleteSegments
	if protocol.Decode(body, &ask) != nil {
		return metadata.WithGroup(metadata.WithOffset(body, 0), 0), nil
	}
	topic := protocol.TopicRef{Stream: ask.Stream, Topic: ask.Topic}
	_, said := s.describe(ctx, protocol.CodePing, nil, true) // What is there is known here then.
	r, err := s.find(ctx, topic)
	if err != nil || said != protocol.StatusOK {
		return nil, errBehind
	}
	where, status := r.partition(ask.Partition)
	if status != protocol.StatusOK {
		return metadata.WithGroup(metadata.WithOffset(body, 0), 0), nil
	}
	g := s.broker.Group(where.ID)
	if g == nil || !s.prepare(ctx, target{group: g, as: where}) {
		return nil, errBehind
	}
	reply := s.readStrictly(ctx, g, codeSegmentsEnd,
		binary.LittleEndian.AppendUint32(nil, ask.Segments))
	if reply.Status != 0 || len(reply.Body) != 8 {
		return nil, errBehind
	}
	below := binary.LittleEndian.Uint64(reply.Body)
	return metadata.WithGroup(metadata.WithOffset(body, below), where.ID), nil
}

// segmentsEnd answers [codeSegmentsEnd].
func segmentsEnd(m retainer, holds bool, body []byte) ([]byte, protocol.Status) {
	if len(body) != 4 {
		return nil, protocol.StatusInvalidFormat
	}
	end := m.EndOfOldest(binary.LittleEndian.Uint32(body))
	if holds {
		end = min(end, m.FirstUnread())
	}
	return binary.LittleEndian.AppendUint64(nil, end), protocol.StatusOK
}
