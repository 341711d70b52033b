package broker

import (
	"context"
	"slices"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/statemachine/metadata"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// target is where a request about a partition goes: to a group, with a body that names the
// consumer as it is stored. Without a group it is a member's poll of what is not its own.
type target struct {
	group *Group
	// as is the partition as the metadata described it when the request was routed.
	as   metadata.Group
	body []byte
	// producer is the session of a numbered send, or the one that an attach opens.
	producer writer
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

// locate finds the partition that a request is about, and whether its client may. What this
// process knows of the catalogue may be old: before a strict request is refused, the primary
// says how far the catalogue has come.
//
// Errors: the catalogue does not answer in time.
func (s *Session) locate(ctx context.Context, m *wire.Request, strict bool) (
	target, protocol.Status, error,
) {
	t, status, err := s.locateHere(ctx, m)
	if err != nil || status == protocol.StatusOK || status == protocol.StatusInvalidFormat ||
		!strict {
		return t, status, err
	}
	if _, said := s.describe(ctx, protocol.CodePing, nil, true); said != protocol.StatusOK {
		return t, protocol.StatusNotAccepted, nil
	}
	return s.locateHere(ctx, m)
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
	place, status := s.place(ctx, r, &a)
	if status != protocol.StatusOK || place == resync && a.polls() {
		return t, status, nil
	}
	may := r.poll
	if a.to != nil || !a.producer.client.IsZero() {
		may = r.send
	}
	switch t.as, status = r.partition(place); {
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
		if status, err = s.asGroup(ctx, r, &a); err != nil || status != protocol.StatusOK {
			return t, status, err
		}
		t.body = protocol.MustAppend(nil, a.body)
	}
	if t.group = s.broker.Group(t.as.ID); t.group == nil {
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

func (a *about) group() protocol.GroupRef {
	return protocol.GroupRef{Stream: a.topic.Stream, Topic: a.topic.Topic, Group: a.consumer.ID}
}

// place chooses the partition of a request. For a member's poll it may be [resync].
func (s *Session) place(ctx context.Context, r *route, a *about) (uint32, protocol.Status) {
	switch {
	case a.to != nil:
		return s.choose(r, *a.to), protocol.StatusOK
	case a.polls() && len(r.groups) > 0:
		return s.mayRead(ctx, r, a.group(), a.selector)
	}
	return a.selector.Partition, protocol.StatusOK
}

// asGroup replaces the name of a consumer group by its id. Only the member that a partition is
// assigned to may change the group's offset in it.
func (s *Session) asGroup(ctx context.Context, r *route, a *about) (protocol.Status, error) {
	switch a.body.(type) {
	case *protocol.StoreOffset, *protocol.DeleteOffset:
		share, status := s.cachedShare(ctx, r, a.group())
		if status != protocol.StatusOK {
			return status, nil
		}
		if !slices.Contains(share.Partitions, a.selector.Partition) {
			return protocol.StatusNotAssigned, nil
		}
	}
	return s.consumer(ctx, r, a.topic, a.consumer)
}
