package broker

import (
	"context"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/internal/broker/keys"
	"github.com/viewstamp/viewstamp/internal/broker/metadata"
)

// All sessions share the metadata's event loop, so asking it for each request would serialize them.
// Each session therefore caches what it needs of a topic, until the node executes another metadata
// op.

// route is a session's cached view of one topic: partitions, permissions and consumer groups.
type route struct {
	partitionList
	// send is StatusOK if the user may send to the topic, and otherwise the refusal.
	send protocol.Status
	// poll is StatusOK if the user may poll the topic, and otherwise the refusal.
	poll protocol.Status
	// consumerGroups has the id of each consumer group that a request has named.
	consumerGroups map[protocol.Identifier]uint32
	// unknownGroups has the refusal for each name that was not found.
	unknownGroups map[protocol.Identifier]protocol.Status
	// assignments has this member's partitions in each consumer group.
	assignments map[protocol.Identifier]protocol.Assignment
	// handovers has the partitions, of all topics, that are passing from one member of a consumer
	// group to another (handover.go).
	handovers map[metadata.Cursor]metadata.Handover
}

// partitionList has the partitions of a topic. Sessions share it, and must not change it.
type partitionList struct {
	// groups has each partition's replica group, indexed by the partition's number.
	groups []metadata.Group
	// missing is the status for a partition beyond groups. It says whether the stream, the topic or
	// only the partition does not exist.
	missing protocol.Status
}

// listPartitions returns a topic's partitions. It runs in the metadata's event loop, and caches the
// list for all sessions until the next op. The sessions' own caches are not enough: each pipelined
// send has a session of its own, whose cache starts empty, and a topic can have thousands of
// partitions.
func (c *metadataCopy) listPartitions(ref protocol.TopicRef) partitionList {
	list := c.partitions[ref]
	for list.missing == protocol.StatusOK {
		var g metadata.Group
		g, list.missing = c.machine.FindPartition(ref, uint32(len(list.groups)))
		if list.missing == protocol.StatusOK {
			list.groups = append(list.groups, g)
		}
	}
	if len(list.groups) > 0 { // Names that do not exist must not fill the map.
		c.partitions[ref] = list
	}
	return list
}

func (s *Session) findRoute(ctx context.Context, ref protocol.TopicRef) (*route, error) {
	c := s.broker.meta
	if err := c.waitFor(ctx, s.seen); err != nil {
		return nil, err
	}
	version := c.op.Load()
	if s.routes == nil || s.routesOp != version {
		s.routes, s.routesOp = make(map[protocol.TopicRef]*route), version
	}
	if r := s.routes[ref]; r != nil {
		return r, nil
	}
	r := &route{
		consumerGroups: make(map[protocol.Identifier]uint32),
		unknownGroups:  make(map[protocol.Identifier]protocol.Status),
		assignments:    make(map[protocol.Identifier]protocol.Assignment),
	}
	err := c.do(ctx, func() {
		r.handovers = c.machine.Handovers()
		r.partitionList = c.listPartitions(ref)
		if len(r.groups) > 0 {
			first := r.groups[0]
			r.send, r.poll = c.machine.MaySend(s.user, first), c.machine.MayPoll(s.user, first)
		}
	})
	if err != nil {
		return nil, err
	}
	s.routes[ref] = r
	return r, nil
}

func (r *route) partition(p uint32) (metadata.Group, protocol.Status) {
	if uint64(p) < uint64(len(r.groups)) {
		return r.groups[p], protocol.StatusOK
	}
	return metadata.Group{}, r.missing
}

// mapping returns the rule by which the topic maps a key to a partition. A topic whose options have
// version 0 keeps the older hash, XXH3.
func (r *route) mapping() keys.Mapping {
	isOld := len(r.groups) > 0 && r.groups[0].Options.Version == 0
	return keys.Mapping{Partitions: uint32(len(r.groups)), XXH3: isOld}
}

// describeKeys answers [keys.Code], which asks how a topic maps message keys to partitions. It uses
// this node's copy of the metadata, so that producers can work while the metadata has no primary.
// The user must be allowed to poll the topic or to send to it. The copy may be stale, so before it
// refuses, the session catches up with the metadata's primary and tries once more.
func (s *Session) describeKeys(ctx context.Context, body []byte) ([]byte, protocol.Status) {
	var topic protocol.TopicRef
	if protocol.Decode(body, &topic) != nil {
		return nil, protocol.StatusInvalidFormat
	}
	for isCurrent := false; ; isCurrent = true {
		s.seen = max(s.seen, s.broker.meta.revisions.announced.get())
		r, err := s.findRoute(ctx, topic)
		if err != nil {
			return nil, protocol.StatusNotAccepted
		}
		_, status := r.partition(0)
		if status == protocol.StatusOK && r.poll != protocol.StatusOK {
			status = r.send
		}
		switch {
		case status == protocol.StatusOK:
			return r.mapping().Encode(), status
		case isCurrent:
			return nil, status
		case !s.synchronize(ctx, true):
			return nil, protocol.StatusNotAccepted
		}
	}
}

// partitionToSend picks the partition of a send: the one that it names, one by the hash of its key,
// or the next in rotation.
func (s *Session) partitionToSend(r *route, to protocol.Partitioning) uint32 {
	count := uint64(max(len(r.groups), 1))
	switch to.Kind {
	case protocol.ToPartition:
		return to.Partition
	case protocol.ByKey:
		return r.mapping().Partition(to.Key)
	case protocol.Balanced:
	}
	if s.usesIggyStatuses() && len(r.groups) > 0 { // This node's connections share one rotation.
		if first := s.broker.Group(r.groups[0].ID); first != nil && s.balancedTicket == 0 {
			s.balancedTicket = first.balancedSends.Add(1)
		}
		return uint32(uint64(max(s.balancedTicket, 1)-1) % count)
	}
	s.roundRobin++
	return uint32(uint64(s.roundRobin) % count)
}

// resolveConsumerGroup replaces a consumer group's name by the id under which its offsets are
// stored.
func (s *Session) resolveConsumerGroup(ctx context.Context, r *route, ref protocol.TopicRef,
	who *protocol.Consumer,
) (protocol.Status, error) {
	if id, known := r.consumerGroups[who.ID]; known {
		who.ID = protocol.ID(id)
		return protocol.StatusOK, nil
	}
	if status, known := r.unknownGroups[who.ID]; known {
		return status, nil
	}
	var id uint32
	var status protocol.Status
	err := s.broker.meta.do(ctx, func() {
		id, status = s.broker.meta.machine.FindGroup(protocol.GroupRef{
			Stream: ref.Stream, Topic: ref.Topic, Group: who.ID,
		})
	})
	switch {
	case err != nil:
		return 0, err
	case status != protocol.StatusOK:
		r.unknownGroups[who.ID] = status
		return status, nil
	}
	r.consumerGroups[who.ID] = id
	who.ID = protocol.ID(id)
	return protocol.StatusOK, nil
}
