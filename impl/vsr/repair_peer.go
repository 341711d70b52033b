package vsr

import (
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
)

// peerRotation selects the peer that repair asks next for missing prepares (R9). It counts requests
// and not the timer's backoff, because any prepare from the primary resets the backoff. A replica
// that lacks one body while the log grows would otherwise ask the same peer forever.
type peerRotation struct {
	view  wire.View
	op    wire.Op // the first op of the last request, 0 if there was none
	asked int     // how many requests in this view began with that op
	// passed is the last op of the last window that each peer was asked for. The lost bodies above it
	// are in turn.
	passed wire.Op
}

// begin records the first op of the next request. The rotation restarts if that op has changed,
// because the previous op has then arrived. It also restarts in a new view, whose primary is asked
// first.
func (t *peerRotation) begin(view wire.View, op wire.Op) {
	if t.op != 0 && (t.op != op || t.view != view) {
		t.asked = 0
	}
	t.view, t.op = view, op
}

// rotationView returns the view that the rotation belongs to. After a change of voters, a
// primary-elect may have more peers than it can ask before its view change times out. Until the
// voters change again, all views in which this replica is the primary therefore share one rotation,
// and each continues where the previous one has stopped.
func (r *Replica) rotationView() wire.View {
	if r.epoch > 0 && r.primaryOf(r.view) == r.config.Replica {
		return r.epoch.First()
	}
	return r.view
}

// repairPeer returns the peer to ask, a different one at each attempt (R9). A backup asks its
// primary first, because the primary holds every body of its log (R13).
func (r *Replica) repairPeer() wire.ReplicaID {
	peers, first := r.peers(), r.primaryOf(r.view)
	if !peers.Has(first) {
		first = peers.After(r.config.Replica)
	}
	return peers.At(uint64(peers.Place(first) + r.rotation.asked))
}

// rotateTo makes a peer the next one that repair asks.
func (r *Replica) rotateTo(peer wire.ReplicaID) {
	for r.peers().Has(peer) && r.repairPeer() != peer {
		r.rotation.asked++
	}
}

// beginAtHolder lets a primary-elect, the primary of a view that has not started yet, first ask a
// replica whose vote shows that it has an op. Each peer without the op would delay the view by a
// timeout. It does so only after [EnablePreVote], because recorded test schedules depend on the
// plain rotation.
func (r *Replica) beginAtHolder(op wire.Op) {
	if r.merged == nil || r.rotation.asked > 0 || !r.preVote.enabled {
		return
	}
	id := r.merged.log.at(op).ID()
	for _, vote := range r.votes {
		if vote == nil || vote == r.vote {
			continue
		}
		present := logOfVote(vote).contains(id) && vote.Present.Get(int(op-vote.Base.Op-1))
		if present || op <= vote.Base.Op {
			r.rotateTo(vote.Replica)
			return
		}
	}
}

// peers returns the other members. Learners and removed voters serve repair too: after a change
// they may be the only ones that have an op (R30).
func (r *Replica) peers() members.Nodes { return r.nodes &^ members.Only(r.config.Replica) }
