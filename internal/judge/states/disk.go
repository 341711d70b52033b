package states

import (
	"fmt"
	"slices"
	"strings"
)

// A log can have the header of an op without its body, and a restart can lose a part of the log.
// This file follows both, so that only bodies count towards a commit, and so that a report can name
// the step at which an op went missing.

// gap is an op of a replica's log whose body is not on its disk.
type gap struct {
	// since is the position from which that has been so.
	since int
	// unstored is set if the body is in memory. Otherwise the op is hollow.
	unstored bool
	// doubtful is set if the replica must not nack the op. It may have acknowledged the op, and then
	// it has lost the body, or its log was untrusted while the op was hollow.
	doubtful bool
}

type gaps map[*op]gap

func (all gaps) hollow(o *op) bool {
	g, found := all[o]
	return found && !g.unstored
}

// losesWrite reports whether the log has lost an op that it had only in memory.
func (x *change) losesWrite(o *op) bool {
	g := x.oldGaps[o]
	return g.unstored && !g.doubtful && !x.r.log.hasAt(o.number, o)
}

// noteDisk records which bodies the replica has after the step, and what a restart has taken.
func (x *change) noteDisk() {
	r := x.r
	r.gaps = x.newGaps()
	hold := func(o *op) {
		if _, hollow := r.gaps[o]; !hollow {
			o.holders |= 1 << x.Replica
			r.unacknowledged = append(r.unacknowledged, o)
			delete(r.gaveUp, o)
		}
	}
	kept := r.log.shared(x.oldLog)
	for _, o := range r.log[kept:] {
		hold(o)
		delete(r.droppedAt, o)
	}
	for o := range x.oldGaps {
		if r.log.hasAt(o.number, o) {
			hold(o)
		}
	}
	if x.Restart {
		r.restartedAt = x.at
		for _, o := range x.oldLog[kept:] {
			r.droppedAt[o] = x.at
		}
	}
	if x.staysNormal() {
		r.carried = min(r.carried, kept)
	} else {
		r.carried = kept
	}
	x.noteGivenUp(x.oldLog[kept:])
	x.noteForgottenView()
}

// noteGivenUp records the ops that have left the log. If a client's retry gets the same place in a
// later view, the earlier copy does not count there.
func (x *change) noteGivenUp(dropped []*op) {
	lastView := x.before.View
	if x.before.Status == ViewChange {
		lastView--
	}
	for _, o := range dropped {
		if _, known := x.r.gaveUp[o]; !known && o.holders&(1<<x.Replica) != 0 {
			x.r.gaveUp[o] = lastView
		}
	}
}

// mayHaveStored reports whether a replica can have had an op on its disk in a view.
func (c *Checker) mayHaveStored(replica int, o *op, view int) bool {
	lastView, gaveUp := c.replicas[replica].gaveUp[o]
	return o.holders&(1<<replica) != 0 && (!gaveUp || view <= lastView)
}

// noteForgottenView follows a restart that has lowered the view. That does no harm if the replica
// recovers into its old view or a later one.
func (x *change) noteForgottenView() {
	r, now := x.r, x.State
	if x.Restart && now.View < x.before.View && !now.Untrusted && x.before.View > r.forgotten {
		r.forgotten, r.forgottenAt = x.before.View, x.at
	}
	if now.Status == Recovering {
		return
	}
	if now.View < r.forgotten {
		r.rewoundAt = r.forgottenAt
	}
	r.forgotten = 0
}

