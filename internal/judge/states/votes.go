package states

import (
	"fmt"
	"maps"
	"math/bits"
	"slices"
	"strings"
)

// A state does not show which votes a new primary has merged. The checker therefore keeps every
// state that may have been a vote, and accepts a log if some of those votes yield it.

// vote is a state of a replica during a view change.
type vote struct {
	replica, lastNormal int
	log                 log
	gaps                gaps
	untrusted           bool
	acknowledged        int  // The highest op of log that the replica may have acknowledged.
	restartedAt         int  // The position of the replica's last restart before the vote, or 0.
	sent                bool // A DoViewChange may have carried it.
}

func (v vote) equal(w vote) bool {
	return v.replica == w.replica && v.sent == w.sent && v.untrusted == w.untrusted &&
		v.lastNormal == w.lastNormal && len(v.log) == len(w.log) && v.log.has(w.log) &&
		maps.Equal(v.gaps, w.gaps) && v.acknowledged == w.acknowledged
}

// covered reports whether a log with a log view is at least as good as the vote's.
func (v vote) covered(l log, logView int) bool { return v.lastNormal < logView || l.has(v.log) }

// proves reports whether the vote certainly has the body of an op.
func (v vote) proves(number int, o *op) bool {
	_, hollow := v.gaps[o]
	return v.log.hasAt(number, o) && !hollow && o.prepared <= 1
}

// mayNack reports whether the vote can say that its replica has never acknowledged an op. Spec Core
// Nacks. No commit has counted this replica for an op above its last acknowledgement, so the vote
// may nack such an op although it has the body.
func (v vote) mayNack(number int, o *op) bool {
	lacks := !v.proves(number, o) && (!v.gaps[o].doubtful || o.prepared > 1)
	return !v.untrusted && (lacks || number > v.acknowledged)
}

// merge is a log that the primary-elect of a view has chosen.
type merge struct {
	view int
	log  log
}

// noteVote records the state after a step as a possible vote. A replica that has lost its disk
// abstains without entering the view, so its vote may be for any later view. Spec Core Abstain.
func (c *Checker) noteVote(x *change) {
	now := vote{
		replica: x.Replica, lastNormal: x.r.lastNormal, log: x.r.log, gaps: x.r.gaps,
		untrusted: x.State.Untrusted, restartedAt: x.r.restartedAt, sent: x.maySend("DoViewChange"),
		acknowledged: x.r.log.lastAcknowledged(x.Replica),
	}
	add := func(v *view) {
		if !v.announced && !slices.ContainsFunc(v.votes, now.equal) {
			v.votes = append(v.votes, now)
		}
	}
	add(c.view(x.State.View))
	votes := x.sent("DoViewChange") || now.sent && !c.namesVotes
	if votes && now.untrusted && x.State.Status == Recovering && len(now.log) == 0 {
		for _, v := range c.views {
			if v.number > x.State.View {
				add(v)
			}
		}
	}
}

// isElect reports whether the replica is in a view change to a view that it has yet to start.
func (c *Checker) isElect(x *change) bool {
	v := c.view(x.State.View)
	return x.State.Status == ViewChange && c.primaryOf(v.number) == x.Replica && !v.started
}

// noteMerge records the log of a primary-elect, if the votes yield that log. It may have stored the
// log with its view as the log view, to fetch a checkpoint. Later votes then prefer that log, even
// if the view never starts. A whole log that the step has not changed is no sign of a merge. Spec
// Core AdoptMerged.
func (c *Checker) noteMerge(x *change) {
	v, l := c.view(x.State.View), x.r.log
	merged := x.State.lacksBodies() || x.changesLog() && !x.Restart
	if !c.isElect(x) || !merged || x.State.Untrusted {
		return
	}
	known := func(m merge) bool { return m.view == v.number && l.has(m.log) }
	if !slices.ContainsFunc(c.merges, known) && c.yields(c.votesFor(x, v), l, v.number) {
		c.merges = append(c.merges, merge{v.number, l})
	}
}

// logView returns the highest log view below a view that a log can have.
func (c *Checker) logView(l log, below int) int {
	highest := 0
	for _, w := range slices.Backward(c.started) {
		if w.number < below && l.has(w.start) {
			highest = w.number
			break
		}
	}
	for _, m := range c.merges {
		if m.view < below && l.has(m.log) {
			highest = max(highest, m.view)
		}
	}
	return highest
}

// votesFor returns the votes that the primary-elect can have had before a step.
func (c *Checker) votesFor(x *change, v *view) []vote {
	votes := slices.DeleteFunc(slices.Clone(v.votes), func(w vote) bool {
		return !w.sent && c.namesVotes && w.replica != x.Replica
	})
	if c.intact(x.r, x.oldLog) || x.before.Untrusted {
		votes = append(votes, vote{
			replica: x.Replica, lastNormal: x.r.lastNormal, log: x.oldLog, gaps: x.oldGaps,
			untrusted: x.before.Untrusted, restartedAt: x.r.restartedAt, sent: true,
			acknowledged: x.oldAcknowledged,
		})
	}
	return votes
}

