package core

import (
	"cmp"
	"slices"
)

// Trace validation tests only the rules that the recorded runs exercise. Take the merge, in which a
// new primary chooses its log from the votes of a view change. If no run has a merge that leaves an
// op undecided (open), the rule for that case is never compared with the implementation. This file
// names the disjuncts of the actions of Core.tla, so that a search can look for runs that cover
// each of them.

// disjunct is one alternative within an action.
type disjunct struct {
	// kind is the action.
	kind Kind
	// name distinguishes the alternative from the others of that action.
	name string
	// takes reports whether an enabled step follows this alternative.
	takes func(t *transition) bool
}

// transition is an enabled step, with what the disjuncts need to know about it. The embedded State
// is the state after the step.
type transition struct {
	*State
	*Step

	// before is the replica before the step.
	before *Replica
	// committed is the committed log before the step.
	committed *Entry
	// votes are the votes (DoViewChange messages) that a Merge step has merged. votes, top and
	// canonical are set only for that action.
	votes []*Vote
	// top is the log of the vote that wins a merge: the longest log of the highest log view.
	top *Entry
	// canonical is top, extended with the entries that votes with damaged logs still hold. The
	// specification calls it Continued.
	canonical *Entry
}

// disjuncts lists all named alternatives. The action's function in this package has the rule that
// each one exercises, and docs/glossary.md defines the terms in their names.
var disjuncts = slices.Concat(normalDisjuncts, mergeDisjuncts, viewDisjuncts, faultDisjuncts)

var normalDisjuncts = []disjunct{
	{Request, "change", func(t *transition) bool { return t.View != 0 }},
	{DropAppends, "primary", func(t *transition) bool { return t.IsPrimary(t.Replica) }},
	{Acknowledge, "executed", func(t *transition) bool { return t.Entry.Op <= t.before.CommitMin }},
	{LearnCommit, "primary", func(t *transition) bool { return t.IsPrimary(t.Replica) }},
	{BeginExecute, "change", func(t *transition) bool { return t.after().Executing.Change != 0 }},
	{BeginFill, "merged", func(t *transition) bool { return t.before.Merged != nil }},
	{RefuseFill, "committed", func(t *transition) bool { return t.after().Refused.Has(t.Entry) }},
	{RepairHeaders, "merged", func(t *transition) bool { return t.before.Merged != nil }},
	{AbandonTransfer, "installing", func(t *transition) bool { return t.before.Installing != nil }},
	{Install, "merged", func(t *transition) bool { return t.before.Merged != nil }},
}

// mergeDisjuncts has the cases of the merge. In "all_voters", fewer than a quorum of the votes are
// trusted. In "opening", no vote has the merged commit number. In "loss", the merge has changed the
// committed log.
var mergeDisjuncts = []disjunct{
	{Merge, "again", func(t *transition) bool { return t.before.Merged != nil }},
	{Merge, "all_voters", func(t *transition) bool {
		trusted := count(t.votes, func(v *Vote) bool { return !v.Untrusted })
		return trusted < t.viewChangeQuorum(t.before.View)
	}},
	{Merge, "untrusted_commits", func(t *transition) bool {
		knowsMore := func(v *Vote) bool { return v.Untrusted && v.Commit > t.top.Len() }
		return slices.ContainsFunc(t.votes, knowsMore)
	}},
	{Merge, "detached", func(t *transition) bool {
		return t.canonical != t.top &&
			count(t.votes, func(v *Vote) bool { return v.Detached.Has(t.canonical) }) > 0
	}},
	{Merge, "opening", func(t *transition) bool {
		return count(t.votes, func(v *Vote) bool { return v.Commit == t.after().Merged.Commit }) == 0
	}},
	{Merge, "open", func(t *transition) bool { return len(t.after().Merged.Open) > 0 }},
	{Merge, "nacked", func(t *transition) bool { return t.drops() && t.isNacked() }},
	{Merge, "last_resort_replicated", func(t *transition) bool {
		return t.drops() && !t.isNacked() && t.Replicated
	}},
	{Merge, "last_resort_abstention", func(t *transition) bool {
		return t.drops() && !t.isNacked() && !t.Replicated
	}},
	{Merge, "loss", func(t *transition) bool { return t.Committed != t.committed }},
}

var viewDisjuncts = []disjunct{
	{BeginViewChange, "announced", func(t *transition) bool {
		return t.First(t.View) == t.First(t.before.View) && t.View > t.before.View+1
	}},
	{BeginViewChange, "later_epoch", func(t *transition) bool {
		return t.First(t.View) > t.First(t.before.View)
	}},
	{SendVote, "untrusted", func(t *transition) bool { return t.before.Untrusted }},
	{Lead, "settled", func(t *transition) bool {
		return t.Commit > t.NewCommit(t.before)
	}},
	{BeginAdopt, "own_view", func(t *transition) bool {
		return t.before.Status == Normal && t.View == t.before.View
	}},
	{BeginAdopt, "recovering", func(t *transition) bool { return t.before.Status == Recovering }},
	{BeginAdopt, "wiped", func(t *transition) bool { return t.before.Wiped }},
	{BeginEpoch, "born", func(t *transition) bool { return t.Entry == nil }},
	{BeginEpoch, "told", func(t *transition) bool {
		return t.Entry != nil && (t.before.Status != Normal || t.before.CommitMax < t.Entry.Op)
	}},
	{BeginEpoch, "learner", func(t *transition) bool { return t.opens(t.View) }},
}

