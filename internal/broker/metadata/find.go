package metadata

import "github.com/viewstamp/viewstamp/impl/protocol"

func (s *named[T]) find(who protocol.Identifier, noID, noName protocol.Status) (
	T, protocol.Status,
) {
	if who.Kind == protocol.ByName {
		if item, found := s.byName(who.Name); found {
			return item, protocol.StatusOK
		}
		return *new(T), noName
	}
	item, found := s.byID(who.ID)
	if !found {
		return item, noID
	}
	return item, protocol.StatusOK
}

func (m *Machine) findStream(who protocol.Identifier) (*stream, protocol.Status) {
	return m.streams.find(who, protocol.StatusStreamIDNotFound, protocol.StatusStreamNameNotFound)
}

func (m *Machine) findTopic(who protocol.TopicRef) (*topic, protocol.Status) {
	s, status := m.findStream(who.Stream)
	if status != protocol.StatusOK {
		return nil, status
	}
	return s.topics.find(who.Topic,
		protocol.StatusTopicIDNotFound, protocol.StatusTopicNameNotFound)
}

func (m *Machine) findConsumerGroup(
	who protocol.GroupRef,
) (*topic, *consumerGroup, protocol.Status) {
	t, status := m.findTopic(protocol.TopicRef{Stream: who.Stream, Topic: who.Topic})
	if status != protocol.StatusOK {
		return nil, nil, status
	}
	g, status := t.findGroup(who.Group)
	return t, g, status
}

func (t *topic) findGroup(who protocol.Identifier) (*consumerGroup, protocol.Status) {
	return t.consumers.find(who, protocol.StatusGroupIDNotFound, protocol.StatusGroupNameNotFound)
}

func (m *Machine) findUser(who protocol.Identifier) (*user, protocol.Status) {
	return m.users.find(who, protocol.StatusResourceNotFound, protocol.StatusResourceNotFound)
}

// FindPartition returns the replica group of a partition.
//
// Refusals: the stream, topic or partition does not exist.
func (m *Machine) FindPartition(who protocol.TopicRef, partition uint32) (Group, protocol.Status) {
	t, status := m.findTopic(who)
	switch {
	case status != protocol.StatusOK:
		return Group{}, status
	case uint64(partition) >= uint64(len(t.partitions)):
		return Group{}, protocol.StatusPartitionNotFound
	}
	return home{topic: t, partition: partition}.group(), protocol.StatusOK
}

// Names returns the names of a stream, of its topic and of that topic's consumer group, by their
// ids. All three are empty if the stream or the topic does not exist, and the last if the consumer
// group does not.
func (m *Machine) Names(streamID, topicID, groupID uint32) (stream, topic, group string) {
	t, status := m.findTopic(
		protocol.TopicRef{Stream: protocol.ID(streamID), Topic: protocol.ID(topicID)})
	if status != protocol.StatusOK {
		return "", "", ""
	}
	if g, found := t.consumers.byID(groupID); found {
		group = g.name
	}
	return t.stream.name, t.name, group
}

// FindGroup returns the id of a consumer group, under which its offsets are stored.
//
// Refusals: the stream, topic or consumer group does not exist.
func (m *Machine) FindGroup(who protocol.GroupRef) (uint32, protocol.Status) {
	_, g, status := m.findConsumerGroup(who)
	if status != protocol.StatusOK {
		return 0, status
	}
	return g.id, status
}

// MayPoll returns OK if the user may poll the partition's messages and manage its offsets, and
// [protocol.StatusUnauthorized] otherwise. If the partition does not exist, only the root and users
// with a global permission get OK.
func (m *Machine) MayPoll(user uint32, group Group) protocol.Status {
	return m.mayUse(user, actPoll, group)
}

// MaySend is like MayPoll, for sending to the partition.
func (m *Machine) MaySend(user uint32, group Group) protocol.Status {
	return m.mayUse(user, actSend, group)
}

func (m *Machine) mayUse(user uint32, act action, group Group) protocol.Status {
	var s *stream
	var t *topic
	if h, exists := m.homes[group.ID]; exists {
		s, t = h.topic.stream, h.topic
	}
	return refuseIf(!m.allowed(user, act, s, t), protocol.StatusUnauthorized)
}
