package consumergroups

import (
	"fmt"
	"slices"

	"github.com/viewstamp/viewstamp/internal/models/canonical"
)

// Handover is the old owner of a partition and the generation that took it, or zero.
type Handover struct{ Client, Generation uint8 }

// named is ConsumerGroups!Named: the partition, from 0, and the handover that a message ends.
func (x Message) named() (uint8, Handover) {
	return x.Number%10 - 1, Handover{x.Client, x.Number / 10}
}

func (m *machine) owns(g *Group, client uint8, p int) bool {
	return g.place(client) >= 0 && m.share(g, g.place(client))>>p&1 != 0
}

// handOver is ConsumerGroups!HandOver.
func (m *machine) handOver(old, g *Group) {
	for p := range m.Partitions {
		h := &g.Held[p]
		if h.Client == 0 && old.Count > 0 && !m.bugs.PartitionMovesAtOnce {
			*h = Handover{old.Owner(m.Config, p), g.Generation}
		}
		if g.place(h.Client) < 0 && !m.bugs.DepartedKeepsHandover || m.owns(g, h.Client, p) {
			*h = Handover{}
		}
	}
}

// mayEnd is the guard of ConsumerGroups!CommitMessage for a release or an expiry.
func (m *machine) mayEnd(s *State, x Message) bool {
	g := &s.Group[int(x.Client)%m.N]
	p, h := x.named()
	return g.Held[p] == h &&
		(x.Kind == ExpireKind || g.Polled[p]>>x.Client&1 == 0 || m.bugs.ReleaseBeforeCommit)
}

// use is ConsumerGroups!Poll and ConsumerGroups!CommitOffset.
func (m *machine) use(s *State, yield func(Action, State)) {
	for _, a := range m.uses {
		t, c, p := *s, a.Message.Client, int(a.Message.Number)-1
		g := &t.Group[int(c)%m.N]
		polled, held := g.Polled[p]>>c&1 != 0, g.Held[p].Client
		if a.Kind == CommitOffset && polled || a.Kind == Poll && !polled &&
			(held == 0 && m.owns(g, c, p) || held == c && m.bugs.OldOwnerPolls) {
			g.Polled[p] ^= 1 << c
			yield(a, t)
		}
	}
}

// handoverAfterCommit is ConsumerGroups!HandoverAfterCommit.
func (m *machine) handoverAfterCommit(s *State) error {
	var reader [PartitionsMax]uint8
	for _, a := range m.uses[:len(m.uses)/2] {
		c, p := a.Message.Client, a.Message.Number-1
		expired := func(x Message) bool { return x.Kind == ExpireKind && x.Client == c }
		if s.Group[int(c)%m.N].Polled[p]>>c&1 == 0 || s.Ended>>c&0x111111 != 0 ||
			slices.ContainsFunc(s.Log[:], expired) {
			continue
		}
		if reader[p] != 0 {
			return fmt.Errorf("clients %d and %d have not committed partition %d", reader[p], c, p+1)
		}
		reader[p] = c
	}
	return nil
}

// handoverFromMember is ConsumerGroups!HandoverFromMember.
func (m *machine) handoverFromMember(s *State) error {
	for r := range m.N {
		for p, h := range s.Group[r].Held {
			if h.Client != 0 && s.Group[r].place(h.Client) < 0 {
				return fmt.Errorf("partition %d waits for client %d, which has left", p+1, h.Client)
			}
		}
	}
	return nil
}

// canonicalHandovers returns the fields held and polled of a group, each after a comma.
func (m *machine) canonicalHandovers(g *Group) (held, polled string) {
	if !m.Handovers {
		return "", ""
	}
	var helds, polls []string
	for _, a := range m.uses[:len(m.uses)/2] {
		c, p := a.Message.Client, a.Message.Number
		if h := g.Held[p-1]; h.Client == c {
			helds = append(helds, fmt.Sprintf("[1:%d,2:%d,3:%d]", c, p, h.Generation))
		}
		if g.Polled[p-1]>>c&1 != 0 {
			polls = append(polls, fmt.Sprintf("[1:%d,2:%d]", c, p))
		}
	}
	return `,"held":` + canonical.Set(helds), `,"polled":` + canonical.Set(polls)
}
