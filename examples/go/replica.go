package main

import (
	"cmp"
	"maps"
	"slices"
	"strings"
)

const normal, viewChange, recovering = "normal", "view_change", "recovering"

type request struct {
	Client string
	Number int
}

type message struct {
	Kind                          string
	View                          int
	Op, Commit, LastNormal, Nonce int       `json:",omitempty"`
	Log                           []request `json:",omitempty"` // Of a Prepare: the one request.
	to                            int
}

type settings struct {
	durable bool
	bug     string
}

// replica follows "Viewstamped Replication Revisited", except in two places where the paper is
// unsafe. State transfer keeps the old log until the new one arrives, and a diskless replica keeps
// its view number across a restart. A handler changes the state and fills outbox and replies.
type replica struct {
	settings
	me, size, quorum int
	status           string
	view, lastNormal int
	log              []request
	commit           int
	logged, executed map[string]int  // The client table: latest request, latest executed request.
	nonce            int             // Stands for a random number: it differs for each recovery.
	oks              map[int]int     // The highest op that each backup has acknowledged.
	changing         map[int]bool    // The senders of StartViewChange.
	votes            map[int]message // DoViewChange or RecoveryResponse, by sender.
	outbox           []message
	replies          []request
}

func newReplica(me, size int, s settings) replica {
	return replica{
		settings: s, me: me, size: size, quorum: size/2 + 1, status: normal,
		logged: map[string]int{}, executed: map[string]int{}, oks: map[int]int{},
		changing: map[int]bool{}, votes: map[int]message{},
	}
}

func (r *replica) primary() int { return r.view % r.size }

func (r *replica) leads() bool { return r.status == normal && r.primary() == r.me }

// quorumUnless is the quorum, or one less with the bug.
func (r *replica) quorumUnless(bug string) int {
	if r.bug == bug {
		return r.quorum - 1
	}
	return r.quorum
}

func (r *replica) send(to int, m message) {
	m.to, m.View = to, r.view
	r.outbox = append(r.outbox, m)
}

func (r *replica) broadcast(m message) {
	for to := range r.size {
		if to != r.me {
			r.send(to, m)
		}
	}
}

func (r *replica) onMessage(from int, m message) {
	if r.status == recovering && m.Kind != "RecoveryResponse" &&
		(r.bug != "recovering_votes" || !strings.Contains(m.Kind, "ViewChange")) {
		return
	}
	switch m.Kind {
	case "Prepare":
		r.onPrepare(from, m)
	case "PrepareOK":
		r.onPrepareOK(from, m)
	case "Commit":
		r.onCommit(from, m)
	case "StartViewChange", "DoViewChange":
		r.onViewChange(from, m)
	case "StartView", "NewState":
		r.onLog(m)
	case "GetState":
		if r.leads() {
			r.send(from, message{Kind: "NewState", Log: r.log, Commit: r.commit})
		}
	case "Recovery":
		r.onRecovery(from, m)
	case "RecoveryResponse":
		r.onRecoveryResponse(from, m)
	}
}

func (r *replica) onTick() {
	switch pending := r.commit < len(r.log); {
	case r.status == recovering && r.bug != "no_recovery_retry":
		r.broadcast(message{Kind: "Recovery", Nonce: r.nonce})
	case r.status == viewChange:
		r.broadcast(message{Kind: "StartViewChange"})
	case r.leads() && pending && r.bug != "no_retransmission":
		r.prepare()
	case r.leads() && !pending && r.bug != "no_heartbeat":
		r.broadcast(message{Kind: "Commit", Commit: r.commit})
	}
}

// Normal operation (4.1).

func (r *replica) onRequest(q request) {
	if !r.leads() {
		return
	}
	if q.Number <= r.logged[q.Client] && r.bug != "no_client_table" {
		if q.Number == r.executed[q.Client] && r.bug != "no_cached_reply" {
			r.replies = append(r.replies, q)
		}
		return
	}
	r.log, r.logged[q.Client] = append(r.log, q), q.Number
	if r.bug == "reply_before_commit" {
		r.replies = append(r.replies, q)
	}
	r.prepare()
	r.commitAcknowledged()
}

func (r *replica) prepare() {
	op := len(r.log)
	r.broadcast(message{Kind: "Prepare", Op: op, Log: r.log[op-1:], Commit: r.commit})
}

func (r *replica) onPrepare(from int, m message) {
	stale := m.View < r.view && !r.leads() &&
		(r.status == normal && r.bug == "prepare_from_old_view" ||
			r.status != normal && r.bug == "prepare_in_view_change")
	if !stale && !r.follows(from, m) {
		return
	}
	if m.Op > len(r.log)+1 && r.bug != "prepare_over_gap" {
		r.send(from, message{Kind: "GetState"})
		return
	}
	if m.Op > len(r.log) {
		r.log = append(r.log, m.Log...)
	}
	r.outbox = append(r.outbox, message{Kind: "PrepareOK", View: m.View, Op: len(r.log), to: from})
	r.execute(m.Commit)
}

func (r *replica) onPrepareOK(from int, m message) {
	if r.leads() && (m.View == r.view || r.bug == "counts_old_oks") {
		if r.bug == "counts_duplicate_oks" {
			from = len(r.oks)
		}
		r.oks[from] = max(r.oks[from], m.Op)
		r.commitAcknowledged()
	}
}

func (r *replica) commitAcknowledged() {
	held := append(slices.Collect(maps.Values(r.oks)), len(r.log))
	slices.Sort(held)
	if i := len(held) - r.quorumUnless("commit_without_quorum"); i >= 0 {
		r.execute(held[i])
	}
}

