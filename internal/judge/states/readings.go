package states

import "slices"

// Suppose that the votes for a view have [a.1] and [b.1], and that its primary starts with [null].
// Either log can be the merged one, because a state does not show which votes have arrived. The
// checker goes on with one reading, and changes to the other if a real header asks for that.

// noteReadings records each log that a merge can give and that fits the primary's first state.
func (c *Checker) noteReadings(x *change) {
	v := c.view(x.State.View)
	if !x.primary || v.started {
		return
	}
	v.readings = nil
	if !slices.Contains(x.State.Log, NoHeader) {
		return
	}
	votes := c.votesFor(x, v)
	for _, vote := range votes {
		l := c.graft(vote.log[:min(len(vote.log), len(x.r.log))], x.r.log)
		if x.State.fits(l) && c.yields(votes, l, v.number) {
			v.readings = append(v.readings, l)
		}
	}
}

// graft returns a log with another beginning, which is no longer than that log.
func (c *Checker) graft(beginning, l log) log {
	entries := append(beginning.entries(), l[len(beginning):].entries()...)
	return c.intern(slices.Clip(beginning), entries)
}

// fits reports whether each header of the state is that of a log, as far as both reach.
func (s State) fits(l log) bool {
	for _, o := range l[min(s.Compacted(), len(l)):] {
		if entry := s.entry(o.number); entry != NoHeader && entry != o.entry {
			return false
		}
	}
	return true
}

// narrowReadings keeps the readings of a view that fit a step, and changes to one of them if the
// present one does not. It runs before the step is judged.
func (c *Checker) narrowReadings(step *Step) {
	v, r := c.view(step.State.View), &c.replicas[step.Replica]
	if len(v.readings) == 0 || !v.started || !v.log.has(v.start) || step.State.Status != Normal {
		return
	}
	// A backup may report the view while it still has its old log.
	keepsOldLog := slices.Equal(step.State.Log, r.state.Log) && !step.sent("PrepareOK")
	if keepsOldLog && step.Replica != c.primaryOf(v.number) {
		return
	}
	v.readings = slices.DeleteFunc(v.readings, func(l log) bool {
		return !step.State.fits(l) || !c.keepsCommitted(l)
	})
	if len(v.readings) > 0 && !step.State.fits(v.start) {
		c.reread(v, v.readings[0])
	}
}

// keepsCommitted reports whether a log agrees with the committed one, as far as both reach.
func (c *Checker) keepsCommitted(l log) bool { return l.has(c.committed) || c.committed.has(l) }

// reread gives a view another first log of the same length. Its replicas keep their copies of the
// other ops, and what they owe.
func (c *Checker) reread(v *view, start log) {
	old, now := v.log, c.graft(start, v.log)
	for i, o := range old {
		if now[i].entry == o.entry {
			now[i].holders |= o.holders
			now[i].promisers |= o.promisers
			now[i].prepared = max(now[i].prepared, o.prepared)
		}
	}
	renamed := func(l log) log { return slices.Clip(now[:len(l)]) }
	for i := range c.replicas {
		r := &c.replicas[i]
		for _, d := range []*duties{&r.duties, &r.told} {
			if d.owedIn == v.number && old.has(d.owed) {
				d.owed = renamed(d.owed)
			}
		}
		for _, o := range r.unacknowledged {
			if old.hasAt(o.number, o) && now[o.number-1].entry == o.entry {
				r.unacknowledged = append(r.unacknowledged, now[o.number-1])
			}
		}
		if r.state.View != v.number || !old.has(r.log) || !r.state.fits(now) {
			continue
		}
		moved := gaps{}
		for o, g := range r.gaps {
			moved[now[o.number-1]] = g
		}
		r.log, r.gaps = renamed(r.log), moved
	}
	v.start, v.log = start, now
}
