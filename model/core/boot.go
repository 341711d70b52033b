package core

import "slices"

// This file has the restarts (boots) of CoreRecovery.tla. A log is untrusted if it may lack ops
// that its replica acknowledged. To nack an op is to state in a vote that one never acknowledged
// it. A boot reports the state that it finds. Below, b is that Report, and r is the replica as it
// was before the boot. The methods from checkShape to checkBodies refuse a report with a loss that
// no injected fault explains (faults.go).

// Report is the state that a boot finds on the disk.
type Report struct {
	// View is the view that the replica restarts in.
	View View
	// LogView is the view of Log.
	LogView View
	// Log is the log.
	Log *Entry
	// Base is the op below the first header that the boot found.
	Base Op
	// Checkpoint is the last entry that the snapshot covers, or nil.
	Checkpoint *Entry
	// Stored are the readable bodies above the checkpoint.
	Stored Set
	// Faulty are the bodies that the boot found corrupt.
	Faulty Set
	// Doubtful are the other missing bodies that may have been acknowledged.
	Doubtful Set
	// Detached are stored bodies that lie outside the log, which is then untrusted. The replica's
	// votes will carry them.
	Detached Set
	// Untrusted is set if the log may lack acknowledged ops.
	Untrusted bool
	// Wiped is set if the disk is a replacement that has not adopted a log.
	Wiped bool
}

// create boots one of the cluster's initial voters for the first time. If the group was created
// after a change of voters (Config.Born), the replica starts in status recovering.
func (s *State) create(r *Replica, step *Step) Refusal {
	switch {
	case r.Status != "" && !(r.Status == Blank && s.Bugs.CreatedTwice):
		return "the replica has taken part in the group before"
	case !s.VotersOf(0).Has(step.Replica):
		return notVoter
	}
	r.Status, r.Untrusted, r.Wiped = Normal, false, false
	if s.Born != 0 {
		r.Status = Recovering
	}
	if s.IsPrimary(step.Replica) {
		s.send(0).Starts++
	}
	return ""
}

// restart boots the replica into step.Report, and clears its recorded faults (Replica.Faults).
func (s *State) restart(r *Replica, step *Step) Refusal {
	b := step.Report
	if refusal := s.mayBoot(r, b); refusal != "" {
		return refusal
	}
	// While the log is untrusted, remember the log that the replica had when it was last trusted.
	// Repair may restore that log, and a later boot that finds it may trust it again.
	var intact *Holding
	if b.Untrusted && !s.findsNewView(r, b) {
		if intact = r.Intact; !r.Untrusted && !b.Wiped {
			intact = r.holding()
		}
	}
	// promised is the lowest view in which a later boot may start.
	status, promised := Recovering, r.Promised
	if s.Bugs.CorePrimaryResumes && s.IsPrimary(step.Replica) && b.View == r.View {
		status = Normal
		s.send(r.View).Starts++
	}
	if r.endsWipe(b) || s.recalls(r, b) {
		promised = b.View
	}
	*r = Replica{
		Status: status, Boot: s.nextBoot(r), View: b.View, Promised: promised, LogView: b.LogView,
		Log: b.Log, Tip: b.Log, Base: b.Base, Written: r.Written, Stored: slices.Clone(b.Stored),
		Faulty: slices.Clone(b.Faulty), Doubtful: slices.Clone(b.Doubtful), Detached: b.Detached,
		Untrusted: b.Untrusted, Wiped: b.Wiped, Struck: r.Struck, Intact: intact,
		Checkpoint: b.Checkpoint.Len(), CommitMin: b.Checkpoint.Len(), CommitMax: b.Base,
		Exposed: s.exposedAfter(r, b),
	}
	if b.Checkpoint != nil {
		s.Checkpoints.add(b.Checkpoint)
	}
	return ""
}

// mayBoot returns why a boot cannot find a report, or "". See MayBoot in the specification.
func (s *State) mayBoot(r *Replica, b *Report) Refusal {
	if refusal := s.checkShape(r, b); refusal != "" {
		return refusal
	}
	if s.recalls(r, b) {
		return s.checkRecall(r, b)
	}
	for _, check := range [...]func(*Replica, *Report) Refusal{
		s.checkView, s.checkCheckpoint, s.checkLog, s.checkBodies,
	} {
		if refusal := check(r, b); refusal != "" {
			return refusal
		}
	}
	return ""
}

// checkShape refuses a report that contradicts itself or invents data. See ShapeOK in the
// specification.
func (s *State) checkShape(r *Replica, b *Report) Refusal {
	isOutside := func(e *Entry) bool { return b.Untrusted && b.Stored.Has(e) && !b.Log.Has(e) }
	switch {
	case b.LogView > b.View || b.Wiped && !b.Untrusted:
		return "the log view is above the view, or a wiped replica trusts its log"
	case b.Base < b.Checkpoint.Len() || !b.Log.Has(b.Checkpoint),
		!s.settled(b.Log, b.Base, b.View):
		return "the log does not begin at a committed op at or above the checkpoint"
	case !b.Stored.all(func(e *Entry) bool { return e.Op > b.Checkpoint.Len() && r.Written.Has(e) }):
		return "the boot finds a body that was never written to this disk"
	case !b.Detached.all(isOutside):
		return "a detached prepare is not a stored one outside an untrusted log"
	}
	return ""
}

