package memberlist

import "github.com/viewstamp/viewstamp/internal/models/scaffold"

// Each function here changes a copy of the state, and reports whether its action is enabled.

// Step returns the state after an action, and whether the action is enabled.
func (c Config) Step(s *State, a Action) (t State, enabled bool) {
	t = *s
	d, n := a.Directory, a.Other
	switch a.Kind {
	case Meet:
		if s.Dials(d, n) || s.Dials(n, d) {
			t = c.Meet(s, d, n)
			enabled = t != *s
		}
	case Found:
		enabled = c.found(&t, d)
	case Add, Promote, Remove, Retire:
		enabled = c.change(&t, a)
	case Join:
		enabled = c.join(&t, d, n)
	case Replace:
		isFounder := int(n) < c.FounderCount && c.FounderCount > 1
		if enabled = isFounder && s.At[n] == 0 && c.formatBlank(&t, n); enabled {
			t.Directories[t.Formatted].Source = s.Current
		}
	case Lose:
		isCurrent := func(d uint8) bool { return s.Directories[d].Meant == s.Current }
		enabled = c.Losses && s.AtAddress(d) && isCurrent(d) && s.Lost&s.directories(isCurrent) == 0
		t.Lost, t.At[s.Node(d)] = s.Lost|only(d), 0
	case Revert:
		enabled = c.revert(&t, d)
	case Reinstall:
		backsAlone := func(voters Set) bool { return voters.Has(s.Node(d)) && voters.Count() <= 2 }
		enabled = s.Runs(d) && !backsAlone(s.list(d).Voters) && !backsAlone(s.list(d).Old) &&
			c.install(&t, only(d))
	case Reformat:
		peers := s.directories(func(d uint8) bool { return s.Runs(d) && s.Node(d) != 0 })
		expectFounder := s.directories(func(d uint8) bool { return s.list(d).Members.Has(0) })
		enabled = c.FounderCount == 1 && peers != 0 && expectFounder.includes(peers) &&
			c.install(&t, peers)
	case CreateGroup, AdoptLog, Execute, Rejoin:
		enabled = c.groupStep(&t, a)
	}
	return t, enabled
}

func (s *State) holdsNewest(d uint8) bool {
	own := &s.Directories[d]
	return d != 0 && own.Source == s.Current && own.Version == s.Newest[s.Current]
}

func (s *State) leads(d uint8) bool {
	voters := s.NewestList().Voters
	return s.AtAddress(d) && s.Directories[d].Meant == s.Current && s.holdsNewest(d) &&
		voters.Has(s.Node(d)) && s.Named.Has(d) == s.Founded.Has(s.Current) &&
		(s.Answering(d)&voters).Count() >= voters.quorum()
}

func (s *State) serves() bool { return s.Current == 1 || s.Founded.Has(s.Current) }

func (c Config) found(s *State, d uint8) bool {
	if !s.leads(d) || s.Founded.Has(s.Current) {
		return false
	}
	isDialed := s.directories(func(e uint8) bool { return s.Dials(e, d) }) != 0
	isClaimed := s.Claimed.Has(d)
	if s.IsFounding(d) && (isDialed && !isClaimed || isClaimed && !c.has("founds_when_claimed")) {
		return false
	}
	s.Founded, s.Named = s.Founded|only(s.Current), s.Named|only(d)
	return true
}

func (c Config) change(s *State, a Action) bool {
	if !s.leads(a.Directory) || !s.serves() || int(s.Newest[s.Current]) == c.MaxVersion {
		return false
	}
	list, enabled := c.nextList(s, a)
	s.Newest[s.Current]++
	s.Lists[s.Current][s.Newest[s.Current]] = list
	s.Directories[a.Directory].Version++
	return enabled
}