func (r *replica) onCommit(from int, m message) {
	if r.follows(from, m) {
		if m.Commit > len(r.log) {
			r.send(from, message{Kind: "GetState"})
		}
		r.execute(m.Commit)
	}
}

func (r *replica) execute(commit int) {
	isPrimary := r.leads()
	for ; r.commit < min(commit, len(r.log)); r.commit++ {
		q := r.log[r.commit]
		r.executed[q.Client] = q.Number
		if isPrimary {
			r.replies = append(r.replies, q)
		}
	}
}

// View change (4.2).

func (r *replica) onTimeout() {
	if r.status != recovering && !r.leads() {
		r.changeView(r.view + 1)
	}
}

func (r *replica) changeView(view int) {
	r.status, r.view = viewChange, view
	clear(r.changing)
	clear(r.votes)
	r.broadcast(message{Kind: "StartViewChange"})
}

func (r *replica) onViewChange(from int, m message) {
	if m.View > r.view {
		r.changeView(m.View)
	}
	if r.status != viewChange || m.View != r.view {
		return
	}
	r.changing[from] = true
	if m.Kind == "DoViewChange" {
		r.votes[from] = m
	}
	vote := message{Kind: "DoViewChange", Log: r.log, LastNormal: r.lastNormal, Commit: r.commit}
	switch {
	case r.primary() != r.me && len(r.changing)+1 >= r.quorum:
		r.send(r.primary(), vote)
	case r.primary() == r.me && len(r.votes)+1 >= r.quorumUnless("small_view_change_quorum"):
		r.startView(vote)
	}
}

func (r *replica) startView(best message) {
	commit := best.Commit
	for _, from := range slices.Sorted(maps.Keys(r.votes)) {
		vote := r.votes[from]
		order := cmp.Or(vote.LastNormal-best.LastNormal, len(vote.Log)-len(best.Log))
		if r.bug == "longest_log_wins" {
			order = len(vote.Log) - len(best.Log)
		}
		if order > 0 && r.bug != "primary_keeps_own_log" {
			best = vote
		}
		commit = max(commit, vote.Commit)
	}
	r.adopt(r.view, best.Log, commit)
	r.broadcast(message{Kind: "StartView", Log: r.log, Commit: r.commit})
}

// onLog handles StartView and NewState, which both carry the primary's log.
func (r *replica) onLog(m message) {
	if m.View < r.view || m.View%r.size == r.me {
		return
	}
	known := m.View == r.view && r.status == normal
	if !known || len(m.Log) > len(r.log) || r.bug == "start_view_repeated" {
		r.adopt(m.View, m.Log, m.Commit)
	}
}

func (r *replica) adopt(view int, log []request, commit int) {
	r.status, r.view, r.lastNormal, r.log = normal, view, view, slices.Clone(log)
	clear(r.oks)
	if r.bug != "client_table_keeps_dropped" {
		clear(r.logged) // It must forget the requests that the new log has dropped.
	}
	for _, q := range r.log {
		r.logged[q.Client] = max(r.logged[q.Client], q.Number)
	}
	if r.execute(commit); !r.leads() && r.commit < len(r.log) {
		r.send(r.primary(), message{Kind: "PrepareOK", Op: len(r.log)})
	}
}

// State transfer (5.2).

// follows reports whether the replica is normal in the message's view. It asks for the log of a
// later view.
func (r *replica) follows(from int, m message) bool {
	later := m.View > r.view && r.status == normal
	switch {
	case later && r.bug == "transfer_truncates": // Section 5.2 as printed.
		r.adopt(m.View, r.log[:r.commit], r.commit)
	case later && r.bug == "transfer_keeps_stale_ops":
		r.view, r.lastNormal = m.View, m.View
		return true
	case m.View == r.view && r.status == normal:
		return true
	}
	if m.View >= r.view {
		r.send(from, message{Kind: "GetState"})
	}
	return false
}

// Recovery (4.3).

func (r *replica) onRestart() {
	old := *r
	*r = newReplica(r.me, r.size, r.settings)
	r.view, r.nonce = old.view, old.nonce
	if r.durable { // The status, the views and the log are on disk.
		r.status, r.lastNormal, r.log, r.logged = old.status, old.lastNormal, old.log, old.logged
		if r.bug == "restart_forgets_vote" {
			r.status, r.view = normal, r.lastNormal
		}
		return
	}
	r.status = recovering
	if r.bug == "recovery_forgets_view" { // Section 4.3 as printed.
		r.view = 0
	}
	if r.bug != "recovery_without_nonce" {
		r.nonce++
	}
	r.broadcast(message{Kind: "Recovery", Nonce: r.nonce})
}

func (r *replica) onRecovery(from int, m message) {
	answer := message{Kind: "RecoveryResponse", Nonce: m.Nonce}
	if r.leads() {
		answer.Log, answer.Commit = r.log, r.commit
	}
	if m.View > r.view { // The sender cannot return to this view.
		r.changeView(m.View)
	} else if r.status == normal {
		r.send(from, answer)
	}
}

func (r *replica) onRecoveryResponse(from int, m message) {
	if r.status != recovering || m.Nonce != r.nonce {
		return
	}
	r.votes[from] = m
	view := r.view
	for _, answer := range r.votes {
		view = max(view, answer.View)
	}
	latest, ok := r.votes[view%r.size]
	if ok && latest.View == view && len(r.votes) > r.size-r.quorum {
		r.adopt(view, latest.Log, latest.Commit)
	}
}