// checkView refuses a boot that forgets a view, invents one, or misreports whether the disk was
// lost. See ViewOK in the specification.
func (s *State) checkView(r *Replica, b *Report) Refusal {
	p := &r.Pending
	isPending := p.Kind != 0 && (b.View == p.View || p.ChangesLog() && b.View == p.LogView)
	switch {
	case b.View < r.Promised && !s.Bugs.CoreVolatileView:
		return "the boot forgets a view that the replica has acted in"
	// The view is unchanged, or the pending write has reached the disk.
	case b.View == r.View, isPending && b.View > r.View:
	case b.View > r.View:
		return "the boot finds a view that the replica never wrote"
	case r.Faults&FaultLog == 0 && !s.Bugs.CoreVolatileView:
		return "no recorded fault explains the lower view"
	case s.First(b.View) > 0 && len(s.In(s.First(b.View)).Logs) == 0:
		return "the boot finds a view of an epoch that has never begun"
	}
	switch {
	case b.Wiped && !r.Wiped && r.Status != "":
		return "no recorded fault explains the loss of the disk"
	case r.endsWipe(b) && (!p.ChangesLog() || b.View != p.View):
		return "the replica has lost its disk, and boots as if it had not"
	}
	return ""
}

func (r *Replica) endsWipe(b *Report) bool { return r.Wiped && !b.Wiped }

// checkCheckpoint refuses a boot that loses a checkpoint without a fault, or invents one. See
// CheckpointOK in the specification.
func (s *State) checkCheckpoint(r *Replica, b *Report) Refusal {
	e := b.Checkpoint
	switch {
	case e.Len() < r.Checkpoint && r.Faults&FaultSnapshot == 0 && !s.Bugs.CoreInstallNotAtomic:
		return "no recorded fault explains the loss of the checkpoint"
	case e.Len() > r.CommitMin && e != r.Executing && e != r.Installing:
		return "the checkpoint was neither executed nor being installed here"
	case e.change() != 0:
		return "no checkpoint may end at a change of voters"
	}
	return ""
}

// losesPrepares reports whether a recorded fault can have destroyed stored prepares.
func (s *State) losesPrepares(r *Replica) bool {
	return r.Faults&FaultLog != 0 || r.Faults&FaultCache != 0 && s.Replicated
}

// holding returns the log and the bodies of a replica whose log is trusted, so that a later boot
// can be compared with it.
func (r *Replica) holding() *Holding {
	had := SetOf(slices.Concat(r.Stored, r.Faulty, r.Doubtful))
	return &Holding{LogView: r.LogView, Log: r.Log, Base: r.Base, Had: had}
}

// regainsTrust reports whether a boot finds an untrusted replica trusted again, other than by
// finding the new log that the replica was writing.
func (s *State) regainsTrust(r *Replica, b *Report) bool {
	return r.Untrusted && !b.Untrusted && !s.findsPending(r, b)
}

// keepsLog reports whether a boot finds the given log with the given log view, perhaps extended by
// appends that were in flight.
func (r *Replica) keepsLog(logView View, log *Entry, b *Report) bool {
	wasAppended := func(e *Entry) bool { return e.View == logView && r.Written.Has(e) }
	return b.LogView == logView && b.Log.Has(log) && b.Log.Above(log.Len()).all(wasAppended)
}

// findsIntact reports whether a boot finds the log that the replica had when it was last trusted.
func (r *Replica) findsIntact(b *Report) bool {
	return r.Intact != nil && r.keepsLog(r.Intact.LogView, r.Intact.Log, b)
}

// findsPending reports whether a boot finds the log that the replica was writing.
func (s *State) findsPending(r *Replica, b *Report) bool {
	hasLog := b.Log == r.Pending.Log || s.Bugs.CoreHeadersVolatile && b.Log == r.Log
	return r.Pending.ChangesLog() && b.LogView == r.Pending.LogView && hasLog
}

// findsNewView reports whether a boot finds that the replica has written the log of a later view.
// See FindsNewView in the specification.
func (s *State) findsNewView(r *Replica, b *Report) bool {
	return s.findsPending(r, b) && b.LogView != r.LogView
}

// cutsToFrontier reports whether a boot keeps only the log that began its view, as the deliberate
// defect CoreTruncateToFrontier does.
func (s *State) cutsToFrontier(r *Replica, b *Report) bool {
	return b.LogView == r.LogView && slices.Contains(s.In(r.LogView).Logs, b.Log) &&
		b.Stored.all(b.Log.Has)
}

