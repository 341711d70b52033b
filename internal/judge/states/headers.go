package states

import (
	"slices"

	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// The checker compares logs by their prefixes, so it needs a name for each entry. If a backup
// reports [null b.1] and its primary has [a.1 b.1], the checker reads [a.1 b.1] with op 1 hollow.

// nameHeaders returns a log from op 1 on with a name for each missing header. The names come from
// the known log that agrees with the longest part of it.
func (c *Checker) nameHeaders(x *change, reported []string) []string {
	if len(x.oldGaps) == 0 && !slices.Contains(reported, NoHeader) {
		return reported
	}
	entries, executed, lastMissing := slices.Clone(reported), x.State.LastExecuted(), -1
	for i, entry := range entries {
		switch {
		case entry == NoHeader && i < min(executed, len(c.committed)):
			entries[i] = c.committed[i].entry
		case entry == NoHeader || i >= executed && x.keepsStale(i+1):
			entries[i], lastMissing = NoHeader, i
		}
	}
	if lastMissing < 0 {
		return entries
	}
	// A replica cannot tell whether an entry below a missing header belongs to its log. One that an
	// earlier view has left there is as good as missing, until the replica executes it.
	stale := func(i int) bool {
		return i >= executed && i < lastMissing && c.preparedBefore(x.State.View, i, entries[i])
	}
	copy(entries, c.closestLog(x, entries, stale).entries())
	for len(entries) > x.State.Compacted() && entries[len(entries)-1] == NoHeader {
		entries = entries[:len(entries)-1] // No known log has an op in this slot.
	}
	return entries
}

// keepsStale reports whether the replica still has an entry that the checker has taken for stale.
func (x *change) keepsStale(number int) bool {
	entry := x.State.entry(number)
	return !x.Restart && entry != NoHeader && entry == x.before.entry(number) &&
		entry != x.oldLog[number-1].entry
}

// preparedBefore reports whether the log of an earlier view has an entry at an index.
func (c *Checker) preparedBefore(number, index int, entry string) bool {
	return slices.ContainsFunc(c.started, func(v *view) bool {
		return v.number < number && index < len(v.log) && v.log[index].entry == entry
	})
}

// closestLog returns the longest prefix of a known log that agrees with the entries. Of equally
// long ones it takes the likeliest source. stale reports whether the entry at an index may differ.
func (c *Checker) closestLog(x *change, entries []string, stale func(int) bool) log {
	var best log
	try := func(l log, allowStale bool) {
		n, end := 0, min(len(l), len(entries))
		if end <= len(best) {
			return
		}
		for n < end && (entries[n] == NoHeader || entries[n] == l[n].entry || allowStale && stale(n)) {
			n++
		}
		if n > len(best) {
			best = l[:n]
		}
	}
	own := c.view(x.State.View)
	leads := own.started && c.primaryOf(own.number) == x.Replica && x.State.Status != Recovering
	if x.State.Status == Normal || leads {
		try(own.log, true)
	}
	if leads && len(best) == len(own.log) {
		return best // The primary has appended the rest, even if an old log has the same requests.
	}
	sources := c.sources(x)
	for _, allowStale := range []bool{false, true} {
		for _, l := range sources {
			try(l, allowStale)
		}
	}
	return best
}

// sources returns the logs from which the replica may have its own, the likeliest first.
func (c *Checker) sources(x *change) []log {
	votes := []vote{{lastNormal: x.r.lastNormal, log: x.oldLog}}
	if c.primaryOf(x.State.View) == x.Replica && !x.Restart {
		votes = append(votes, c.view(x.State.View).votes...)
		slices.SortStableFunc(votes, func(v, w vote) int { return w.lastNormal - v.lastNormal })
	}
	logs := lists.Map(votes, func(v vote) log { return v.log })
	for _, v := range slices.Backward(c.started) {
		logs = append(logs, v.log)
	}
	return append(lists.Filter(logs, c.keepsCommitted), logs...)
}

// keepsHeaders checks that a normal replica has not turned an acknowledged op into a null entry.
// The other rules cannot see that, because nameHeaders gives the entry its name back.
func (c *Checker) keepsHeaders(x *change) *Finding {
	now := x.State
	if x.Restart || !x.staysNormal() || now.Untrusted || x.before.Untrusted {
		return nil
	}
	for _, o := range x.oldLog[min(x.r.executed, x.oldAcknowledged):x.oldAcknowledged] {
		if !now.InLog(o.number) || now.entry(o.number) != NoHeader {
			continue
		}
		if now.Executed == nil && o.number <= now.Commit && now.applies(o) {
			continue // The step has executed the op, and the default of "executed" cannot show that.
		}
		// To write an acknowledged op again does not release the replica from keeping it.
		g, lacked := x.oldGaps[o]
		stored := x.before.InLog(o.number) && (!lacked || g.unstored && g.doubtful)
		// A copy from an earlier view may be an older prepare of the same request, which must go.
		mayBeStale := o.number <= x.r.carried && o.prepared > 1
		current := c.view(now.View).log.hasAt(o.number, o) && !mayBeStale
		if stored && current && o.acknowledgedBy(x.Replica) {
			return x.broke(KeepsLog, "reports null for op %d (%s) in view %d, although it had stored "+
				"and acknowledged that op, and has neither executed it nor restarted; if it has found "+
				`the header corrupt, report "untrusted"`, o.number, Word(o.entry), now.View)
		}
	}
	return nil
}
