package host

// Each step is the action of Host.tla with its name. It changes the state and reports whether the
// action was enabled; if not, the caller discards the state.

func (Config) damage(s *State, _ Action) bool {
	enabled := s.Role == Absent && !s.Damaged
	s.Damaged = true
	return enabled
}

func (c Config) create(s *State, _ Action) bool {
	enabled := s.Role == Absent
	s.Role, s.Recorded = backup, s.Damaged && !c.has(NoStateAfterDamage)
	return enabled
}

func (Config) restart(s *State, _ Action) bool {
	s.Fill, s.Untrusted = 0, s.Damaged && !s.Recorded
	return s.Role == backup
}

// EnterView is Host!EnterView.
func (c Config) EnterView(s *State, role string, head, commit int) bool {
	drained := c.Drained(s)
	s.Role, s.Head, s.Commit, s.Promised, s.Fill = role, head, commit, 0, 0
	s.Stored &= 1<<(head+1) - 1
	s.RecordHead, s.Recorded, s.Untrusted = head, true, false
	switch {
	case c.has(StateNotShortened):
		s.RecordBase = s.Base
	case c.has(StateDropsUncommitted):
		s.RecordBase = max(s.Base, head-c.Fit)
	default:
		s.RecordBase = max(s.Base, min(commit, head-c.Fit))
	}
	return drained
}

// Drained reports whether no append delays a view change.
func (c Config) Drained(s *State) bool {
	return s.Fill == 0 || s.Fill > s.Head && !c.HasSpace(s, s.Fill) && !c.has(AppendBlocksView)
}

func (c Config) adopt(s *State, a Action) bool {
	s.Views++
	return s.Role != Absent && s.Views <= c.MaxView && s.Commit <= a.Commit && a.Commit <= a.Op &&
		a.Op-a.Commit <= c.Pipeline && c.EnterView(s, backup, a.Op, a.Commit)
}

func (c Config) lead(s *State, _ Action) bool {
	s.Views++
	return s.Role == backup && s.Views <= c.MaxView && s.holdsThrough(s.Head) &&
		c.EnterView(s, Primary, s.Head, s.Commit)
}

func (c Config) prepare(s *State, _ Action) bool {
	enabled := s.Role == Primary && s.Head < c.MaxOp && s.Head-s.Commit < c.Pipeline &&
		s.Fill == 0 && s.used() < c.Room
	s.Head++
	s.Stored |= 1 << s.Head
	return enabled
}

func (Config) corrupt(s *State, _ Action) bool {
	enabled := s.Role == Primary && s.Has(s.Commit+1)
	s.Stored &^= 1 << (s.Commit + 1)
	return enabled
}

// CanLeave reports whether a primary gives up its view for an op that it lacks.
func (c Config) CanLeave(s *State) bool {
	return s.Role == Primary && s.Commit < s.Head && !s.Has(s.Commit+1) && c.Drained(s) &&
		!c.has(StarvingPrimaryStays)
}

func (c Config) leaveView(s *State, _ Action) bool {
	return c.CanLeave(s) && c.EnterView(s, backup, s.Commit, s.Commit)
}

func (s *State) canCommit() bool {
	return s.Commit < s.Head && (s.Role != Primary || s.Has(s.Commit+1))
}

func (Config) commit(s *State, _ Action) bool {
	enabled := s.canCommit()
	s.Commit++
	return enabled
}

// CanFill reports whether a backup may begin to store an op that it lacks.
func (s *State) CanFill(op int) bool {
	return s.Role == backup && s.Fill == 0 && op > max(s.Base, s.Released) && op <= s.Head &&
		!s.Has(op)
}

func (Config) beginFill(s *State, a Action) bool {
	enabled := s.CanFill(a.Op)
	s.Fill = a.Op
	return enabled
}

func (c Config) beginAppend(s *State, _ Action) bool {
	enabled := c.Appends && s.Role != Absent && s.Fill == 0 && s.Head-s.Commit < c.Pipeline
	s.Fill = s.Head + 1
	return enabled && s.Head < c.MaxOp
}

// HasSpace reports whether the WAL takes an op.
func (c Config) HasSpace(s *State, op int) bool {
	return s.used() < c.Room && (s.used() < c.Room-1 || s.holdsThrough(op-1) || c.has(FillCrowdsOut))
}

func (c Config) storeFill(s *State, _ Action) bool {
	enabled := s.Fill > 0 && c.HasSpace(s, s.Fill)
	s.Stored, s.Head, s.Fill = s.Stored|1<<s.Fill, max(s.Head, s.Fill), 0
	return enabled
}

// CanRefuse reports whether the host may refuse the pending append.
func (c Config) CanRefuse(s *State) bool {
	if s.Fill <= s.Head {
		return !c.has(FillWaits)
	}
	return s.Role == backup && s.Base < s.Commit && !s.Has(s.Base+1) && !c.has(AppendBlocksRepair)
}

func (c Config) refuseFill(s *State, _ Action) bool {
	enabled := s.Fill > 0 && !c.HasSpace(s, s.Fill) && c.CanRefuse(s)
	s.Fill = 0
	return enabled
}

// Acknowledge takes the step of that name, and reports whether it is enabled.
func (c Config) Acknowledge(s *State, a Action) bool {
	enabled := s.Role == backup && s.Has(a.Op) && a.Op > s.Promised &&
		(s.holdsThrough(a.Op) || c.has(AckAboveMissing))
	s.Promised = a.Op
	return enabled
}

func (s *State) canCheckpoint() bool { return s.Base < s.Commit && s.Has(s.Base+1) }

func (Config) checkpoint(s *State, _ Action) bool {
	enabled := s.canCheckpoint()
	s.Base++
	s.Stored &^= 1 << s.Base
	return enabled
}

func (Config) release(s *State, _ Action) bool {
	s.Released++
	return s.Released <= s.Commit
}

func (s *State) canTransfer() bool {
	return s.Role == backup && s.Fill == 0 && s.Base < s.Released && !s.Has(s.Base+1)
}

func (Config) transfer(s *State, _ Action) bool {
	enabled := s.canTransfer()
	s.Base = s.Released
	s.Stored &^= 1<<(s.Base+1) - 1
	return enabled
}
