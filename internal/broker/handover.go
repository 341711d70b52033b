package broker

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/metadata"
	"github.com/viewstamp/viewstamp/internal/broker/partition"
	"github.com/viewstamp/viewstamp/internal/runtime/groups"
	"github.com/viewstamp/viewstamp/internal/util/wake"
)

// When a partition passes to another member of a consumer group, the old owner may have polled
// messages whose offset it has not stored. The new owner would process them again. So a
// [metadata.Handover] begins, during which the new owner waits.
//
// The handover ends when the old owner has stored the offset of the last message that it polled.
// Only the old owner's node knows when that has happened. That node therefore reports to the
// metadata's primary, which proposes the end. The primary ends a handover by itself after
// Config.MemberAbsence without progress. The old owner makes progress when it stores a higher
// offset for the partition. Its node reports that too.
//
// For example, member A has polled offsets 10 to 19 when its partition is assigned to B. B's polls
// return nothing until A has stored offset 19. The handover is then called drained, and B continues
// at offset 20.
//
// A member that prefetches may have polled messages that its application will never process, so it
// never stores their offset. Such a member instead tells its node which partitions it has finished
// with, in a message called a release (package heartbeat).

const (
	// codeDrained reports handovers that can end. Its body is a [metadata.HandoversBody].
	codeDrained protocol.Code = 0x4000_0120
	// codeProgress reports handovers whose old owner has raised the offset, in the same form.
	codeProgress protocol.Code = 0x4000_0121
	// statusHandover tells a partition's new owner to wait. No client sees it.
	statusHandover protocol.Status = 0x4000_0120
	// handoverTicks is how long the new owner's request waits before it returns without messages. It
	// is 250 ms by default, which is enough to end a handover whose old owner has nothing to store.
	handoverTicks = 25
	// handoverBytesMax limits one report or op to 1,024 handovers.
	handoverBytesMax = 1024 * metadata.HandoverBytes
)

// tryRecordPoll records the last offset in a poll's reply. A handover of the partition then waits
// until the consumer has stored that offset.
//
// It returns false if the partition may have been reassigned since the poll was routed. That is the
// case if the partition's latest known change in the metadata (floor) is newer than the one with
// which the poll was routed (stamp). The caller must then drop the reply and route the poll again:
// this node may already have reported that the old owner is finished, and both owners would process
// the same messages.
func (s *Session) tryRecordPoll(t target, answer []byte) bool {
	// Nothing is recorded for a member that sends releases, or for a poll without a consumer group.
	if s.releases || t.cursor.Partition == 0 {
		return true
	}
	offset, found := partition.Reached(answer)
	connections, conn := &s.broker.connections, s.memberConn
	connections.mu.Lock()
	defer connections.mu.Unlock()
	if t.group.floor() > t.stamp {
		return false
	}
	if conn.uncommitted == nil {
		conn.uncommitted = map[metadata.Cursor]uint64{}
	}
	if found {
		if _, known := conn.uncommitted[t.cursor]; !known {
			prune(conn.uncommitted,
				func(c metadata.Cursor) bool { return s.broker.Group(c.Partition) == nil })
		}
		conn.uncommitted[t.cursor] = max(conn.uncommitted[t.cursor], offset)
	}
	return true
}

// recordStoredOffset handles the reply to a request that stores an offset. If the request has
// stored a consumer group's offset at or beyond the last message that the member has polled, a
// handover of that partition may end. If it has only raised the offset, the handover is extended.
func (s *Session) recordStoredOffset(t target, reply *wire.Reply) {
	var result protocol.Result
	if t.storedOffset == nil || protocol.Decode(reply.Body, &result) != nil {
		return
	}
	// After StatusOffsetMoved another write has advanced the offset, so the handover need not wait for
	// this member's request either.
	if len(result.Rejections) > 0 && result.Rejections[0].Status != protocol.StatusOffsetMoved {
		return
	}
	connections, conn := &s.broker.connections, s.memberConn
	connections.mu.Lock()
	defer connections.mu.Unlock()
	if len(result.Rejections) == 0 {
		s.noteCommit(t.cursor, *t.storedOffset)
	}
	if *t.storedOffset >= conn.uncommitted[t.cursor] {
		delete(conn.uncommitted, t.cursor)
		s.broker.meta.wakeHandovers()
	}
}

// commits tracks the offsets that a connection has stored for one consumer group and partition.
type commits struct {
	// highest is the highest offset.
	highest uint64
	// isNews is set if highest has risen since the last report of progress.
	isNews bool
}

