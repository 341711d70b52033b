package broker

import (
	"context"
	"encoding/binary"
	"sync/atomic"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/metadata"
	"github.com/viewstamp/viewstamp/internal/broker/partition"
	"github.com/viewstamp/viewstamp/internal/broker/topicconfig"
	"github.com/viewstamp/viewstamp/internal/runtime/groups"
)

// All replicas of a partition must delete the same messages, although their clocks and their copies
// of the metadata differ. So only the primary decides, and proposes each deletion as an op: for
// purges, segment deletions, expiry and size limits. These ops are idempotent, so a lost or
// repeated proposal does no harm. The file also keeps each partition's counters, and turns a
// client's request to delete segments into an offset.

// retention is a partition's state for deleting messages. Except for counters, it belongs to the
// event loop. In the metadata group, machine is nil.
type retention struct {
	// machine is the partition's state machine.
	machine *partition.Machine
	// desc is the partition's current description in the metadata.
	desc metadata.Group
	// describedAt is the metadata op as of which desc is current.
	describedAt wire.Op
	// keepsUnread is set if retention keeps the newest segment, and every message that a consumer
	// with a stored offset has not read.
	keepsUnread bool
	// consumers has what the metadata knows of the topic's consumer groups.
	consumers consumerGroups
	// topic has the sizes of the topic's partitions. It never changes once the group has started.
	topic *topicSizes
	// checkTicks is the number of ticks between two checks.
	checkTicks uint64
	// checkDue requests a check at the next tick, and keeps the group awake until then.
	checkDue bool
	// counters are the statistics after the last executed op.
	counters counters
}

// consumerGroups is what retention needs to know about a topic's consumer groups.
type consumerGroups struct {
	// keptFor has the ids of the groups for which the topic keeps unread messages.
	keptFor []uint32
	// isDeleted reports whether a group was deleted. It is nil if none was.
	isDeleted func(id uint32) bool
}

// counters are a partition's statistics at this node. Any goroutine may read them.
type counters struct {
	// segments is the number of segments.
	segments atomic.Uint64
	// next is the offset of the next message.
	next atomic.Uint64
	// bytes is the size of the stored data.
	bytes atomic.Uint64
	// messages is the number of stored messages.
	messages atomic.Uint64
	// purges is the number of purges that the partition has executed.
	purges atomic.Uint64
}

func (k *retention) updateCounters() {
	if k.machine == nil {
		return
	}
	s := k.machine.Stats()
	k.counters.segments.Store(uint64(s.Segments))
	k.counters.next.Store(s.Next)
	k.counters.bytes.Store(uint64(s.Bytes))
	k.counters.messages.Store(s.Messages)
	k.counters.purges.Store(k.machine.Generation())
}

// partitionCounters implements [metadata.Figures] from what this node has executed.
func (b *Broker) partitionCounters(id wire.GroupID) metadata.PartitionFigures {
	g := b.Group(id)
	if g == nil {
		return metadata.PartitionFigures{}
	}
	local := &g.retention.counters
	current := max(local.next.Load(), 1) - 1
	if desc, _ := b.meta.machine.Group(id); desc.Purges > local.purges.Load() {
		// A purge is pending, so report the partition as empty.
		return metadata.PartitionFigures{Current: current}
	}
	return metadata.PartitionFigures{
		Segments: uint32(local.segments.Load()), Current: current, Bytes: local.bytes.Load(),
		Messages: local.messages.Load(),
	}
}

// updatePartition gives a partition its new description from the metadata. This node hosts the
// partition, because the metadata reports changes to a partition only between that partition's
// creation and its removal.
func (b *Broker) updatePartition(ctx context.Context, desc metadata.Group, op wire.Op) {
	g, describe := b.Group(desc.ID), b.partitionUpdater(ctx, desc, op)
	_ = g.shard.Do(ctx, func() { // It fails only when the node stops.
		describe(&g.retention)
		g.runtime.Wake()
	})
}

// partitionUpdater returns a function that applies a description to a partition's retention. desc
// must be current as of op, which is an op of the metadata. partitionUpdater first fetches the
// topic's consumer groups from the metadata's event loop, so that the returned function need not
// wait for that loop.
func (b *Broker) partitionUpdater(
	ctx context.Context, desc metadata.Group, op wire.Op,
) func(*retention) {
	c, found := b.meta, make(chan consumerGroups, 1)
	if desc.DeletedGroups+desc.KeptFor > 0 { // The call fails only when the node stops.
		_ = c.do(ctx, func() {
			var consumers consumerGroups
			if desc.DeletedGroups > 0 {
				consumers.isDeleted = c.machine.DeletedGroup(desc.ID)
			}
			if desc.KeptFor > 0 {
				consumers.keptFor = c.machine.ConsumerGroups(desc.ID)
			}
			found <- consumers
		})
	}
	return func(k *retention) {
		k.desc, k.checkDue, k.keepsUnread = desc, true, desc.Options.KeepUnread || c.iggy.Load()
		k.consumers, k.describedAt = consumerGroups{}, op
		if len(found) > 0 {
			k.consumers = <-found
		}
	}
}

