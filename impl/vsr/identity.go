package vsr

import "github.com/viewstamp/viewstamp/impl/wire"

// lostDisk is what a replica knows that has lost its disk, and with it all that it ever
// promised (R16). It takes no part in any quorum until it holds the log of a view beyond which
// it cannot have voted: a vote leaves only after a view change quorum has left the old view, so
// that it is enough that fewer of the others than such a vote needed have gone beyond. Views
// never fall, so that each of them may say so at its own time.
//
//	wiped     probes; neither joins a view change nor begins one, even if no replica answers
//	offered   the primary of a view has answered the probe with its log; the others are asked
//	          whether that is their view
//	adopting  enough of them say so: from here on it is a recovering replica like any other,
//	          whose log is untrusted (R15)
//
// Beside an untrusted log, only the votes of all replicas can start a view (R15). A wiped replica
// therefore abstains from a view change: it sends a blank vote, and stays wiped.
//
// It assumes that no StartViewChange of its earlier incarnation arrives at another replica
// after that replica has confirmed a view to the new incarnation.
//
// Spec Merge Wipe, ReceiveStartView; mutants wiped_votes, wiped_any_view, wiped_is_trusted.
type lostDisk struct {
	wiped bool
	// offered is the newest answer to a probe of this boot, nil if there is none.
	offered *wire.StartView
	// confirmed are the replicas that have said in this boot that they are in its view.
	confirmed replicaSet
	// asked reports that a PreVote has arrived. The cluster then has the feature level for an
	// abstention, which a blank directory does not record.
	asked bool
	// entered is the highest view for which each replica has sent a StartViewChange, and abstained
	// the highest for which this replica has sent a blank vote.
	entered   [ReplicaCountMax]wire.View
	abstained wire.View
}

// abstain sends a blank vote for the view of m, if a view-change quorum of the others has left for
// that view. No earlier view can then be confirmed to this replica, in this boot or a later one. It
// could otherwise acknowledge ops there that its vote hides. Spec Merge Abstain.
func (r *Replica) abstain(m *wire.StartViewChange) {
	lost := &r.lost
	if !lost.asked && !r.preVote.enabled {
		return
	}
	lost.entered[m.Replica] = max(lost.entered[m.Replica], m.View)
	left := 0
	for _, view := range lost.entered {
		if view >= m.View {
			left++
		}
	}
	primary := r.primaryOf(m.View)
	if m.View == 0 || left < r.quorums.ViewChange || primary == r.config.Replica {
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
}

// isBlank reports whether a vote has no log, as that of a replica that abstains. Spec MergeVote
// Blank.
func isBlank(vote *wire.DoViewChange) bool {
	return vote.Untrusted && vote.LogView == 0 && logOfVote(vote).head() == 0 &&
		len(vote.Detached) == 0
}

// considerView takes the answer of a view's primary, which is in that view itself, and reports
// whether the view may be adopted. An answer of an older view than the one offered is no news.
func (r *Replica) considerView(m *wire.StartView) bool {
	lost := &r.lost
	switch {
	case m.View < lost.abstained, lost.offered != nil && m.View < lost.offered.View:
		r.refuse(RefuseStale, m)
		return false
	case lost.offered == nil || m.View > lost.offered.View:
		lost.confirmed = 0
	}
	lost.offered = m
	lost.confirmed.add(uint8(m.Replica))
	if r.viewIsSafe() {
		return true
	}
	r.askWhoIsInView()
	return false
}

// viewIsSafe reports whether so many of the others are in the view offered that the rest, with
// this replica, are too few for a vote of a later view. Spec Merge ReceiveStartView.
func (r *Replica) viewIsSafe() bool {
	enough := r.config.ReplicaCount - r.quorums.ViewChange + 1
	return r.lost.confirmed.count() >= enough || r.mutantRejoinsAnyView()
}

// askWhoIsInView asks those who have not said that they are in the view offered.
func (r *Replica) askWhoIsInView() {
	lost := &r.lost
	if !lost.wiped || lost.offered == nil {
		return
	}
	m := &wire.ConfirmView{
		Cluster: r.config.Cluster, Group: r.config.Group, View: lost.offered.View,
		Replica: r.config.Replica, Incarnation: r.config.Incarnation, Round: 1,
	}
	for to := range r.config.ReplicaCount {
		if id := wire.ReplicaID(to); id != r.config.Replica && !lost.confirmed.has(uint8(to)) {
			r.send(id, m)
		}
	}
}

// onViewOfOther counts a replica that is in the view offered, and adopts that view's log if it
// was the last one needed.
func (r *Replica) onViewOfOther(m *wire.ConfirmViewOK) {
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

// appendKey writes what decides what the replica does with the next answer.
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
