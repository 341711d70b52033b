package metadata

import (
	"cmp"
	"slices"
)

// Each partition that moves to another member pauses for a handover. If member i of n owned every
// n-th partition from i on, a join or a leave would move most of them. From balanceLevel on, a
// group therefore records its owners, and moves only the partitions that the balance needs.
//
// For example, three members have four partitions each, and a fourth joins. It gets one partition
// of each. If it leaves again, only its own three partitions move.

// balanceLevel is the feature level from which a group records its owners.
const balanceLevel = 6

// noPlace stands for a member that has left, or for the owner of a new partition.
const noPlace = -1

// placeOfOwner returns the index in members of a partition's owner. The group must have a member.
func (g *consumerGroup) placeOfOwner(partition int) int {
	switch {
	case g.owners == nil:
		return partition % len(g.members)
	case partition < len(g.owners):
		return g.owners[partition]
	}
	return noPlace
}

// ownersAmong returns the index of each partition's owner in a new list of members.
func (g *consumerGroup) ownersAmong(members []member, partitions int) []int {
	places := make(map[uint32]int, len(members))
	for place, m := range members {
		places[m.id] = place
	}
	owners := slices.Repeat([]int{noPlace}, partitions)
	for p := range owners {
		if owner, found := g.owner(p); found {
			if place, stays := places[owner.id]; stays {
				owners[p] = place
			}
		}
	}
	return owners
}

// balance changes as few owners as possible, so that each partition has one and the members' shares
// differ by at most one partition. A member that has too many keeps its lowest ones.
func balance(owners []int, members int) {
	owned, order := make([]int, members), make([]int, members)
	for place := range order {
		order[place] = place
	}
	for _, place := range owners {
		if place != noPlace {
			owned[place]++
		}
	}
	// The larger shares go to the members that own the most.
	slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(owned[b], owned[a]) })
	room := slices.Repeat([]int{len(owners) / members}, members)
	for _, place := range order[:len(owners)%members] {
		room[place]++
	}
	var free []int
	for p, place := range owners {
		if place != noPlace && room[place] > 0 {
			room[place]--
		} else {
			free = append(free, p)
		}
	}
	place := 0
	for _, p := range free {
		for room[place] == 0 {
			place++
		}
		owners[p] = place
		room[place]--
	}
}

// recordsOwners reports whether any group does, so that a snapshot needs version 4.
func (m *Machine) recordsOwners() bool {
	for _, g := range m.consumerGroups {
		if g.owners != nil {
			return true
		}
	}
	return false
}

// appendOwners and restoreOwners are the part that only a VMD4 snapshot has.
func (m *Machine) appendOwners(dst []byte) []byte {
	for _, g := range m.consumerGroups {
		dst = append(dst, flagByte(g.owners != nil))
		for _, place := range g.owners {
			dst = u32(dst, uint32(place))
		}
	}
	return dst
}

func (m *Machine) restoreOwners(r *reader) error {
	for t, g := range m.consumerGroups {
		if r.u8() != 1 {
			continue
		}
		if err := r.count("owners", uint32(len(t.partitions)), limitMax, ownerBytes); err != nil {
			return err
		}
		for p := range t.partitions {
			place := r.u32()
			if place >= uint32(len(g.members)) {
				return damaged("consumer group %d: partition %d has owner %d, expected one of %d members",
					g.id, p, place, len(g.members))
			}
			g.owners = append(g.owners, int(place))
		}
	}
	return nil
}
