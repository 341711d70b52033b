package broker

import (
	"context"
	"slices"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/statemachine/metadata"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/groups"
)

// target is where a request about a partition goes: to a group, with a body that names the
// consumer as it is stored. Without a group it is a member's poll of what is not its own.
type target struct {
	group *Group
	// as is the partition as the metadata described it when the request was routed.
	as   metadata.Group
	body []byte
	// stamp is the partition's floor at that time.
	stamp wire.Op
	// producer is the session of a numbered send, or the one that an attach opens.
	producer writer
	// cursor is set in a consumer group's request, and stores if it stores an offset. handover is the
	// generation of the handover that the request has to wait for.
	cursor   metadata.Cursor
	stores   *uint64
	handover uint64
}

// about is what a request says of the partition that it is about.
type about struct {
	topic protocol.TopicRef
	// to is set in a batch, selector in the others.
	to       *protocol.Partitioning
	selector protocol.Selector
	// consumer is a part of body, which is encoded again if the consumer is renamed.
	consumer *protocol.Consumer
	body     protocol.Body
	producer writer
}

// readAbout reads the body of an operation, or of a question; false if it cannot be read.
func readAbout(m *wire.Request) (a about, ok bool) {
	read := func(body protocol.Body) { a.body, ok = body, protocol.Decode(m.Body, body) == nil }
	batch := func(s *protocol.Send) {
		a.topic, a.to = protocol.TopicRef{Stream: s.Stream, Topic: s.Topic}, &s.Partitioning
	}
	offset := func(o *protocol.GetOffset) {
		a.topic = protocol.TopicRef{Stream: o.Stream, Topic: o.Topic}
		a.consumer, a.selector = &o.Consumer, o.Partition
	}
	switch code := protocol.Code(m.Code).Query(); {
	case m.Operation == protocol.OperationSend:
		r := &protocol.Send{}
		read(r)
		batch(r)
	case m.Operation == protocol.OperationSendNumbered:
		r := &protocol.NumberedSend{}
		read(r)
		batch(&r.Send)
		a.producer = writer{client: r.Producer, session: r.Session, last: r.Number - 1}
		ok = ok && !r.Producer.IsZero() && r.Session > 0 && r.Number > 0 && m.Group != 0
	case m.Operation == protocol.OperationStoreOffset:
		r := &protocol.StoreOffset{}
		read(r)
		offset(&r.GetOffset)
	case m.Operation == protocol.OperationDeleteOffset:
		r := &protocol.DeleteOffset{}
		read(r)
		offset(&r.GetOffset)
	case code == protocol.CodeGetOffset:
		r := &protocol.GetOffset{}
		read(r)
		offset(r)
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

// dispatch routes a request to its partition and has send deliver it, again for as long as the
// primary finds it stale. Send is told whether a log may hold an earlier copy, and reports whether
// one may now. A request that is refused here has a reply with a status alone.
func (s *Session) dispatch(ctx context.Context, m *wire.Request, strict bool,
	send func(t target, held bool) (*wire.Reply, bool),
) (target, *wire.Reply) {
	var holder *Group
	for turn := s.roundRobin; ; s.roundRobin = turn { // A balanced send keeps its partition.
		t, status := s.locate(ctx, m, strict)
		if holder != nil && (status != protocol.StatusOK || t.group != holder) {
			delete(s.writers, holder.id) // Its number stays open.
			return t, &wire.Reply{Status: uint32(protocol.StatusNotCommitted)}
		}
		if status != protocol.StatusOK || t.group == nil {
			return t, &wire.Reply{Status: uint32(status)}
		}
		reply, held := send(t, holder != nil)
		if reply.Status != uint32(statusStale) {
			return t, reply
		}
		if held {
			holder = t.group
		}
		if challenge := s.catchUp(ctx, t.group, t.stamp, reply); challenge != 0 {
			s.settle(ctx, t.group, demand{Challenge: challenge}) // If it fails, the next try says so.
		}
	}
}

// locate finds the partition that a request is about, and whether its client may use it. This
// node's metadata may be old, so a refusal is checked against the primary's (R19). A request that
// is not strict is refused without that check if the primary does not answer.
func (s *Session) locate(ctx context.Context, m *wire.Request, strict bool) (
	target, protocol.Status,
) {
	c, turn := s.broker.catalogue, s.roundRobin
	for checked, waits := false, 0; ctx.Err() == nil; s.roundRobin = turn {
		s.seen = max(s.seen, c.revisions.heard.get())
		t, status, err := s.locateHere(ctx, m)
		switch {
		case err != nil:
			return t, protocol.StatusNotAccepted
		case status == protocol.StatusInvalidFormat:
			return t, status
		case t.group != nil:
			t.stamp = t.group.floor()
			if uint64(t.stamp) > s.version { // The route is too old.
				s.seen = max(s.seen, t.stamp)
				continue
			}
			if strict && !s.prepare(ctx, t) {
				return t, protocol.StatusNotAccepted
			}
			return t, status
		case status == statusHandover && t.handover != s.awaited:
			if waits++; waits >= handoverTicks {
				s.awaited = t.handover
			}
			s.pause(ctx)
		case !checked:
			if checked = true; !s.synchronize(ctx, strict) && strict {
				return t, protocol.StatusNotAccepted
			}
		case status == protocol.StatusNotAccepted: // The partition is being started.
			s.pause(ctx)
		case strict && !s.fenceRefusal(ctx, t.as.ID):
			return t, protocol.StatusNotAccepted
		default:
			return t, status
		}
	}
	return target{}, protocol.StatusNotAccepted
}

// synchronize makes the session see what the metadata's primary has committed, and reports whether
// the primary has answered. Unless strict, it does not wait long.
func (s *Session) synchronize(ctx context.Context, strict bool) bool {
	if !strict {
		var cancel context.CancelFunc
		ctx, cancel = s.broker.around.Clock.WithTimeout(ctx, groups.RetryPause)
		defer cancel()
	}
	_, status := s.describe(ctx, protocol.CodePing, nil, true)
	return status == protocol.StatusOK
}

// prepare makes sure that a partition has carried out the purges and deletions of its route before
// it gets a request, and that no deleted partition of the same name still takes any. It costs a
// round only once after each such change.
func (s *Session) prepare(ctx context.Context, t target) bool {
	gate := &t.group.gate
	if gate.opened.get() == 0 {
		if !s.fence(ctx, nil) {
			return false
		}
		gate.opened.raise(1)
	}
	if t.as.Purges > gate.purges.get() || t.as.Below > gate.below.get() {
		if !s.settle(ctx, t.group, demand{Purges: t.as.Purges, Below: t.as.Below}) {
			return false
		}
		gate.purges.raise(t.as.Purges)
		gate.below.raise(t.as.Below)
	}
	return true
}

// locateHere is locate by what this process knows of the catalogue.
func (s *Session) locateHere(ctx context.Context, m *wire.Request) (
	target, protocol.Status, error,
) {
	a, ok := readAbout(m)
	if !ok {
		return target{}, protocol.StatusInvalidFormat, nil
	}
	r, err := s.find(ctx, a.topic)
	if err != nil {
		return target{}, 0, err
	}
	t := target{body: m.Body, producer: a.producer}
	t.as, _ = r.partition(a.selector.Partition)
	place, status := s.place(ctx, r, &a)
	if status != protocol.StatusOK || place == resync && a.polls() {
		return t, status, nil
	}
	may := r.poll
	if a.to != nil || !a.producer.client.IsZero() {
		may = r.send
	}
	t.as, status = r.partition(place)
	switch {
	case status != protocol.StatusOK:
		return t, status, nil
	case may != protocol.StatusOK:
		return t, may, nil
	case m.Group > t.as.ID: // The client has seen a later partition than this replica has.
		return t, protocol.StatusNotAccepted, nil
	case m.Group != 0 && m.Group != t.as.ID:
		return t, protocol.StatusPartitionReplaced, nil
	}
	if a.ofGroup() {
		if status, err = s.asGroup(ctx, r, &a, &t); err != nil || status != protocol.StatusOK {
			return t, status, err
		}
		t.body = protocol.MustAppend(nil, a.body)
	}
	t.group = s.broker.Group(t.as.ID)
	if t.group == nil {
		return t, protocol.StatusNotAccepted, nil // It is being started.
	}
	return t, protocol.StatusOK, nil
}

// ofGroup reports whether the request is that of a consumer group.
func (a *about) ofGroup() bool { return a.consumer != nil && a.consumer.Kind == protocol.Group }

// polls reports whether the request is a poll of a consumer group.
func (a *about) polls() bool {
	_, is := a.body.(*protocol.Poll)
	return is && a.ofGroup()
}

// changesOffset reports whether the request stores or deletes an offset.
func (a *about) changesOffset() bool {
	switch a.body.(type) {
	case *protocol.StoreOffset, *protocol.DeleteOffset:
		return true
	}
	return false
}

func (a *about) group() protocol.GroupRef {
	return protocol.GroupRef{Stream: a.topic.Stream, Topic: a.topic.Topic, Group: a.consumer.ID}
}

// place chooses the partition of a request. For a member's poll it may be [resync].
func (s *Session) place(ctx context.Context, r *route, a *about) (uint32, protocol.Status) {
	switch {
	case a.to != nil:
		return s.choose(r, *a.to), protocol.StatusOK
	case a.changesOffset() && !a.selector.Given && s.iggy():
		return 0, protocol.StatusInvalidIdentifier
	case a.polls() && len(r.groups) > 0:
		return s.mayRead(ctx, r, a.group(), a.selector)
	}
	return a.selector.Partition, protocol.StatusOK
}

// asGroup replaces the name of a consumer group by its id. Only the member that a partition is
// assigned to may change the group's offset in it. During a handover only the old owner may, and
// the new owner may not poll. Outside the Iggy profile, any client may while the group is empty.
func (s *Session) asGroup(ctx context.Context, r *route, a *about, t *target) (
	protocol.Status, error,
) {
	who := a.group()
	if status, err := s.consumer(ctx, r, a.topic, a.consumer); err != nil || status != 0 {
		return status, err
	}
	t.cursor = metadata.Cursor{Partition: t.as.ID, ConsumerGroup: a.consumer.ID.ID}
	if store, is := a.body.(*protocol.StoreOffset); is {
		t.stores = &store.Offset
	}
	h, pending := r.handovers[t.cursor]
	if pending && h.From == s.member || !a.changesOffset() && !a.polls() {
		return protocol.StatusOK, nil // The old owner's poll was answered with resync before.
	}
	share, status := s.cachedShare(ctx, r, who)
	c := s.broker.catalogue
	if status == protocol.StatusMemberNotFound && a.changesOffset() && !c.iggy.Load() {
		owned := false
		if err := c.do(ctx, func() { owned = c.machine.HasMembers(who) }); err != nil || !owned {
			return protocol.StatusOK, err
		}
	}
	switch {
	case status != protocol.StatusOK:
		return status, nil
	case !slices.Contains(share.Partitions, t.as.Partition):
		return protocol.StatusNotAssigned, nil
	case pending:
		t.handover = h.Generation
		return statusHandover, nil
	}
	return protocol.StatusOK, nil
}
