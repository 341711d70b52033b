package vsr

import "github.com/viewstamp/viewstamp/impl/wire"

// A primary may have been deposed without knowing it, so its state may be stale. Before it answers
// a linearizable read, it runs a round in which a replication quorum confirms its view, and it
// executes all ops that were committed when the read arrived. This is Raft's ReadIndex (R19).

// ReadLevel is what a read promises (R19).
type ReadLevel uint8

// The levels.
const (
	// ReadLinearizable sees every write that was acknowledged before the read arrived. Only a
	// primary serves it, after a quorum has confirmed its view.
	ReadLinearizable ReadLevel = iota + 1
	// ReadLocal is serializable: any replica answers at once from what it has executed, which
	// may be old.
	ReadLocal
)

// String returns the name as in traces and metrics.
func (l ReadLevel) String() string {
	switch l {
	case ReadLinearizable:
		return "linearizable"
	case ReadLocal:
		return "local"
	}
	return "invalid"
}

// ReadReady reports that a read can be answered now. The state machine has executed the log at
// least up to Op. The answer must name the op that the state machine has actually reached.
type ReadReady struct {
	ID    uint64 // of the [ReadRequest]
	Level ReadLevel
	Op    wire.Op
}

// ReadRefused reports why this replica does not answer a read. The client may retry at any replica,
// because a read changes nothing.
type ReadRefused struct {
	ID     uint64
	Reason Refusal
}

// reads are the linearizable reads that wait at a primary. A read goes through three lists:
//
//	next       arrived while a round was in flight, which began too early to confirm it
//	asked      arrived before the round in flight began
//	confirmed  a replication quorum has confirmed the view since; waits until its index is executed
//
// All reads that arrive during a round therefore share the next one.
type reads struct {
	// round numbers the rounds of this boot. It only increases, so a late answer to an earlier round
	// cannot confirm a later read.
	round uint64
	// oks are the replicas that have confirmed the round, this one included; empty if none is
	// in flight.
	oks                    replicaSet
	next, asked, confirmed []waitingRead
}

// waitingRead is one read. index is the op that the replica must have executed before it answers.
type waitingRead struct {
	id    uint64
	index wire.Op
}

func (s *reads) waiting() int { return len(s.next) + len(s.asked) + len(s.confirmed) }

// onReadRequest accepts or refuses a read. A local read is answered at once, in any status. A
// linearizable read begins a round, unless one is in flight. Spec: Core!ReceiveRead; R19.
func (r *Replica) onReadRequest(in ReadRequest) {
	switch {
	case in.Level == ReadLocal:
		r.answerRead(ReadReady{ID: in.ID, Level: ReadLocal, Op: r.commitMin})
	case in.Level != ReadLinearizable:
		r.violated("a read is local or linearizable", "level=%d", in.Level)
	case !r.isPrimary():
		r.refuseRead(in.ID, RefuseNotPrimary)
	case r.transition != nil, r.Ended():
		r.refuseRead(in.ID, RefuseInTransition)
	case r.reads.waiting() >= r.config.Limits.Reads:
		r.refuseRead(in.ID, RefuseTooManyReads)
	default:
		r.record(eventReceiveRead, wire.PrepareID{})
		r.reads.next = append(r.reads.next, waitingRead{id: in.ID, index: r.readIndex()})
		if r.reads.oks == 0 {
			r.beginRound()
		}
	}
}

// readIndex returns the last op that a read arriving now must see. That is commit max, or the last
// op inherited from an earlier view if it is higher. An earlier primary may have acknowledged an
// inherited op, although this primary does not know yet that it is committed.
// Spec: Core!ReceiveRead.
func (r *Replica) readIndex() wire.Op {
	index := r.commitMax
	for i := range r.pipeline {
		if r.pipeline[i].prepare == nil { // inherited
			index = r.pipeline[i].id.Op
		}
	}
	return index
}

// beginRound asks the other replicas to confirm the view, for the reads that have arrived so far.
// The primary counts itself.
func (r *Replica) beginRound() {
	s := &r.reads
	s.round++
	s.oks = 0
	s.oks.add(uint8(r.config.Replica))
	s.asked, s.next = s.next, s.asked[:0]
	r.timers.reads.restart(r)
	r.broadcast(r.confirmView())
	r.recordRound()
	r.finishRound() // A group of one already has its quorum.
}

func (r *Replica) confirmView() *wire.ConfirmView {
	return &wire.ConfirmView{
		Cluster: r.config.Cluster, Group: r.config.Group, View: r.view,
		Replica: r.config.Replica, Incarnation: r.config.Incarnation, Round: r.reads.round,
	}
}