func (x *change) newGaps() gaps {
	numbers := slices.Concat(x.State.Hollow, x.State.Unstored)
	for i, o := range x.r.log[x.State.Compacted():] {
		if entry := x.State.Log[i]; entry == NoHeader || entry != o.entry {
			numbers = append(numbers, o.number)
		}
	}
	if len(numbers) == 0 {
		return nil
	}
	// A log from another view may have another prepare of the same request. Its body is not lost.
	sameLog := x.Restart || x.staysNormal()
	now := gaps{}
	for _, number := range numbers {
		if !x.State.InLog(number) || number > len(x.r.log) {
			continue
		}
		o := x.r.log[number-1]
		g, known := x.oldGaps[o]
		if !known {
			lost := sameLog && x.before.InLog(number) && x.oldLog.hasAt(number, o)
			g = gap{since: x.at, doubtful: lost}
		}
		untrusted := x.State.Untrusted || x.before.Untrusted
		g.doubtful = o.acknowledgedBy(x.Replica) && (g.doubtful || untrusted)
		g.unstored = x.State.entry(number) == o.entry && slices.Contains(x.State.Unstored, number)
		now[o] = g
	}
	return now
}

// hasAt reports whether the op with a number is o.
func (l log) hasAt(number int, o *op) bool { return number <= len(l) && l[number-1] == o }

// serves reports whether the replica certainly has an op, as a body or in a checkpoint.
func (r *replica) serves(number int, o *op) bool {
	if _, hollow := r.gaps[o]; hollow || !r.log.hasAt(number, o) {
		return false
	}
	return number <= r.state.LastExecuted() || r.state.InLog(number) && o.prepared <= 1
}

// LacksBody reports whether one of the replicas lacks an op of its log that none of them can serve.
func (c *Checker) LacksBody(replicas []int) bool {
	for _, i := range replicas {
		r := &c.replicas[i]
		for index, o := range r.log {
			hollow := r.gaps.hollow(o)
			inHole := index >= r.state.LastExecuted() && index < r.state.Compacted()
			served := func(j int) bool { return c.replicas[j].serves(index+1, o) }
			if (hollow || inHole) && !slices.ContainsFunc(replicas, served) {
				return true
			}
		}
	}
	return false
}

// Clue is a step that may explain a failure.
type Clue struct {
	At   int
	Text string
}

// Clues returns the steps that may explain why a replica is stuck: the one since which its lowest
// hollow op has lacked its body, and a restart that has taken it back to a lower view.
func (c *Checker) Clues(replica int) (clues []Clue) {
	r := &c.replicas[replica]
	for _, o := range r.log {
		if g, hollow := r.gaps[o]; hollow {
			clues = append(clues, Clue{g.since, c.describeGap(replica, o)})
			break
		}
	}
	if r.rewoundAt > 0 {
		clues = append(clues, Clue{r.rewoundAt, c.describeRewind(replica)})
	}
	return clues
}

func (c *Checker) describeRewind(replica int) string {
	return fmt.Sprintf("replica %d forgot its view in its restart at %s", replica,
		c.place(c.replicas[replica].rewoundAt))
}

func (c *Checker) describeGap(replica int, o *op) string {
	g := c.replicas[replica].gaps[o]
	if g.unstored {
		return fmt.Sprintf("replica %d has not finished its write of op %d", replica, o.number)
	}
	return fmt.Sprintf("replica %d has lacked the body of op %d since %s", replica, o.number,
		c.place(g.since))
}

func (c *Checker) place(at int) string { return fmt.Sprintf("%s %d", c.unit, at) }

// headersOnly names the replicas at which an op is hollow or unstored, as the end of a message.
func (c *Checker) headersOnly(o *op) string {
	var b strings.Builder
	for i := range c.replicas {
		if _, found := c.replicas[i].gaps[o]; found {
			b.WriteString("; " + c.describeGap(i, o))
		}
	}
	return b.String()
}

// blame names the restarts that may have caused the loss of the committed op with an index, as the
// end of a message.
func (c *Checker) blame(index int) string {
	var b strings.Builder
	o := c.committed[index]
	for i := range c.replicas {
		switch r := &c.replicas[i]; {
		case r.droppedAt[o] > 0:
			fmt.Fprintf(&b, "; replica %d lost that op in its restart at %s", i,
				c.place(r.droppedAt[o]))
		case r.rewoundAt > 0:
			b.WriteString("; " + c.describeRewind(i))
		}
	}
	return b.String()
}