var faultDisjuncts = []disjunct{
	{Damage, "log", func(t *transition) bool { return t.Fault == FaultLog }},
	{Damage, "cache", func(t *transition) bool { return t.Fault == FaultCache }},
	{Damage, "snapshot", func(t *transition) bool { return t.Fault == FaultSnapshot }},
	{Damage, "read", func(t *transition) bool { return t.Fault == FaultRead }},
	{Create, "born", func(t *transition) bool { return t.Born != 0 }},
	{Wipe, "copy", func(t *transition) bool { return t.Fault == FaultCopy }},
	{Restart, "recalled", func(t *transition) bool { return t.before.IsOldCopy() && !t.Report.Wiped }},
	{Restart, "pending_view", func(t *transition) bool {
		return t.Report.View > t.before.View && !t.recalls(t.before, t.Report)
	}},
	{Restart, "lower_view", func(t *transition) bool { return t.Report.View < t.before.View }},
	{Restart, "lower_checkpoint", func(t *transition) bool {
		return t.Report.Checkpoint.Len() < t.before.Checkpoint
	}},
	{Restart, "installed", func(t *transition) bool {
		return t.before.Installing != nil && t.Report.Checkpoint == t.before.Installing
	}},
	{Restart, "pending_log", func(t *transition) bool { return t.findsPending(t.before, t.Report) }},
	{Restart, "appended", func(t *transition) bool {
		was := t.before
		return was.keepsLog(was.LogView, was.Log, t.Report) && t.Report.Log != was.Log &&
			!was.IsOldCopy()
	}},
	{Restart, "regains_trust", func(t *transition) bool { return t.regainsTrust(t.before, t.Report) }},
	{Restart, "shorter_log", func(t *transition) bool {
		return t.Report.LogView == t.before.LogView && !t.Report.Log.Has(t.before.Log)
	}},
	{Restart, "lower_log_view", func(t *transition) bool {
		return t.Report.LogView < t.before.LogView
	}},
	{Restart, "detached", func(t *transition) bool { return len(t.Report.Detached) > 0 }},
	{Restart, "faulty", func(t *transition) bool { return len(t.Report.Faulty) > 0 }},
	{Restart, "doubtful", func(t *transition) bool { return len(t.Report.Doubtful) > 0 }},
}

func (t *transition) after() *Replica { return &t.Replicas[t.Replica] }

func (t *transition) drops() bool { return t.Entry != t.canonical }

// isNacked reports whether enough votes nack the first op that a merge has dropped. A vote nacks an
// op if it shows that its sender never acknowledged it. An op that is dropped without such a quorum
// is dropped as a last resort (see State.decide).
func (t *transition) isNacked() bool {
	dropped := t.canonical.Prefix(t.Entry.Len() + 1)
	nacks := count(t.votes, func(v *Vote) bool { return t.nacks(v, dropped) })
	return nacks >= t.nackQuorum(t.before.View)
}

func (d *disjunct) String() string { return d.kind.String() + "/" + d.name }

// Cases returns the name of each action, such as "Merge", and of each alternative within an action,
// such as "Merge/open". An alternative that nearly every step of its action takes has no name.
func Cases() (names []string) {
	for _, kind := range Kinds() {
		names = append(names, kind.String())
	}
	for i := range disjuncts {
		names = append(names, disjuncts[i].String())
	}
	return names
}

// ApplyAndClassify is [State.Apply], and also returns the [Cases] that the step has taken.
func (s *State) ApplyAndClassify(step *Step) (taken []string, refusal Refusal) {
	// before is a shallow copy, so a step that changes a set in place changes the copy's set too. That
	// is harmless: only the disjuncts of Restart read the copy's sets, and Restart gives the replica
	// new sets and leaves the old ones unchanged.
	before := s.Replicas[step.Replica]
	t := transition{State: s, Step: step, before: &before, committed: s.Committed}
	if refusal := s.Apply(step); refusal != "" {
		return nil, refusal
	}
	if step.Kind == Merge {
		t.votes = s.Ballot(t.before.View, step.Quorum, step.Blank)
		top := slices.MaxFunc(t.votes, compareVotes)
		t.top, t.canonical = top.Log, continued(t.votes, top)
	}
	taken = []string{step.Kind.String()}
	for i := range disjuncts {
		if d := &disjuncts[i]; d.kind == step.Kind && d.takes(&t) {
			taken = append(taken, d.String())
		}
	}
	return taken, ""
}

func compareVotes(a, b *Vote) int {
	return cmp.Or(cmp.Compare(a.LogView, b.LogView), cmp.Compare(a.Log.Len(), b.Log.Len()))
}