// noteCommit records a stored offset. The caller holds the lock of the connections.
func (s *Session) noteCommit(at metadata.Cursor, offset uint64) {
	conn := s.memberConn
	if conn.commits == nil {
		conn.commits = map[metadata.Cursor]commits{}
	}
	before, known := conn.commits[at]
	if !known {
		prune(conn.commits, func(c metadata.Cursor) bool { return s.broker.Group(c.Partition) == nil })
	}
	if !known || offset > before.highest {
		conn.commits[at] = commits{highest: offset, isNews: true}
	}
}

// takeProgress reports whether the old owner has raised the offset since the last call, given its
// connections to this node.
func takeProgress(h metadata.Handover, conns []*connection) (found bool) {
	for _, conn := range conns {
		if c := conn.commits[h.Cursor]; c.isNews {
			conn.commits[h.Cursor], found = commits{highest: c.highest}, true
		}
	}
	return found
}

// wakeHandovers makes [Broker.watchHandovers] check again, if a handover is pending.
func (c *metadataCopy) wakeHandovers() {
	if c.handingOver.Load() {
		wake.Up(c.handovers)
	}
}

// watchHandovers reports on handovers until the context ends. It repeats the report of a drained
// handover until the log has ended it.
func (b *Broker) watchHandovers(ctx context.Context) error {
	sender := reader{client: b.runtime.DrawClient()}
	for ctx.Err() == nil {
		limit := groups.RetryPause
		if !b.meta.handingOver.Load() {
			limit = 0 // Wait without a time limit.
		}
		b.env.Clock.Wait(ctx, b.meta.handovers, limit)
		b.reportHandovers(ctx, &sender)
	}
	return nil
}

// isDrained reports whether the old owner has finished with a partition, given its connections to
// this node. A client that sends releases has finished once any of its connections has received a
// release of the partition, even a connection that has failed since. Any other client has finished
// once it has stored the last offset that each of its connections has polled. A client without a
// connection here does not count as finished.
func isDrained(h metadata.Handover, links []*connection) bool {
	if len(links) > 0 && links[0].releases {
		return slices.ContainsFunc(links, func(l *connection) bool {
			return l.released.Covers(h.Partition, h.Generation)
		})
	}
	return len(links) > 0 && !slices.ContainsFunc(links, func(l *connection) bool {
		_, uncommitted := l.uncommitted[h.Cursor]
		return uncommitted
	})
}

// reportHandovers tells the metadata's primary of each handover whose old owner is connected to
// this node, and has finished or made progress.
func (b *Broker) reportHandovers(ctx context.Context, sender *reader) {
	var drained map[metadata.Cursor]metadata.Handover
	if b.meta.do(ctx, func() { drained = b.meta.machine.Handovers() }) != nil {
		return
	}
	// drained starts with all pending handovers. Remove those that are not drained.
	progressed := map[metadata.Cursor]metadata.Handover{}
	b.connections.mu.Lock()
	maps.DeleteFunc(drained, func(at metadata.Cursor, h metadata.Handover) bool {
		links := b.connections.byClient[h.From]
		if isDrained(h, links) {
			return false
		}
		if takeProgress(h, links) {
			progressed[at] = h
		}
		return true
	})
	b.connections.mu.Unlock()
	tell := func(code protocol.Code, handovers map[metadata.Cursor]metadata.Handover) {
		for body := range slices.Chunk(metadata.HandoversBody(handovers), handoverBytesMax) {
			round, end := b.env.Clock.WithTimeout(ctx, groups.RetryPause)
			b.tellPrimary(round, sender, code, body)
			end()
		}
	}
	tell(codeDrained, drained)
	tell(codeProgress, progressed)
}

func (a *memberTracker) extendHandovers(body []byte, now uint64) {
	for _, h := range metadata.DecodeHandovers(body) {
		if _, pending := a.handoverStarts[h]; pending {
			a.handoverStarts[h] = now
		}
	}
}

// endHandovers proposes the end of the handovers that were reported as drained, or have made no
// progress for too long.
func (g *Group) endHandovers(leads bool) {
	a := g.members
	body := a.drained
	a.drained = nil
	if !leads {
		a.handoverStarts = nil
		return
	}
	if g.runtime.Ticks()%a.checkTicks == 0 {
		// late starts with all pending handovers. Remove those whose timeout has not passed.
		late, began := a.machine.Handovers(), map[metadata.Handover]uint64{}
		maps.DeleteFunc(late, func(_ metadata.Cursor, h metadata.Handover) bool {
			began[h] = cmp.Or(a.handoverStarts[h], g.runtime.Ticks())
			return g.runtime.Ticks()-began[h] < a.absenceTicks
		})
		a.handoverStarts, body = began, append(body, metadata.HandoversBody(late)...)
	}
	for some := range slices.Chunk(body, handoverBytesMax) {
		g.Host().Request(&wire.Request{Operation: metadata.OperationEndHandovers, Body: some})
	}
}
