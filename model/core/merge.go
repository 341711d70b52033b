package core

import "slices"

// This file has the merge of CoreViewChange.tla. In a view change, the primary of the new view (the
// primary-elect) merges the votes, which are DoViewChange messages, into the view's log. A vote is
// untrusted if its replica may have lost ops that it acknowledged. Such a vote may also carry
// detached entries, whose bodies the replica has found outside its damaged log.

// IsBlank reports whether a vote has no log, like the vote of a replica that abstains because it
// has lost its disk.
func (v *Vote) IsBlank() bool {
	return v.Untrusted && v.LogView == 0 && v.Log == nil && len(v.Detached) == 0
}

// nacks reports whether a vote states that its replica never acknowledged an entry. An untrusted
// vote cannot state that. Enough nacks prove that the entry was never committed.
func (s *State) nacks(v *Vote, e *Entry) bool {
	return (!v.Untrusted || s.Bugs.CoreUntrustedNacks) && (!v.Log.Has(e) || v.Nacked.Has(e))
}

func (m *Merged) withBase(base Op) *Merged {
	moved := *m
	moved.Base = base
	return &moved
}

// merge chooses the log step.Entry from the votes of step.Quorum. The primary-elect knows the
// headers of that log above step.Base.
func (s *State) merge(r *Replica, step *Step) Refusal {
	votes := s.Ballot(r.View, step.Quorum, step.Blank)
	trusted := count(votes, func(v *Vote) bool { return !v.Untrusted || s.Bugs.CoreUntrustedCounts })
	// ofEpoch counts the votes whose logs are from the present epoch, the range of views with the
	// present voters.
	ofEpoch := count(votes, func(v *Vote) bool { return v.LogView >= s.First(r.View) })
	switch {
	case r.Status != ViewChange || s.Primary(r.View) != step.Replica || !r.Voted:
		return "the replica is not a primary-elect that has voted"
	case !r.isIdle():
		return notIdle
	case r.Merged != nil && (len(r.Merged.Open) == 0 || r.LogView == r.View):
		return "the earlier merge left no op open"
	case len(votes) != step.Quorum.Count() || !step.Quorum.Has(step.Replica):
		return "a vote was never sent, or the replica's own is not counted"
	case trusted < s.viewChangeQuorum(r.View) && step.Quorum != s.VotersOf(r.View) && !s.Bugs.LoneVote:
		return "the votes are neither a quorum of trusted logs nor those of all voters"
	case ofEpoch == 0 && !s.Bugs.CoreMergeTakesOldLog:
		return "no vote has a log of this epoch"
	}
	for _, m := range s.Merges(step.Replica, votes, step.Abstention) {
		switch {
		case m.Log != step.Entry:
			continue
		case m.Log.Len() < max(r.CommitMax, m.Commit):
			return "the merged log lacks a committed op"
		case step.Base < r.Checkpoint || step.Base > max(r.CommitMax, m.Commit):
			return "the base is below the checkpoint, or is not known to be committed"
		}
		r.Merged = m.withBase(step.Base)
		if s.Replicated && step.Quorum == s.VotersOf(r.View) {
			s.giveUpLostOps(step.Quorum, r.View, m.Log)
		}
		return ""
	}
	return "the votes decide another log"
}

// giveUpLostOps records the loss of committed ops. It finds the first committed op that the merged
// log lacks. If no voter holds that op, it cuts the committed log before the op. For example, all
// replicas acknowledge op 119 from their page caches, and then lose power. The replicated policy
// allows the next view to give that number to another op. See Surviving in the specification.
func (s *State) giveUpLostOps(voters Replicas, v View, merged *Entry) {
	var lost *Entry
	for e := s.Committed; !merged.Has(e); e = e.Parent {
		lost = e
	}
	if lost == nil || !s.committedBy(v, lost.Op) {
		return
	}
	for _, voter := range voters.Members() {
		if r := &s.Replicas[voter]; r.Stored.Has(lost) || lost.Op <= r.Checkpoint {
			return
		}
	}
	s.Committed = lost.Parent
	for _, view := range s.Views {
		view.Commit = min(view.Commit, s.Committed.Len())
	}
}

// Ballot returns one vote of each replica of a quorum that has sent one. A replica that lost its
// disk after it had voted may also have sent a blank vote, so the set blank names the replicas
// whose blank vote is wanted.
func (s *State) Ballot(v View, quorum, blank Replicas) []*Vote {
	var votes []*Vote
	for _, vote := range s.In(v).Votes {
		if quorum.Has(vote.From) && blank.Has(vote.From) == vote.IsBlank() {
			votes = append(votes, vote)
			quorum &^= Only(vote.From)
		}
	}
	return votes
}

