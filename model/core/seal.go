package core

import "slices"

// This file has the actions of CoreSeal.tla, which make sure that a quorum has been in a view at
// the same time before any replica votes in it. A replica announces a view when it enters the view
// change. One replica then asks the announcers whether they are still in the view, and have not
// restarted. Once a quorum has confirmed that, the view is sealed. Announcements alone are not
// enough, because a replica may announce a view, lose its disk, and rejoin an earlier view (R38).

// Boot identifies one incarnation of a replica, from one start to the next.
type Boot struct {
	// From is the replica.
	From int
	// Number is its [Replica].Boot.
	Number int
}

func (s *State) bootOf(replica int) Boot { return Boot{replica, s.Replicas[replica].Boot} }

// nextBoot numbers the next incarnation. Without seals nothing reads that number, so it stays 0 and
// adds no states to a search.
func (s *State) nextBoot(r *Replica) int {
	if s.Seals {
		return r.Boot + 1
	}
	return r.Boot
}

func (s *State) announce(replica int) {
	view := s.send(s.Replicas[replica].View)
	view.Left |= Only(replica)
	if s.Seals && !s.HasAnnounced(replica, view.View) {
		view.Boots = append(slices.Clip(view.Boots), s.bootOf(replica))
	}
}

// HasAnnounced reports whether the present boot of a replica has announced a view.
func (s *State) HasAnnounced(replica int, v View) bool {
	return slices.Contains(s.In(v).Boots, s.bootOf(replica))
}

// mayVote returns the reason why a step may not send a vote for view v, or "" if it may. announcers
// are the replicas that have announced the view. If seals are not required, a quorum of announcers
// is enough.
func (s *State) mayVote(step *Step, v View, announcers Replicas) Refusal {
	switch {
	case s.In(v).Sealed:
		return ""
	case step.Sealed, s.Seals && !s.Upgrades && !s.Bugs.CoreVoteWithoutSeal:
		return "no replica has sealed the view"
	case announcers.Count() < s.viewChangeQuorum(v):
		return "no view-change quorum has announced the view"
	}
	return ""
}

// beginSeal asks the boots that have announced the replica's view whether they are still in it.
func (s *State) beginSeal(r *Replica, step *Step) Refusal {
	if r.Status != ViewChange || !s.HasAnnounced(step.Replica, r.View) {
		return "the replica is in no view change that it has announced"
	}
	r.Asked, r.Stayed = s.In(r.View).Boots, Only(step.Replica)
	return ""
}

// IsAsked reports whether the asker's latest request for confirmations (beginSeal) includes the
// present boot of the replica, and both are in the same view.
func (s *State) IsAsked(replica, asker int) bool {
	r, peer := &s.Replicas[replica], &s.Replicas[asker]
	isThisBoot := func(b Boot) bool {
		return b.From == replica && (b.Number == r.Boot || s.Bugs.CoreSealByAnyBoot)
	}
	return replica != asker && peer.View == r.View && slices.ContainsFunc(peer.Asked, isThisBoot)
}

// confirmSeal confirms to step.Peer, which has asked, that the replica is still in the view.
func (s *State) confirmSeal(r *Replica, step *Step) Refusal {
	if r.Status != ViewChange || !s.IsAsked(step.Replica, step.Peer) {
		return "the peer has not asked this boot in this view change"
	}
	s.Replicas[step.Peer].Stayed |= Only(step.Replica)
	return ""
}

// seal marks the view as sealed once a quorum has confirmed. That allows all replicas to vote.
func (s *State) seal(r *Replica, _ *Step) Refusal {
	if r.Stayed.Count() < s.viewChangeQuorum(r.View) {
		return "no view-change quorum has answered from the boots that announced the view"
	}
	s.send(r.View).Sealed = true
	return ""
}
