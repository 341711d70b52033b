package core

import "fmt"

// Violation is a broken invariant of Core.tla.
type Violation struct {
	// Invariant is the invariant's name in the specification.
	Invariant string
	// Reason says what is wrong, with the replicas, views and ops.
	Reason string
}

// Invariants returns the names of the invariants, in the order in which the TLC configuration files
// list them.
func Invariants() []string {
	return []string{
		"Agreement", "InOrder", "OneStart", "Durable", "KeepsCommitted", "NacksAreTrue", "FreshReads",
	}
}

func violation(invariant, format string, args ...any) []Violation {
	return []Violation{{Invariant: invariant, Reason: fmt.Sprintf(format, args...)}}
}

// Violations checks every invariant on the whole state.
func (s *State) Violations() (all []Violation) {
	for replica := range s.Replicas {
		all = append(all, s.checkReplica(replica)...)
	}
	for i, view := range s.Views {
		all = append(all, view.checkStart()...)
		for _, later := range s.Views[i+1:] {
			all = append(all, s.checkViews(view, later)...)
		}
	}
	return append(append(all, s.checkDurable(0)...), s.checkReads()...)
}

// ViolationsAfter is [State.Violations] for a state that had none before a step. It checks only
// what that step can have changed, so that its cost does not grow with the length of a run.
func (s *State) ViolationsAfter(step *Step) []Violation {
	r := &s.Replicas[step.Replica]
	all := append(s.checkReplica(step.Replica), s.checkReads()...)
	// A commit, or a step that can remove stored bodies, may break Durable. A vote or a newly chosen
	// log may contradict the commits of an earlier view.
	switch step.Kind { //nolint:exhaustive // The others keep bodies, send no vote, choose no log.
	case Commit:
		all = append(all, s.checkDurable(r.CommitMax-1)...)
	case Restart, Install:
		all = append(all, s.checkDurable(r.Checkpoint)...)
	case SendVote, BeginAdoptMerged, BeginLead, BeginEpoch:
		view := s.In(r.View)
		if r.Pending.ChangesLog() {
			view = s.In(r.Pending.LogView)
		}
		all = append(all, view.checkStart()...)
		for _, earlier := range s.Views[:len(s.Views)-len(s.from(view.View))] {
			all = append(all, s.checkViews(earlier, view)...)
		}
	}
	// The step may have raised the view's commit number, which later views must respect.
	if r.Status == Normal {
		view := s.In(r.View)
		all = append(all, view.checkStart()...)
		for _, later := range s.from(r.View) {
			if later != view {
				all = append(all, s.checkViews(view, later)...)
			}
		}
	}
	return all
}

// checkReplica checks two invariants for one replica. Agreement: the ops that it believes to be
// committed, or is executing, are in the committed log. InOrder: its checkpoint is at most its last
// executed op, and that op is known to be committed. The base of its log, the op below the first
// known header, is also at least the checkpoint, and known to be committed.
func (s *State) checkReplica(replica int) (all []Violation) {
	r := &s.Replicas[replica]
	known := r.Log.Prefix(r.CommitMax)
	claimed := r.CommitMax
	// The replicated policy acknowledges an op before it is synced. So a power loss may have destroyed
	// ops that this replica still believes to be committed. Check only the ops that cannot have been
	// lost.
	if s.mayBeMisled(replica) {
		claimed = r.certain()
	}
	isPrefix := claimed <= s.Committed.Len() && s.Committed.Has(r.Log.Prefix(claimed))
	if isPrefix && !s.Committed.Has(r.Executing) {
		all = violation("Agreement", "replica %d executes op %d of view %d, which is not in the "+
			"committed log", replica, r.Executing.Op, r.Executing.View)
	}
	if !isPrefix {
		all = violation("Agreement", "replica %d takes its log for committed up to op %d, and the "+
			"committed log of %d ops is another one", replica, claimed, s.Committed.Len())
	}
	if r.Checkpoint > min(r.Base, r.CommitMin) || max(r.Base, r.CommitMin) > known.Len() {
		all = append(all, violation("InOrder", "replica %d has checkpoint %d, base %d, commit_min %d, "+
			"commit_max %d and head %d", replica, r.Checkpoint, r.Base, r.CommitMin, r.CommitMax,
			r.Log.Len())...)
	}
	if r.Installing != nil && r.CommitMin > r.Installing.Op {
		all = append(all, violation("InOrder", "replica %d has executed op %d, and installs the "+
			"checkpoint of op %d", replica, r.CommitMin, r.Installing.Op)...)
	}
	return all
}

// checkStart checks the invariant OneStart: a view starts at most once, and with one log.
func (m *Messages) checkStart() []Violation {
	switch {
	case len(m.Logs) > 1:
		return violation("OneStart", "view %d has started with %d logs", m.View, len(m.Logs))
	case m.Starts > 1:
		return violation("OneStart", "view %d has started %d times", m.View, m.Starts)
	}
	return nil
}

// checkDurable checks the invariant Durable for the committed ops above the given op: a replication
// quorum of voters must keep each of them. A voter also counts if an injected fault can have
// destroyed its copy.
func (s *State) checkDurable(above Op) []Violation {
	for e := s.Committed; e.Len() > above; e = e.Parent {
		var keepers Replicas
		for replica := range s.Replicas {
			if r := &s.Replicas[replica]; r.Struck || e.Op <= r.Checkpoint || r.Stored.Has(e) {
				keepers |= Only(replica)
			}
		}
		keepers &= s.VotersOf(e.View)
		if lacking := s.replicationQuorum(e.View) - keepers.Count(); lacking > 0 &&
			(s.excusedFrom(e)&^keepers).Count() < lacking {
			return violation("Durable", "only the voters %v keep the committed op %d",
				keepers.Members(), e.Op)
		}
	}
	return nil
}

// excusedFrom returns the voters that may have lost an entry without a violation, because an
// injected fault can have destroyed their copy of it or of a later entry of the same log.
func (s *State) excusedFrom(e *Entry) (excused Replicas) {
	for _, voter := range s.VotersOf(e.View).Members() {
		if !s.Replicas[voter].Exposed.Above(e.Op - 1).all(func(x *Entry) bool { return !x.Has(e) }) {
			excused |= Only(voter)
		}
	}
	return excused
}

// checkViews checks two invariants against the ops that an earlier view has committed.
// KeepsCommitted: the later view's log has those ops. NacksAreTrue: if a replica has acknowledged
// such an op in the earlier view, its vote for the later view does not nack the op (deny having
// acknowledged it).
func (s *State) checkViews(earlier, later *Messages) (all []Violation) {
	committed := s.Committed.Prefix(earlier.Commit)
	for _, log := range later.Logs {
		if !log.Has(committed) {
			all = violation("KeepsCommitted", "the log of view %d lacks op %d, which was committed "+
				"in view %d or before", later.View, committed.Op, earlier.View)
		}
	}
	for _, vote := range later.Votes {
		for e := committed.Prefix(earlier.Acks[vote.From]); e.Len() > vote.Commit; e = e.Parent {
			if s.nacks(vote, e) {
				return append(all, violation("NacksAreTrue", "in view %d replica %d nacks the committed "+
					"op %d, which it acknowledged in view %d", later.View, vote.From, e.Op, earlier.View)...)
			}
		}
	}
	return all
}

// checkReads checks the invariant FreshReads: no read misses an op that was committed before the
// read arrived.
func (s *State) checkReads() []Violation {
	if s.StaleRead {
		return violation("FreshReads", "a read misses an op that was committed before it arrived")
	}
	return nil
}
