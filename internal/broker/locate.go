package broker

import (
	"context"
	"slices"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/metadata"
	"github.com/viewstamp/viewstamp/internal/runtime/groups"
)

// A client names a partition by stream, topic and number, or by a key or its consumer group. The
// session must resolve that to a replica group and check permissions, with metadata that may be
// stale. This file does so, and retries when the partition's primary finds the routing stale
// (gate.go).

// target is the result of routing a request to a partition. In this file, a member is a client that
// has joined a consumer group.
type target struct {
	// group is the partition's replica group at this node. It is nil if routing failed, and for a
	// member's poll of a partition that it does not own.
	group *Group
	// desc is the partition as the metadata described it when the request was routed.
	desc metadata.Group
	// body is the request's body, with the name of a consumer group replaced by its id.
	body []byte
	// stamp is the partition's latest known metadata revision (its floor) when the request was routed.
	// The primary refuses the request if it knows of a later revision.
	stamp wire.Op
	// producer is a producer's session in the partition's client table. A numbered send
	// (protocol.NumberedSend) names that session, and an attach (protocol.Attach) opens it.
	producer writer
	// cursor identifies the consumer group and the partition. It is zero unless the request comes from
	// a consumer group.
	cursor metadata.Cursor
	// storedOffset is the offset that the request stores for a consumer group, or nil.
	storedOffset *uint64
	// handover is 0, unless the request must wait until the partition's previous owner in the consumer
	// group has finished (handover.go). It is then the generation of the assignment that began this
	// handover.
	handover uint64
}

// addressing holds the fields of a request that select its partition.
type addressing struct {
	// topic names the stream and the topic.
	topic protocol.TopicRef
	// to says how a send chooses its partition. It is nil in other requests.
	to *protocol.Partitioning
	// selector names the partition in those other requests.
	selector protocol.Selector
	// consumer points into body, so that a consumer group's name can be replaced. It is nil in a send
	// or an attach.
	consumer *protocol.Consumer
	// body is the decoded request.
	body protocol.Body
	// producer is the session that a numbered send or an attach names.
	producer writer
}

// parseAddressing decodes the body of an operation or a query. It reports false if that fails.
func (s *Session) parseAddressing(m *wire.Request) (a addressing, ok bool) {
	read := func(body protocol.Body) { a.body, ok = body, protocol.Decode(m.Body, body) == nil }
	fromSend := func(r *protocol.Send) {
		a.topic, a.to = protocol.TopicRef{Stream: r.Stream, Topic: r.Topic}, &r.Partitioning
	}
	fromOffset := func(o *protocol.GetOffset) {
		a.topic = protocol.TopicRef{Stream: o.Stream, Topic: o.Topic}
		a.consumer, a.selector = &o.Consumer, o.Partition
	}
	switch code := protocol.Code(m.Code).Query(); {
	case m.Operation == protocol.OperationSend:
		r := &protocol.Send{}
		read(r)
		fromSend(r)
	case m.Operation == protocol.OperationSendNumbered:
		r := &s.send
		read(r)
		fromSend(&r.Send)
		a.producer = writer{client: r.Producer, session: r.Session, last: r.Number - 1}
		ok = ok && !r.Producer.IsZero() && r.Session > 0 && r.Number > 0 && m.Group != 0
	case m.Operation == protocol.OperationStoreOffset:
		r := &protocol.StoreOffset{}
		read(r)
		fromOffset(&r.GetOffset)
	case m.Operation == protocol.OperationCommitOffset:
		r := &protocol.CommitOffset{}
		read(r)
		fromOffset(&r.GetOffset)
	case m.Operation == protocol.OperationDeleteOffset:
		r := &protocol.DeleteOffset{}
		read(r)
		fromOffset(&r.GetOffset)
	case code == protocol.CodeGetOffset:
		r := &protocol.GetOffset{}
		read(r)
		fromOffset(r)
	case code == protocol.CodeAttach:
		r := &protocol.Attach{}
		read(r)
		a.topic = protocol.TopicRef{Stream: r.Stream, Topic: r.Topic}
		a.selector, a.producer.client = protocol.InPartition(r.Partition), r.Producer
	default:
		r := &protocol.Poll{}
		read(r)
		a.topic = protocol.TopicRef{Stream: r.Stream, Topic: r.Topic}
		a.consumer, a.selector = &r.Consumer, r.Partition
	}
	return a, ok
}

