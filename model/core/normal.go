package core

// This file has the actions of CoreNormal.tla: the normal case, execution, repair and reads. Each
// action checks its guard for the replica r. It then either changes the state and returns "", or
// returns the condition that failed. A branch on s.Bugs is a deliberate defect. A replica may know
// an entry's header and lack its body, the request. Repair fetches missing headers and bodies.
// r.Log has the stored ops, and r.Tip extends it with the appends whose writes are in progress.

// request prepares the next op. step.View is 0 for an ordinary op. For a change of voters, it is
// the view in which the new voters begin.
func (s *State) request(r *Replica, step *Step) Refusal {
	change := step.View
	switch {
	case !s.IsPrimary(step.Replica):
		return notPrimary
	case !r.isIdle():
		return notIdle
	case s.ends(r.Tip, r.View) && !s.Bugs.CoreAppendAfterChange:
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

// storeAppend completes the oldest append, whose op enters the log. Only now does a primary count
// its own copy towards the quorum.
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

// dropAppends abandons the appends in progress, because the disk has no space for them.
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

// acknowledge sends a PrepareOK for step.Entry. A PrepareOK covers all earlier ops too, so each of
// them must be executed or stored.
func (s *State) acknowledge(r *Replica, step *Step) Refusal {
	e := step.Entry
	switch {
	case !s.isBackup(step.Replica):
		return notBackup
	case r.Installing != nil:
		return installing
	case !r.Stored.Has(e), !r.knows(e) && (!s.Bugs.CoreStaleBody || e.Op > r.Log.Len()):
		return "the prepare is not stored in the log"
	case e.Op <= r.CommitMin || s.Bugs.CoreAckOverHole:
	case r.Base > r.CommitMin || r.Stored.Lacking(e, r.CommitMin) != nil:
		return "an earlier op is neither executed nor stored"
	}
	acked := &s.send(r.View).Acks[step.Replica]
	*acked = max(*acked, e.Op)
	return ""
}

// commit commits the next op with the acknowledgements of step.Quorum.
func (s *State) commit(r *Replica, step *Step) Refusal {
	op := r.CommitMax + 1
	e := s.committable(r).Prefix(op)
	switch {
	case !s.IsPrimary(step.Replica):
		return notPrimary
	case e.Len() < op:
		return "the primary has not stored the op"
	case step.Quorum&^s.counted(r, e) != 0:
		return "the quorum counts a learner"
	case step.Quorum&^s.acknowledgers(step.Replica) != 0:
		return "the quorum counts a replica that has not acknowledged the op in this view"
	case step.Quorum.Count() < s.commitQuorum(r.View):
		return "the acknowledgements are fewer than a replication quorum"
	}
	r.CommitMax = op
	// s.Committed is the longest committed log. A new primary may commit one of its ops again.
	if e.Parent == s.Committed {
		s.Committed = e
	}
	return ""
}

func (s *State) committable(r *Replica) *Entry {
	if s.Bugs.CoreCommitBeforeStore {
		return r.Tip
	}
	return r.Log
}

// counted returns the replicas whose acknowledgements of an entry a primary may count.
func (s *State) counted(r *Replica, e *Entry) Replicas {
	switch {
	case s.Bugs.LearnerAcknowledges:
		return ^Replicas(0)
	case s.Bugs.CoreChangeByNewVoters && e.change() != 0:
		return s.VotersOf(e.Change)
	}
	return s.VotersOf(r.View)
}

func (s *State) commitQuorum(v View) int {
	switch {
	case s.Bugs.CoreCommitQuorumMinusOne:
		return s.replicationQuorum(v) - 1
	case s.Bugs.CoreOldQuorumSizes:
		return s.replicationQuorum(0)
	}
	return s.replicationQuorum(v)
}

// acknowledgers returns the replicas that have acknowledged the op that a primary commits next.
func (s *State) acknowledgers(primary int) (all Replicas) {
	r := &s.Replicas[primary]
	views := []*Messages{s.In(r.View)}
	if s.Bugs.CorePrepareOkOfAnyView {
		views = s.Views
	}
	for _, view := range views {
		for replica, acked := range view.Acks {
			if acked > r.CommitMax {
				all |= Only(replica)
			}
		}
	}
	if s.Bugs.CoreCommitBeforeStore {
		all |= Only(primary)
	}
	return all
}

// Supporters returns all replicas that a primary can count for its next commit.
func (s *State) Supporters(primary int) Replicas {
	r := &s.Replicas[primary]
	return s.acknowledgers(primary) & s.counted(r, s.committable(r).Prefix(r.CommitMax+1))
}

// learnCommit adopts the commit number step.Commit from another replica of the view.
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

// beginExecute gives the next op to the state machine. Only the defect CoreWalkByOpNotChecksum
// reads step.Entry.
func (s *State) beginExecute(r *Replica, step *Step) Refusal {
	op := r.CommitMin + 1
	e := r.Log.Prefix(op)
	if s.Bugs.CoreWalkByOpNotChecksum {
		e = step.Entry
	}
	switch {
	case r.Status != Normal:
		return "the replica is not in status normal"
	case !r.isIdle():
		return notIdle
	case r.Fetching != nil || r.Installing != nil && !s.Bugs.CoreTransferRewinds:
		return "a state transfer is in progress"
	case e.Len() != op || !s.isReady(r, e):
		return "the next op is not committed and stored"
	case e.Change != 0 && (r.Log.Len() == op || !s.isReady(r, r.Log.Prefix(op+1))):
		return "the op after a change of voters is not committed and stored"
	}
	r.Executing = e
	return ""
}

// isReady reports whether a replica has the body of an entry, and knows that its op is committed.
func (s *State) isReady(r *Replica, e *Entry) bool {
	isCommitted := e.Op <= r.CommitMax || s.Bugs.CoreWalkTakesPipeline
	return isCommitted && e.Op > r.Base && e.Op <= r.Log.Len() && r.Stored.Has(e)
}

// execute records that the state machine has executed its op.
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

// underRepair returns the log whose missing headers and bodies the replica fetches, and the op
// below its first known header. That is the merged log during a view change, or the replica's own
// log in status normal. ok is false if there is no such log.
func (r *Replica) underRepair() (log *Entry, base Op, ok bool) {
	if r.Merged != nil {
		return r.Merged.Log, r.Merged.Base, true
	}
	return r.Log, r.Base, r.Status == Normal
}

// beginFill begins a fill: the write of the missing body of step.Entry, which repair has fetched.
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

// refuseFill abandons the write of the body of step.Entry, because the disk has no space.
func (s *State) refuseFill(r *Replica, step *Step) Refusal {
	e := step.Entry
	if !r.Filling.Has(e) {
		return "the write has not begun"
	}
	r.Filling.remove(e)
	// If the op is committed, this replica's votes must not nack it, that is, deny having acknowledged
	// it (R12, R17).
	if e.Op <= r.CommitMax && r.knows(e) {
		r.Refused.add(e)
	}
	return ""
}

// repairHeaders fetches older headers of the log under repair, so that all above step.Base are
// known.
func (s *State) repairHeaders(r *Replica, step *Step) Refusal {
	log, base, ok := r.underRepair()
	if !ok || step.Base < r.CommitMin || step.Base >= base {
		return "the headers are not those of a hole"
	}
	if r.Merged != nil {
		r.Merged = r.Merged.withBase(step.Base)
		return ""
	}
	// The replica may have acknowledged these ops earlier. Mark their missing bodies as doubtful, so
	// that its votes never nack them (deny having acknowledged them).
	for _, e := range log.Prefix(base).Above(step.Base) {
		if !r.Stored.Has(e) && !r.Faulty.Has(e) {
			r.Doubtful.add(e)
		}
	}
	r.Base = step.Base
	return ""
}

// receiveRead accepts a linearizable read at the primary. It records the read index, the op that
// the primary must execute before it answers.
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
	// The field Committed is only for the invariant FreshReads. A real primary cannot know it.
	read := Read{Index: r.CommitMax, Confirmed: Only(step.Replica), Committed: s.Committed.Len()}
	// An earlier view may have committed any op of the log that this view began with.
	if !s.Bugs.CoreInheritedNotCommitted {
		read.Index = max(read.Index, view.Logs[0].Len())
	}
	view.Reads = append(view.Reads, read)
	return ""
}

// mayConfirm returns the reason why a replica may not confirm its view, or "" if it may.
func (s *State) mayConfirm(replica int) Refusal {
	switch r := &s.Replicas[replica]; {
	case r.Status != Normal && r.Status != ViewChange:
		return "a recovering replica confirms no view"
	case !s.VotersOf(r.View).Has(replica) && !s.Bugs.CoreLearnerConfirms:
		return notVoter
	}
	return ""
}

// confirmReads tells the primary that the replica is still in its view. The confirmation counts for
// the oldest step.Reads reads that wait at that primary.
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

// answerRead answers the oldest read, once a quorum has confirmed the view.
func (s *State) answerRead(r *Replica, step *Step) Refusal {
	view := s.In(r.View)
	switch {
	case !s.IsPrimary(step.Replica):
		return notPrimary
	case len(view.Reads) == 0:
		return "no read is waiting"
	case view.Reads[0].Confirmed.Count() < s.replicationQuorum(r.View) && !s.Bugs.CoreReadWithoutRound:
		return "no replication quorum has confirmed the view since the read arrived"
	case r.CommitMin < view.Reads[0].Index && !s.Bugs.ReadTooEarly:
		return "the primary has not executed every op that the read must see"
	}
	s.StaleRead = s.StaleRead || r.CommitMin < view.Reads[0].Committed
	view.Reads = view.Reads[1:]
	return ""
}
