package states

import (
	"fmt"
	"math"
	"slices"
)

// The conformance rules.
var (
	PrimaryAppends = Rule{
		"primary-appends", "4.1", "Within a view, the primary only appends to its log.",
	}
	ClientTable = Rule{
		"client-table", "4.1", "The primary does not append a request that its log already has.",
	}
	BackupFollows = Rule{
		"backup-follows-primary", "4.1",
		"A backup logs and acknowledges only the ops of its view's primary, in their order.",
	}
	CommitInView = Rule{
		"commit-in-view", "4.1", "An op commits when a quorum has logged it in one and the same view.",
	}
	VoteBinds = Rule{
		"vote-binds", "4.2",
		"A replica that has voted for a view or worked in it takes no part in an earlier view.",
	}
	ViewStart = Rule{
		"view-start", "4.2", "A new primary waits for DoViewChange from a quorum, and takes the " +
			"log with the highest last normal view and then the highest op.",
	}
	KeepsLog = Rule{
		"keep-acknowledged-ops", "5.2",
		"A replica keeps the ops that it acknowledged until it has the whole log of a later view.",
	}
	RecoversFirst = Rule{
		"recover-first", "4.3", "A replica that lost its state neither votes nor acknowledges " +
			"until a quorum, with the latest primary, has answered this Recovery.",
	}
)

// conform infers which actions of the spec the step consists of, and checks their guards. It
// takes up the effect of a step that breaks a rule too. If that rule is ignored, the later steps
// are then judged by what the replica has really done.
func (c *Checker) conform(x *change) {
	if x.Restart {
		c.restart(x)
	}
	c.namesVotes = c.namesVotes || x.sent("DoViewChange")
	if x.maySend("RecoveryResponse") {
		for i := range c.replicas {
			answers := c.replicas[i].answers
			if _, known := answers[x.Replica]; !known && answers != nil && i != x.Replica {
				answers[x.Replica] = x.State.View
			}
		}
	}
	if x.State.Status != Normal && !x.primary {
		c.waiting(x)
		return
	}
	c.deviate(c.keepsPromise(x))
	if x.primary {
		c.primary(x)
	} else {
		c.backup(x)
	}
	x.r.answers = nil
}

// restart is the spec's Crash. What the replica owes to the others outlives it.
func (c *Checker) restart(x *change) {
	r := x.r
	r.answers = map[int]int{}
	for n := len(r.owed); n > 0 && x.losesWrite(r.owed[n-1]); n-- {
		r.owed = r.owed[:n-1]
	}
	switch {
	case x.State.Untrusted || x.before.Untrusted:
		// The log may have fallen back to an earlier log view. The replica still owes what it has
		// lost, so it must stay untrusted until it has the log of a view.
		r.lastNormal = 0
	case len(r.log) == 0:
		r.lastNormal = 0
		if x.State.Status != Recovering && c.committedWithout(x.Replica) {
			r.owed = nil
		}
	case r.owed.has(r.log):
		// The replica has a disk. The lost end of its log may never have been acknowledged, since
		// a step does not show which op a PrepareOK is for. Safety checks see a harmful loss.
		r.owed = r.log
	}
	r.told = r.duties
}

// committedWithout reports whether the replica owes ops as a primary, and a quorum of its backups
// has held them. A primary that sends Prepare while it writes may commit so, and lose its own copy.
func (c *Checker) committedWithout(replica int) bool {
	r := &c.replicas[replica]
	backups := 0
	for i, held := range c.view(r.owedIn).held {
		if i != replica && held >= len(r.owed) {
			backups++
		}
	}
	return r.owedIn%len(c.replicas) == replica && backups >= c.quorum
}

