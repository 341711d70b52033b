package paper

import (
	"cmp"
	"math/bits"
	"slices"
)

// step is one action in the making. Its methods read the state before through the embedded replica
// and s, and call then once for each state after.
type step struct {
	*machine
	*replica
	s      *State
	action Action
	me     uint8
	yield  func(Action, State)
}

var steps = [...]func(*step, uint8){
	ReceiveRequest: (*step).receiveRequest, ReceivePrepare: (*step).receivePrepare,
	Commit: (*step).commitUpTo, ReceiveCommit: (*step).receiveCommit,
	StartViewChange: (*step).startViewChange, DoViewChange: (*step).doViewChange,
	StartView: (*step).startView, ReceiveStartView: (*step).receiveStartView,
	StateTransfer: (*step).stateTransfer, Crash: (*step).crash,
	AnswerRecovery: (*step).answerRecovery, Recover: (*step).recoverFrom,
}

// next yields the steps out of s: Paper!Next.
func (m *machine) next(s State, yield func(Action, State)) {
	x := step{machine: m, s: &s, yield: yield}
	for _, x.action = range m.actions {
		x.me, x.replica = x.action.Replica, &s.replicas[x.action.Replica]
		steps[x.action.Kind](&x, x.action.Arg)
	}
}

// then yields the state in which the replica is r and has sent the messages.
func (x *step) then(r replica, sends ...message) {
	after := *x.s
	after.replicas[x.me] = r
	for _, m := range sends {
		after.sent = after.sent.with(m)
	}
	if x.action.Kind == Crash {
		after.crashes++
	}
	x.yield(x.action, after)
}

func (x *step) message(k kind, view uint8, l log) message {
	return message{kind: k, from: x.me, view: view, log: l}
}

func (m *machine) quorum() int { return m.N/2 + 1 }

func (m *machine) primary(view uint8) uint8 { return view % uint8(m.N) }

func (x *step) leads() bool { return x.status == normal && x.primary(x.view) == x.me }

func (x *step) follows() bool { return x.status == normal && x.primary(x.view) != x.me }

func (x *step) receiveRequest(q uint8) {
	if !x.leads() || len(x.log) >= x.MaxRequest || x.table&(1<<q) != 0 && !x.bugs.NoClientTable {
		return
	}
	previous := func(m message) bool { return m.log.requests()&(1<<(q-1)) != 0 }
	if q == 1 || slices.ContainsFunc(x.s.sent, previous) {
		r := *x.replica
		r.log, r.table = r.log+log(number(q)), r.table|1<<q
		x.then(r, x.message(prepareKind, r.view, r.log))
	}
}

func (x *step) receivePrepare(op uint8) {
	if !x.follows() && (x.status != viewChange || !x.bugs.PrepareInViewChange) {
		return
	}
	for _, m := range x.s.sent.of(prepareKind, x.lastNormal) {
		if len(m.log) == int(op) && len(m.log) > len(x.log) {
			r := *x.replica
			r.log, r.table = m.log, r.table|m.log.requests()
			x.then(r, x.message(prepareOKKind, m.view, m.log))
		}
	}
}

func (x *step) commitUpTo(op uint8) {
	if !x.leads() || op <= x.commit || int(op) > len(x.log) {
		return
	}
	holders, needed := uint8(1)<<x.me, x.quorum()
	for _, m := range x.s.sent.of(prepareOKKind, x.view) {
		if len(m.log) >= int(op) {
			holders |= 1 << m.from
		}
	}
	if x.bugs.CommitWithoutQuorum {
		needed--
	}
	if bits.OnesCount8(holders) >= needed {
		r := *x.replica
		r.commit = op
		x.then(r, x.message(commitKind, r.view, r.log.prefix(op)))
	}
}

func (x *step) receiveCommit(op uint8) {
	if x.follows() && op > x.commit && int(op) <= len(x.log) && slices.ContainsFunc(
		x.s.sent.of(commitKind, x.view), func(m message) bool { return len(m.log) == int(op) }) {
		r := *x.replica
		r.commit = op
		x.then(r)
	}
}

// adopt is Paper!Adopt.
func (x *step) adopt(r replica, view uint8, l log) {
	if !x.bugs.ClientTableKeepsDropped {
		r.table = 0
	}
	r.status, r.view, r.lastNormal, r.log, r.table = normal, view, view, l, r.table|l.requests()
	switch {
	case x.primary(view) == x.me:
		x.then(r, x.message(startViewKind, view, l))
	case l == "":
		x.then(r)
	default:
		x.then(r, x.message(prepareOKKind, view, l))
	}
}

