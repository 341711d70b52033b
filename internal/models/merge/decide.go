package merge

import (
	"fmt"
	"slices"

	"github.com/viewstamp/viewstamp/internal/models/scaffold"
)

// Policy is what an acknowledgement promises.
type Policy uint8

// The durability policies.
const (
	// Persisted: a replication quorum has fsynced the op.
	Persisted Policy = iota + 1
	// Replicated: a replication quorum has handed it to its operating system.
	Replicated
)

// String is the policy as the module writes it.
func (p Policy) String() string {
	return scaffold.Names[Policy]{Persisted: "persisted", Replicated: "replicated"}.Of(p)
}

// ParsePolicy reads what [Policy.String] writes.
func ParsePolicy(text string) (Policy, error) {
	for _, p := range []Policy{Persisted, Replicated} {
		if p.String() == text {
			return p, nil
		}
	}
	return 0, fmt.Errorf("policy %q: expected %q or %q", text, Persisted, Replicated)
}

// Rules are the rules of a merge in one group: MergeVote.tla.
type Rules struct {
	Replicas int
	Quorums  Quorums
	Policy   Policy
}

// NewRules returns the rules for a group of that many replicas, from 1.
func NewRules(replicas int, policy Policy) Rules {
	return Rules{Replicas: replicas, Quorums: QuorumsOf(replicas), Policy: policy}
}

// Fate is what becomes of an op of the canonical log.
type Fate uint8

// The fates of an op.
const (
	// Keep: it stays.
	Keep Fate = iota + 1
	// Drop: it goes, with all above it.
	Drop
	// Open: it stays if any live replica yields its body; further votes may decide.
	Open
)

// String is the fate as the module writes it.
func (f Fate) String() string {
	return scaffold.Names[Fate]{Keep: "keep", Drop: "drop", Open: "open"}.Of(f)
}

// Evidence is all that decides the fate of one op of the canonical log.
type Evidence struct {
	// Committed: some vote knows that the op is committed.
	Committed bool
	// Held: the new primary holds the body by now, whatever its vote said.
	Held bool
	// Votes counts the votes, Proofs, Nacks and Rotten those that prove the body, nack
	// the op, or know that they lost the body.
	Votes, Proofs, Nacks, Rotten int
}

// Fate decides one op. R12; MergeVote!Fate.
func (r Rules) Fate(e Evidence) Fate {
	switch {
	case e.Committed, e.Proofs > 0, e.Held:
		return Keep
	case e.Nacks >= r.Quorums.Nack:
		return Drop
	case e.Votes == r.Replicas && r.lastResort(e.Rotten):
		return Drop
	}
	return Open
}

// lastResort reports whether an op that nobody can prove may be dropped once all have
// voted: MergeVote!LastResort.
func (r Rules) lastResort(rotten int) bool {
	return r.Policy == Replicated && rotten < r.Quorums.Replication
}

// Outcome is what a set of votes comes to.
type Outcome uint8

// The outcomes of a merge.
const (
	// AwaitingQuorum: the votes decide nothing yet.
	AwaitingQuorum Outcome = iota + 1
	// AwaitingRepair: open ops wait, for a body from any live replica or for the votes
	// that are missing.
	AwaitingRepair
	// Ready: the log is decided. It is started once its bodies are there (R13).
	Ready
	// Blocked: all have voted and an op is still open. A person must decide.
	Blocked
)

// String is the outcome as the module writes it.
func (o Outcome) String() string {
	return scaffold.Names[Outcome]{
		AwaitingQuorum: "AwaitingQuorum", AwaitingRepair: "AwaitingRepair", Ready: "Ready",
		Blocked: "Blocked",
	}.Of(o)
}

// OpSet is a set of ops: bit op-1 is op.
type OpSet uint8

func (s *OpSet) add(op uint8) { *s |= 1 << (op - 1) }

// Ops returns the members, ascending.
func (s OpSet) Ops() []int { return scaffold.Members(uint16(s) << 1) }

// Decision is what a set of votes decides.
type Decision struct {
	Outcome Outcome
	// Headers are the canonical headers as far as they stay, Kept their number.
	Headers [OpMax]uint8
	Kept    uint8
	// Dropped is the number of canonical ops that go.
	Dropped uint8
	// Open are the ops among the kept that wait.
	Open OpSet
	// Commit is the highest commit number that a vote knows.
	Commit uint8
}

// Decide merges votes, one of each voter, at least one. held tells for an op and view
// whether the new primary holds that body by now; nil: it holds none.
// R12, R15; MergeVote!Canonical, KeptOps, Outcome.
func (r Rules) Decide(votes []Vote, held func(op, view uint8) bool) Decision {
	var d Decision
	log := r.canonical(votes)
	for i := range votes {
		d.Commit = max(d.Commit, votes[i].Commit)
	}
	d.Kept = log.Length
	for op := uint8(1); op <= log.Length; op++ {
		e := r.gather(votes, op, log.Headers[op-1])
		e.Committed = op <= d.Commit
		e.Held = held != nil && held(op, log.Headers[op-1])
		fate := r.Fate(e)
		if fate == Drop {
			d.Kept = op - 1
			break
		}
		if fate == Open {
			d.Open.add(op)
		}
	}
	d.Dropped = log.Length - d.Kept
	log.cut(d.Kept)
	d.Headers = log.Headers
	switch {
	case !r.HasQuorum(votes):
		d.Outcome = AwaitingQuorum
	case d.Open == 0:
		d.Outcome = Ready
	case len(votes) == r.Replicas:
		d.Outcome = Blocked
	default:
		d.Outcome = AwaitingRepair
	}
	return d
}

// HasQuorum reports whether the votes decide anything: a view change quorum of trusted
// ones, or those of all replicas. MergeVote!HasQuorum.
func (r Rules) HasQuorum(votes []Vote) bool {
	trusted := scaffold.Count(len(votes), func(i int) bool { return votes[i].Trusted })
	return trusted >= r.Quorums.ViewChange || len(votes) == r.Replicas
}

// gather counts what the votes say about one entry.
func (r Rules) gather(votes []Vote, op, view uint8) Evidence {
	e := Evidence{Votes: len(votes)}
	for i := range votes {
		says := r.WhatVoteSays(&votes[i], op, view)
		if says.Proves {
			e.Proofs++
		}
		if says.Nacks {
			e.Nacks++
		}
		if says.KnowsLoss {
			e.Rotten++
		}
	}
	return e
}

// canonical returns the longest log of the highest log view, without what is known of
// its bodies: MergeVote!Canonical.
func (r Rules) canonical(votes []Vote) Log {
	best := &votes[0]
	for i := range votes {
		v := &votes[i]
		if v.LogView > best.LogView || v.LogView == best.LogView && v.Log.head() > best.Log.head() {
			best = v
		}
	}
	log := r.continued(votes, best)
	log.Bodies = [OpMax]Body{}
	return log
}

// continued is the log of a vote, and what goes on with it: MergeVote!Continued.
func (r Rules) continued(votes []Vote, top *Vote) Log {
	log := top.Log
	log.cut(log.head())
	for i := range votes {
		v := &votes[i]
		ahead := v.Commit > log.Length && v.Commit <= v.Log.Length &&
			(log.Length == 0 || v.Log.has(log.Length, log.Headers[log.Length-1]))
		if ahead && !v.Trusted && v.LogView < top.LogView {
			log = v.Log
			log.cut(v.Commit)
		}
	}
	for {
		var next []uint8
		for i := range votes {
			l, at := &votes[i].Log, log.Length
			if at < l.Length && l.Bodies[at] == Detached && l.Headers[at] == top.LogView {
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
