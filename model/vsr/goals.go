package vsr

import (
	"slices"

	"github.com/viewstamp/viewstamp/internal/models/scaffold"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/model/explore"
)

// situation is a goal of the model checker: a condition that some reachable state must satisfy. The
// field allowed reports whether a configuration is large enough to reach it.
type situation struct {
	name    string
	allowed func(c Config) bool
	// reached takes the state by value, so that a call through this field does not put
	// the state on the heap.
	reached func(c *Config, s State) bool
}

// situations are the protocol's interesting cases. A search that never reaches one proves nothing
// about it. The bounds that each needs were found by running searches. An op is hollow, or a hole,
// if a replica has its header but not its body. The journal stores a replica's bodies. In a merge,
// a new primary chooses its log from the votes. A new primary starves if it waits for a body that
// only crashed replicas hold.
var situations = []situation{
	{"a hollow op is adopted", among(2, adoptsHollow), hollowAdopted},
	{"a hollow op is filled", among(2, adoptsHollow), hollowFilled},
	{"a new primary waits for a body of its merged log", among(2, from(1, 1, 0)), repairsBeforeStart},
	{"the merge of votes cuts an op off", among(3, from(1, 1, 1)), mergeCutsOp},
	{"two log views compete in a merge", among(2, from(1, 2, 0)), logViewsCompete},
	{"a view starts with an op of an earlier view", from(1, 1, 0), viewInheritsOp},
	{"an inherited op is committed", from(1, 1, 0), inheritedCommitted},
	{"an op is acknowledged above a hole", among(2, acknowledgesAboveHole), acknowledgedAboveHole},
	{"a journal holds two entries of one op", among(3, keepsReplaced), twoEntries},
	{"an old commit number can still arrive", among(2, from(2, 0, 0)), lateCommit},
	{"a replica that had crashed votes", among(3, from(1, 1, 1)), crashedReplicaVotes},
	{"a crashed replica has recovered and caught up", recovers, recoveredAndCaughtUp},
	{"a crashed replica has two answers to choose from", among(2, answersDiffer), twoAnswers},
	{"a new primary starves", among(2, from(1, 1, 1)), starves},
}

func from(maxRequest, maxView, maxCrash int) func(Config) bool {
	return func(c Config) bool {
		return c.MaxRequest >= maxRequest && c.MaxView >= maxView && c.MaxCrash >= maxCrash
	}
}

func among(replicas int, allowed func(Config) bool) func(Config) bool {
	return func(c Config) bool { return c.N >= replicas && allowed(c) }
}

// recovers reports whether c lets a crashed replica recover. The only replica of a group needs a
// view change for that, in which its own vote is the quorum.
func recovers(c Config) bool {
	return c.N > 1 && from(1, 0, 1)(c) || from(1, 1, 1)(c)
}

// adoptsHollow reports whether c lets a replica adopt a header without its body. That needs a
// request, and a view change or a recovery.
func adoptsHollow(c Config) bool {
	return from(1, 1, 0)(c) || from(1, 0, 1)(c)
}

// acknowledgesAboveHole reports whether c lets a backup acknowledge an op above a missing body.
// Under LazyLogView only the mutant ack_over_hole does so.
func acknowledgesAboveHole(c Config) bool {
	return !c.LazyLogView && c.MaxRequest >= 2 && adoptsHollow(c)
}

// keepsReplaced reports whether c lets a journal keep the body of a replaced entry. Under
// LazyLogView a replica drops such bodies when it adopts a log.
func keepsReplaced(c Config) bool {
	return !c.LazyLogView && from(2, 1, 0)(c)
}

// answersDiffer reports whether c lets a recovering replica get two different answers to its
// request for the primary's log. That needs a crash, and a request or a view change.
func answersDiffer(c Config) bool {
	return from(1, 0, 1)(c) || from(0, 1, 1)(c)
}

// Goals returns the goals that a complete search with the given constants must reach. There is one
// named "take NAME" for each action that the constants allow, and one for each situation that they
// allow. The goals are those of the correct protocol, regardless of c.Bugs.
func Goals(c Config) []explore.Goal[State] {
	c = c.Clean()
	goals := lists.Map(LiveActions(c), func(kind ActionKind) explore.Goal[State] {
		return explore.Goal[State]{
			Name:    "take " + kind.String(),
			Reached: func(s State) bool { return canStep(&c, &s, kind) },
		}
	})
	for _, situation := range situations {
		if situation.allowed(c) {
			goals = append(goals, explore.Goal[State]{
				Name:    situation.name,
				Reached: func(s State) bool { return situation.reached(&c, s) },
			})
		}
	}
	return goals
}

// LiveActions lists the actions that the correct protocol can take within the bounds of c.
// StallTruncate is not among them, because only mutants take it.
func LiveActions(c Config) []ActionKind {
	others := c.N > 1 // There is a replica to send to.
	requests, views, crashes := c.MaxRequest > 0, c.MaxView > 0, c.MaxCrash > 0
	var kinds []ActionKind
	for _, kind := range ActionKinds() {
		var live bool
		switch kind {
		case ActionClientRequest, ActionPrimaryCommit:
			live = requests
		case ActionPrimaryStore:
			live = requests && c.EarlyPrepare
		case ActionReceivePrepare, ActionReceiveCommit:
			live = requests && others
		case ActionWalkExecute:
			// If the primary executes from its pipeline, only backups use the commit walk.
			live = requests && (others || c.Drivers == Walk)
		case ActionPipelineExecute:
			// PipelineExecute handles only the ops that PrimaryCommit could not execute at once. Such ops
			// exist at a new primary whose own commit_max is above the commit number of the merged log.
			live = c.Drivers == WalkAndPipeline && requests && views && others
		case ActionStallTruncate:
			live = false
		case ActionRepairPrepare:
			live = requests && (views || crashes) && others
		case ActionStartViewChange, ActionSendDoViewChange, ActionMergeVotes,
			ActionBecomePrimary:
			live = views
		case ActionReceiveStartViewChange, ActionReceiveStartView:
			live = views && others
		case ActionRestart:
			live = crashes
		case ActionAnswerProbe, ActionRecover:
			live = crashes && others
		}
		if live {
			kinds = append(kinds, kind)
		}
	}
	return kinds
}

