package vsr

import "github.com/viewstamp/viewstamp/impl/wire"

// In the paper, a replica that times out starts a view change, and its StartViewChange makes all
// others follow. One replica that cannot receive then deposes every primary, forever. With the
// pre-vote, a replica that times out stays in its view and asks the others. It starts the view
// change only when a view-change quorum wants one too (R26; spec/Failover.tla).
//
// The backups must then time out whenever the view is useless. So a primary that cannot commit
// stops its heartbeats, and a retransmitted Prepare does not count as a heartbeat.

// EnablePreVote switches the pre-vote on for the rest of this incarnation. Send it only when all
// replicas understand [wire.PreVote]. They need not enable it at the same time.
type EnablePreVote struct{}

// SuspectPrimary makes the replica want a view change, as a timeout does, because the host has
// reason to think that the view's primary cannot serve. Repeat it at each tick while that holds.
// Without the pre-vote it is the same as [LeaveView].
type SuspectPrimary struct{}

func (EnablePreVote) isInput()  {}
func (SuspectPrimary) isInput() {}

const (
	// suspicionTicks is how long a SuspectPrimary lasts, which is until the second tick after it.
	suspicionTicks = 2
	// stallHeartbeats is how many heartbeat timeouts a primary waits for progress before it stops its
	// heartbeats. The cause may be overload, which a view change does not cure, so this is well above
	// the time that backups wait for a silent primary.
	stallHeartbeats = 3
	// stallBytesPerTick lengthens that wait for large ops. It is 1.6 MB/s with ticks of 10 ms.
	stallBytesPerTick = 16 << 10
)

// preVote is the state of the pre-vote. All fields but enabled are reset with each new view.
type preVote struct {
	enabled bool
	// suspicion counts the ticks for which the host's last SuspectPrimary still holds.
	suspicion int
	// granted is the set of replicas that have granted this replica's latest request. It includes this
	// replica.
	granted replicaSet
	// stalled counts the ticks for which a primary has waited for the same work. The field awaited
	// names that work.
	stalled int
	awaited awaited
}

// awaited is the oldest work that a primary has not completed: an op to execute, or else a round of
// confirmations for linearizable reads (reads.go). It is zero if there is none.
type awaited struct {
	op    wire.Op
	round uint64
}

// timeOut starts a view change after a timeout, unless the pre-vote is on. In that case it does
// nothing: the timer stays expired until there is progress, and wantsViewChange reads it.
func (r *Replica) timeOut() {
	if !r.preVote.enabled {
		r.startViewChange()
	}
}

func (r *Replica) onSuspectPrimary() {
	r.preVote.suspicion = suspicionTicks
	r.timeOut()
	r.askForPreVotes()
}

// wantsViewChange reports whether the replica has given up on its view. Spec Failover TimedOut.
func (r *Replica) wantsViewChange() bool {
	if !r.preVote.enabled || r.lost.wiped || r.transition != nil || !r.isVoter() {
		return false
	}
	t := &r.timers
	return r.preVote.suspicion > 0 || t.heartbeat.ranOut() || t.viewChangeStatus.ranOut() ||
		r.status == StatusRecovering && r.probesExhausted()
}

// tickPreVote repeats the request for pre-votes while the replica wants a view change.
func (r *Replica) tickPreVote() {
	p, timer := &r.preVote, &r.timers.preVote
	p.suspicion = max(p.suspicion-1, 0)
	switch {
	case !r.wantsViewChange():
		p.granted = 0
		timer.stop()
	case timer.fired():
		timer.attempts = min(timer.attempts, 1) // A long backoff would prolong an outage.
		timer.backoff(r)
		r.beginPreVote()
	default:
		r.askForPreVotes()
	}
}

// askForPreVotes begins the first round, if the replica wants a view change and has not asked yet.
func (r *Replica) askForPreVotes() {
	if r.wantsViewChange() && !r.timers.preVote.running {
		r.timers.preVote.restart(r)
		r.beginPreVote()
	}
}

// beginPreVote broadcasts a request for pre-votes, and forgets earlier grants. Otherwise replicas
// that timed out at different times, and have recovered since, would add up to a quorum.
func (r *Replica) beginPreVote() {
	r.preVote.granted = 0
	r.broadcast(&wire.PreVote{
		Cluster: r.config.Cluster, Group: r.config.Group, View: r.view, Replica: r.config.Replica,
		Commit: r.commitMax,
	})
	r.countGrant(r.config.Replica)
}

