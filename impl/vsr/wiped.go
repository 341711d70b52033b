package vsr

import "github.com/viewstamp/viewstamp/impl/wire"

// A replica that has lost its disk has forgotten its votes and acknowledgements (R16). If it
// rejoined an old view, it could acknowledge ops there although it had voted to end that view. It
// therefore joins no quorum until it has adopted the log of a safe view: one that it cannot have
// voted to end.
//
// A replica votes only after a view-change quorum has left the old view. So a view is safe if the
// other replicas that may have left it, together with this replica, are fewer than such a quorum.
// Views never decrease, so the others may confirm the view at different times. The replica passes
// through three stages:
//
//	wiped     It probes, that is, asks for the primary's log. It never enters a new view by a
//	          view change, even if no replica answers.
//	offered   A primary has answered with its log. The replica asks the others to confirm the view.
//	adopting  Enough have confirmed. It now recovers like any replica with an untrusted log (R15).
//
// A log is untrusted if it may lack ops that its replica acknowledged. If another replica's log is
// untrusted too, a view may need the votes of all replicas to start (R15). So that such a view can
// start, a wiped replica abstains: it sends a blank vote, which has no log. It does not enter the
// view, and stays wiped.
//
// The test for a safe view assumes that the members of a view-change quorum were all beyond the old
// view at the same time. That could be false if they lost their disks one after another, and each
// returned to the old view. So replicas check it before they vote, which is called sealing the view
// (seal.go).
//
// Spec: Core!Wipe, Core!MayRecover; mutants wiped_votes, wiped_any_view, wiped_is_trusted.

// lostDisk is the state of a replica that has lost its disk and has not rejoined yet.
type lostDisk struct {
	wiped bool
	// offered is the newest answer to a probe of this boot, nil if there is none.
	offered *wire.StartView
	// confirmed are the replicas that have confirmed the offered view during this boot.
	confirmed replicaSet
	// asked reports that a peer has asked for a view change with a PreVote. A PreVote shows that the
	// cluster's feature level allows blank votes. The replica cannot read the level from its new,
	// empty disk.
	asked bool
	// entered has, for each replica, the highest view for which it has sent a StartViewChange.
	// abstained is the highest view for which this replica has sent a blank vote.
	entered   [ReplicaCountMax]wire.View
	abstained wire.View
}

// abstain sends a blank vote for the view of m, if a view-change quorum of the others has left for
// that view. No earlier view can then be confirmed to this replica, in this boot or a later one.
// Without that condition, the replica could later rejoin an earlier view and acknowledge ops there.
// The new primary would then count a vote that omits those ops. Spec: Core!Abstain.
func (r *Replica) abstain(m *wire.StartViewChange) {
	lost := &r.lost
	primary := r.primaryOf(m.View)
	if m.View == 0 || !r.mayAbstain(m) || primary == r.config.Replica {
		return
	}
	lost.abstained = max(lost.abstained, m.View)
	if lost.offered != nil && lost.offered.View < m.View { // Its confirmations are outdated.
		lost.offered, lost.confirmed = nil, 0
	}
	r.send(primary, &wire.DoViewChange{
		Cluster: r.config.Cluster, Group: r.config.Group, View: m.View, Replica: r.config.Replica,
		Untrusted: true,
	})
	r.recordAbstention(m)
}

// mayAbstain reports whether a quorum of the others has left for the view of m. A sender that seals
// its views (seal.go) reports that in m.Sealed. For other senders, mayAbstain counts the
// StartViewChange messages, but only once the pre-vote shows that the cluster allows blank votes.
func (r *Replica) mayAbstain(m *wire.StartViewChange) bool {
	if !m.Incarnation.IsZero() {
		return m.Sealed
	}
	lost := &r.lost
	if !lost.asked && !r.preVote.enabled {
		return false
	}
	lost.entered[m.Replica] = max(lost.entered[m.Replica], m.View)
	left, voters := 0, r.votersOf(m.View)
	for voter := range voters.All {
		if view := lost.entered[voter]; view >= m.View && r.epochOf(view) == r.epochOf(m.View) {
			left++
		}
	}
	return left >= QuorumsOf(voters.Count()).ViewChange
}

// isBlank reports whether a vote has no log, like the vote of a replica that abstains. Spec:
// Core!IsBlank.
func isBlank(vote *wire.DoViewChange) bool {
	return vote.Untrusted && vote.LogView == 0 && logOfVote(vote).head() == 0 &&
		len(vote.Detached) == 0
}

// considerView records a primary's answer to a probe, and reports whether its view may be adopted.
// The answer counts as that primary's confirmation. An answer of an older view is refused.
func (r *Replica) considerView(m *wire.StartView) bool {
	lost := &r.lost
	switch {
	case m.View < lost.abstained, lost.offered != nil && m.View < lost.offered.View:
		r.refuse(RefuseStale, m)
		return false
	// If the offered log ends with a change of voters, the next epoch may already have begun.
	case r.ends(logOfView(m), m.View): // This replica may have voted in the next epoch (R30).
		r.refuse(RefuseWiped, m)
		return false
	case lost.offered == nil || m.View > lost.offered.View:
		lost.confirmed = 0
	}
	lost.offered = m
	lost.confirmed.add(uint8(m.Replica))
	if r.viewIsSafe() {
		return true
	}
	r.requestConfirmations()
	return false
}

// viewIsSafe reports whether enough others have confirmed the offered view. The rest, together with
// this replica, must be fewer than a view-change quorum. Spec: Core!MayRecover.
func (r *Replica) viewIsSafe() bool {
	voters := r.votersOf(r.lost.offered.View).Count()
	enough := voters - QuorumsOf(voters).ViewChange + 1
	return r.lost.confirmed.count() >= enough || r.mutantRejoinsAnyView()
}

// requestConfirmations sends ConfirmView to the replicas that have not confirmed the offered view.
// The round is always 1, because an answer is matched by its view and incarnation alone.
func (r *Replica) requestConfirmations() {
	lost := &r.lost
	if !lost.wiped || lost.offered == nil {
		return
	}
	m := &wire.ConfirmView{
		Cluster: r.config.Cluster, Group: r.config.Group, View: lost.offered.View,
		Replica: r.config.Replica, Incarnation: r.config.Incarnation, Round: 1,
	}
	for to := range r.votersOf(m.View).All {
		if to != r.config.Replica && !lost.confirmed.has(uint8(to)) {
			r.send(to, m)
		}
	}
}

// onOfferConfirmed counts a confirmation of the offered view, and adopts that view's log once
// enough have arrived.
func (r *Replica) onOfferConfirmed(m *wire.ConfirmViewOK) {
	offered := r.lost.offered
	if offered == nil || m.View != offered.View || m.Incarnation != r.config.Incarnation {
		r.refuse(RefuseOtherRound, m)
		return
	}
	r.lost.confirmed.add(uint8(m.Replica))
	if r.viewIsSafe() {
		r.onStartView(offered)
	}
}

func (l *lostDisk) appendKey(k *keyWriter) {
	k.flag(l.wiped)
	k.number(uint64(l.confirmed))
	if l.asked || l.entered != [ReplicaCountMax]wire.View{} {
		k.flag(l.asked)
		k.number(uint64(l.abstained))
		for _, view := range l.entered {
			k.number(uint64(view))
		}
	}
	if k.flag(l.offered != nil); l.offered != nil {
		k.bytes(wire.Encode(l.offered))
	}
}