// voters counts the replicas that have a vote with a property.
func voters(votes []vote, has func(vote) bool) int {
	var set uint64
	for _, v := range votes {
		if has(v) {
			set |= 1 << v.replica
		}
	}
	return bits.OnesCount64(set)
}

func anyVote(vote) bool       { return true }
func trustedVote(v vote) bool { return !v.untrusted }

// isBallot reports whether the votes suffice for a merge: a quorum of trusted ones, or those of all
// replicas. Spec Core IsBallot.
func (c *Checker) isBallot(votes []vote) bool {
	return voters(votes, trustedVote) >= c.quorum || voters(votes, anyVote) == len(c.replicas)
}

// coveredBy returns the votes that can lose against a log in the merge of a view.
func (c *Checker) coveredBy(votes []vote, l log, view int) []vote {
	logView := c.logView(l, view)
	return slices.DeleteFunc(slices.Clone(votes), func(v vote) bool { return !v.covered(l, logView) })
}

// yields reports whether a merge of some of the votes can give a log. Either the log covers a
// ballot, or a vote's log does and the merge has dropped an op of it, with all later ops. That op
// is hollow in the vote, or above the vote's last acknowledgement.
func (c *Checker) yields(votes []vote, l log, view int) bool {
	if c.isBallot(c.coveredBy(votes, l, view)) {
		return true
	}
	return slices.ContainsFunc(votes, func(best vote) bool {
		kept := l.shared(best.log)
		if kept == len(best.log) {
			return false
		}
		if _, hollow := best.gaps[best.log[kept]]; !hollow && kept < best.acknowledged {
			return false
		}
		ballot := c.coveredBy(votes, best.log, view)
		return c.isBallot(ballot) && c.mayDrop(ballot, kept+1, best.log[kept])
	})
}

// mayDrop reports whether a ballot shows that an op can be given up. It needs so many nacks that no
// quorum is left to have committed the op. As a last resort, it is enough that all replicas have
// voted without the body, and one of them has lost its disk. Spec Core Fate.
func (c *Checker) mayDrop(ballot []vote, number int, o *op) bool {
	n := len(c.replicas)
	if voters(ballot, func(v vote) bool { return v.mayNack(number, o) }) > n-c.quorum {
		return true
	}
	blank := func(v vote) bool { return v.untrusted && len(v.log) == 0 }
	return slices.ContainsFunc(ballot, blank) &&
		voters(ballot, func(v vote) bool { return !v.proves(number, o) }) == n
}

// startView checks the first log of a view. Without hollow ops, the log must cover the votes of a
// quorum. It covers a vote if it extends the vote's log, or the first log of a later view than the
// vote comes from. The paper's choice always does, whichever quorum or larger set the primary has
// heard.
func (c *Checker) startView(x *change, v *view) *Finding {
	votes, l := c.votesFor(x, v), x.r.log
	voted, trusted := voters(votes, anyVote), voters(votes, trustedVote)
	ownVote := func(w vote) bool { return w.replica == x.Replica }
	switch {
	case c.yields(votes, l, v.number):
		return nil
	case !slices.ContainsFunc(votes, ownVote):
		c.lose(x, fmt.Sprintf("started view %d on its own vote", v.number), x.oldLog)
		return c.startView(x, v) // Its own vote counts now.
	case voted < c.quorum:
		return x.broke(ViewStart, "started view %d when only %d of %d replicas had voted for it, "+
			"itself included; a quorum is %d", v.number, voted, len(c.replicas), c.quorum)
	case !c.isBallot(votes):
		return x.broke(ViewStart, "started view %d with %d votes, of which only %d had a trusted log; "+
			"it needs %d trusted votes, or the votes of all %d replicas", v.number, voted, trusted,
			c.quorum, len(c.replicas))
	}
	return x.broke(ViewStart, "started view %d with the log %v, which no quorum of votes yields: %s",
		v.number, l, c.describeIgnored(votes, l, v.number))
}

// describeIgnored lists the first vote of each replica that a log does not cover.
func (c *Checker) describeIgnored(votes []vote, l log, view int) string {
	var ignored []string
	seen, logView := map[int]bool{}, c.logView(l, view)
	for _, v := range votes {
		if seen[v.replica] || v.covered(l, logView) {
			continue
		}
		seen[v.replica] = true
		text := fmt.Sprintf("replica %d voted with %v from view %d", v.replica, v.log, v.lastNormal)
		if v.restartedAt > 0 {
			text += " after its restart at " + c.place(v.restartedAt)
		}
		o := v.log[l.shared(v.log)]
		switch g, hollow := v.gaps[o]; {
		case g.doubtful:
			text += fmt.Sprintf(" (it must not nack op %d, which it may have acknowledged before %s)",
				o.number, c.place(g.since))
		case hollow:
			text += fmt.Sprintf(" (too few votes nack its hollow op %d)", o.number)
		case o.number > v.acknowledged:
			text += fmt.Sprintf(" (too few votes nack its unacknowledged op %d)", o.number)
		}
		ignored = append(ignored, text)
	}
	return strings.Join(ignored, ", ")
}
