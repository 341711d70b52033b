package vsr

import (
	"cmp"
	"slices"

	"github.com/viewstamp/viewstamp/impl/wire"
)

// A prepare is detached if its replica holds it and has lost what placed it in the log: a header
// below it, or the state record of its view. Where each replica has lost another record all logs
// are short, and the merge puts them together again.
//
// Source: R12, R14; spec/MergeVote.tla Continued; spec/Merge.tla LoseRecord.

// bootDetached keeps the stored prepares that an untrusted log does not have: the highest, if they
// are more than a vote can carry. Those of older views continue no log, but they prove a body.
func (r *Replica) bootDetached(stored []wire.PrepareHeader) {
	if !r.untrusted {
		return
	}
	all := slices.Clone(stored)
	slices.SortFunc(all, func(a, b wire.PrepareHeader) int {
		return cmp.Or(cmp.Compare(a.Op, b.Op), cmp.Compare(a.View, b.View))
	})
	all = slices.Compact(all)
	r.detached = all[max(0, len(all)-suffixMax):]
}

// heldDetached are the detached prepares whose bodies are still there.
func (r *Replica) heldDetached() (held []wire.PrepareHeader) {
	for i := range r.detached {
		if r.journal.has(r.detached[i].ID()) {
			held = append(held, r.detached[i])
		}
	}
	return held
}

// continued is the log of a vote, and what goes on with it: what a log that has lost its log view
// knows to be committed; then each detached prepare of that log view which comes next. The log of a
// view only grows, so that one was next in it.
func (v Votes) continued(top *wire.DoViewChange) log {
	l := logOfVote(top)
	for _, vote := range v.Votes {
		other := logOfVote(vote)
		extends := other.base.Op > l.head() || other.reaches(l.identity(l.head()))
		if vote.Untrusted && extends && vote.Commit > l.head() && other.knows(vote.Commit) {
			l = log{base: vote.Base, headers: vote.Headers[:vote.Commit-vote.Base.Op]}
		}
	}
	l = log{base: l.base, headers: slices.Clip(l.headers)} // They are a message's.
	for h := v.following(l, top.LogView); h != nil; h = v.following(l, top.LogView) {
		l = log{base: l.base, headers: append(l.headers, *h)}
	}
	return l
}

// detachedCommit is the highest op that a detached prepare of the votes calls committed. If all who
// had its log view have lost that, no log goes on with it: better no view than one without the op.
// Under the policy replicated a power loss may have taken the op from all.
func (r *Replica) detachedCommit(votes []*wire.DoViewChange) (commit wire.Op) {
	if r.config.Policy == PolicyReplicated {
		return 0
	}
	for _, vote := range votes {
		for i := range vote.Detached {
			commit = max(commit, vote.Detached[i].Commit)
		}
	}
	return commit
}

// following returns the detached prepare of a view whose parent is the head of a log, or nil.
func (v Votes) following(l log, view wire.View) *wire.PrepareHeader {
	for _, vote := range v.Votes {
		if h := detachedAt(vote, l.head()+1, view); h != nil && h.Parent == l.headChecksum() {
			return h
		}
	}
	return nil
}

// detachedAt returns what a view has prepared at an op, if a voter has that detached; else nil.
func detachedAt(vote *wire.DoViewChange, op wire.Op, view wire.View) *wire.PrepareHeader {
	i, _ := slices.BinarySearchFunc(vote.Detached, op, func(h wire.PrepareHeader, op wire.Op) int {
		return cmp.Compare(h.Op, op)
	})
	for ; i < len(vote.Detached) && vote.Detached[i].Op == op; i++ {
		if vote.Detached[i].View == view {
			return &vote.Detached[i]
		}
	}
	return nil
}
