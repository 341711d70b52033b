package coremodel

// This file has the actions of CoreNormal.tla: the normal case, execution, repair and reads.

// request prepares the next op. step.View is the view that a change names, or 0.
func (s *State) request(r *Replica, step *Step) Refusal {
	change := step.View
	switch {
	case !s.IsPrimary(step.Replica):
		return notPrimary
	case !r.isIdle():
		return notIdle
	case s.ends(r.Tip, r.View):
		return "the log ends with a change of voters"
	case change != 0 && (s.First(change) <= s.First(r.View) || s.opens(change)):
		return "the change names no view with a primary in a later epoch"
	}
	r.Tip = r.Tip.extended(r.View, change)
	r.Written.add(r.Tip)
	s.send(r.View).Tip = r.Tip
	return ""
}

// beginAppend begins the write of step.Entry at a backup.
func (s *State) beginAppend(r *Replica, step *Step) Refusal {
	e := step.Entry
	switch {
	case !s.isBackup(step.Replica):
		return notBackup
	case !r.isIdle():
		return notIdle
	case r.Installing != nil:
		return installing
	case e == nil || e.Parent != r.Tip:
		return "the prepare does not continue the log"
	case e.View != r.View || !s.In(r.View).Tip.Has(e):
		return "the primary of this view has not sent the prepare"
	}
	r.Tip = e
	r.Written.add(e)
	return ""
}

func (s *State) storeAppend(r *Replica, step *Step) Refusal {
	if r.Tip == r.Log {
		return "no prepare is being appended"
	}
	r.Log = r.Tip.Prefix(r.Log.Len() + 1)
	r.store(r.Log)
	if s.IsPrimary(step.Replica) {
		s.send(r.View).Acks[step.Replica] = r.Log.Op
	}
	return ""
}

func (s *State) dropAppends(r *Replica, step *Step) Refusal {
	switch {
	case r.Tip == r.Log:
		return "no prepare is being appended"
	case s.IsPrimary(step.Replica) && r.isIdle():
		return "a primary drops prepares that it has sent only as it leaves its view"
	}
	r.Tip = r.Log
	return ""
}

// acknowledge sends a PrepareOK for step.Entry.
func (s *State) acknowledge(r *Replica, step *Step) Refusal {
	e := step.Entry
	switch {
	case !s.isBackup(step.Replica):
		return notBackup
	case r.Installing != nil:
		return installing
	case !r.knows(e) || !r.Stored.Has(e):
		return "the prepare is not stored in the log"
	case e.Op > r.CommitMin && (r.Base > r.CommitMin || r.Stored.Lacking(e, r.CommitMin) != nil):
		return "an earlier op is neither executed nor stored"
	}
	acked := &s.send(r.View).Acks[step.Replica]
	*acked = max(*acked, e.Op)
	return ""
}

// commit commits the next op with the acknowledgements of step.Quorum.
func (s *State) commit(r *Replica, step *Step) Refusal {
	op := r.CommitMax + 1
	switch {
	case !s.IsPrimary(step.Replica):
		return notPrimary
	case op > r.Log.Len():
		return "the primary has not stored the op"
	case step.Quorum&^s.VotersOf(r.View) != 0 && !s.Bugs.LearnerAcknowledges:
		return "the quorum counts a learner"
	case step.Quorum&^s.Acknowledgers(r.View, op) != 0:
		return "the quorum counts a replica that has not acknowledged the op in this view"
	case step.Quorum.Count() < s.replicationQuorum(r.View):
		return "the acknowledgements are fewer than a replication quorum"
	}
	r.CommitMax = op
	if e := r.Log.Prefix(op); e.Parent == s.Committed {
		s.Committed = e
	}
	return ""
}

// Acknowledgers returns the replicas that have acknowledged an op in a view.
func (s *State) Acknowledgers(v View, op Op) (all Replicas) {
	for replica, acked := range s.In(v).Acks {
		if acked >= op {
			all |= Only(replica)
		}
	}
	return all
}

// learnCommit takes the commit number step.Commit from another replica of the view.
func (s *State) learnCommit(r *Replica, step *Step) Refusal {
	switch {
	case r.Status != Normal:
		return "the replica is not in status normal"
	case step.Commit <= r.CommitMax:
		return "the commit number is not new"
	case step.Commit > s.In(r.View).Commit:
		return "no replica of this view has that commit number"
	case s.IsPrimary(step.Replica) && step.Commit > r.Log.Len():
		return "the commit number is above the primary's head"
	}
	r.CommitMax = step.Commit
	return ""
}

