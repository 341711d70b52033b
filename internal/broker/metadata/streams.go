package metadata

import (
	"unicode/utf8"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/topicconfig"
)

const (
	// nameMaxBytes bounds every name: its length is one byte on the wire.
	nameMaxBytes = 255

	// firstID is the first id of a stream, topic and consumer group. User ids begin at 0, with the
	// root.
	firstID = 1
)

func validName(name string) bool {
	return name != "" && len(name) <= nameMaxBytes && utf8.ValidString(name)
}

type stream struct {
	label
	topics named[*topic]
	iggy   bool // a copy of Machine.iggy
}

type topic struct {
	label
	stream *stream
	// given has the options that clients set, and options the effective values of all options.
	given      []protocol.Option
	options    topicconfig.TopicOptions
	partitions []partition // by id, from 0
	consumers  named[*consumerGroup]
}

// partition is a partition of a topic, with the group that replicates its log.
type partition struct {
	group   wire.GroupID
	created uint64
	purges  uint64 // since it was created
	// below is the offset below which segments are to be deleted.
	below uint64
}

func (m *Machine) createStream(now uint64, name string) (*stream, protocol.Status) {
	switch _, taken := m.streams.byName(name); {
	case taken:
		return nil, protocol.StatusStreamExists
	case m.streams.full(m.limits.Streams):
		return nil, protocol.StatusTooManyStreams
	}
	s := &stream{label: label{name: name, created: now}, topics: newNamed[*topic](m.firstID())}
	s.iggy = m.iggy
	// The Iggy profile reuses the lowest free id.
	m.streams.addAs(s, m.iggy)
	return s, protocol.StatusOK
}

func (m *Machine) updateStream(s *stream, name string) protocol.Status {
	if other, taken := m.streams.byName(name); taken && other != s {
		return protocol.StatusStreamExists
	}
	m.streams.rename(s, name)
	for _, t := range s.topics.items {
		m.reviseTopic(t)
	}
	return protocol.StatusOK
}

func (m *Machine) deleteStream(s *stream) protocol.Status {
	for _, t := range s.topics.items {
		m.dropPartitions(t, len(t.partitions))
	}
	m.streams.remove(s)
	m.forget(s, nil)
	return protocol.StatusOK
}

func (m *Machine) purgeStream(s *stream) protocol.Status {
	for _, t := range s.topics.items {
		m.purgeTopic(t)
	}
	return protocol.StatusOK
}

func (m *Machine) createTopic(
	now uint64, s *stream, name string, partitions uint32,
	defaults topicconfig.TopicOptions, given []protocol.Option,
) (*topic, protocol.Status) {
	options, status := m.resolveAtLevel(defaults, given, topicconfig.Creating)
	switch _, taken := s.topics.byName(name); {
	case taken:
		return nil, protocol.StatusTopicExists
	case status != protocol.StatusOK:
		return nil, status
	case partitions > m.room(0):
		return nil, protocol.StatusTooManyPartitions
	case s.topics.full(m.limits.Topics):
		return nil, protocol.StatusTooManyTopics
	}
	t := &topic{
		label: label{name: name, created: now}, stream: s, given: merge(nil, given),
		options:   options,
		consumers: newNamed[*consumerGroup](m.firstID()),
	}
	s.topics.addAs(t, m.iggy)
	m.addPartitions(now, t, partitions)
	return t, protocol.StatusOK
}

func (m *Machine) updateTopic(t *topic, name string, changed []protocol.Option) protocol.Status {
	options, status := m.resolveAtLevel(t.options, changed, topicconfig.Changing)
	given := merge(t.given, changed)
	switch other, taken := t.stream.topics.byName(name); {
	case taken && other != t:
		return protocol.StatusTopicExists
	case status != protocol.StatusOK:
		return status
	case optionBytes(given) > m.limits.OptionBytes:
		return protocol.StatusInvalidFormat
	}
	t.stream.topics.rename(t, name)
	if options != t.options {
		m.reportNewOptions(t)
	}
	t.given, t.options = given, options
	m.touchTopic(t)
	return protocol.StatusOK
}

func (m *Machine) deleteTopic(t *topic) protocol.Status {
	m.dropPartitions(t, len(t.partitions))
	t.stream.topics.remove(t)
	m.forget(t.stream, t)
	return protocol.StatusOK
}

// purgeTopic deletes no messages itself, but increments each partition's count of purges. Each
// partition deletes its messages later, with an op in its own log. In the Iggy profile, which
// imitates Apache Iggy, the partitions are replaced by empty ones instead.
func (m *Machine) purgeTopic(t *topic) protocol.Status {
	if m.iggy {
		m.replacePartitions(t)
		return protocol.StatusOK
	}
	for i := range t.partitions {
		t.partitions[i].purges++
	}
	m.touchTopic(t)
	return protocol.StatusOK
}

// deleteSegments records that the partition with the given index must delete its segments that end
// at or below the offset below.
func (m *Machine) deleteSegments(t *topic, index uint32, below uint64) protocol.Status {
	p := &t.partitions[index]
	p.below = max(p.below, below)
	m.revise(p.group, false)
	m.touch(p.group)
	return protocol.StatusOK
}

func (m *Machine) createPartitions(now uint64, t *topic, count uint32) protocol.Status {
	switch {
	case count == 0:
		return protocol.StatusInvalidPartitions
	case count > m.room(len(t.partitions)):
		return protocol.StatusTooManyPartitions
	}
	// If the topic gets its first partitions, mark them as ownerless, so that redistribute gives none
	// to a consumer group's member that no node hears from (absence.go).
	if len(t.partitions) == 0 && m.levels.Enabled >= absenceLevel {
		t.disown()
	}
	m.addPartitions(now, t, count)
	m.touchTopic(t)
	m.redistribute(t)
	return protocol.StatusOK
}

// deletePartitions removes the newest count partitions, or all if the topic has fewer.
func (m *Machine) deletePartitions(_ uint64, t *topic, count uint32) protocol.Status {
	if count == 0 {
		return protocol.StatusInvalidPartitions
	}
	m.dropPartitions(t, int(min(uint64(count), uint64(len(t.partitions)))))
	m.touchTopic(t)
	m.redistribute(t)
	return protocol.StatusOK
}

// room returns how many partitions the limits allow to be added to a topic. has is the topic's
// present number.
func (m *Machine) room(has int) uint32 {
	topic := max(int64(m.limits.TopicPartitions)-int64(has), 0)
	all := max(int64(m.limits.Partitions)-int64(len(m.homes)), 0)
	return uint32(min(topic, all))
}

func (m *Machine) createConsumerGroup(
	now uint64, t *topic, name string,
) (*consumerGroup, protocol.Status) {
	switch _, taken := t.consumers.byName(name); {
	case taken:
		return nil, protocol.StatusGroupExists
	case t.consumers.full(m.limits.ConsumerGroups):
		return nil, protocol.StatusTooManyGroups
	}
	g := &consumerGroup{label: label{name: name, created: now}}
	t.consumers.add(g)
	if t.options.KeepUnread { // The partitions must keep messages for the group.
		m.touchTopic(t)
	}
	return g, protocol.StatusOK
}

func (m *Machine) deleteGroup(t *topic, g *consumerGroup) protocol.Status {
	t.consumers.remove(g)
	for _, p := range t.partitions { // Each partition must delete the group's offset.
		m.touch(p.group)
	}
	return protocol.StatusOK
}
