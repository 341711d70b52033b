package core

import (
	"cmp"
	"slices"
)

// The specification keeps every prepare and every view, so a long trace would fill the memory. But
// a step can refer only to the ops near a replica's checkpoint or in its log, and to recent views.
// Forget keeps those, and cuts the others out of the logs. For example, if one replica has died at
// op 100 and the others have a checkpoint at op 90,000, two ranges remain: one around op 100, and
// one around op 90,000. The first entry of the second range gets the last of the first as its
// parent. So the dead replica's log is still a prefix of the committed one.

// viewsKept limits the views whose messages Forget keeps: the newest viewsKept views that have
// messages, and the viewsKept views from each replica's own view on.
const viewsKept = 256

// opRange has the ops from first to last.
type opRange struct{ first, last Op }

// opRanges are sorted, and do not overlap.
type opRanges []opRange

// Forget drops old views, and the entries that no future step should need. It keeps each entry that
// the state refers to, and those within margin ops of a replica's log or of its executed ops above
// the checkpoint. The set all must contain every entry that is not forgotten yet. Forget returns
// the entries that remain, and later steps must not refer to a dropped one. Forget changes entries
// in place, so the state must share no entry with a clone.
func (s *State) Forget(all Set, margin Op) Set {
	s.forgetViews()
	needed := s.neededOps(margin)
	isNeeded := func(e *Entry) bool { return needed.lastUpTo(e.Op) == e.Op }
	kept := all.Where(isNeeded)
	parents := make([]*Entry, len(kept))
	for i, e := range kept {
		parents[i] = e.Prefix(needed.lastUpTo(e.Op - 1))
	}
	for i, e := range kept { // In ascending order, because link reads the parent's links.
		e.link(parents[i])
	}
	s.Checkpoints = s.Checkpoints.Where(isNeeded)
	for i := range s.Replicas {
		s.Replicas[i].Written = s.Replicas[i].Written.Where(isNeeded)
	}
	return kept
}

func (s *State) forgetViews() {
	oldestRecent := s.Views[max(len(s.Views)-viewsKept, 0)].View
	isNeeded := func(v View) bool {
		for i := range s.Replicas {
			r := &s.Replicas[i]
			isNear := v >= r.View && v-r.View < viewsKept
			if isNear || v == r.LogView || v == r.Pending.View {
				return true
			}
		}
		return v >= oldestRecent || s.opens(v)
	}
	// State.committedBy asks whether any view up to a given one has committed an op. Its answer must
	// not change for the views that are needed. So from each sequence of unneeded views, keep the one
	// with the highest commit number, unless an earlier view has reached that number.
	var kept []*Messages
	var highest Op
	for _, m := range s.Views {
		switch {
		case isNeeded(m.View):
			kept = append(kept, m)
		case m.Commit <= highest:
		case len(kept) > 0 && !isNeeded(kept[len(kept)-1].View):
			kept[len(kept)-1] = m
		default:
			kept = append(kept, m)
		}
		highest = max(highest, m.Commit)
	}
	s.Views = kept
}

// neededOps returns the ops of all entries in the state, and those that a future step can refer to.
func (s *State) neededOps(margin Op) opRanges {
	var ranges []opRange
	// around adds a range with a margin at both ends. exactly adds the op of each entry alone.
	around := func(first, last Op) {
		ranges = append(ranges, opRange{first - min(first, margin), last + margin})
	}
	exactly := func(entries ...*Entry) {
		for _, e := range entries {
			ranges = append(ranges, opRange{e.Len(), e.Len()})
		}
	}
	around(s.Committed.Len(), s.Committed.Len())
	for i := range s.Replicas {
		r := &s.Replicas[i]
		around(r.Checkpoint, r.CommitMin)
		around(r.Base, r.Tip.Len())
		around(r.Pending.Commit, r.Pending.Log.Len())
		if r.Merged != nil {
			around(r.Merged.Base, r.Merged.Log.Len())
		}
		if r.Intact != nil {
			around(r.Intact.Base, r.Intact.Log.Len())
			exactly(r.Intact.Had...)
		}
		exactly(r.Executing, r.Fetching, r.Installing)
		exactly(r.Exposed...)
		exactly(slices.Concat(r.Filling, r.Stored, r.Faulty, r.Doubtful, r.Refused, r.Detached)...)
	}
	for _, m := range s.Views {
		exactly(m.Tip, s.Committed.Prefix(m.Commit))
		exactly(m.Logs...)
		for _, vote := range m.Votes {
			ranges = append(ranges, opRange{vote.Commit, max(vote.Commit, vote.Log.Len())})
			exactly(vote.Log)
			exactly(vote.Detached...)
		}
	}
	return unionOf(ranges)
}

func unionOf(ranges []opRange) (union opRanges) {
	slices.SortFunc(ranges, func(a, b opRange) int { return cmp.Compare(a.first, b.first) })
	for _, r := range ranges {
		if last := len(union) - 1; last >= 0 && r.first <= union[last].last+1 {
			union[last].last = max(union[last].last, r.last)
		} else if r.first <= r.last {
			union = append(union, r)
		}
	}
	return union
}

// lastUpTo returns the highest op of the ranges that is not above an op, or 0.
func (ranges opRanges) lastUpTo(op Op) Op {
	above, _ := slices.BinarySearchFunc(ranges, op+1, func(r opRange, first Op) int {
		return cmp.Compare(r.first, first)
	})
	if above == 0 {
		return 0
	}
	return min(op, ranges[above-1].last)
}
