package logspace

import "github.com/viewstamp/viewstamp/internal/models/scaffold"

// fits is LogSpace!Fits: a record finds room, if so many files may be taken.
func (m *machine) fits(f *Files, limit int) bool {
	return f.last().count() < m.Room || int(f.Count) < limit
}

// put is LogSpace!Put: a record goes to the end of the log.
func (m *machine) put(f *Files, x Record) {
	if f.last().count() >= m.Room {
		f.Count++
	}
	last := f.last()
	last[last.count()] = x
}

// opFits is LogSpace!OpFits: there is room for an op, outside of what is kept back for state
// records.
func (m *machine) opFits(s *State) bool {
	return m.fits(&s.Files, m.Files) &&
		(int(s.Files.Count) <= m.Files || m.bugs.OpsInReserve)
}

// stateFits is LogSpace!StateFits: there is room for a state record of group g.
func (m *machine) stateFits(s *State, g uint8) bool {
	if m.bugs.NoReserveForState {
		return m.fits(&s.Files, m.Files)
	}
	if m.fits(&s.Files, m.Files+1) {
		return true
	}
	now := *s
	m.ask(&now)
	return now.Group[g].Asked != Asks{} && !m.bugs.AwaitedStateRefused
}

// covered says that a checkpoint of the keeper covers the removal.
func (m *machine) covered(s *State) bool { return int(s.Group[keeper].Released) >= m.Removal }

// departed is LogSpace!Departed: no boot asks for the group.
func (m *machine) departed(s *State, g uint8) bool {
	return s.Group[g].Gone && (m.covered(s) || m.bugs.GoneTooEarly) &&
		!m.bugs.GoneGroupKept
}

// needed is LogSpace!Needed: record x is an op that no checkpoint covers.
func (m *machine) needed(s *State, x Record) bool {
	g := &s.Group[x.Group]
	return !x.IsState && !m.departed(s, x.Group) && (g.Gone || x.Op > g.Released)
}

// uncovered is LogSpace!Uncovered: record x of the oldest file is needed, and has no copy behind.
func (m *machine) uncovered(s *State, x Record) bool { return m.needed(s, x) && !s.Files.has(1, x) }

// needs is LogSpace!Needs: what group g must do for the oldest file to go.
func (m *machine) needs(s *State, g uint8) (needs Asks) {
	for _, x := range s.Files.Each[0] {
		if x.Group == g {
			needs.Checkpoint = needs.Checkpoint || m.uncovered(s, x)
			needs.State = !m.departed(s, g) && !s.Files.has(1, stateOf(g))
		}
	}
	return needs
}

// goes is LogSpace!Goes: nothing keeps the oldest file.
func (m *machine) goes(s *State) bool {
	return s.Files.Count > 1 && scaffold.ForAllIn(1, uint8(m.Groups), func(g uint8) bool {
		needs := m.needs(s, g)
		return !needs.Checkpoint && (!needs.State || m.bugs.ReleasedBeforeStateRecord)
	})
}

// drop lets the oldest file go.
func (f *Files) drop() {
	copy(f.Each[:], f.Each[1:f.Count])
	f.Count--
	f.Each[f.Count] = File{}
}

// neededOps is LogSpace!NeededOps: how many ops the log needs, their copies not counted.
func (m *machine) neededOps(s *State) (n int) {
	for i, file := range s.Files.Each[:s.Files.Count] {
		for _, x := range file[:file.count()] {
			if m.needed(s, x) && !s.Files.has(i+1, x) {
				n++
			}
		}
	}
	return n
}

// sparse is LogSpace!Sparse: a quarter of the files before the last is of no use.
func (m *machine) sparse(s *State) bool {
	return 4*(m.neededOps(s)+m.Groups) <= 3*(int(s.Files.Count)-1)*m.Room
}

// tight is LogSpace!Tight: soon no op will find room though the log needs little of what it has,
// or not even a state record will.
func (m *machine) tight(s *State) bool {
	files, last := int(s.Files.Count), s.Files.last().count()
	return files >= m.Files && m.sparse(s) && !m.bugs.MovesOnlyInReserve ||
		files > m.Files && 2*last > m.Room
}

// move is LogSpace!Move: what keeps the oldest file is written again at the head.
func (m *machine) move(s *State) {
	for _, x := range s.Files.Each[0] {
		if x.Group > 0 && m.uncovered(s, x) {
			m.put(&s.Files, x)
		}
	}
}

// look is LogSpace!Looked: the oldest files go, or what keeps the oldest is moved, and the
// groups that keep it then are asked.
func (m *machine) look(s *State) {
	for {
		switch {
		case m.goes(s):
			s.Files.drop()
			s.Moved = false
			continue
		case m.tight(s) && !s.Moved && !m.bugs.NothingMoved:
			m.move(s)
			s.Moved = true
			continue
		}
		break
	}
	m.ask(s)
	if int(s.Files.Count) < m.Files || m.sparse(s) || m.bugs.AsksOldestOnly {
		return
	}
	for g := 1; g <= m.Groups; g++ { // LogSpace!Asked
		if x := &s.Group[g]; x.Asked == (Asks{}) && !x.Gone {
			x.Asked.Checkpoint = true
		}
	}
}

// ask is LogSpace!AsksOf, of all groups.
func (m *machine) ask(s *State) {
	for g := range s.Group {
		s.Group[g].Asked = Asks{}
	}
	if s.Files.Count < 2 || 2*int(s.Files.Count) <= m.Files {
		return
	}
	for g := uint8(1); int(g) <= m.Groups; g++ {
		needs, asked := m.needs(s, g), &s.Group[g].Asked
		if !s.Group[g].Gone {
			*asked = needs
		}
		if needs != (Asks{}) && m.kept(s, g) {
			s.Group[keeper].Asked.Checkpoint = true
		}
	}
}

// kept is LogSpace!Kept: the keeper answers for what group g keeps.
func (m *machine) kept(s *State, g uint8) bool {
	return s.Group[g].Gone && !m.bugs.GoneAsksNobody ||
		!m.hosted(s, g) && !m.bugs.UnhostedAsksNobody
}
