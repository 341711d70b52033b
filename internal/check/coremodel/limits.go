package coremodel

import "slices"

// The proof of Core assumes two limits on faults (CoreInvariant.tla), and Core.tla itself has at
// most one change of voters. This model has no such limits, because the validator must judge every
// run. This file tells whether the proof covers a run.

// Excess names an assumption of the proof that a run has broken.
type Excess string

// The assumptions.
const (
	// DamagedQuorum breaks FewDamagedVotes.
	DamagedQuorum Excess = "a replication quorum has voted with damage"
	// TwoReplaced breaks OneReplaced.
	TwoReplaced Excess = "two replicas have lost their disks"
	// SecondChange goes beyond the two epochs of Core.tla.
	SecondChange Excess = "the voters have changed again"
	// Outsider has a replica that is a voter of neither epoch. Core.tla has such a learner only if
	// the voters never change.
	Outsider Excess = "a replica is a voter neither before nor after the change"
	// NoAbstention is a merge of a blank vote at a feature level that Core.tla does not have.
	NoAbstention Excess = "a blank vote was merged by the rule of an earlier feature level"
)

// Limits has the history variables of the proof that its assumptions read. The zero value belongs
// to the initial state.
type Limits struct {
	// Excess is the first assumption that a step has broken, or empty.
	Excess Excess
	// damaged are the replicas that a fault which can destroy an op has ever struck.
	damaged Replicas
	// replaced are the replicas that have ever lost their disk or abstained.
	replaced Replicas
}

// Note takes a step into account. The state is the one after the step.
func (l *Limits) Note(s *State, step *Step) {
	if l.Excess != "" {
		return
	}
	r, replica := &s.Replicas[step.Replica], Only(step.Replica)
	switch step.Kind { //nolint:exhaustive // The assumptions read nothing that the others change.
	case Damage:
		if r.Faults&^FaultCache != 0 || s.losesPrepares(r) {
			l.damaged |= replica
		}
	case Wipe:
		if r.Status == Blank { // Otherwise it had never booted in this group.
			l.damaged, l.replaced = l.damaged|replica, l.replaced|replica
		}
	case Abstain:
		l.replaced |= replica
	case SendVote, Merge, Request, EnterEpoch, Restart:
	default:
		return
	}
	l.Excess = l.excess(s, step)
}

func (l *Limits) excess(s *State, step *Step) Excess {
	hasDamagedQuorum := func(m *Messages) bool {
		return (m.showingDamage() & l.damaged).Count() >= s.replicationQuorum(m.View)
	}
	switch {
	case step.Kind == Request:
		if step.View != 0 && s.First(s.Replicas[step.Replica].View) != 0 {
			return SecondChange
		}
	case step.Kind == Merge && step.Blank != 0 && !step.Abstention:
		return NoAbstention
	case s.hasOutsider():
		return Outsider
	case l.replaced.Count() > 1:
		return TwoReplaced
	case slices.ContainsFunc(s.Views, hasDamagedQuorum):
		return DamagedQuorum
	}
	return ""
}

// hasOutsider reports whether a group of two epochs has a replica that votes in neither.
func (s *State) hasOutsider() bool {
	var voters Replicas
	for _, ofEpoch := range s.Voters {
		voters |= ofEpoch
	}
	for replica := range s.Replicas {
		if len(s.Voters) > 1 && s.Replicas[replica].Status != "" && !voters.Has(replica) {
			return true
		}
	}
	return false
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
