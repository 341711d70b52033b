package vsr

import (
	"github.com/viewstamp/viewstamp/internal/models/scaffold"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// The methods of this file are not part of the spec. They let the conformance checker follow traces
// of any length, by dropping the prefix of the log that all replicas have executed. Until a replica
// restarts, no step depends on that prefix.

// Settled returns the largest n such that the first n ops can be dropped. That needs three
// conditions. First, every replica has executed those ops and stores their bodies. Second, every
// log begins with them and is longer, whether it is at a replica or in a message that a replica can
// still use. Third, the highest commit number that was sent in each view, if any, is above n. If a
// defect has made the logs differ, the result stops below the first difference.
func (s *State) Settled() Op {
	n := s.acknowledged.Head()
	logs := []Log{s.acknowledged}
	limit := func(log Log, commit Op) {
		n = min(n, commit, max(log.Head(), 1)-1) // Keep the last entry, which a trace shows.
		logs = append(logs, log)
	}
	for r := range s.n {
		limit(s.headers[r], s.commitMin[r])
		if m := s.merged[r]; m != nil {
			limit(m.Log, m.Commit)
		}
		for _, answer := range s.answers[r] {
			limit(answer.Log, answer.Commit)
		}
		if len(s.pipeline[r]) > 0 {
			n = min(n, s.pipeline[r][0].Op-1)
		}
	}
	for _, m := range s.network {
		if m.commit > 0 {
			n = min(n, m.commit-1)
		}
		for _, vote := range m.votes {
			if vote != nil {
				limit(vote.Log, vote.Commit)
			}
		}
		if s.startViewUseful(m.view) {
			for _, start := range m.startViews {
				limit(start.Log, start.Commit)
			}
		}
	}
	return s.settledIn(logs, n)
}

// settledIn returns the length, at most n, of the prefix on which all the logs agree and whose
// bodies every replica stores.
func (s *State) settledIn(logs []Log, n Op) Op {
	for op := Op(1); op <= n; op++ {
		e := s.acknowledged[op-1]
		for _, log := range logs {
			if log[op-1] != e {
				return op - 1
			}
		}
		for r := range s.n {
			if !s.bodies[r].Has(e) {
				return op - 1
			}
		}
	}
	return n
}

// startViewUseful reports whether a replica can still adopt a StartView of view v: it is changing
// to v, or is in a lower view. A recovering replica asks for its own answer instead (R4).
func (s *State) startViewUseful(v View) bool {
	return scaffold.Exists(s.n, func(r int) bool {
		return s.view[r] < v || s.view[r] == v && s.status[r] == StatusViewChange
	})
}

// WithoutFirst returns the state without its first n ops, with the other ops renumbered from 1. n
// must be at most [State.Settled]. It also removes the messages that concern only the dropped ops,
// and every StartView that no replica can adopt any more. [State.On] is the inverse.
func (s *State) WithoutFirst(n Op) State {
	t := s.mapOps(func(log Log) Log { return log.lowered(n) },
		func(set EntrySet) EntrySet { return EntrySet(Log(set[set.after(n):]).lowerEach(n)) },
		func(commit Op) Op { return commit - min(n, commit) })
	for i, m := range t.network {
		if !s.startViewUseful(m.view) && len(m.startViews) > 0 {
			kept := *m
			kept.startViews = nil
			t.network[i] = &kept
		}
	}
	t.network = lists.Filter(t.network, func(m *viewMessages) bool { return !m.empty() })
	return t
}

// On is the inverse of [State.WithoutFirst], except for messages that no replica can act on. It
// puts base in front of every log, and renumbers the other ops. In the result, every replica stores
// and has executed base.
func (s *State) On(base Log) State {
	n := base.Head()
	raised := func(log Log) Log {
		out := make(Log, 0, len(base)+len(log))
		out = append(out, base...)
		return append(out, log.raiseEach(n)...)
	}
	t := s.mapOps(raised,
		func(set EntrySet) EntrySet { return EntrySet(Log(set).raiseEach(n)) },
		func(commit Op) Op { return commit + n })
	for r := range t.n {
		t.bodies[r] = append(EntrySet(base[:n:n]), t.bodies[r]...)
	}
	for i, m := range t.network {
		if s.network[i].commit == 0 {
			m.commit = 0 // No commit number was sent, so there is none to renumber.
		}
		for _, vote := range m.votes {
			if vote != nil {
				vote.Present = append(EntrySet(base[:n:n]), vote.Present...)
			}
		}
	}
	return t
}

// mapOps returns the state in which the three functions have been applied to every log, set of
// entries and commit number. The result has its own copy of each view's messages, which the caller
// may modify.
func (s *State) mapOps(
	log func(Log) Log, set func(EntrySet) EntrySet, commit func(Op) Op,
) State {
	t := *s
	t.acknowledged = log(s.acknowledged)
	for r := range s.n {
		t.headers[r], t.bodies[r] = log(s.headers[r]), set(s.bodies[r])
		t.pipeline[r] = Log(set(EntrySet(s.pipeline[r])))
		t.commitMin[r], t.commitMax[r] = commit(s.commitMin[r]), commit(s.commitMax[r])
		if m := s.merged[r]; m != nil {
			t.merged[r] = &Merged{Log: log(m.Log), Commit: commit(m.Commit)}
		}
		t.answers[r] = nil
		for _, a := range s.answers[r] {
			t.answers[r] = append(t.answers[r], Answer{a.View, log(a.Log), commit(a.Commit)})
		}
	}
	t.network = nil
	for _, m := range s.network {
		fresh := *m
		fresh.commit, fresh.prepares, fresh.startViews = commit(m.commit), set(m.prepares), nil
		for r := range NMax {
			fresh.prepareOKs[r] = set(m.prepareOKs[r])
			if vote := m.votes[r]; vote != nil {
				fresh.votes[r] = &Vote{
					vote.Replica, vote.LogView, commit(vote.Commit), log(vote.Log), set(vote.Present),
				}
			}
		}
		for _, start := range m.startViews {
			fresh.startViews = append(fresh.startViews,
				StartView{Log: log(start.Log), Commit: commit(start.Commit)})
		}
		t.network = append(t.network, &fresh)
	}
	return t
}

// lowered is the log without its first n entries, the others renumbered.
func (l Log) lowered(n Op) Log { return l.above(n).lowerEach(n) }

func (l Log) lowerEach(n Op) Log {
	return lists.Map(l, func(e Entry) Entry { return e.Lowered(n) })
}

func (l Log) raiseEach(n Op) Log {
	return lists.Map(l, func(e Entry) Entry { return e.Raised(n) })
}

// Lowered is the entry with an op that is lower by n.
func (e Entry) Lowered(n Op) Entry {
	e.Op -= n
	return e
}

// Raised is the entry with an op that is higher by n.
func (e Entry) Raised(n Op) Entry {
	e.Op += n
	return e
}

// after returns the index of the first entry above op n.
func (s EntrySet) after(n Op) int {
	i, _ := s.search(Entry{Op: n + 1})
	return i
}