// takesOldBody reports whether a boot replaces a head without a body by an older prepare of that
// op, as the deliberate defect CoreBootTakesOldBody does. See TakesOldBody in the specification.
func (r *Replica) takesOldBody(b *Report) bool {
	return b.LogView == r.LogView && r.Log != nil && !b.Stored.Has(r.Log) && b.Stored.Has(b.Log) &&
		b.Log.Prefix(b.Log.Len()-1) == r.Log.Prefix(r.Log.Len()-1)
}

// isFormerCheckpoint reports whether a boot finds a committed log without headers, as when the WAL
// still describes the log of an earlier checkpoint whose snapshot is gone. See IsFormerCheckpoint
// in the specification.
func (s *State) isFormerCheckpoint(r *Replica, b *Report) bool {
	return s.FormerCheckpoints && b.Log.Len() == b.Base && s.settled(b.Log, b.Base, r.Promised)
}

// checkLog accepts a boot that finds the log which the replica had, or was writing. It accepts a
// shorter log only if a fault explains the loss, and the boot reports the log as untrusted. See
// LogOK in the specification.
func (s *State) checkLog(r *Replica, b *Report) Refusal {
	view := s.In(b.LogView)
	// isOfView is true if the log is one that damage can leave behind: a prefix of its view's log that
	// includes the log with which that view began, or only a checkpoint.
	isOfView := len(view.Logs) > 0 && (b.Log == b.Checkpoint || s.isFormerCheckpoint(r, b))
	if len(view.Logs) > 0 && view.Tip.Has(b.Log) {
		isOfView = b.Log.Has(view.Logs[0])
	}
	switch {
	case s.Bugs.CoreBootTakesOldBody && r.takesOldBody(b):
		return ""
	case s.Bugs.CoreTruncateToFrontier && s.Replicated:
		if !s.cutsToFrontier(r, b) {
			return "the boot keeps more than the log that began its view"
		}
		return ""
	case s.findsPending(r, b):
		return ""
	case s.regainsTrust(r, b) && !s.Bugs.CoreRestartClearsDoubt:
		if !r.findsIntact(b) {
			return "an untrusted log is trusted again, and is neither whole nor newly adopted"
		}
		return ""
	case r.keepsLog(r.LogView, r.Log, b), r.findsIntact(b):
		return ""
	case b.LogView > r.LogView || !isOfView:
		return "the boot finds a log that the replica never had"
	// From here on, the boot has lost a part of the log. A fault must explain that.
	case r.Faults&FaultLog != 0, s.HiddenDamage && b.Checkpoint.Len() < r.Checkpoint:
	case !s.losesPrepares(r) || b.LogView < r.LogView:
		return "no recorded fault explains the loss of a part of the log"
	case b.Log.Len() < r.Log.Len() && !s.mayLose(r, r.Log.Prefix(b.Log.Len()+1)):
		return "no recorded fault explains the loss of a part of the log that was synced"
	}
	if !b.Untrusted && !s.Bugs.DamageIsTrusted {
		return "the log has lost a part, and is still trusted"
	}
	return ""
}

// MayHaveAcked reports whether the replica may have acknowledged an entry of its log whose body the
// boot lacks. The boot must then mark the entry as faulty or doubtful, so that the replica never
// nacks it.
func (s *State) MayHaveAcked(r *Replica, b *Report, e *Entry) bool {
	if s.Bugs.CoreLostIsHollow {
		return false
	}
	if s.regainsTrust(r, b) && r.Intact != nil {
		return e.Op > b.Base && (r.Intact.Had.Has(e) || e.Op <= r.Intact.Base)
	}
	had := r.Stored.Has(e) || r.Faulty.Has(e) || r.Doubtful.Has(e)
	return e.Op > b.Base && (had || r.Untrusted || b.Untrusted || e.Op <= r.Base)
}

// isRelied reports whether the protocol relies on the replica's copy of a body, so that only an
// injected fault may remove it.
func (s *State) isRelied(r *Replica, e *Entry) bool {
	return r.Log.Has(e) || r.Detached.Has(e) && s.Committed.Has(e)
}

// checkBodies refuses a boot that loses a body without a fault, or that leaves a lost body unmarked
// and so could nack it. See BodiesOK in the specification.
func (s *State) checkBodies(r *Replica, b *Report) Refusal {
	for _, e := range r.Stored.Above(b.Checkpoint.Len()) {
		if !b.Stored.Has(e) && !s.mayLose(r, e) && s.isRelied(r, e) {
			return "no recorded fault explains the loss of a body"
		}
	}
	for _, e := range b.Log.Above(b.Checkpoint.Len()) {
		switch {
		case b.Stored.Has(e):
		case r.Stored.Has(e) && !s.losesPrepares(r):
			return "no recorded fault explains the loss of a body"
		case s.MayHaveAcked(r, b, e) && !b.Faulty.Has(e) && !b.Doubtful.Has(e):
			return "a missing body may have been acknowledged, and is not marked"
		}
	}
	return ""
}
