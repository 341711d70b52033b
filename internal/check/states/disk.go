package states

import (
	"fmt"
	"slices"
	"strings"
)

// A log can have the header of an op without its body, and a restart can lose a part of the log.
// This file follows both, so that only bodies count towards a commit, and so that a report can name
// the step at which an op went missing.

// gap is a hollow op of one replica.
type gap struct {
	number int
	// since is the position from which the op has been hollow.
	since int
	// doubtful is set if the replica may have acknowledged the op, so that it must not nack it. It
	// has lost the body, or its log was untrusted while the op was hollow.
	doubtful bool
}

type gaps map[*op]gap

// noteDisk records which bodies the replica has after the step, and what a restart has taken.
func (x *change) noteDisk() {
	r := x.r
	r.gaps = x.newGaps()
	hold := func(o *op) {
		if _, hollow := r.gaps[o]; !hollow {
			o.holders |= 1 << x.Replica
		}
	}
	kept := r.log.shared(x.oldLog)
	for _, o := range r.log[kept:] {
		hold(o)
		delete(r.droppedAt, o)
	}
	for o, g := range x.oldGaps {
		if r.log.hasAt(g.number, o) {
			hold(o)
		}
	}
	if x.Restart {
		r.restartedAt = x.at
		for _, o := range x.oldLog[kept:] {
			r.droppedAt[o] = x.at
		}
	}
	x.noteForgottenView()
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
	if len(x.State.Hollow) == 0 {
		return nil
	}
	// A log from another view may have another prepare of the same request. Its body is not lost.
	sameLog := x.Restart ||
		x.State.Status == Normal && x.before.Status == Normal && x.State.View == x.before.View
	now := gaps{}
	for _, number := range x.State.Hollow {
		if !x.State.InLog(number) {
			continue
		}
		o := x.r.log[number-1]
		g, known := x.oldGaps[o]
		if !known {
			lost := sameLog && x.before.InLog(number) && x.oldLog.hasAt(number, o)
			g = gap{number: number, since: x.at, doubtful: lost}
		}
		g.doubtful = g.doubtful || x.State.Untrusted || x.before.Untrusted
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
			_, hollow := r.gaps[o]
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
			clues = append(clues, Clue{g.since, c.describeGap(replica, g)})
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

func (c *Checker) describeGap(replica int, g gap) string {
	return fmt.Sprintf("replica %d has lacked the body of op %d since %s", replica, g.number,
		c.place(g.since))
}

func (c *Checker) place(at int) string { return fmt.Sprintf("%s %d", c.unit, at) }

// headersOnly names the replicas at which an op is hollow, as the end of a message.
func (c *Checker) headersOnly(o *op) string {
	var b strings.Builder
	for i := range c.replicas {
		if g, hollow := c.replicas[i].gaps[o]; hollow {
			b.WriteString("; " + c.describeGap(i, g))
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
