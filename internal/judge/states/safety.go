package states

import (
	"math/bits"
	"slices"
)

// The safety rules.
var (
	Agreement = Rule{
		"agreement", "8.1", "All replicas execute the same request as the same op.",
	}
	Quorum = Rule{
		"commit-on-quorum", "4.1", "An op commits only after a majority of the replicas has logged it.",
	}
	Survival = Rule{
		"committed-ops-survive", "8.1", "Every later view starts with every committed op.",
	}
	AtMostOnce = Rule{
		"at-most-once", "4.1", "A request is executed at most once, however often a client sends it.",
	}
	ReplyAfterCommit = Rule{
		"reply-after-commit", "4.1", "A client gets a reply only after its request has committed.",
	}
)

// Remedies for a correct replica whose adapter reports too little.
const (
	hintApplied  = `; if execution skips a repeat, report "applied"`
	hintExecuted = `; if execution does not go back with "commit", report "executed"`
	hintLogStart = `; if a checkpoint replaces ops, report "log_start"`
)

func (c *Checker) safety(x *change) *Finding {
	checks := []func(*change) *Finding{c.execution, c.commit, c.survival, c.stateMachine}
	for _, check := range checks {
		if f := check(x); f != nil {
			return f
		}
	}
	for _, entry := range x.Replies {
		if c.opOf[entry] == 0 {
			return x.broke(ReplyAfterCommit, "replied to request %s, which no replica has committed",
				Word(entry))
		}
	}
	return nil
}

// execution compares what the replica has executed with what is committed.
func (c *Checker) execution(x *change) *Finding {
	now, before, l := x.State.LastExecuted(), x.before.LastExecuted(), x.r.log
	switch {
	case !x.rewinds() || x.mayInstallCheckpoint() || x.State.Applied != nil:
		// With "applied", a repeat shows there. See also executesForward.
	case x.State.Executed != nil:
		return x.broke(AtMostOnce, "went back from executed=%d to executed=%d without a restart, "+
			"so it will execute op %d again", before, now, now+1)
	default:
		return x.broke(AtMostOnce, "went back from commit=%d to commit=%d without a restart, "+
			"so it will execute op %d again%s", x.before.Commit, x.State.Commit, now+1, hintExecuted)
	}
	if now > len(l) && x.State.Status == Normal {
		return x.broke(Survival, "has executed op %d, but its log ends at op %d%s", now, len(l),
			hintLogStart)
	}
	n := min(now, len(l), len(c.committed))
	for _, first := range c.commits[min(before, n):n] {
		if first.replica != x.Replica {
			c.Counts.Compared++
		}
	}
	return c.agrees(x, l[:n], "executed")
}

// agrees checks a log that is no longer than the committed log.
func (c *Checker) agrees(x *change, l log, did string) *Finding {
	if c.committed.has(l) {
		return nil
	}
	i := l.shared(c.committed)
	return x.broke(Agreement, "%s %s as op %d, but replica %d committed %s as op %d in view %d%s",
		did, Word(l[i].entry), i+1, c.commits[i].replica, Word(c.committed[i].entry), i+1,
		c.commits[i].view, c.blame(i))
}

// commit extends the committed log by the ops that the replica is the first to report.
func (c *Checker) commit(x *change) *Finding {
	top, l := max(x.State.Commit, x.State.LastExecuted(), x.State.Compacted()), x.r.log
	if top <= len(c.committed) {
		return nil
	}
	if v := c.views[x.State.View]; top > len(l) && v != nil {
		l = v.log // A backup may learn of a commit before it has the op.
	}
	if top > len(l) {
		return x.broke(Quorum, "reports op %d as committed, but neither it nor its primary has "+
			"such an op", top)
	}
	if f := c.agrees(x, l[:len(c.committed)], "committed"); f != nil {
		return f
	}
	for i := len(c.committed); i < top; i++ {
		entry := l[i].entry
		if holders := bits.OnesCount64(l[i].holders); holders < c.quorum {
			return x.broke(Quorum, "committed op %d (%s), which only %d of %d replicas have logged; "+
				"a quorum is %d%s", i+1, Word(entry), holders, len(c.replicas), c.quorum,
				c.headersOnly(l[i]))
		}
		switch first := c.opOf[entry]; {
		case entry == NoOp:
		case first == 0:
			c.opOf[entry], c.requests = i+1, append(c.requests, entry)
		case x.State.Applied == nil:
			return x.broke(AtMostOnce, "committed request %s as op %d, but it is already op %d%s",
				Word(entry), i+1, first, hintApplied)
		}
		c.committed = append(c.committed, l[i])
		c.commits = append(c.commits, commit{x.Replica, x.State.View})
		c.Counts.Committed++
	}
	return nil
}

// stateMachine checks that the replica has applied the committed requests in order, each once.
func (c *Checker) stateMachine(x *change) *Finding {
	if x.State.Applied == nil {
		return nil
	}
	n := 0
	for _, entry := range *x.State.Applied {
		switch {
		case entry == NoOp:
		case n < len(c.requests) && c.requests[n] == entry:
			n++
		case slices.Contains(c.requests[:n], entry):
			return x.broke(AtMostOnce, "applied request %s twice", Word(entry))
		case c.opOf[entry] == 0:
			return x.broke(Agreement, "applied request %s, which no replica has committed", Word(entry))
		default:
			return x.broke(Agreement, "applied request %s (op %d) without request %s (op %d) before it",
				Word(entry), c.opOf[entry], Word(c.requests[n]), c.opOf[c.requests[n]])
		}
	}
	return nil
}

// survival checks that the latest view has the ops that committed in earlier views.
func (c *Checker) survival(x *change) *Finding {
	v := c.started[len(c.started)-1]
	i := v.log.shared(c.committed)
	if i == len(c.committed) || c.commits[i].view >= v.number {
		return nil
	}
	entry := Word(c.committed[i].entry)
	if x.State.View < v.number {
		return x.broke(Survival, "committed op %d (%s) in view %d, but view %d has already started "+
			"without that op%s", i+1, entry, c.commits[i].view, v.number, c.blame(i))
	}
	return x.broke(Survival, "is primary of view %d with the log %v, which lacks op %d (%s); "+
		"replica %d committed that op in view %d%s", v.number, v.log, i+1, entry,
		c.commits[i].replica, c.commits[i].view, c.blame(i))
}
