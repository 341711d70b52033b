package coremodel

// The proof of Core assumes two limits on faults (CoreInvariant.tla). This model has no such
// limits, because the validator must judge every run. This file tells whether the proof covers a
// run.

// Excess names an assumption of the proof that a run has broken.
type Excess string

// The assumptions.
const (
	// DamagedQuorum breaks FewDamagedVotes.
	DamagedQuorum Excess = "a replication quorum has voted with damage"
	// HastyVote breaks NoHastyVote.
	HastyVote Excess = "a vote below feature level 5 may have counted a lost disk"
	// NoAbstention is a merge of a blank vote at a feature level that Core.tla does not have.
	NoAbstention Excess = "a blank vote was merged by the rule of an earlier feature level"
)

// Limits has the history variables of the proof that its assumptions read. The zero value belongs
// to the initial state, and a copy is independent of the original.
type Limits struct {
	// Excess is the first assumption that a step has broken, or empty.
	Excess Excess
	// damaged are the replicas that a fault which can destroy an op has struck since their repair.
	damaged Replicas
	// marred has, for each view, the replicas that were damaged when they voted. It is immutable.
	marred map[View]Replicas
	// promised has the last view that each replica's disk has reached.
	promised [ReplicasMax]View
	// forgotten is the highest view that a lost disk had reached.
	forgotten View
	// frontier is the highest view that has a vote. The proof's variable is at least as high.
	frontier View
}

// Note takes a step into account. The state is the one after the step.
func (l *Limits) Note(s *State, step *Step) {
	if l.Excess != "" {
		return
	}
	r, replica := &s.Replicas[step.Replica], Only(step.Replica)
	switch step.Kind { //nolint:exhaustive // The assumptions read nothing that the others change.
	case Damage:
		if s.isHarmed(r) {
			l.damaged |= replica
		}
	case Wipe:
		if r.Status == Blank { // Otherwise it had never booted in this group.
			l.damaged |= replica
			l.forgotten = max(l.forgotten, l.promised[step.Replica])
		}
	case Execute:
		if l.damaged&replica != 0 && !s.isHarmed(r) && r.Stored.Lacking(r.Log, r.Checkpoint) == nil {
			l.damaged &^= replica
		}
	case SendVote:
		l.noteVote(s, replica, r.View, r.View)
	case Abstain:
		l.noteVote(s, replica, 0, r.Abstained)
	case Merge:
		if step.Blank != 0 && !step.Abstention {
			l.Excess = NoAbstention
		}
	}
	l.promised[step.Replica] = r.Promised
}

// isHarmed reports whether a fault that can destroy an op has struck since a replica's last boot.
func (s *State) isHarmed(r *Replica) bool { return r.Faults&^FaultCache != 0 || s.losesPrepares(r) }

// noteVote takes a vote for some view from first to last into account. The proof's history does not
// see in which view a replica abstains, and so allows for all up to its highest.
func (l *Limits) noteVote(s *State, voter Replicas, first, last View) {
	if l.frontier < last && last <= l.forgotten && !s.In(last).Sealed {
		l.Excess = HastyVote
	}
	l.frontier = max(l.frontier, last)
	marred := map[View]Replicas{}
	for _, m := range s.Views {
		voters := l.marred[m.View]
		if first <= m.View && m.View <= last {
			voters |= voter & l.damaged
		}
		if voters != 0 {
			marred[m.View] = voters
		}
		if (m.showingDamage() & voters).Count() >= s.replicationQuorum(m.View) {
			l.Excess = DamagedQuorum
		}
	}
	l.marred = marred
}

// showingDamage returns the replicas with a vote that is untrusted, or that neither proves nor
// nacks one of its ops. Spec ShowsDamage.
func (m *Messages) showingDamage() (voters Replicas) {
	for _, vote := range m.Votes {
		ops := vote.Log.Len() - min(vote.Log.Len(), vote.Commit)
		if vote.Untrusted || Op(len(vote.Stored)+len(vote.Nacked)) < ops {
			voters |= Only(vote.From)
		}
	}
	return voters
}
