package consumergroups

import (
	"cmp"
	"fmt"
	"math/bits"
	"slices"

	"github.com/viewstamp/viewstamp/internal/models/canonical"
)

// balance is ConsumerGroups!Balance.
func (m *machine) balance(g *Group) {
	partitions := int(g.Partitions)
	has := func(i int) int { return bits.OnesCount8(m.share(g, i)) }
	seats, shared := make([]int, g.Count), partitions
	var order []int
	for i, member := range g.Members[:g.Count] {
		if g.isAbsent(member.Client) && !m.bugs.AbsentGetsPartitions {
			seats[i], shared = has(i), shared-has(i)
		} else {
			order = append(order, i)
		}
	}
	if m.bugs.NewestGetsMost {
		slices.Reverse(order)
	} else {
		slices.SortStableFunc(order, func(i, j int) int { return cmp.Compare(has(j), has(i)) })
	}
	for rank, i := range order {
		seats[i] = shared / len(order)
		if rank < shared%len(order) {
			seats[i]++
		}
	}
	var owners [PartitionsMax]uint8
	for p := range partitions {
		if i := g.place(g.owners[p]); i >= 0 && seats[i] > 0 {
			owners[p] = g.owners[p]
			seats[i]--
		}
	}
	for p := range partitions {
		if owners[p] == 0 && len(order) > 0 {
			i := slices.IndexFunc(seats, func(left int) bool { return left > 0 })
			owners[p] = g.Members[i].Client
			seats[i]--
		}
	}
	g.owners = owners
}

// Owner returns the client that a partition, from 0, is assigned to under a configuration, or 0
// if absences have left it without one. The group must have a member.
func (g *Group) Owner(c Config, partition int) uint8 {
	if c.Sticky {
		return g.owners[partition]
	}
	return g.Members[partition%int(g.Count)].Client
}

// fewestMoves is ConsumerGroups!FewestMoves.
func (m *machine) fewestMoves(s *State) error {
	for _, x := range s.Dealt[:s.DealtCount] {
		for _, y := range s.Dealt[:s.DealtCount] {
			if !m.Sticky || y.Op != x.Op+1 {
				continue
			}
			isAbsent := func(client uint8) bool { return m.Absences && s.absentAt(client, y.Op) }
			if !movesFewest(x.Shares[:x.Count], y.Shares[:y.Count], isAbsent) {
				return fmt.Errorf("op %d leaves unequal shares, or moves a partition in vain", y.Op)
			}
		}
	}
	return nil
}

func movesFewest(before, after []Share, isAbsent func(client uint8) bool) bool {
	var had [ClientsMax + 1]uint8
	for _, a := range before {
		had[a.Client] = a.Partitions
	}
	var assigned uint8
	for _, a := range after {
		assigned |= a.Partitions
	}
	for _, a := range after {
		if isAbsent(a.Client) && a.Partitions != had[a.Client]&assigned {
			return false
		}
		for _, b := range after {
			if isAbsent(a.Client) || isAbsent(b.Client) {
				continue
			}
			sizeA, sizeB := bits.OnesCount8(a.Partitions), bits.OnesCount8(b.Partitions)
			gives, gains := had[a.Client]&assigned&^a.Partitions != 0, b.Partitions&^had[b.Client] != 0
			if sizeA > sizeB+1 || gives && gains && (a == b || sizeA < sizeB) {
				return false
			}
		}
	}
	return true
}

// canonicalOwners returns the field owners of a group, after a comma.
func (m *machine) canonicalOwners(g *Group) string {
	if !m.Sticky {
		return ""
	}
	var pairs []string
	for p, client := range g.owners {
		if client != 0 {
			pairs = append(pairs, fmt.Sprintf("[1:%d,2:%d]", client, p+1))
		}
	}
	return `,"owners":` + canonical.Set(pairs)
}
