package planes

// replication is Planes!Replication.
const replication = 2

// steps are the actions. Each changes a copy of the state and reports whether it was enabled.
var steps = [...]struct {
	ofNode bool
	take   func(m *machine, s *State, n uint8) bool
}{
	CommitPurge:        {false, (*machine).commitPurge},
	CommitDeletion:     {false, (*machine).commitDeletion},
	ExecuteMetadata:    {true, (*machine).executeMetadata},
	CheckpointMetadata: {true, (*machine).checkpointMetadata},
	RestartNode:        {true, (*machine).restartNode},
	ChangeView:         {true, (*machine).changeView},
	ConfirmFloor:       {true, (*machine).confirmFloor},
	CommitOwnOp:        {false, (*machine).commitOwnOp},
	FenceNode:          {true, (*machine).fenceNode},
	FencePrimary:       {false, (*machine).fencePrimary},
	AcknowledgeOp:      {false, (*machine).acknowledgeOp},
	RouteRequest:       {true, (*machine).routeRequest},
	TakeRequest:        {true, (*machine).takeRequest},
	CommitRequest:      {false, (*machine).commitRequest},
	NameRange:          {true, (*machine).nameRange},
	ReadRange:          {false, (*machine).readRange},
	LosePurge:          {false, (*machine).losePurge},
}

func (s *State) deleted(op uint8) bool { return s.deletion != 0 && s.deletion <= op }

func (s *State) purges(op uint8) uint8 {
	if s.deleted(op) {
		return s.deletion - 1
	}
	return op
}

func (m *machine) running(s *State) (nodes set) {
	for n := range uint8(m.N) {
		if !s.deleted(s.executed[n]) {
			nodes |= only(n)
		}
	}
	return nodes
}

// hasQuorum reports whether n and a replication quorum run the partition.
func (m *machine) hasQuorum(s *State, n uint8) bool {
	return m.running(s).has(n) && m.running(s).count() >= replication
}

func (m *machine) canCommit(s *State, n uint8) bool {
	return n == s.primary && s.leading.has(n) && m.hasQuorum(s, n)
}

func (m *machine) commitPurge(s *State, _ uint8) bool {
	s.head++
	return int(s.head) <= m.MaxOp && s.deletion == 0
}

func (m *machine) commitDeletion(s *State, n uint8) bool {
	enabled := m.Deletes && m.commitPurge(s, n)
	s.deletion = s.head
	return enabled
}

func (*machine) executeMetadata(s *State, n uint8) bool {
	s.executed[n]++
	return s.executed[n] <= s.head
}

func (m *machine) checkpointMetadata(s *State, n uint8) bool {
	enabled := !m.running(s).has(n) && !s.durable.has(n)
	s.durable |= only(n)
	return enabled
}

func (m *machine) restartNode(s *State, n uint8) bool {
	s.restarts++
	s.executed[n], s.floor[n] = 0, 0
	s.leading &^= only(n)
	s.confirmed &^= only(n)
	return int(s.restarts) <= m.MaxRestart && !s.durable.has(n)
}

func (m *machine) changeView(s *State, n uint8) bool {
	if int(s.views) >= m.MaxView || n == s.primary && s.leading.has(n) || !m.hasQuorum(s, n) {
		return false
	}
	if r := &s.request; r.phase == taken && r.at == n && !s.eligible.has(n) {
		r.phase = lost
	}
	s.views, s.primary = s.views+1, n
	s.leading |= only(n)
	s.eligible |= only(n)
	s.confirmed &^= only(n)
	if m.bug.NewPrimaryUnchecked {
		s.confirmed |= only(n)
	}
	return true
}

func (m *machine) confirmFloor(s *State, n uint8) bool {
	known := s.head
	if m.bug.LostPurgeUnknown {
		known = s.executed[n]
	}
	enabled := (s.leading &^ s.confirmed).has(n) && (!m.Replicated || s.purged >= s.purges(known))
	s.confirmed |= only(n)
	s.floor[n] = s.head
	return enabled
}

func (m *machine) commitOwnOp(s *State, _ uint8) bool {
	owed := s.purged < s.purges(s.head)
	enabled := m.canCommit(s, s.primary) && (owed || s.eligible != only(s.primary))
	s.eligible = only(s.primary)
	if owed {
		s.purged++
	}
	return enabled
}

func (m *machine) fenceNode(s *State, n uint8) bool {
	s.floor[n], s.told[n] = s.head, s.head
	if s.durable.has(n) || m.bug.DeletionNotDurable && !m.running(s).has(n) {
		s.stopped |= only(n)
	}
	return s.acknowledged < s.head
}

func (m *machine) fencePrimary(s *State, _ uint8) bool {
	p := s.primary
	s.floor[p], s.anchored = s.head, s.head
	return s.acknowledged < s.head && s.deletion == 0 && m.canCommit(s, p) && s.confirmed.has(p) &&
		(s.eligible == only(p) || m.bug.FenceUnanchored)
}

func (m *machine) acknowledgeOp(s *State, _ uint8) bool {
	s.acknowledged++
	missing := m.N
	if m.bug.FenceByQuorum {
		missing = replication
	}
	for _, op := range s.told[:m.N] {
		if op >= s.acknowledged {
			missing--
		}
	}
	return s.acknowledged <= s.head && (missing <= 0 || s.anchored >= s.acknowledged ||
		s.stopped.count() >= m.N-replication+1 || m.bug.AcknowledgeAtCommit)
}

func (m *machine) routeRequest(s *State, n uint8) bool {
	enabled := s.request.phase == none && m.running(s).has(n) && s.executed[n] >= s.floor[n] &&
		(s.purged >= s.executed[n] || m.bug.RequestBeforePurge)
	s.request = request{phase: routed, stamp: s.executed[n], due: s.acknowledged, purged: s.purged}
	return enabled
}

func (m *machine) admits(s *State, n uint8) bool {
	return s.request.phase == routed && s.confirmed.has(n) && m.running(s).has(n) &&
		(s.request.stamp >= max(s.floor[n], s.executed[n]) || m.bug.StampUnchecked)
}

func (m *machine) takeRequest(s *State, n uint8) bool {
	enabled := !m.Polls && m.admits(s, n)
	r := &s.request
	r.phase, r.at, r.purged = taken, n, s.purged
	return enabled
}

func (m *machine) commitRequest(s *State, _ uint8) bool {
	enabled := s.request.phase == taken && m.canCommit(s, s.request.at)
	s.request.phase = done
	return enabled
}

func (m *machine) nameRange(s *State, n uint8) bool {
	enabled := m.Polls && m.admits(s, n) && (m.canCommit(s, n) || m.bug.RangeWithoutRound)
	r := &s.request
	r.phase, r.due, r.purged = ranged, s.acknowledged, s.purged
	return enabled
}

func (m *machine) readRange(s *State, _ uint8) bool {
	enabled := s.request.phase == ranged
	s.request.phase = done
	if m.bug.PollBeyondRange {
		s.request.due = s.acknowledged
	}
	return enabled
}

// losePurge takes the last purge, and a request that follows it, from all eligible logs.
func (m *machine) losePurge(s *State, _ uint8) bool {
	if !m.Replicated || s.purged == 0 {
		return false
	}
	if r := &s.request; r.phase == taken && r.purged == s.purged {
		r.phase = lost
	}
	s.purged--
	s.leading &^= s.eligible
	s.confirmed &^= s.eligible
	return true
}