func canStep(c *Config, s *State, kind ActionKind) bool {
	taken := false
	for r := range s.n {
		step(c, s, kind, r, func(Action, State) { taken = true })
	}
	return taken
}

func hollowAdopted(c *Config, s State) bool {
	return scaffold.Exists(s.n, func(r int) bool { return s.isBackup(r) && s.hasHole(c, r) })
}

// hollowFilled reports whether a backup can repair the body of a hollow op in its next step. A
// search that visits the state takes that step.
func hollowFilled(c *Config, s State) bool {
	return scaffold.Exists(s.n, func(r int) bool {
		fills := func(op Op) bool { return repairPrepareGuard(c, &s, r, op, false).ok() }
		return s.isBackup(r) && scaffold.ExistsIn(1, s.headers[r].Head(), fills)
	})
}

func repairsBeforeStart(c *Config, s State) bool {
	return scaffold.Exists(s.n, func(p int) bool {
		return s.merged[p] != nil && !becomePrimaryGuard(c, &s, p).ok()
	})
}

// eachMerge calls visit with the votes of each quorum that a new primary can merge. It reports
// whether some call returned true.
func eachMerge(c *Config, s *State, visit func(votes []*Vote) bool) bool {
	return scaffold.Exists(s.n, func(p int) bool {
		return slices.ContainsFunc(c.voterSets(), func(quorum ReplicaSet) bool {
			return s.merged[p] == nil && mergeVotesGuard(c, s, p, quorum).ok() &&
				visit(votesOf(s, s.view[p], quorum))
		})
	})
}

// mergeCutsOp reports whether some possible merge drops an op of the winning vote's log.
func mergeCutsOp(c *Config, s State) bool {
	return eachMerge(c, &s, func(votes []*Vote) bool {
		merged, canonical := decide(c, votes, nil)
		return merged.Log.Head() < canonical.Head()
	})
}

func logViewsCompete(c *Config, s State) bool {
	return eachMerge(c, &s, func(votes []*Vote) bool {
		return slices.ContainsFunc(votes, func(vote *Vote) bool {
			return vote.LogView != votes[0].LogView
		})
	})
}

// viewInheritsOp reports whether a view has started with an uncommitted op.
func viewInheritsOp(_ *Config, s State) bool {
	return slices.ContainsFunc(s.network, func(m *viewMessages) bool {
		return slices.ContainsFunc(m.startViews, func(start StartView) bool {
			return start.Log.Head() > start.Commit
		})
	})
}

// inheritedCommitted reports whether a view started with an uncommitted op and has committed it.
func inheritedCommitted(_ *Config, s State) bool {
	return slices.ContainsFunc(s.network, func(m *viewMessages) bool {
		return slices.ContainsFunc(m.startViews, func(start StartView) bool {
			return m.commit > start.Commit && m.commit <= start.Log.Head()
		})
	})
}

func acknowledgedAboveHole(c *Config, s State) bool {
	for _, m := range s.network {
		for r, vouched := range m.prepareOKs {
			if n := len(vouched); n > 0 && s.isBackup(r) && s.view[r] == m.view &&
				vouched[n-1].Op > s.contiguous(c, r)+1 {
				return true
			}
		}
	}
	return false
}

func twoEntries(_ *Config, s State) bool {
	return slices.ContainsFunc(s.bodies[:s.n], func(set EntrySet) bool {
		return scaffold.ExistsIn(1, len(set)-1, func(i int) bool { return set[i-1].Op == set[i].Op })
	})
}

// lateCommit reports whether a backup can still receive a commit number that is new to it, and
// lower than the highest that its primary has sent.
func lateCommit(_ *Config, s State) bool {
	return scaffold.Exists(s.n, func(r int) bool {
		return s.isBackup(r) && s.commitMax[r]+1 < s.messages(s.view[r]).commit
	})
}

// crashedReplicaVotes reports whether a former primary that sent a commit number has voted for a
// later view and has commit_max 0. Only a restart resets commit_max.
func crashedReplicaVotes(_ *Config, s State) bool {
	for _, m := range s.network {
		for r, vote := range m.votes {
			if vote != nil && s.commitMax[r] == 0 && s.primaryOf(vote.LogView) == r &&
				s.messages(vote.LogView).commit > 0 {
				return true
			}
		}
	}
	return false
}

// recoveredAndCaughtUp reports whether, after some restart, all replicas are normal and have
// executed every committed op. There must be at least one such op.
func recoveredAndCaughtUp(_ *Config, s State) bool {
	if s.restarts == 0 || s.acknowledged.Head() == 0 {
		return false
	}
	return scaffold.ForAll(s.n, func(r int) bool {
		return s.status[r] == StatusNormal && s.commitMin[r] == s.acknowledged.Head()
	})
}

func twoAnswers(_ *Config, s State) bool {
	return scaffold.Exists(s.n, func(r int) bool { return len(s.answers[r]) > 1 })
}

func starves(c *Config, s State) bool {
	return scaffold.Exists(s.n, func(p int) bool { return s.starved(c, p) })
}