// Merges returns the results that a primary-elect may get from some votes, with Merged.Base unset.
// There are several only if two votes have different logs of the same log view and length.
// abstention says that blank votes are allowed (see [Step].Abstention).
func (s *State) Merges(replica int, votes []*Vote, abstention bool) []*Merged {
	var results []*Merged
	for _, top := range votes {
		if !slices.ContainsFunc(votes, func(v *Vote) bool { return s.beats(v, top) }) {
			results = append(results, s.decide(replica, votes, continued(votes, top), abstention))
		}
	}
	return results
}

// beats reports whether one vote has a more recent log than another. See Winners in the
// specification.
func (s *State) beats(a, b *Vote) bool {
	if a.LogView != b.LogView && !s.Bugs.CoreLongestLog {
		return a.LogView > b.LogView
	}
	return a.Log.Len() > b.Log.Len()
}

// continued returns the canonical log, from which the merge starts. It is the log of the winning
// vote top, extended in two ways with entries that untrusted votes still hold. First, if an
// untrusted vote knows that ops beyond that log are committed, that vote's committed prefix
// replaces the log. Then detached entries of the winner's log view are appended, as long as one
// continues the log.
func continued(votes []*Vote, top *Vote) *Entry {
	log, committed, isAhead := top.Log, top.Log, false
	for _, v := range votes {
		if !v.Untrusted || v.Commit <= log.Len() {
			continue
		}
		// The log is replaced only if some such vote does not contradict it: that vote's log extends it,
		// or the vote's headers begin beyond its end. The longest committed prefix among all such votes
		// then replaces the log.
		isAhead = isAhead || v.Base > log.Len() || v.Log.Has(log)
		if v.Commit > committed.Len() {
			committed = v.Log.Prefix(v.Commit)
		}
	}
	if isAhead {
		log = committed
	}
	for before := log; ; before = log {
		for _, v := range votes {
			for _, e := range v.Detached.Above(log.Len()) {
				if e.Parent == log && e.View == top.LogView {
					log = e
				}
			}
		}
		if log == before {
			return log
		}
	}
}

// decide computes the merged log from the canonical log. It keeps an uncommitted op if some voter
// has its body. Otherwise it drops the op and all later ones, if a quorum has nacked it or as a
// last resort (see below). Any other op stays in the log as open, which means undecided.
func (s *State) decide(replica int, votes []*Vote, log *Entry, abstention bool) *Merged {
	r, m := &s.Replicas[replica], &Merged{Log: log}
	for _, v := range votes {
		m.Commit = max(m.Commit, v.Commit)
	}
	for _, e := range log.Above(m.Commit) {
		if e.Change != 0 && s.First(e.Change) == s.First(r.View) {
			m.Commit = e.Op // The previous voters have committed the change to the present ones.
		}
	}
	allVoted := len(votes) == s.VotersOf(r.View).Count()
	mayLose := s.Replicated || s.Bugs.CoreLastResortWhenPersisted
	abstained := abstention && slices.ContainsFunc(votes, (*Vote).IsBlank)
	for _, e := range log.Above(m.Commit) {
		held := r.Stored.Has(e) && (r.Log.Has(e) || r.Merged != nil && r.Merged.Log.Has(e))
		proofs := count(votes, func(v *Vote) bool { return v.Stored.Has(e) || v.Detached.Has(e) })
		nacks := count(votes, func(v *Vote) bool { return s.nacks(v, e) })
		losses := count(votes, func(v *Vote) bool { return v.Faulty.Has(e) })
		// Once all voters have voted, no further vote can decide the op, so it is dropped as a last
		// resort in two cases. Either the policy is replicated, and fewer than a replication quorum
		// report that they lost the body. Or a voter has abstained, and none reports such a loss.
		lastResort := mayLose && losses < s.replicationQuorum(r.View) || abstained && losses == 0
		switch {
		case held || proofs > 0:
		case nacks >= s.nackQuorum(r.View) || allVoted && lastResort, s.Bugs.CoreDropWithoutNacks:
			m.Log = e.Parent
			return m
		default:
			m.Open = append(m.Open, e.Op)
		}
	}
	return m
}

func count(votes []*Vote, holds func(*Vote) bool) (n int) {
	for _, v := range votes {
		if holds(v) {
			n++
		}
	}
	return n
}
