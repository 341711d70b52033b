package vsr

import "github.com/viewstamp/viewstamp/internal/models/merge"

// decide is the spec's Decided: it merges a quorum of votes (DoViewChange messages) into the log of
// the new view, by the rules of module MergeVote (R12). The entries in held are kept as if a vote
// had their bodies, because the new primary stores them itself. It also returns the canonical log,
// which is the winning log before the ops with a nack quorum are dropped. A vote nacks an op if it
// shows that its sender never acknowledged that op.
func decide(c *Config, votes []*Vote, held EntrySet) (merged *Merged, canonical Log) {
	canonical = canonicalLog(c, votes)
	commit := Op(0)
	for _, vote := range votes {
		commit = max(commit, vote.Commit)
	}
	kept := Op(0)
	for _, e := range canonical {
		evidence := gather(c, votes, e)
		evidence.Committed, evidence.Held = e.Op <= commit, held.Has(e)
		if rulesOf[c.N].Fate(evidence) == merge.Drop {
			break
		}
		kept++
	}
	return &Merged{Log: canonical.upTo(kept), Commit: commit}, canonical
}

func gather(c *Config, votes []*Vote, e Entry) merge.Evidence {
	evidence := merge.Evidence{Votes: len(votes)}
	for _, vote := range votes {
		says := said(c, vote, e)
		if says.Proves {
			evidence.Proofs++
		}
		if says.Nacks {
			evidence.Nacks++
		}
	}
	return evidence
}

// said reports whether a vote has the body of entry e, and whether it nacks e. Package merge
// decides that, but has its own type of vote. It reads only the op in question, so said builds a
// vote with just that op. Headers are numbers there: 1 stands for e, and 2 for any other entry.
func said(c *Config, vote *Vote, e Entry) merge.Saying {
	const same, another = 1, 2
	one := merge.Vote{Trusted: true}
	if own, ok := vote.Log.At(e.Op); ok {
		one.Log.Length = 1
		one.Log.Headers[0], one.Log.Bodies[0] = another, merge.Hollow
		if own == e {
			one.Log.Headers[0] = same
		}
		if vote.Present.Has(own) {
			one.Log.Bodies[0] = merge.Stored
		}
	}
	return rulesOf[c.N].WhatVoteSays(&one, 1, same)
}

// canonicalLog is MergeVote!Canonical: the longest log of the highest log view. Logs of equal view
// and length are equal, because a view has one primary. Mutant longest_log ignores the log view.
// Mutant merge_resurrects appends the extra ops of the longest log.
func canonicalLog(c *Config, votes []*Vote) Log {
	best, long := votes[0], votes[0]
	for _, vote := range votes[1:] {
		head := vote.Log.Head()
		if vote.LogView > best.LogView || vote.LogView == best.LogView && head > best.Log.Head() {
			best = vote
		}
		if head > long.Log.Head() || head == long.Log.Head() && vote.LogView < long.LogView {
			long = vote
		}
	}
	log := best.Log
	if c.bug(LongestLog) {
		log = long.Log
	}
	if c.bug(MergeResurrects) {
		log = append(log[:len(log):len(log)], long.Log.above(log.Head())...)
	}
	return log
}
