package metadata

import (
	"math"
	"slices"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// membersMax bounds the members of a consumer group.
const membersMax = 1024

// consumerGroup is a set of consumers that share the partitions of a topic.
type consumerGroup struct {
	label
	// members are in the order in which they joined. next is the id of the member that joined last, so
	// the next one gets next+1.
	members []member
	next    uint32
	// owners has, for each partition, the index of its owner in members, or noPlace. It is nil if the
	// group has no member or no partition. It is also nil if the last assignment was made below
	// feature level balanceLevel, and partition p then belongs to member p mod len(members).
	owners []int
	// generation rises with each new distribution of the partitions.
	generation uint64
}

// member is a client that has joined a consumer group. The membership is tied to the client's row
// in the client table, and not to a connection.
type member struct {
	id     uint32
	client wire.ClientID
	// handsOver is set if the next owner of a partition that is taken from this member must wait until
	// this member has finished with it ([Handover]).
	handsOver bool
	// absence is how many milliseconds no node had heard from the member, as of the last
	// [OperationAbsences]. It is 0 for a member that is present.
	absence uint32
}

// membersMax returns the limit on the members of a consumer group. In the Iggy profile, which
// imitates Apache Iggy, only the number of sessions limits them.
func (m *Machine) membersMax() uint32 {
	if m.iggy {
		return limitMax
	}
	return membersMax
}

func (g *consumerGroup) find(client wire.ClientID) int {
	return slices.IndexFunc(g.members, func(m member) bool { return m.client == client })
}

// share returns the partitions of the member at an index in members.
func (g *consumerGroup) share(t *topic, place int) []uint32 {
	all := []uint32{}
	for p := range t.partitions {
		if g.placeOfOwner(p) == place {
			all = append(all, uint32(p))
		}
	}
	return all
}

// join makes the client of the op a member. It changes nothing if the client is a member already.
func (e *execution) join(t *topic, g *consumerGroup) protocol.Status {
	switch {
	case e.client.IsZero():
		return protocol.StatusInvalidFormat
	case g.find(e.client) >= 0:
		return protocol.StatusOK
	case g.next == math.MaxUint32:
		return protocol.StatusNoMemberID
	case uint32(len(g.members)) >= e.membersMax():
		return protocol.StatusFeatureUnavailable
	}
	g.next++
	e.reassign(t, g, append(g.members, member{
		id: g.next, client: e.client, handsOver: e.op == OperationJoinWithHandover,
	}))
	e.joined[e.client] = struct{}{}
	return protocol.StatusOK
}

func (e *execution) leave(t *topic, g *consumerGroup) protocol.Status {
	return refuseIf(!e.drop(t, g, e.client), protocol.StatusMemberNotFound)
}

// drop removes a client from a consumer group, and reports whether it was a member.
func (m *Machine) drop(t *topic, g *consumerGroup, client wire.ClientID) bool {
	place := g.find(client)
	if place < 0 {
		return false
	}
	m.reassign(t, g, slices.Concat(g.members[:place], g.members[place+1:]))
	return true
}

// SessionEnded removes a client from all consumer groups, because an op has ended its session. It
// implements statemachine.Machine.
func (m *Machine) SessionEnded(client wire.ClientID) {
	if _, joined := m.joined[client]; !joined {
		return
	}
	delete(m.joined, client)
	for t, g := range m.consumerGroups {
		if m.drop(t, g, client) {
			m.reviseTopic(t)
		}
	}
}

// consumerGroups yields all consumer groups with their topics, in the order of their ids.
func (m *Machine) consumerGroups(yield func(*topic, *consumerGroup) bool) {
	for _, s := range m.streams.items {
		for _, t := range s.topics.items {
			for _, g := range t.consumers.items {
				if !yield(t, g) {
					return
				}
			}
		}
	}
}

// Memberships returns the consumer groups of each member.
func (m *Machine) Memberships() map[wire.ClientID][]protocol.Membership {
	all := map[wire.ClientID][]protocol.Membership{}
	for t, g := range m.consumerGroups {
		for _, member := range g.members {
			all[member.client] = append(all[member.client],
				protocol.Membership{Stream: t.stream.id, Topic: t.id, Group: g.id})
		}
	}
	return all
}

// Holders returns the members of all consumer groups, because they hold state that ends with their
// sessions. It implements statemachine.Machine.
func (m *Machine) Holders() map[wire.ClientID]struct{} {
	if len(m.joined) == 0 {
		return nil
	}
	members := make(map[wire.ClientID]struct{}, len(m.joined))
	for _, g := range m.consumerGroups {
		for _, member := range g.members {
			members[member.client] = struct{}{}
		}
	}
	return members
}

// MayBeMembers returns a set with all members of consumer groups, and possibly some clients that
// have left. The map belongs to the machine, and must not be changed.
func (m *Machine) MayBeMembers() map[wire.ClientID]struct{} { return m.joined }

func (m *Machine) redistribute(t *topic) {
	for _, g := range t.consumers.items {
		if len(g.members) > 0 {
			m.reassign(t, g, g.members)
		}
	}
}

// Sync returns which partitions a member may read now.
//
// Refusals: the stream, topic or consumer group does not exist; MemberNotFound; Unauthorized.
func (m *Machine) Sync(user uint32, client wire.ClientID, who protocol.GroupRef) (
	protocol.Assignment, protocol.Status,
) {
	e := execution{Machine: m, user: user}
	var found protocol.Assignment
	status := e.onGroup(func(t *topic, g *consumerGroup) protocol.Status {
		place := g.find(client)
		if place < 0 {
			return protocol.StatusMemberNotFound
		}
		found = protocol.Assignment{Generation: g.generation, Partitions: g.share(t, place)}
		return protocol.StatusOK
	})(&who)
	return found, status
}

// details describes the group and its members for a client. In the Iggy profile, members are
// numbered from 0, so each id is shown lower by one.
func (g *consumerGroup) details(t *topic) *protocol.GroupDetails {
	d := &protocol.GroupDetails{GroupHeader: t.groupHeader(g)}
	for i, m := range g.members {
		d.Assignments = append(d.Assignments, protocol.GroupMember{
			ID: m.id - uint32(flagByte(t.stream.iggy)), Partitions: g.share(t, i),
		})
	}
	return d
}

func (g *consumerGroup) appendMembers(dst []byte) []byte {
	dst = u32(u64(u32(dst, g.next), g.generation), uint32(len(g.members)))
	for _, m := range g.members {
		dst = u64(u64(u32(dst, m.id), m.client.Lo), m.client.Hi)
	}
	return dst
}

func (m *Machine) restoreMembers(r *reader, g *consumerGroup) error {
	g.next, g.generation = r.u32(), r.u64()
	count := r.u32()
	if err := r.count("members", count, m.membersMax(), memberBytes); err != nil {
		return err
	}
	for range count {
		restored := member{id: r.u32(), client: wire.ClientID{Lo: r.u64(), Hi: r.u64()}}
		if restored.id > g.next || restored.client.IsZero() || g.find(restored.client) >= 0 {
			return damaged("consumer group %d: member %d, expected another client, and an id up to %d",
				g.id, restored.id, g.next)
		}
		g.members = append(g.members, restored)
		m.joined[restored.client] = struct{}{}
	}
	return nil
}

// HasMembers reports whether a consumer group exists and has a member.
func (m *Machine) HasMembers(who protocol.GroupRef) bool {
	_, g, status := m.findConsumerGroup(who)
	return status == protocol.StatusOK && len(g.members) > 0
}

// deletedGroups counts the topic's deleted consumer groups. Ids are never reused, so that is the
// number of ids issued, less the number of existing groups. Ids begin at firstID, or at 0 in the
// Iggy profile.
func (t *topic) deletedGroups() uint32 {
	issued := t.consumers.next
	if !t.stream.iggy {
		issued -= firstID
	}
	return issued - uint32(len(t.consumers.items))
}

// ConsumerGroups returns the ids of the consumer groups of a partition's topic, in ascending order.
func (m *Machine) ConsumerGroups(partition wire.GroupID) (ids []uint32) {
	if h, found := m.homes[partition]; found {
		for _, g := range h.topic.consumers.items {
			ids = append(ids, g.id)
		}
	}
	return ids
}

// DeletedGroup returns a function that reports whether an id belongs to a deleted consumer group of
// the partition's topic. The function uses a copy of the present state. Any goroutine may call it,
// and it does not see later deletions.
func (m *Machine) DeletedGroup(partition wire.GroupID) func(id uint32) bool {
	live := m.ConsumerGroups(partition)
	var next uint32
	if h, found := m.homes[partition]; found {
		next = h.topic.consumers.next
	}
	return func(id uint32) bool {
		_, lives := slices.BinarySearch(live, id)
		return id < next && !lives
	}
}
