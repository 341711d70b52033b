package core

// This file has the actions of CoreTransfer.tla: checkpoints and state transfer. A checkpoint is a
// snapshot of the state machine at one entry of the log. In a state transfer, a replica fetches
// another replica's checkpoint and installs it.

// takeCheckpoint makes step.Entry the replica's checkpoint, and discards the log up to it.
func (s *State) takeCheckpoint(r *Replica, step *Step) Refusal {
	e := step.Entry
	switch {
	case e.Len() <= r.Checkpoint || !r.Log.Has(e),
		e.Op > r.CommitMin && !s.Bugs.CoreServeCheckpointAheadOfCommit:
		return "the op is not executed here, or the checkpoint already covers it"
	case e.Change != 0:
		return "no checkpoint may end at a change of voters"
	}
	s.release(r, e)
	return ""
}

// release makes an entry of the log the checkpoint, and forgets the headers and bodies up to it.
func (s *State) release(r *Replica, e *Entry) {
	r.Checkpoint, r.Base = e.Op, max(r.Base, e.Op)
	r.Stored, r.Faulty, r.Doubtful = r.Stored.Above(e.Op), r.Faulty.Above(e.Op), r.Doubtful.Above(e.Op)
	r.Refused = r.Refused.Above(e.Op)
	s.Checkpoints.add(e)
}

// mayInstall returns the reason why a replica may not replace its state with a checkpoint, or "" if
// it may. The checkpoint must be at a committed op that the replica has not executed. The replica's
// headers must also reach down to it, so that their checksums prove that it belongs to the log.
func (s *State) mayInstall(r *Replica, e *Entry) Refusal {
	log, base, ok := r.underRepair()
	switch {
	case !r.isIdle():
		return notIdle
	case !ok || r.LogView != r.View:
		return "the replica has not adopted the log of its view"
	case !s.Checkpoints.Has(e):
		return "no replica has had that checkpoint"
	case s.Bugs.AnyCheckpoint:
		return ""
	case e.Op <= r.CommitMin || e.Op > r.CommitMax:
		return "the checkpoint is executed here, or is not known to be committed"
	case e.Op < base || !log.Has(e):
		return "the checkpoint is not in the hash chain of the log"
	}
	return ""
}

// startTransfer begins to fetch the checkpoint step.Entry.
func (s *State) startTransfer(r *Replica, step *Step) Refusal {
	if r.Installing != nil {
		return installing
	}
	if refusal := s.mayInstall(r, step.Entry); refusal != "" {
		return refusal
	}
	r.Fetching = step.Entry
	return ""
}

func (s *State) abandonTransfer(r *Replica, _ *Step) Refusal {
	if r.Fetching == nil && r.Installing == nil {
		return "no state transfer is in progress"
	}
	r.Fetching, r.Installing = nil, nil
	return ""
}

// beginInstall begins to make the fetched checkpoint durable.
func (s *State) beginInstall(r *Replica, _ *Step) Refusal {
	if r.Fetching == nil {
		return "no checkpoint is being fetched"
	}
	if refusal := s.mayInstall(r, r.Fetching); refusal != "" {
		return refusal
	}
	r.Fetching, r.Installing = nil, r.Fetching
	return ""
}

// install completes the install that beginInstall began. The checkpoint's ops then count as
// executed.
func (s *State) install(r *Replica, _ *Step) Refusal {
	e := r.Installing
	if e == nil {
		return "no checkpoint is being installed"
	}
	s.release(r, e)
	r.CommitMin, r.Executing, r.Installing = e.Op, nil, nil
	if s.Bugs.CoreInstallTruncates {
		r.Log, r.Tip = e, e
	}
	if r.Merged != nil {
		r.Merged = r.Merged.withBase(max(r.Merged.Base, e.Op))
	}
	return ""
}
