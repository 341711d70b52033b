package metadata

import (
	"cmp"
	"maps"
	"slices"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/topicconfig"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// Group describes an existing partition: the replica group of its log, and the settings that the
// group's replicas need. In this file, "group" alone means a replica group, never a consumer group.
// Values can be compared with ==.
type Group struct {
	// ID identifies the group, and is never reused: a partition that is deleted and created again gets
	// a new ID. IDs start at 1, so none equals [MetadataGroup].
	ID wire.GroupID
	// Stream, Topic and Partition are the ids by which clients address the partition.
	Stream, Topic, Partition uint32
	// Created is the timestamp of the op that created it.
	Created uint64
	Options topicconfig.TopicOptions
	// Purges counts the purges requested since the partition was created. If the partition has
	// executed fewer, a purge is pending.
	Purges uint64
	// Below is the offset below which segments are to be deleted. If the partition still has a segment
	// that ends at or below it, a deletion is pending.
	Below uint64
	// Partitions is the number of the topic's partitions, which share the topic's size limit.
	Partitions uint32
	// DeletedGroups counts the topic's consumer groups that were deleted. The partition may still
	// store their offsets; see [Machine.DeletedGroup].
	DeletedGroups uint32
	// KeptFor counts the consumer groups for which the topic keeps unread messages; see
	// [Machine.ConsumerGroups]. It is 0 without [topicconfig.TopicOptions].KeepUnread.
	KeptFor uint32
}

// ChangeKind says whether a group was created, changed or removed.
type ChangeKind uint8

const (
	// GroupCreated means that the group exists and was not reported before.
	GroupCreated ChangeKind = iota + 1
	// GroupChanged means that a field of the group differs from the last report.
	GroupChanged
	// GroupRemoved means that a reported group no longer exists. It never comes back.
	GroupRemoved
)

var changeNames = [...]string{
	GroupCreated: "created", GroupChanged: "changed", GroupRemoved: "removed",
}

// String returns the kind in lower case.
func (k ChangeKind) String() string { return lists.Name(changeNames[:], k, "change") }

// Change describes what happened to a group since the last call of [Machine.TakeChanges]. Group is
// the current value or, for a removed group, the value that was reported last.
type Change struct {
	Kind  ChangeKind
	Group Group
}

// home locates a group's partition within its topic.
type home struct {
	topic     *topic
	partition uint32
}

func (h home) group() Group {
	p := h.topic.partitions[h.partition]
	return Group{
		ID: p.group, Stream: h.topic.stream.id, Topic: h.topic.id, Partition: h.partition,
		Created: p.created, Options: h.topic.options, Purges: p.purges, Below: p.below,
		Partitions: uint32(len(h.topic.partitions)), DeletedGroups: h.topic.deletedGroups(),
		KeptFor: h.topic.keptFor(),
	}
}

func (t *topic) keptFor() uint32 {
	if !t.options.KeepUnread {
		return 0
	}
	return uint32(len(t.consumers.items))
}

// feed records what TakeChanges has reported to the process, and which groups may have changed
// since. It is not part of the replicated state. Its size is bounded by the number of existing and
// reported groups.
type feed struct {
	reported map[wire.GroupID]Group
	dirty    map[wire.GroupID]struct{}
}

func newFeed() feed {
	return feed{reported: map[wire.GroupID]Group{}, dirty: map[wire.GroupID]struct{}{}}
}

// Groups returns the groups that exist, by id.
func (m *Machine) Groups() []Group {
	groups := make([]Group, 0, len(m.homes))
	for _, h := range m.homes { //nolint:maporder // They are sorted below.
		groups = append(groups, h.group())
	}
	slices.SortFunc(groups, func(a, b Group) int { return cmp.Compare(a.ID, b.ID) })
	return groups
}

// LastGroup returns the highest id that a group was ever given, 0 if there was none.
func (m *Machine) LastGroup() wire.GroupID { return m.nextGroup - 1 }

// Group returns the group with that id, or false if it does not exist.
func (m *Machine) Group(id wire.GroupID) (Group, bool) {
	h, found := m.homes[id]
	if !found {
		return Group{}, false
	}
	return h.group(), true
}

// TakeChanges returns the changes since its last call, at most one for each group, sorted by id.
// The first call reports every group as created. After [Machine.Restore] it reports how the
// snapshot differs from the earlier reports: new groups as created, and missing groups as removed.
// A group that was created and removed between two calls is not reported.
//
// A caller that applies all changes hosts exactly the groups that exist.
func (m *Machine) TakeChanges() []Change {
	changes := make([]Change, 0, len(m.feed.dirty))
	for _, id := range slices.Sorted(maps.Keys(m.feed.dirty)) {
		was, known := m.feed.reported[id]
		now, exists := m.Group(id)
		switch {
		case exists && !known:
			changes = append(changes, Change{Kind: GroupCreated, Group: now})
		case exists && now != was:
			changes = append(changes, Change{Kind: GroupChanged, Group: now})
		case known && !exists:
			changes = append(changes, Change{Kind: GroupRemoved, Group: was})
		}
		if exists {
			m.feed.reported[id] = now
		} else {
			delete(m.feed.reported, id)
		}
	}
	clear(m.feed.dirty)
	return changes
}

// touch notes that a group may differ from what was reported.
func (m *Machine) touch(id wire.GroupID) {
	_, known := m.feed.reported[id]
	if _, exists := m.homes[id]; exists || known {
		m.feed.dirty[id] = struct{}{}
	} else {
		delete(m.feed.dirty, id) // It was removed before it was ever reported.
	}
}

// touchTopic touches all partitions of a topic. It also tells the [Machine.OnRevise] callback that
// earlier routing to those partitions may now be wrong.
func (m *Machine) touchTopic(t *topic) {
	m.reviseTopic(t)
	for _, p := range t.partitions {
		m.touch(p.group)
	}
}

func (m *Machine) touchAll() {
	clear(m.feed.dirty)
	for id := range m.homes { //nolint:maporder // TakeChanges sorts them.
		m.touch(id)
	}
	for id := range m.feed.reported { //nolint:maporder // TakeChanges sorts them.
		m.touch(id)
	}
}

// addPartitions adds count partitions to a topic, each with a new group id. The caller must have
// checked the limits.
func (m *Machine) addPartitions(now uint64, t *topic, count uint32) {
	for range count {
		id := m.nextGroup
		m.nextGroup++
		m.homes[id] = home{topic: t, partition: uint32(len(t.partitions))}
		t.partitions = append(t.partitions, partition{group: id, created: now})
		m.touch(id)
	}
}

func (m *Machine) dropPartitions(t *topic, count int) {
	keep := len(t.partitions) - count
	for _, p := range t.partitions[keep:] {
		delete(m.homes, p.group)
		m.revise(p.group, true)
		m.touch(p.group)
	}
	t.partitions = t.partitions[:keep]
}

// LimitDeletion lowers a group's Below to end, the offset of the partition's next message. The
// restore of a backup calls it, because the backup's copy of the partition may be older than its
// copy of the metadata. Below could then lie beyond the partition's end, and new messages would be
// deleted (R35).
func (m *Machine) LimitDeletion(id wire.GroupID, end uint64) {
	if h, found := m.homes[id]; found {
		p := &h.topic.partitions[h.partition]
		p.below = min(p.below, end)
		m.touch(id)
	}
}