// FreeSpace makes a primary check its topic's limits at the next tick. It also makes any replica
// take a checkpoint, because the files of dropped segments are removed only after one. Call it on
// the group's event loop.
func (g *Group) FreeSpace() {
	if g.retention.machine != nil && g.Host().Standing().Leads {
		g.retention.checkDue = true
		g.runtime.Wake()
	}
	g.Host().Cover()
}

// awaitsGroup reports whether the partition must keep all its messages, for a consumer group that
// has no stored offset there. The answer depends on this node's copy of the metadata, and may
// differ between replicas. That is harmless, because only the primary uses it.
func (k *retention) awaitsGroup() bool {
	_, found := k.awaitedGroup()
	return found
}

// awaitedGroup returns the first consumer group for which the topic keeps unread messages, and that
// has no stored offset in this partition.
func (k *retention) awaitedGroup() (_ protocol.Consumer, found bool) {
	for _, id := range k.consumers.keptFor {
		group := protocol.Consumer{Kind: protocol.Group, ID: protocol.ID(id)}
		if !k.machine.HasOffset(group) {
			return group, true
		}
	}
	return protocol.Consumer{}, false
}

// isDescribed reports whether the partition's description reflects every metadata op that this node
// knows to exist. Until it does, the topic's options must not be used to delete messages. For
// example, a restarted node begins with its checkpoint of the metadata. That checkpoint may lack a
// consumer group or a longer expiry, and so allow a deletion that is wrong by now.
func (g *Group) isDescribed() bool {
	meta := g.broker.meta
	return meta.revisions.describedThrough.get() >= max(wire.Op(meta.target.Load()), g.floor())
}

// holdRetention runs before a request enters the log. If the request deletes a consumer's offset,
// holdRetention blocks retention's proposals until that request has committed. A deletion of
// messages stops at the lowest offset that is stored when it executes. Suppose that such a deletion
// is proposed while a consumer group's offset exists, and executes after that offset is gone. The
// deletion could then remove messages that the topic must keep for that consumer group. The barrier
// is one op above nextBarrier, because the primary has not accepted the request yet.
func (g *Group) holdRetention(m *wire.Request) {
	if m.Operation == protocol.OperationDeleteOffset && len(g.retention.consumers.keptFor) > 0 {
		g.gate.proposalBarrier = g.nextBarrier() + 1
	}
}

// proposeRetention runs on each tick. When a check is due, a primary that has executed all
// committed ops proposes the next deletion. A deletion that depends on the topic's options waits
// until those options are known to be current.
func (g *Group) proposeRetention() {
	k := &g.retention
	k.checkDue = k.checkDue || g.runtime.Every(k.checkTicks)
	if k.machine == nil || !k.checkDue {
		return
	}
	standing := g.Host().Standing()
	catchingUp := standing.CommitMin != standing.CommitMax
	if catchingUp || standing.Leads && !g.hasCommitted(g.gate.proposalBarrier) {
		return // Try again at the next tick.
	}
	if !standing.Leads {
		k.checkDue = false
		return
	}
	operation, body := k.nextOp(g.broker)
	k.checkDue = isByOptions(operation) && !g.isDescribed()
	if operation != 0 && !k.checkDue {
		g.propose(operation, body)
	}
}

// isByOptions reports whether an op deletes messages because of a topic's options, namely its
// expiry or its size limit. Such an op must wait until the options are current; see
// [Group.isDescribed].
func isByOptions(operation wire.Operation) bool {
	return operation == partition.OperationExpire || operation == partition.OperationRetain ||
		operation == partition.OperationRetainAtLeast
}

// nextOp returns the next op that the partition needs, or 0 if there is none. Purges and segment
// deletions that clients have ordered come first. Expiry and the size limit follow, but are skipped
// while the partition awaits a consumer group; see [retention.awaitsGroup]. The offsets of deleted
// consumer groups come last.
func (k *retention) nextOp(b *Broker) (wire.Operation, []byte) {
	now := b.runtime.Reached()
	age := expiryOf(k.desc.Options)
	bytes, fills := k.sizeLimit(b)
	retain, wouldRetain := partition.OperationRetain, (*partition.Machine).WouldRetain
	if fills {
		retain, wouldRetain = partition.OperationRetainAtLeast, (*partition.Machine).WouldRetainAtLeast
	}
	switch operation, body := k.pendingDeletion(k.desc.Purges, k.desc.Below); {
	case operation != 0:
		return operation, body
	case k.awaitsGroup():
	case !k.keepsUnread && k.machine.WouldExpire(now, age):
		return partition.OperationExpire, b.withExpiryTime(now, partition.ExpireBody(age))
	case wouldRetain(k.machine, now, age, bytes, k.keepsUnread):
		return retain, b.withExpiryTime(now, partition.RetainBody(age, bytes, k.keepsUnread))
	}
	return k.nextOffsetDeletion()
}