// keepsPromise checks the view in which a replica is normal.
func (c *Checker) keepsPromise(x *change) (f *Finding) {
	r, v := x.r, x.State.View
	if v >= r.promised {
		return nil
	}
	if r.answers == nil {
		return x.broke(VoteBinds, "is normal in view %d after it took part in view %d", v, r.promised)
	}
	answered, needed := 0, len(c.replicas)-c.quorum+1
	for _, in := range r.answers {
		if in <= v {
			answered++
		}
	}
	if answered < needed {
		f = x.broke(RecoversFirst, "took part in view %d, restarted at %s, and is now normal in "+
			"view %d; %d of the required %d replicas have sent a RecoveryResponse from such a view since",
			r.promised, c.place(r.restartedAt), v, answered, needed)
	}
	// With enough answers the paper allows this. If the forgotten vote does harm, a safety rule
	// reports it.
	r.promised, r.lastNormal, r.owed, r.owedIn = v, 0, nil, 0
	r.told = r.duties
	return f
}

// primary checks StartView and ReceiveRequest.
func (c *Checker) primary(x *change) {
	r, v := x.r, c.view(x.State.View)
	switch {
	case !v.started && v.number == r.firstView:
	case !v.started:
		c.deviate(c.startView(x, v))
	case x.Restart && v.log.has(r.log) && len(r.log) >= len(v.start) &&
		!c.backupStoredMore(v, len(r.log)):
		// The lost ops may never have been sent. If they were, a backup will show them.
	case !r.log.has(v.log) && r.answers != nil:
		c.deviate(x.broke(RecoversFirst, "restarted and is primary of view %d again with the log %v; "+
			"its log in that view was %v", v.number, r.log, v.log))
	case !r.log.has(v.log):
		c.deviate(x.broke(PrimaryAppends, "changed its log from %v to %v as primary of view %d",
			v.log, r.log, v.number))
	}
	// A replica that reports its state machine may skip a repeated request there.
	for i := r.log.shared(x.oldLog); i < len(r.log) && x.State.Applied == nil; i++ {
		entry := r.log[i].entry
		first := slices.IndexFunc(r.log[:i], func(o *op) bool { return o.entry == entry })
		if first >= 0 && entry != NoOp {
			c.deviate(x.broke(ClientTable, "logged request %s as op %d, but it is already op %d%s",
				Word(entry), i+1, first+1, hintApplied))
		}
	}
	r.promised, r.lastNormal = v.number, v.number
	r.owed, r.owedIn = r.log[:min(x.State.Commit, len(r.log))], v.number
}

// backupStoredMore reports whether a backup has stored more than the first n ops of a view's log.
func (c *Checker) backupStoredMore(v *view, n int) bool {
	for i, held := range v.held {
		if i != c.primaryOf(v.number) && min(held, len(v.log)) > n &&
			c.mayHaveStored(i, v.log[n], v.number) {
			return true
		}
	}
	return false
}

// backup checks ReceivePrepare, ReceiveStartView, ReceiveNewState and Recover. A backup may report
// the new view while it still waits for that view's log, if it keeps its old log and is silent.
func (c *Checker) backup(x *change) {
	r, v := x.r, c.view(x.State.View)
	if !v.started && v.number != r.firstView {
		c.deviate(x.broke(ViewStart, "is normal in view %d, which replica %d has not started",
			v.number, v.number%len(c.replicas)))
		return
	}
	changed := x.changesLog()
	acknowledges := x.sent("PrepareOK")
	if !v.log.has(r.log) {
		if !changed && !acknowledges {
			return
		}
		c.deviate(x.broke(BackupFollows, "has the log %v in view %d, but the primary's log is %v",
			r.log, v.number, v.log))
	}
	// A log that was adopted from an older message may be shorter than a stale log that happens to
	// agree with the primary's. Only the ops that the view started with, or that the replica
	// acknowledged in this view, must stay.
	kept := r.owed.shared(v.start)
	if r.owedIn == v.number {
		kept = len(r.owed)
	}
	if len(r.log) < kept || !v.log.has(r.log) && r.log.shared(r.owed) < kept {
		c.lose(x, fmt.Sprintf("is normal in view %d", v.number), r.log)
	}
	v.held[x.Replica] = max(v.held[x.Replica], r.log.shared(v.log))
	if v.log.has(r.log) && r.log.has(v.start) && (changed || acknowledges) {
		r.promised, r.lastNormal = v.number, v.number
		if r.owedIn < v.number {
			r.owed, r.owedIn = v.start, v.number
		}
		if told := x.acknowledgeable(); acknowledges && len(told) > len(r.owed) {
			r.owed = told
		}
	}
}