// forgetSend clears s.send, into which parseAddressing decodes a numbered send, so that the session
// does not refer to the request's buffer any more. It keeps the stream and topic names, which the
// next send probably has too.
func (s *Session) forgetSend() {
	s.send = protocol.NumberedSend{Send: protocol.Send{Stream: s.send.Stream, Topic: s.send.Topic}}
}

// catchUp prepares the next attempt of a request that the primary has found stale. It reports false
// if no further attempt is possible, because the context has ended or the metadata's primary is out
// of reach.
func (s *Session) catchUp(ctx context.Context, t target, stale *wire.Reply) bool {
	refused := &stamped{group: t.group, stamp: t.stamp, reply: stale}
	possible := s.handleStale(ctx, refused)
	// A new primary may have missed a change of the metadata. It refuses requests with a number, the
	// challenge, until a session has caught up and sent that number back (gate.go).
	if refused.challenge != 0 {
		// If this fails, the next attempt gets the challenge again.
		s.requireOfPrimary(ctx, t.group, requirement{Challenge: refused.challenge})
	}
	return possible && ctx.Err() == nil
}

// locate finds a request's partition, and checks that the client may use it. strict is set for a
// write or a linearizable read.
//
// This node's metadata may be stale: a topic that another node has just created may seem not to
// exist. So before locate refuses, it catches up with the metadata's primary and tries again (R19).
// If that primary does not answer, a strict request fails as not accepted. So does one that names a
// newer partition than this node knows. Any other gets the refusal that the local metadata gives.
//
// A refusal tells the client of a change of the metadata. Before a strict request gets one, locate
// waits until no later request can succeed under the older metadata (fence.go).
//
// With a context that has ended, locate never waits. It succeeds only if the session's caches
// suffice.
func (s *Session) locate(ctx context.Context, m *wire.Request, strict bool) (
	target, protocol.Status,
) {
	c, rotation := s.broker.meta, s.roundRobin
	// checked is set once the metadata's primary has been consulted. waits counts the ticks spent
	// waiting for a handover. Each retry resets the round-robin counter, so that a request advances
	// that counter only once.
	for checked, waits := false, 0; ; s.roundRobin = rotation {
		s.seen = max(s.seen, c.revisions.announced.get())
		t, status, err := s.locateLocally(ctx, m)
		switch {
		case err != nil:
			return t, protocol.StatusNotAccepted
		case status == protocol.StatusInvalidFormat:
			return t, status
		case t.group != nil:
			t.stamp = t.group.floor()
			if uint64(t.stamp) > s.routesOp { // The route is older than the floor.
				s.seen = max(s.seen, t.stamp)
				continue
			}
			if strict && !s.awaitPurges(ctx, t) {
				return t, protocol.StatusNotAccepted
			}
			return t, status
		case ctx.Err() != nil:
			return target{}, protocol.StatusNotAccepted
		case status == statusHandover && t.handover != s.timedOutHandover:
			if waits++; waits >= handoverTicks {
				s.timedOutHandover = t.handover
			}
			s.pause(ctx)
		case !checked:
			checked = true
			// If the request names a higher replica group id than the local metadata has for this partition,
			// there are two explanations. This node may lag. Or a rename or a restore has given the name to
			// an older partition. Only current metadata can distinguish the two.
			mayLag := status == protocol.StatusPartitionReplaced && m.Group > t.desc.ID
			if !s.synchronize(ctx, strict) && (strict || mayLag) {
				return t, protocol.StatusNotAccepted
			}
		case status == protocol.StatusNotAccepted: // The partition is being started.
			s.pause(ctx)
		case strict && !s.fenceRefusal(ctx, t.desc.ID):
			return t, protocol.StatusNotAccepted
		default:
			return t, status
		}
	}
}