// withExpiryTime appends the current time to the body of an op that expires messages, if the
// feature level allows that. The op would otherwise use its own timestamp, and timestamps never
// decrease. For example, after a primary whose clock was a day ahead, every op would expire
// messages a day early.
func (b *Broker) withExpiryTime(now uint64, body []byte) []byte {
	if b.meta.levels.Load().Enabled < groups.ClockLevel {
		return body
	}
	return binary.LittleEndian.AppendUint64(body, now)
}

// nextOffsetDeletion returns the op that deletes an offset of a deleted consumer group, or 0. That
// offset would otherwise stay forever. It would count against the partition's limit on stored
// offsets, and prevent the deletion of unread messages.
func (k *retention) nextOffsetDeletion() (wire.Operation, []byte) {
	if k.consumers.isDeleted == nil {
		return 0, nil
	}
	group, found := k.machine.FindGroup(k.consumers.isDeleted)
	if !found {
		return 0, nil
	}
	return protocol.OperationDeleteOffset, protocol.MustAppend(nil, &protocol.DeleteOffset{
		GetOffset: protocol.GetOffset{
			Consumer: group, Stream: protocol.ID(k.desc.Stream), Topic: protocol.ID(k.desc.Topic),
		},
	})
}

// pendingDeletion returns the next op for a deletion that the metadata has ordered, or 0 if there
// is none. purges is the number of purges that were ordered. below is the offset below which
// segments are to be deleted.
func (k *retention) pendingDeletion(purges, below uint64) (wire.Operation, []byte) {
	switch {
	case k.machine == nil:
	case purges > k.machine.Generation():
		return partition.OperationPurge, partition.PurgeBody(purges)
	case k.machine.WouldTruncate(below):
		return partition.OperationTruncate, partition.TruncateBody(below)
	}
	return 0, nil
}

func expiryOf(options topicconfig.TopicOptions) uint64 {
	if options.Expiry == topicconfig.Unlimited {
		return 0
	}
	return options.Expiry
}

// codeSegmentsEnd asks a partition's primary where its oldest segments end. The request is a count
// of 4 bytes, and the answer an offset of 8 bytes. Only nodes can send it.
const codeSegmentsEnd protocol.Code = 0x4000_0100

// withOffset converts the body of a client's DeleteSegments to the form that enters the metadata's
// log. "The oldest n segments" would delete more each time it was carried out, so the partition's
// primary first converts the count to an offset. For example, if segments begin at offsets 0, 100
// and 200, "two segments" becomes "below offset 200". A malformed request or an unknown partition
// gets offset 0, and is refused when it executes.
//
// Errors: errBehind, if the metadata or the partition does not answer in time.
func (s *Session) withOffset(ctx context.Context, body []byte) ([]byte, error) {
	var ask protocol.DeleteSegments
	if protocol.Decode(body, &ask) != nil {
		return metadata.WithGroup(metadata.WithOffset(body, 0), 0), nil
	}
	topic := protocol.TopicRef{Stream: ask.Stream, Topic: ask.Topic}
	isCurrent := s.synchronize(ctx, true)
	r, err := s.findRoute(ctx, topic)
	if err != nil || !isCurrent {
		return nil, errBehind
	}
	where, status := r.partition(ask.Partition)
	if status != protocol.StatusOK {
		return metadata.WithGroup(metadata.WithOffset(body, 0), 0), nil
	}
	g := s.broker.Group(where.ID)
	if g == nil || !s.awaitPurges(ctx, target{group: g, desc: where}) {
		return nil, errBehind
	}
	reply := s.readLinearizably(ctx, g, codeSegmentsEnd,
		binary.LittleEndian.AppendUint32(nil, ask.Segments))
	if reply.Status != 0 || len(reply.Body) != 8 {
		return nil, errBehind
	}
	below := binary.LittleEndian.Uint64(reply.Body)
	// Wait until a checkpoint of the partition includes the messages below that offset. Otherwise a
	// power loss could erase these messages and their offsets could be reused, while the metadata
	// still orders the deletion of everything below this offset (R35).
	canBeLost := below > where.Below && policyOf(where.Options) == vsr.PolicyReplicated
	if canBeLost && !s.awaitCover(ctx, g, reply) {
		return nil, errBehind
	}
	return metadata.WithGroup(metadata.WithOffset(body, below), where.ID), nil
}

// segmentsEnd answers [codeSegmentsEnd]. If the topic must keep unread messages, it lowers the
// offset so that those messages stay.
func (g *Group) segmentsEnd(body []byte) ([]byte, protocol.Status) {
	if len(body) != 4 {
		return nil, protocol.StatusInvalidFormat
	}
	if !g.isDescribed() {
		return nil, protocol.StatusNotAccepted
	}
	k, segments := &g.retention, binary.LittleEndian.Uint32(body)
	if k.awaitsGroup() {
		segments = 0
	}
	end := k.machine.EndOfOldest(segments)
	if k.keepsUnread {
		end = min(end, k.machine.FirstUnread())
	}
	return binary.LittleEndian.AppendUint64(nil, end), protocol.StatusOK
}