func (c Config) nextList(s *State, a Action) (next List, enabled bool) {
	now, n := s.NewestList(), a.Other
	switch a.Kind { //nolint:exhaustive // The others change no list.
	case Add:
		n = uint8(now.Members.Count())
		isUnused := scaffold.ForAllIn(0, s.Newest[s.Current],
			func(v uint8) bool { return !s.Lists[s.Current][v].Members.Has(n) })
		return List{now.Members | only(n), now.Voters, now.Old}, int(n) < c.NodeCount && isUnused
	case Promote:
		caughtUp := s.Answering(a.Directory).Has(n) && s.holdsNewest(s.At[n])
		return List{now.Members, now.Voters | only(n), now.Voters},
			now.Old == 0 && (now.Members &^ now.Voters).Has(n) &&
				(caughtUp || c.has("promotes_absent_node"))
	case Remove:
		return List{now.Members, now.Voters &^ only(n), now.Voters},
			now.Old == 0 && now.Voters.Has(n) && now.Voters != only(n)
	}
	holders := now.Voters & scaffold.Where[Set](uint8(nodesMax),
		func(n uint8) bool { return s.holdsNewest(s.At[n]) })
	return List{now.Members &^ (now.Old &^ now.Voters), now.Voters, 0},
		now.Old != 0 && (holders.Count() >= now.Voters.quorum() || c.has("retires_before_quorum"))
}

func (c Config) formatBlank(s *State, n uint8) bool {
	if !s.serves() || int(s.Formatted) == c.MaxDirectory || s.At[n] != 0 && !c.Copies {
		return false
	}
	s.Formatted++
	d := s.Formatted
	s.Replacing |= only(d)
	s.Directories[d].Node, s.Directories[d].Meant = n, s.Current
	if s.At[n] == 0 {
		s.At[n] = d
	}
	return true
}

func (c Config) join(s *State, e, n uint8) bool {
	if !s.Runs(e) || !s.Peers(e).Has(n) || !c.Backed(s, e, n) || !c.formatBlank(s, n) {
		return false
	}
	s.takeList(s.Formatted, e)
	return true
}

func (c Config) revert(s *State, d uint8) bool {
	own := &s.Directories[d]
	enabled := c.Reverts && c.FounderCount == 1 && s.AtAddress(d) && !s.Replacing.Has(d) &&
		(own.Version > 0 || s.Named.Has(d))
	if own.Version == 0 || s.Named.Count() < int(s.Formatted) {
		s.Named &^= only(d)
	}
	own.Version, own.Known = 0, [nodesMax]uint8{}
	return enabled
}

func (c Config) install(s *State, staying Set) bool {
	haveMet := s.directories(func(d uint8) bool { return s.recorded(d).includes(s.Peers(d)) })
	if !c.Reinstalls || s.Current != 1 || int(s.Formatted)+c.FounderCount > c.MaxDirectory ||
		!haveMet.includes(staying) {
		return false
	}
	s.Current, s.Lost = 2, s.directories(func(d uint8) bool { return !staying.Has(d) })
	s.Named, s.Founded = s.Named&staying, 0
	for _, d := range scaffold.Members(s.Lost) {
		s.Directories[d].Version, s.Directories[d].Known = 0, [nodesMax]uint8{}
	}
	for n := range uint8(c.NodeCount) {
		if int(n) < c.FounderCount {
			s.Formatted++
			founder := &s.Directories[s.Formatted]
			founder.Node, founder.Meant, founder.Source, s.At[n] = n, 2, 2, s.Formatted
		} else if !staying.Has(s.At[n]) {
			s.At[n] = 0
		}
	}
	return true
}

func (c Config) groupStep(s *State, a Action) (enabled bool) {
	d, own := a.Directory, &s.Directories[a.Directory]
	hasAdopted := own.Adopted != c.Unknown()
	switch a.Kind { //nolint:exhaustive // The others change no group.
	case CreateGroup:
		s.LastGroup++
		return int(s.LastGroup) <= c.MaxGroup
	case AdoptLog:
		enabled = c.MaxGroup > 0 && s.Replacing.Has(d) && !s.Claims(d) && !hasAdopted
		own.Adopted = s.LastGroup
	case Execute:
		enabled = own.Executed < s.LastGroup && (hasAdopted || !s.Replacing.Has(d))
		own.Executed++
	case Rejoin:
		enabled = hasAdopted && own.UpTo == c.Unknown() &&
			(own.Executed >= own.Adopted || c.has("rejoins_unexecuted"))
		own.UpTo = own.Executed
	}
	return enabled && s.AtAddress(d)
}