// synchronize raises s.seen to the op that the metadata's primary has committed. This node must
// execute the metadata up to s.seen before it routes the session's requests. synchronize reports
// whether the primary has answered. Unless strict is set, it gives up after [groups.RetryPause].
func (s *Session) synchronize(ctx context.Context, strict bool) bool {
	if !strict {
		var cancel context.CancelFunc
		ctx, cancel = s.broker.env.Clock.WithTimeout(ctx, groups.RetryPause)
		defer cancel()
	}
	_, status := s.queryMetadata(ctx, protocol.CodePing, nil, true)
	return status == protocol.StatusOK
}

// awaitPurges waits until a partition has executed the purges and segment deletions that the
// metadata has ordered (t.desc), and until no deleted partition of the same name still accepts
// requests. It costs a round trip only once after each such change.
//
// For example, a client purges a topic and then sends. The purge is an op of the metadata, which
// the partition carries out later. Without this wait the send could come first, and be purged.
func (s *Session) awaitPurges(ctx context.Context, t target) bool {
	gate := &t.group.gate
	if !gate.predecessorsFenced.Load() {
		if !s.fence(ctx, nil) {
			return false
		}
		gate.predecessorsFenced.Store(true)
	}
	if t.desc.Purges > gate.purgesDone.get() || t.desc.Below > gate.truncatedBelow.get() {
		if !s.requireOfPrimary(ctx, t.group, requirement{Purges: t.desc.Purges, Below: t.desc.Below}) {
			return false
		}
		gate.purgesDone.raise(t.desc.Purges)
		gate.truncatedBelow.raise(t.desc.Below)
	}
	return true
}

// locateLocally is locate with only this node's copy of the metadata.
func (s *Session) locateLocally(ctx context.Context, m *wire.Request) (
	target, protocol.Status, error,
) {
	a, ok := s.parseAddressing(m)
	defer s.forgetSend()
	if !ok {
		return target{}, protocol.StatusInvalidFormat, nil
	}
	r, err := s.findRoute(ctx, a.topic)
	if err != nil {
		return target{}, 0, err
	}
	t := target{body: m.Body, producer: a.producer}
	t.desc, _ = r.partition(a.selector.Partition)
	place, status := s.choosePartition(ctx, r, &a)
	if status != protocol.StatusOK || place == resync && a.isGroupPoll() {
		return t, status, nil
	}
	// may is the result of the permission check. Sends and attaches need the permission to send.
	may := r.poll
	if a.to != nil || !a.producer.client.IsZero() {
		may = r.send
	}
	t.desc, status = r.partition(place)
	switch {
	case status != protocol.StatusOK:
		return t, status, nil
	case may != protocol.StatusOK:
		return t, may, nil
	case m.Group != 0 && m.Group != t.desc.ID:
		return t, protocol.StatusPartitionReplaced, nil
	case s.broker.isForeign(a.body):
		return t, protocol.StatusHistoryEnded, nil
	}
	if a.isConsumerGroup() {
		if status, err = s.checkConsumerGroup(ctx, r, &a, &t); err != nil || status != protocol.StatusOK {
			return t, status, err
		}
		t.body = protocol.MustAppend(nil, a.body)
	}
	t.group = s.broker.Group(t.desc.ID)
	if t.group == nil {
		return t, protocol.StatusNotAccepted, nil // It is being started.
	}
	return t, protocol.StatusOK, nil
}

func (a *addressing) isConsumerGroup() bool {
	return a.consumer != nil && a.consumer.Kind == protocol.Group
}

func (a *addressing) isGroupPoll() bool {
	_, is := a.body.(*protocol.Poll)
	return is && a.isConsumerGroup()
}

