package memberlist

import "github.com/viewstamp/viewstamp/model/internal/scaffold"

func (s *State) supersedes(e, d uint8) bool {
	newer, older := s.Directories[e].Version, s.Directories[d].Version
	if s.Named.has(d) {
		return s.identity(e) == s.identity(d) && newer > older
	}
	return newer > older || newer == older && s.Named.has(e)
}

func (s *State) generation(d uint8) uint8 {
	if s.Replacing.has(d) {
		return d
	}
	return 0
}

func (s *State) claims(d uint8) bool { return s.Replacing.has(d) && s.recorded(d) == 0 }

// rostersAdmit is RosterAdmits in both directions.
func (s *State) rostersAdmit(d, e uint8) bool {
	admits := func(d, e uint8) bool {
		k := s.known(d, e)
		return k == 0 || k == e || s.claims(e) || s.generation(e) > s.generation(k)
	}
	return admits(d, e) && admits(e, d)
}

func (c Config) backed(s *State, e, n uint8) bool {
	backs := func(voters Set) bool {
		others := voters &^ only(n)
		return others != 0 && (s.answering(e)&others).count() >= min(voters.quorum(), others.count())
	}
	return c.has("believes_lone_machine") || backs(s.list(e).Voters) || backs(s.list(e).Old)
}

func (s *State) hasMetQuorum(d uint8) bool {
	met := s.recorded(d) & s.list(d).Members
	return met != 0 && met.count()+1 >= s.list(d).Members.quorum()
}

func (c Config) shareFounder(s *State, d, e uint8) bool {
	own, other := s.Directories[d].Known, s.Directories[e].Known
	own[s.node(d)], other[s.node(e)] = d, e
	isShared := func(n int) bool {
		k := own[n]
		return k != 0 && k == other[n] && !s.Replacing.has(k)
	}
	return c.Vouches && !c.has("ignores_common_founder") && scaffold.Exists(nodesMax, isShared)
}

func (c Config) mayTakeIdentity(s *State, d, e uint8) bool {
	return !s.Named.has(e) || s.Named.has(d) || !s.hasMetQuorum(d) || c.shareFounder(s, d, e) ||
		c.has("names_used_directory")
}

func (c Config) recognizes(s *State, d, e uint8) bool {
	newer := d
	if s.supersedes(e, d) {
		newer = e
	}
	switch {
	case s.identity(d) != s.identity(e) && newer == d && !s.supersedes(d, e):
		return false
	case s.Named.includes(only(d) | only(e)), s.known(d, e) == e:
		return true
	}
	return s.rostersAdmit(d, e) && c.mayTakeIdentity(s, d, e) && c.mayTakeIdentity(s, e, d) &&
		s.list(newer).Members.includes(only(s.node(d))|only(s.node(e))) &&
		(newer == d || !s.Replacing.has(d) || c.backed(s, e, s.node(d)))
}

func (s *State) isAlone(d uint8) bool { return s.list(d).Members.count() == 1 }

func (s *State) isFounding(d uint8) bool {
	return s.isAlone(d) && s.Directories[d].Version == 0 && !s.Named.has(d)
}

func (c Config) mayAdopt(s *State, d, e uint8) bool {
	return !s.isAlone(d) || (s.Named.has(d) || s.known(e, d) == d) && !c.has("lone_node_keeps_list")
}

// takeList gives directory d the list of directory e.
func (s *State) takeList(d, e uint8) {
	from := s.Directories[e]
	s.Directories[d].Source, s.Directories[d].Version = from.Source, from.Version
	if s.Named.has(e) {
		s.Named |= only(d)
	}
}

// wantsToMeet reports whether e dials d, or else welcomes it.
func (c Config) wantsToMeet(s *State, e, d uint8) bool {
	return s.dials(e, d) || s.known(e, d) == d && c.recognizes(s, e, d)
}

// meet is Meet, except that it also takes a step that changes nothing.
func (c Config) meet(s *State, d, e uint8) (t State) {
	t = *s
	if !c.recognizes(s, d, e) && !c.has("adopts_any_list") {
		if s.isFounding(d) {
			t.Claimed |= only(d)
		}
		return t
	}
	if s.supersedes(e, d) && c.mayAdopt(s, d, e) {
		t.takeList(d, e)
	}
	areMembers := t.list(d).Members.includes(only(s.node(d)) | only(s.node(e)))
	areInPlace := s.atAddress(e) && c.wantsToMeet(s, e, d)
	if areMembers && s.rostersAdmit(d, e) && (areInPlace || c.has("records_any_dialer")) {
		t.Directories[d].Known[s.node(e)] = e
	}
	return t
}