func (s *State) beginExecute(r *Replica, _ *Step) Refusal {
	op := r.CommitMin + 1
	isReady := func(op Op) bool {
		return op > r.Base && op <= min(r.CommitMax, r.Log.Len()) && r.Stored.Has(r.Log.Prefix(op))
	}
	switch {
	case r.Status != Normal:
		return "the replica is not in status normal"
	case !r.isIdle():
		return notIdle
	case r.Fetching != nil || r.Installing != nil:
		return "a state transfer is in progress"
	case !isReady(op):
		return "the next op is not committed and stored"
	case r.Log.Prefix(op).Change != 0 && !isReady(op+1):
		return "the op after a change of voters is not committed and stored"
	}
	r.Executing = r.Log.Prefix(op)
	return ""
}

func (s *State) execute(r *Replica, _ *Step) Refusal {
	switch {
	case r.Status != Normal:
		return "the replica is not in status normal"
	case r.Executing == nil:
		return "the state machine was given no op"
	}
	r.CommitMin, r.Executing = r.Executing.Op, nil
	return ""
}

// underRepair returns the log that repair completes, and its base. ok is false if there is none.
func (r *Replica) underRepair() (log *Entry, base Op, ok bool) {
	if r.Merged != nil {
		return r.Merged.Log, r.Merged.Base, true
	}
	return r.Log, r.Base, r.Status == Normal
}

// beginFill begins the write of the body of step.Entry.
func (s *State) beginFill(r *Replica, step *Step) Refusal {
	e := step.Entry
	switch log, _, ok := r.underRepair(); {
	case !ok || e.Len() <= r.Checkpoint || !log.Has(e):
		return "the prepare is not in the log under repair"
	case r.Stored.Has(e) || r.Filling.Has(e):
		return "the body is already stored, or is being written"
	}
	r.Filling.add(e)
	r.Written.add(e)
	return ""
}

// storeFill completes the write of the body of step.Entry.
func (s *State) storeFill(r *Replica, step *Step) Refusal {
	if !r.Filling.Has(step.Entry) {
		return "the write has not begun"
	}
	r.Filling.remove(step.Entry)
	r.store(step.Entry)
	return ""
}

// refuseFill gives up the write of the body of step.Entry.
func (s *State) refuseFill(r *Replica, step *Step) Refusal {
	e := step.Entry
	if !r.Filling.Has(e) {
		return "the write has not begun"
	}
	r.Filling.remove(e)
	if e.Op <= r.CommitMax && r.knows(e) {
		r.Refused.add(e)
	}
	return ""
}

// repairHeaders extends the log under repair downwards to step.Base.
func (s *State) repairHeaders(r *Replica, step *Step) Refusal {
	log, base, ok := r.underRepair()
	if !ok || step.Base < r.CommitMin || step.Base >= base {
		return "the headers are not those of a hole"
	}
	if r.Merged != nil {
		r.Merged = r.Merged.withBase(step.Base)
		return ""
	}
	for _, e := range log.Prefix(base).Above(step.Base) {
		if !r.Stored.Has(e) && !r.Faulty.Has(e) {
			r.Doubtful.add(e)
		}
	}
	r.Base = step.Base
	return ""
}

func (s *State) receiveRead(r *Replica, step *Step) Refusal {
	switch {
	case !s.IsPrimary(step.Replica):
		return notPrimary
	case !r.isIdle():
		return notIdle
	case s.ends(r.Tip, r.View):
		return "the log ends with a change of voters"
	}
	view := s.send(r.View)
	view.Reads = append(view.Reads, Read{
		Index: max(r.CommitMax, view.Logs[0].Len()), Confirmed: Only(step.Replica),
		Committed: s.Committed.Len(),
	})
	return ""
}

// mayConfirm returns why a replica may not confirm its view.
func (s *State) mayConfirm(replica int) Refusal {
	switch r := &s.Replicas[replica]; {
	case r.Status != Normal && r.Status != ViewChange:
		return "a recovering replica confirms no view"
	case !s.VotersOf(r.View).Has(replica):
		return notVoter
	}
	return ""
}

// confirmReads confirms the replica's view to the oldest step.Reads reads of that view.
func (s *State) confirmReads(r *Replica, step *Step) Refusal {
	if refusal := s.mayConfirm(step.Replica); refusal != "" {
		return refusal
	}
	reads := s.In(r.View).Reads
	for i := range min(step.Reads, len(reads)) {
		reads[i].Confirmed |= Only(step.Replica)
	}
	return ""
}

func (s *State) answerRead(r *Replica, step *Step) Refusal {
	view := s.In(r.View)
	switch {
	case !s.IsPrimary(step.Replica):
		return notPrimary
	case len(view.Reads) == 0:
		return "no read is waiting"
	case view.Reads[0].Confirmed.Count() < s.replicationQuorum(r.View):
		return "no replication quorum has confirmed the view since the read arrived"
	case r.CommitMin < view.Reads[0].Index && !s.Bugs.ReadTooEarly:
		return "the primary has not executed every op that the read must see"
	}
	s.StaleRead = s.StaleRead || r.CommitMin < view.Reads[0].Committed
	view.Reads = view.Reads[1:]
	return ""
}