// onPreVote answers a request or counts a grant. Another replica's request does not count as a
// grant, because a replica that cannot receive still sends requests. Spec Failover Leave.
func (r *Replica) onPreVote(m *wire.PreVote) {
	// A sender in a later view can never return to this replica's view. This replica may never be
	// called into the sender's view either, because that view's primary may have crashed or lost its
	// disk. So this replica grants the request even if it has not given up on its own view. That lets
	// the sender move on to a view that both can enter.
	stranded := m.View > r.view
	switch {
	case r.lost.wiped:
		r.lost.asked = true
		r.refuse(RefuseWiped, m)
	case m.View < r.view:
		if !m.Granted && r.startView != nil {
			r.send(m.From(), r.startView) // A stalled primary has no heartbeat to announce its view.
		}
		r.refuse(RefuseStale, m)
	case !r.wantsViewChange() && !stranded:
		r.tellCommit(m)
		r.refuse(RefuseStatus, m)
	case !m.Granted:
		r.send(m.From(), &wire.PreVote{
			Cluster: r.config.Cluster, Group: r.config.Group, View: m.View,
			Replica: r.config.Replica, Granted: true,
		})
	case m.View == r.view && r.grantCounts(m.From()):
		r.countGrant(m.From())
	}
}

// grantCounts reports whether a replica's grant is a reason to leave this view. Spec Failover
// Counted.
//
// A replica in an earlier view grants without having tried this one. For example, replica 4 cannot
// reach replica 1, and enters view 1 first. If its StartViewChange is lost, the others grant its
// next request, and it skips a view that they could have started. During a view change, a grant
// therefore counts only if its sender has joined that view change. That leaves no replica stuck,
// because StartViewChange is repeated until the others have joined.
func (r *Replica) grantCounts(from wire.ReplicaID) bool {
	return r.status != StatusViewChange || r.svcFrom.has(uint8(from))
}

// tellCommit sends the commit number of a stalled primary to a backup that lacks it.
//
// The primary retransmits only uncommitted ops, and a backup repairs only ops that it knows to be
// committed. Without heartbeats, a backup could thus miss an op forever, and acknowledge none after
// it. If the primary and that backup are the only healthy replicas, nothing would commit again.
// Spec Failover CatchUp.
func (r *Replica) tellCommit(m *wire.PreVote) {
	if r.isPrimary() && r.abdicates() && !m.Granted && m.Commit < r.commitMax {
		r.send(m.From(), r.newCommit())
	}
}

func (r *Replica) countGrant(from wire.ReplicaID) {
	r.preVote.granted.add(uint8(from))
	if r.preVote.granted.count() >= r.quorums.ViewChange {
		r.startViewChange()
	}
}

// awaits returns the op that a primary must execute next, or else its open read round.
func (r *Replica) awaits() (now awaited) {
	switch {
	case !r.isPrimary():
	case r.commitMin < r.log.head() || len(r.appending) > 0:
		now.op = r.commitMin + 1
	case len(r.reads.asked) > 0:
		now.round = r.reads.round
	}
	return now
}

// tickStall counts how long a primary has waited for the same work.
func (r *Replica) tickStall() {
	p, now := &r.preVote, r.awaits()
	if now == (awaited{}) || now != p.awaited {
		p.awaited, p.stalled = now, 0
	} else {
		p.stalled++
	}
}

// abdicates reports whether this primary withholds its heartbeats, because a quorum or its own disk
// has not answered for too long. It resumes them once it has made progress. The primary does not
// ask for a view change itself: if the backups alone are no quorum, no other view could do better.
// Spec Failover SendsHeartbeats.
func (r *Replica) abdicates() bool {
	limit := stallHeartbeats * r.config.Timers.HeartbeatTicks
	if op := r.preVote.awaited.op; r.log.has(op) {
		limit += int(r.log.at(op).Size) / stallBytesPerTick
	}
	return r.preVote.enabled && r.preVote.stalled > limit
}

func (p *preVote) appendKey(k *keyWriter) {
	if k.flag(p.enabled); p.enabled {
		k.number(uint64(p.suspicion), uint64(p.granted))
	}
}