func (a *addressing) changesOffset() bool {
	switch a.body.(type) {
	case *protocol.StoreOffset, *protocol.CommitOffset, *protocol.DeleteOffset:
		return true
	}
	return false
}

func (a *addressing) consumerGroup() protocol.GroupRef {
	return protocol.GroupRef{Stream: a.topic.Stream, Topic: a.topic.Topic, Group: a.consumer.ID}
}

// choosePartition chooses the partition of a request. For a member's poll it may return the special
// number [resync], which tells the client to fetch its assignment again.
func (s *Session) choosePartition(
	ctx context.Context, r *route, a *addressing,
) (uint32, protocol.Status) {
	switch {
	case a.to != nil:
		return s.partitionToSend(r, *a.to), protocol.StatusOK
	case a.changesOffset() && !a.selector.Given && s.usesIggyStatuses():
		return 0, protocol.StatusInvalidIdentifier
	case a.isGroupPoll() && len(r.groups) > 0:
		return s.partitionToPoll(ctx, r, a.consumerGroup(), a.selector)
	}
	return a.selector.Partition, protocol.StatusOK
}

// checkConsumerGroup replaces the name of a consumer group by its id, and checks that the member
// may use the partition:
//
//   - Only the member that the partition is assigned to may poll it or change the group's offset.
//   - During a handover, only the old owner may change the offset, and the new owner must wait.
//   - Other clients may change the offset while the consumer group has no members, unless the
//     cluster imitates Apache Iggy.
func (s *Session) checkConsumerGroup(ctx context.Context, r *route, a *addressing, t *target) (
	protocol.Status, error,
) {
	group := a.consumerGroup()
	if status, err := s.resolveConsumerGroup(ctx, r, a.topic, a.consumer); err != nil || status != 0 {
		return status, err
	}
	t.cursor = metadata.Cursor{Partition: t.desc.ID, ConsumerGroup: a.consumer.ID.ID}
	switch body := a.body.(type) {
	case *protocol.StoreOffset:
		t.storedOffset = &body.Offset
	case *protocol.CommitOffset:
		t.storedOffset = &body.Offset
	}
	h, pending := r.handovers[t.cursor]
	if pending && h.From == s.member || !a.changesOffset() && !a.isGroupPoll() {
		return protocol.StatusOK, nil // A poll of the old owner never gets here: it gets resync.
	}
	assignment, status := s.cachedAssignment(ctx, r, group)
	c := s.broker.meta
	if status == protocol.StatusMemberNotFound && a.changesOffset() && !c.iggy.Load() {
		may, body := false, a.body
		if err := c.do(ctx, func() { may = s.mayChangeAsOutsider(body, group) }); err != nil || may {
			return protocol.StatusOK, err
		}
	}
	switch {
	case status != protocol.StatusOK:
		return status, nil
	case !slices.Contains(assignment.Partitions, t.desc.Partition):
		return protocol.StatusNotAssigned, nil
	case pending:
		t.handover = h.Generation
		return statusHandover, nil
	}
	return protocol.StatusOK, nil
}

// mayChangeAsOutsider reports whether a client that is not a member may change a group's offset. It
// runs in the metadata's event loop.
//
// The group must have no members. A commit (protocol.CommitOffset) has a second condition, because
// it states that the client has processed messages that it polled as a member. If the client has
// joined no group in its present session, it polled them in an earlier one: before it was removed
// from the group, or before the cluster was restored from a backup. A restore has also erased the
// results of that processing, so the commit must fail (R35).
func (s *Session) mayChangeAsOutsider(body protocol.Body, group protocol.GroupRef) bool {
	machine := s.broker.meta.machine
	_, isCommit := body.(*protocol.CommitOffset)
	_, hasJoined := machine.MayBeMembers()[s.member]
	return !machine.HasMembers(group) && (!isCommit || hasJoined)
}
