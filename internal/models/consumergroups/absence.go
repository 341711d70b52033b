package consumergroups

import "slices"

// isAbsent is ConsumerGroups!IsAbsent.
func (g *Group) isAbsent(client uint8) bool { return g.absent>>(client-1)&1 != 0 }

// isNews is the guard of ConsumerGroups!CommitMessage for an absence.
func (g *Group) isNews(x Message) bool {
	return g.place(x.Client) >= 0 && g.isAbsent(x.Client) == (x.Number == 0)
}

// absence is ConsumerGroups!Absence.
func (m *machine) absence(g *Group, x Message) {
	if !g.isNews(x) {
		return
	}
	g.absent ^= 1 << (x.Client - 1)
	balanced := *g
	if m.balance(&balanced); balanced != *g {
		m.dealt(g, m.bugs.ChangeKeepsGeneration)
	}
}

// absentAt is ConsumerGroups!AbsentAt: by the log, a member is absent after an op.
func (s *State) absentAt(client, op uint8) (absent bool) {
	for i := uint8(1); i <= op; i++ {
		hasClient := func(d Deal) bool {
			return d.Op == i &&
				slices.ContainsFunc(d.Shares[:d.Count], func(x Share) bool { return x.Client == client })
		}
		switch x := s.Log[i-1]; {
		case x == Message{AbsenceKind, client, 1}:
			absent = absent || slices.ContainsFunc(s.Dealt[:s.DealtCount], hasClient)
		case x == Message{AbsenceKind, client, 0}, s.Ended&(1<<(4*(i-1)+client)) != 0:
			absent = false
		}
	}
	return absent
}