// acknowledgeable returns the log without the null entries and unfinished writes at its end.
func (x *change) acknowledgeable() log {
	n := len(x.r.log)
	for x.State.InLog(n) && (x.State.entry(n) == NoHeader || slices.Contains(x.State.Unstored, n)) {
		n--
	}
	return x.r.log[:n]
}

// waiting checks a replica in a view change or in recovery: SendDoViewChange, and that it takes no
// part in the normal case.
func (c *Checker) waiting(x *change) {
	r, v := x.r, c.view(x.State.View)
	c.noteOffer(x)
	c.noteMerge(x)
	if x.sent("PrepareOK") {
		if !c.intact(r, r.log) {
			c.lose(x, "sent PrepareOK", r.log)
		}
		switch last := c.view(r.lastNormal); {
		case v.started && v.log.has(r.log):
			v.held[x.Replica] = max(v.held[x.Replica], len(r.log))
		case r.promised > last.number && x.before.Status != Normal:
			c.deviate(x.broke(VoteBinds, "sent PrepareOK in status %s, after its vote for view %d",
				x.State.Status, r.promised))
			fallthrough
		default:
			last.held[x.Replica] = max(last.held[x.Replica], r.log.shared(last.log))
		}
	}
	if x.sent("DoViewChange") {
		if !c.intact(r, r.log) && !x.State.Untrusted {
			c.lose(x, "sent DoViewChange", r.log)
		}
		r.promised = max(r.promised, v.number)
	}
	if c.intact(r, r.log) || x.State.Untrusted {
		c.noteVote(x)
	}
}

// intact reports whether a log has what the replica owes, or has replaced it by a later view's log.
func (c *Checker) intact(r *replica, l log) bool {
	return l.has(r.owed) || c.logView(l, math.MaxInt) > r.owedIn
}

// lose reports a replica that acts without ops that it owes. The replica then no longer owes them,
// so that one loss does not break a further rule in each later step.
func (c *Checker) lose(x *change, did string, l log) {
	rule, when := KeepsLog, ""
	switch {
	case x.r.answers != nil:
		rule, when = RecoversFirst, " before its restart at "+c.place(x.r.restartedAt)
	case x.r.owedIn == x.State.View:
		rule.Section = "4.2 and 5.2" // A repeated StartView, or a state transfer that has only begun.
	}
	c.deviate(x.broke(rule, "%s with the log %v, although it had accepted %v in view %d%s",
		did, l, x.r.owed, x.r.owedIn, when))
	x.r.owed = x.r.owed[:l.shared(x.r.owed)]
	x.r.told.owed = x.r.told.owed[:l.shared(x.r.told.owed)]
}

// commitInOneView checks Commit, after the step has extended the committed log beyond known ops.
func (c *Checker) commitInOneView(x *change, known int) *Finding {
	for _, o := range slices.Backward(c.committed[known:]) {
		if !c.hasQuorumInOneView(o) {
			return x.broke(CommitInView, "committed op %d (%s) in view %d, but there is no view in "+
				"which %d replicas have logged that op%s", o.number, Word(o.entry), x.State.View, c.quorum,
				c.headersOnly(o))
		}
	}
	return nil
}

func (c *Checker) hasQuorumInOneView(o *op) bool {
	for _, v := range slices.Backward(c.started) {
		holders := 0
		for i, held := range v.held {
			if held >= o.number && c.mayHaveStored(i, o, v.number) {
				holders++
			}
		}
		if holders >= c.quorum && v.log.hasAt(o.number, o) {
			return true
		}
	}
	return false
}
