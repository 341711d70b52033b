package memberlist

import "github.com/viewstamp/viewstamp/internal/models/scaffold"

func (s *State) supersedes(e, d uint8) bool {
	newer, older := s.Directories[e].Version, s.Directories[d].Version
	if s.Named.Has(d) {
		return s.Identity(e) == s.Identity(d) && newer > older
	}
	return newer > older || newer == older && s.Named.Has(e)
}

// Generation returns the generation of its node that a directory announces.
func (s *State) Generation(d uint8) uint8 {
	if s.Replacing.Has(d) {
		return d
	}
	return 0
}

// Claims reports whether a directory asks for a place that no list gives it yet.
func (s *State) Claims(d uint8) bool { return s.Replacing.Has(d) && s.recorded(d) == 0 }

// rostersAdmit is RosterAdmits in both directions.
func (s *State) rostersAdmit(d, e uint8) bool {
	admits := func(d, e uint8) bool {
		k := s.Known(d, e)
		return k == 0 || k == e || s.Claims(e) || s.Generation(e) > s.Generation(k)
	}
	return admits(d, e) && admits(e, d)
}

// Backed is the module's operator of that name: whether voters back a claim.
func (c Config) Backed(s *State, e, n uint8) bool {
	backs := func(voters Set) bool {
		others := voters &^ only(n)
		return others != 0 && (s.Answering(e)&others).Count() >= min(voters.quorum(), others.Count())
	}
	return c.has("believes_lone_machine") || backs(s.list(e).Voters) || backs(s.list(e).Old)
}

func (s *State) hasMetQuorum(d uint8) bool {
	met := s.recorded(d) & s.list(d).Members
	return met != 0 && met.Count()+1 >= s.list(d).Members.quorum()
}

func (c Config) shareFounder(s *State, d, e uint8) bool {
	own, other := s.Directories[d].Known, s.Directories[e].Known
	own[s.Node(d)], other[s.Node(e)] = d, e
	isShared := func(n int) bool {
		k := own[n]
		return k != 0 && k == other[n] && !s.Replacing.Has(k)
	}
	return c.Vouches && !c.has("ignores_common_founder") && scaffold.Exists(nodesMax, isShared)
}

func (c Config) mayTakeIdentity(s *State, d, e uint8) bool {
	return !s.Named.Has(e) || s.Named.Has(d) || !s.hasMetQuorum(d) || c.shareFounder(s, d, e) ||
		c.has("names_used_directory")
}

func (c Config) recognizes(s *State, d, e uint8) bool {
	newer := d
	if s.supersedes(e, d) {
		newer = e
	}
	switch {
	case s.Identity(d) != s.Identity(e) && newer == d && !s.supersedes(d, e):
		return false
	case s.Named.includes(only(d) | only(e)), s.Known(d, e) == e:
		return true
	}
	return s.rostersAdmit(d, e) && c.mayTakeIdentity(s, d, e) && c.mayTakeIdentity(s, e, d) &&
		s.list(newer).Members.includes(only(s.Node(d))|only(s.Node(e))) &&
		(newer == d || !s.Replacing.Has(d) || c.Backed(s, e, s.Node(d)))
}

func (s *State) isAlone(d uint8) bool { return s.list(d).Members.Count() == 1 }

// IsFounding reports whether a directory is alone, unnamed and has the first list.
func (s *State) IsFounding(d uint8) bool {
	return s.isAlone(d) && s.Directories[d].Version == 0 && !s.Named.Has(d)
}

func (c Config) mayAdopt(s *State, d, e uint8) bool {
	return !s.isAlone(d) || (s.Named.Has(d) || s.Known(e, d) == d) && !c.has("lone_node_keeps_list")
}

// takeList gives directory d the list of directory e.
func (s *State) takeList(d, e uint8) {
	from := s.Directories[e]
	s.Directories[d].Source, s.Directories[d].Version = from.Source, from.Version
	if s.Named.Has(e) {
		s.Named |= only(d)
	}
}

// WantsToMeet reports whether e dials d, or else welcomes it.
func (c Config) WantsToMeet(s *State, e, d uint8) bool {
	return s.Dials(e, d) || s.Known(e, d) == d && c.recognizes(s, e, d)
}

// Meet is Meet, except that it also takes a step that changes nothing.
func (c Config) Meet(s *State, d, e uint8) (t State) {
	t = *s
	if !c.recognizes(s, d, e) && !c.has("adopts_any_list") {
		if s.IsFounding(d) {
			t.Claimed |= only(d)
		}
		return t
	}
	if s.supersedes(e, d) && c.mayAdopt(s, d, e) {
		t.takeList(d, e)
	}
	areMembers := t.list(d).Members.includes(only(s.Node(d)) | only(s.Node(e)))
	areInPlace := s.AtAddress(e) && c.WantsToMeet(s, e, d)
	if areMembers && s.rostersAdmit(d, e) && (areInPlace || c.has("records_any_dialer")) {
		t.Directories[d].Known[s.Node(e)] = e
	}
	return t
}