// repeatRound asks again the replicas that have not confirmed the round. An answer to either copy
// counts, because both were sent after the round began.
func (r *Replica) repeatRound() {
	m := r.confirmView()
	for to := range r.voters.All {
		if !r.reads.oks.has(uint8(to)) {
			r.send(to, m)
		}
	}
}

// onConfirmView confirms a view to a primary that serves a read, or to a replica that has lost its
// disk and wants to adopt the view's log (R16). This replica need not have adopted that log. It
// only has to be in that view. Its view is durable, so a restart cannot make it confirm a view that
// it has left (R1). A recovering replica confirms nothing. Spec: Core!ConfirmReads,
// Core!ConfirmToWiped.
func (r *Replica) onConfirmView(m *wire.ConfirmView) {
	switch {
	case m.View > r.view:
		if primary := r.primaryOf(m.View); primary != r.config.Replica {
			r.askStartView(primary)
		}
		r.refuse(RefuseNewer, m)
	case m.View < r.view:
		r.refuse(RefuseStale, m)
	case r.status == StatusRecovering:
		r.refuse(RefuseStatus, m)
	default:
		r.send(m.From(), &wire.ConfirmViewOK{
			Cluster: r.config.Cluster, Group: r.config.Group, View: r.view,
			Replica: r.config.Replica, Incarnation: m.Incarnation, Round: m.Round,
		})
		r.recordConfirmation(m)
	}
}

// onConfirmViewOK counts a replica that has confirmed the view to the round in flight.
func (r *Replica) onConfirmViewOK(m *wire.ConfirmViewOK) {
	switch {
	// A replica without its disk has asked for this confirmation in order to rejoin (wiped.go).
	case r.lost.wiped:
		r.onOfferConfirmed(m)
	case m.View != r.view || !r.isPrimary():
		r.refuse(RefuseNotPrimary, m)
	case m.Incarnation != r.config.Incarnation || m.Round != r.reads.round || r.reads.oks == 0:
		r.refuse(RefuseOtherRound, m)
	default:
		r.reads.oks.add(uint8(m.Replica))
		r.finishRound()
	}
}

// finishRound ends the round once a replication quorum has confirmed the view, and begins the
// next if reads have arrived meanwhile. Spec: Core!ConfirmReads.
func (r *Replica) finishRound() {
	s := &r.reads
	if s.oks.count() < r.quorums.Replication {
		return
	}
	s.confirmed = append(s.confirmed, s.asked...)
	s.asked, s.oks = s.asked[:0], 0
	r.timers.reads.stop()
	if len(s.next) > 0 {
		r.beginRound()
	}
}

// answerReads answers the confirmed reads whose index is executed. It runs after each step. Indexes
// never decrease along the list, so it stops at the first read that must wait.
// Spec: Core!AnswerRead.
func (r *Replica) answerReads() {
	s := &r.reads
	done := 0
	for done < len(s.confirmed) && s.confirmed[done].index <= r.commitMin {
		r.answerRead(ReadReady{
			ID: s.confirmed[done].id, Level: ReadLinearizable, Op: r.commitMin,
		})
		done++
	}
	if done > 0 {
		s.confirmed = append(s.confirmed[:0], s.confirmed[done:]...)
	}
}

func (r *Replica) answerRead(ready ReadReady) {
	r.out.ReadsReady = append(r.out.ReadsReady, ready)
	r.emit(Event{
		Action: EventRead, Stutter: true, Op: ready.Op, View: r.view,
		Choices: r.readChoices(ready.Level),
	})
}

// giveUpReads refuses all waiting reads when the view ends, because their indexes may be stale.
func (r *Replica) giveUpReads() {
	s := &r.reads
	for _, list := range [...]*[]waitingRead{&s.confirmed, &s.asked, &s.next} {
		for _, read := range *list {
			r.refuseRead(read.id, RefuseViewChanged)
		}
		*list = (*list)[:0]
	}
	s.oks = 0
}

func (r *Replica) refuseRead(id uint64, reason Refusal) {
	r.out.ReadsRefused = append(r.out.ReadsRefused, ReadRefused{ID: id, Reason: reason})
	r.refuseOwn(reason)
}

func (s *reads) clone() reads {
	c := *s
	c.next = append([]waitingRead(nil), s.next...)
	c.asked = append([]waitingRead(nil), s.asked...)
	c.confirmed = append([]waitingRead(nil), s.confirmed...)
	return c
}

func (s *reads) appendKey(k *keyWriter) {
	k.number(s.round, uint64(s.oks))
	for _, list := range [...][]waitingRead{s.next, s.asked, s.confirmed} {
		k.number(uint64(len(list)))
		for _, read := range list {
			k.number(read.id, uint64(read.index))
		}
	}
}
