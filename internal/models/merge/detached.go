package merge

import "slices"

// continued is the log of a vote, and what goes on with it: MergeVote!Continued.
func (r Rules) continued(votes []Vote, top *Vote) Log {
	log := top.Log
	log.cut(log.head())
	for i := range votes {
		v := &votes[i]
		ahead := v.Commit > log.Length && v.Commit <= v.Log.Length &&
			(log.Length == 0 || v.Log.has(log.Length, log.Headers[log.Length-1]))
		if ahead && !v.Trusted && v.LogView < top.LogView && !r.bug.CanonicalBelowCommit {
			log = v.Log
			log.cut(v.Commit)
		}
	}
	for !r.bug.DetachedIgnored {
		var next []uint8
		for i := range votes {
			l, at := &votes[i].Log, log.Length
			if at < l.Length && l.Bodies[at] == Detached &&
				(l.Headers[at] == top.LogView || r.bug.DetachedOfAnyView) {
				next = append(next, l.Headers[at])
			}
		}
		if next == nil {
			break
		}
		log.add(slices.Min(next), Detached)
	}
	return log
}

// loseRecord is Merge!LoseRecord, for each op c: r boots without its record, or, if c is 0,
// without its state records.
func (m *machine) loseRecord(s *State, r uint8, yield yielder) {
	if !m.Gaps || int(s.Count.Rot) >= m.MaxRot {
		return
	}
	for c := range s.Replicas[r].Log.Length + 1 {
		next := *s
		next.Count.Rot++
		m.boot(&next, r)
		x := &next.Replicas[r]
		switch {
		case c == 0 && x.LogView > 0 && !m.logViewSpared(s, r):
			x.LogView, x.Adopted = 0, min(x.Adopted, x.Commit)
		case c <= max(x.Adopted, x.Commit), !x.Log.Bodies[c-1].there(),
			m.spared(s, r, c, x.Log.Headers[c-1]):
			continue
		}
		x.Trusted = false
		for op := uint8(1); op <= x.Log.Length; op++ {
			switch body, stays := &x.Log.Bodies[op-1], op < c || op <= x.Commit; {
			case stays && *body == Hollow:
				*body = Doubtful
			case stays:
			case op > c && body.there():
				*body = Detached
			default:
				*body = Gone
			}
		}
		yield(Action{Kind: LoseRecord, Replica: r, Number: c}, next)
	}
}

// logViewSpared reports whether r must keep its log view, as nobody else has that of some commit.
func (m *machine) logViewSpared(s *State, r uint8) bool {
	var others, needed uint8
	for other := range uint8(m.N) {
		if other != r {
			others = max(others, s.Replicas[other].LogView)
		}
	}
	for _, commits := range s.Committed {
		commits.eachPair(func(_, view uint8) { needed = max(needed, view) })
	}
	return m.SpareCopy && others < needed
}
