package vsr

import "github.com/viewstamp/viewstamp/impl/wire"

// A replica announces a view by sending StartViewChange. That announcement can outlive its sender's
// disk. Suppose that replica 1 of three announces view 1, gets a new disk, and rejoins view 0.
// Replica 2 counts that announcement and votes. It too gets a new disk and rejoins view 0, where it
// acknowledges an op. Its old vote then starts view 1 without that op.
//
// So a replica that has heard a quorum announce a view asks them again. Each message carries its
// sender's incarnation, the random number of its boot. If the answers have the same incarnations as
// the announcements, no sender has restarted, so all were in the view at the same time. The view is
// then called sealed. Replicas vote only in a sealed view. A replica with a new disk rejoins a view
// only if enough voters confirm that they are still in it (wiped.go). Once a view is sealed, too
// few voters remain in any earlier view for that.
//
// The question, the answer and the news of a seal are all fields of StartViewChange, so the
// retransmission of that message repeats them. R38; spec/CoreSeal.tla.

// EnableSeals ends [Config].DeferSeals: the replica seals each view before it votes, for the rest
// of this incarnation. Without DeferSeals it has no effect. Send it as soon as all replicas
// understand [wire.StartViewChange].Incarnation. A replica that receives such an incarnation
// enables seals by itself.
type EnableSeals struct{}

func (EnableSeals) isInput() {}

// seal is a replica's progress towards sealing its view.
type seal struct {
	// enabled is false only between a boot with DeferSeals and [EnableSeals]. It outlasts the view.
	enabled bool
	// round is the number of this boot's latest question. It outlasts the view.
	round uint64
	// boots has the incarnation with which each replica last announced the view.
	boots [ReplicaCountMax]wire.Incarnation
	// heard is the set of replicas with an entry in boots.
	heard replicaSet
	// stayed is the set of replicas that have answered the latest question with their incarnation in
	// boots.
	stayed replicaSet
	// done is set once this replica or another has sealed the view.
	done bool
}

// enableSeals switches seals on. During a view change it announces the view again, because the
// earlier announcement lacked this replica's incarnation.
func (r *Replica) enableSeals() {
	if r.seal.enabled {
		return
	}
	r.seal.enabled = true
	if r.status == StatusViewChange && r.isVoter() {
		r.beginSeal(r.config.Replica, r.config.Incarnation)
		r.broadcastStartViewChange()
	}
}

// mayVote reports whether enough replicas have left the earlier views. Spec: Core!MayVote.
func (r *Replica) mayVote() bool {
	if r.seal.enabled {
		return r.seal.done
	}
	return r.svcFrom.count() >= r.quorums.ViewChange
}

// advanceSeal handles a peer's StartViewChange for this replica's view. The message may report that
// the view is sealed, come from a boot that has not announced the view before, or answer this
// replica's question. It may also ask a question of its own.
func (r *Replica) advanceSeal(m *wire.StartViewChange) {
	if m.Incarnation.IsZero() {
		return
	}
	s := &r.seal
	switch {
	case s.done:
	case m.Sealed:
		s.done = true
	case m.Incarnation != s.boots[m.Replica]:
		r.beginSeal(m.Replica, m.Incarnation)
		if r.asksForSeal() {
			r.broadcastStartViewChange()
		}
	case m.Asker == r.config.Incarnation && m.Round == s.round:
		r.countAnswer(m.Replica)
		if s.done {
			r.broadcastStartViewChange()
		}
	}
	// A message with a Round is a question if it names no Asker, and an answer otherwise.
	if m.Round != 0 && m.Asker.IsZero() {
		r.confirmSeal(m)
	}
}

// beginSeal records a boot that has announced the view, and begins a new question. The answers to
// earlier questions no longer count, because their senders may have lost their disks before that
// boot entered the view. Spec: Core!BeginSeal.
func (r *Replica) beginSeal(from wire.ReplicaID, boot wire.Incarnation) {
	s := &r.seal
	s.boots[from] = boot
	s.heard.add(uint8(from))
	s.round++
	s.stayed = 0
	r.recordSeal(Event{Action: eventBeginSeal, From: from, HasFrom: true, Incarnation: boot}, s.round)
	r.countAnswer(r.config.Replica)
}

// asksForSeal reports whether enough boots have announced the view for a question to succeed.
func (r *Replica) asksForSeal() bool {
	return !r.seal.done && r.seal.heard.count() >= r.quorums.ViewChange
}

// confirmSeal answers a question. Spec: Core!ConfirmSeal.
func (r *Replica) confirmSeal(m *wire.StartViewChange) {
	answer := r.newAnnouncement()
	answer.Asker, answer.Round = m.Incarnation, m.Round
	r.send(m.Replica, answer)
	r.recordSeal(Event{
		Action: eventConfirmSeal, To: m.Replica, HasTo: true, Incarnation: m.Incarnation,
	}, m.Round)
}

// countAnswer seals the view once a quorum has answered the latest question. Spec: Core!Seal.
func (r *Replica) countAnswer(from wire.ReplicaID) {
	r.seal.stayed.add(uint8(from))
	if r.seal.stayed.count() >= r.quorums.ViewChange {
		r.seal.done = true
		r.record(eventSeal, wire.PrepareID{})
	}
}

// newAnnouncement returns this replica's StartViewChange, with its open question if it has one.
func (r *Replica) newAnnouncement() *wire.StartViewChange {
	m := &wire.StartViewChange{
		Cluster: r.config.Cluster, Group: r.config.Group, View: r.view, Replica: r.config.Replica,
	}
	if r.seal.enabled {
		m.Incarnation, m.Sealed = r.config.Incarnation, r.seal.done
	}
	if r.asksForSeal() {
		m.Round = r.seal.round
	}
	return m
}

func (s *seal) appendKey(k *keyWriter) {
	if k.flag(s.enabled); !s.enabled {
		return
	}
	k.flag(s.done)
	k.number(s.round, uint64(s.stayed))
	for _, boot := range s.boots {
		k.number(boot.Lo, boot.Hi)
	}
}