func (x *step) startViewChange(view uint8) {
	if x.status == recovering && !x.bugs.RecoveringVotes {
		return
	}
	if view == x.view+1 || view > x.view && len(x.s.sent.of(startViewChangeKind, view)) > 0 {
		r := *x.replica
		r.status, r.view = viewChange, view
		x.then(r, x.message(startViewChangeKind, view, ""))
	}
}

func (x *step) vote() message {
	return message{doViewChangeKind, x.me, x.view, x.lastNormal, x.log}
}

func (x *step) doViewChange(uint8) {
	if x.status == viewChange && x.primary(x.view) != x.me && !slices.Contains(x.s.sent, x.vote()) &&
		len(x.s.sent.of(startViewChangeKind, x.view)) >= x.quorum() {
		x.then(*x.replica, x.vote())
	}
}

func (x *step) startView(voters uint8) {
	if x.status != viewChange || x.primary(x.view) != x.me {
		return
	}
	var votes messages
	var senders uint8
	for _, m := range x.s.sent.of(doViewChangeKind, x.view).with(x.vote()) {
		if voters&(1<<m.from) != 0 {
			votes, senders = append(votes, m), senders|1<<m.from
		}
	}
	if senders != voters {
		return
	}
	rank := func(a, b message) int {
		return cmp.Or(cmp.Compare(a.lastNormal, b.lastNormal), len(a.log)-len(b.log))
	}
	best := slices.MaxFunc(votes, rank)
	var logs []log // Only under a mutant can equally good votes differ.
	for _, m := range votes {
		l := m.log
		if x.bugs.PrimaryKeepsOwnLog {
			l = x.log
		}
		if rank(m, best) == 0 && !slices.Contains(logs, l) {
			logs = append(logs, l)
			x.adopt(*x.replica, x.view, l)
		}
	}
}

// behind is Paper!Behind.
func (x *step) behind(view uint8) bool {
	return x.primary(view) != x.me && x.status != recovering &&
		(view > x.view || view == x.view && x.status == viewChange)
}

func (x *step) receiveStartView(view uint8) {
	if x.behind(view) || x.follows() && view == x.view && x.bugs.StartViewRepeated {
		for _, m := range x.s.sent.of(startViewKind, view) {
			x.adopt(*x.replica, view, m.log)
		}
	}
}

func (x *step) stateTransfer(from uint8) {
	if source := x.s.replicas[from]; source.status == normal && x.behind(source.view) {
		if x.bugs.TransferTruncates {
			source.log = x.log.prefix(x.commit)
		}
		x.adopt(*x.replica, source.view, source.log)
	}
}

func (x *step) crash(uint8) {
	if int(x.s.crashes) >= x.MaxCrash {
		return
	}
	if r := *x.replica; x.Durable {
		r.commit = 0
		if x.bugs.RestartForgetsVote {
			r.status, r.view = normal, r.lastNormal
		}
		x.then(r)
		return
	}
	up := 0
	for i, other := range x.s.replicas[:x.N] {
		if i != int(x.me) && other.status != recovering {
			up++
		}
	}
	r := replica{status: recovering, view: x.view}
	if x.bugs.RecoveryForgetsView {
		r.view = 0
	}
	if x.bugs.RecoveryWithoutNonce {
		r.answers = x.answers
	}
	if up >= x.quorum() {
		x.then(r)
	}
}

func (x *step) answerRecovery(to uint8) {
	answer, old := x.message(recoveryResponseKind, x.view, ""), x.s.replicas[to].answers
	if x.leads() {
		answer.log = x.log
	}
	if x.status == normal && x.s.replicas[to].status == recovering && !slices.Contains(old, answer) {
		others := slices.DeleteFunc(slices.Clone(old), func(m message) bool { return m.from == x.me })
		after := *x.s
		after.replicas[to].answers = others.with(answer)
		x.yield(x.action, after)
	}
}

func (x *step) recoverFrom(uint8) {
	if x.status != recovering || len(x.answers) <= x.N-x.quorum() {
		return
	}
	r, view := *x.replica, x.view
	for _, m := range x.answers {
		view = max(view, m.view)
	}
	if !x.bugs.RecoveryWithoutNonce {
		r.answers = nil
	}
	for _, m := range x.answers {
		if m.view == view && m.from == x.primary(view) {
			x.adopt(r, view, m.log)
		}
	}
}
