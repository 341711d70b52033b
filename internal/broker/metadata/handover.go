package metadata

import (
	"cmp"
	"encoding/binary"
	"maps"
	"slices"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// A new assignment can take a partition from a member that is still processing messages of it. The
// new owner would read those messages again. So the partition is handed over in two steps. First
// the old owner may only store the group's offset, and the new owner may do nothing. Then
// [OperationEndHandovers] gives the partition to the new owner (spec/ConsumerGroups.tla).

// Cursor identifies one consumer group in one partition. Partition is the id of the partition's
// replica group. Neither id is ever reused.
type Cursor struct {
	Partition     wire.GroupID
	ConsumerGroup uint32
}

// Handover describes a reassigned partition that its previous owner, From, has not released yet.
type Handover struct {
	Cursor
	From wire.ClientID
	// Generation is the assignment that took the partition away. It keeps a late
	// [OperationEndHandovers] from ending a later handover.
	Generation uint64
}

// HandoverBytes is the size of an encoded [Handover].
const HandoverBytes = 8 + 4 + 16 + 8

// HandingOver reports whether a handover is pending.
func (m *Machine) HandingOver() bool { return len(m.handovers) > 0 }

// Handovers returns a copy of the pending handovers.
func (m *Machine) Handovers() map[Cursor]Handover {
	if len(m.handovers) == 0 {
		return nil
	}
	return maps.Clone(m.handovers)
}

// HandoversBody encodes handovers in a fixed order, as the body of [OperationEndHandovers].
func HandoversBody(handovers map[Cursor]Handover) []byte {
	sorted := slices.SortedFunc(maps.Values(handovers), func(a, b Handover) int {
		return cmp.Or(cmp.Compare(a.Partition, b.Partition),
			cmp.Compare(a.ConsumerGroup, b.ConsumerGroup))
	})
	body, _ := binary.Append(nil, binary.LittleEndian, sorted) // Their size is fixed.
	return body
}

// DecodeHandovers reads [HandoversBody]. It ignores an incomplete entry at the end.
func DecodeHandovers(body []byte) []Handover {
	all := make([]Handover, len(body)/HandoverBytes)
	_, _ = binary.Decode(body, binary.LittleEndian, all) // The bytes are there.
	return all
}

func (g *consumerGroup) owner(partition int) (_ member, found bool) {
	if len(g.members) == 0 || g.placeOfOwner(partition) == noPlace {
		return member{}, false
	}
	return g.members[g.placeOfOwner(partition)], true
}

func (g *consumerGroup) owns(client wire.ClientID, partition int) bool {
	owner, found := g.owner(partition)
	return found && owner.client == client
}

// reassign gives a consumer group its new list of members, and distributes the topic's partitions
// among them. Each such assignment has a new generation number. Each partition that moves begins a
// handover, if its old owner has joined with [OperationJoinWithHandover]. A handover that is
// already pending stays unchanged, and still waits for the member that last read the partition.
func (m *Machine) reassign(t *topic, g *consumerGroup, members []member) {
	before := *g
	g.members, g.owners = members, nil
	g.generation++
	if m.levels.Enabled >= balanceLevel && len(members) > 0 && len(t.partitions) > 0 {
		g.owners = before.ownersAmong(members, len(t.partitions))
		balance(g.owners, members)
	}
	for i, p := range t.partitions {
		cursor := Cursor{p.group, g.id}
		from, _ := before.owner(i)
		if _, pending := m.handovers[cursor]; !pending && from.handsOver && !g.owns(from.client, i) {
			m.handovers[cursor] = Handover{Cursor: cursor, From: from.client, Generation: g.generation}
		}
	}
	m.pruneHandovers()
}

// pruneHandovers ends the handovers that have nothing to wait for: the partition, the consumer
// group or the old owner is gone, or the old owner has the partition again.
func (m *Machine) pruneHandovers() {
	maps.DeleteFunc(m.handovers, func(_ Cursor, h Handover) bool {
		home, exists := m.homes[h.Partition]
		if !exists {
			return true
		}
		g, exists := home.topic.consumers.byID(h.ConsumerGroup)
		return !exists || g.find(h.From) < 0 || g.owns(h.From, int(home.partition))
	})
}

// endHandovers executes [OperationEndHandovers]. It ignores an entry that does not match a pending
// handover exactly.
func (m *Machine) endHandovers(body []byte) protocol.Status {
	for _, h := range DecodeHandovers(body) {
		if pending, found := m.handovers[h.Cursor]; found && pending == h {
			delete(m.handovers, h.Cursor)
			m.revise(h.Partition, false)
		}
	}
	return protocol.StatusOK
}
