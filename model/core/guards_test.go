package core

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
)

// Core.tla only requires that some quorum exists. A trace also says which replicas the
// server has counted, so no comparison with the text can show these guards.
func TestACommitCountsOnlyVotersThatHaveAcknowledged(t *testing.T) {
	t.Parallel()
	for other, want := range map[int]Refusal{
		1: "",
		2: "the quorum counts a replica that has not acknowledged the op in this view",
		3: "the quorum counts a learner",
	} {
		s := New(&Config{FirstSpan: 9, Span: 9, Voters: map[View]Replicas{0: 0b111}})
		for _, kind := range []Kind{Create, Request, StoreAppend} {
			assert.Empty(t, s.Apply(&Step{Kind: kind}))
		}
		s.send(0).Acks[1], s.send(0).Acks[3] = 1, 1
		assert.Equal(t, want, s.Apply(&Step{Kind: Commit, Quorum: Only(0) | Only(other)}))
	}
}

// During an upgrade the text allows a vote without a seal. A boot that has asked for one must wait.
func TestAReplicaThatSealsItsViewsVotesInNoOther(t *testing.T) {
	t.Parallel()
	s := New(&Config{
		FirstSpan: 9, Span: 9, Voters: map[View]Replicas{0: 0b111}, Seals: true, Upgrades: true,
	})
	assert.Empty(t, s.mayVote(&Step{}, 1, 0b11))
	assert.NotEmpty(t, s.mayVote(&Step{Sealed: true}, 1, 0b11))
}

// The comparison with the text alters steps at random, and seldom makes one of these guards the
// only false one. Each case begins where replica 0 of three has stored op 1 in view 0.
func TestTheGuardsThatAlteredStepsSeldomReach(t *testing.T) {
	t.Parallel()
	for _, tc := range slices.Concat(normalGuards(), viewChangeGuards(), storageGuards()) {
		s := New(&Config{FirstSpan: 9, Span: 9, Voters: map[View]Replicas{0: 0b111, 9: 0b111}})
		for _, step := range []Step{
			{Kind: Create}, {Kind: Create, Replica: 1}, {Kind: Request}, {Kind: StoreAppend},
		} {
			assert.Empty(t, s.Apply(&step))
		}
		step := tc.prepare(s, &s.Replicas[1], s.Replicas[0].Log)
		assert.Contains(t, string(s.Apply(&step)), tc.refusal, "%+v", step)
	}
}

// guardCase changes the state, in which r is replica 1 and e is op 1, and returns a refused step.
type guardCase struct {
	refusal string
	prepare func(s *State, r *Replica, e *Entry) Step
}

// unsent returns an op 1 that no primary has sent.
func unsent() *Entry { return (*Entry)(nil).extended(0, 10) }

func normalGuards() []guardCase {
	return []guardCase{
		{"is being written", func(_ *State, r *Replica, e *Entry) Step {
			r.Log, r.Filling = e, Set{e}
			return Step{Kind: BeginFill, Replica: 1, Entry: e}
		}},
		{"above the primary's head", func(s *State, _ *Replica, _ *Entry) Step {
			s.send(0).Commit = 2
			return Step{Kind: LearnCommit, Commit: 2}
		}},
		{"has not stored the op", func(s *State, _ *Replica, _ *Entry) Step {
			s.Replicas[0].CommitMax, s.send(0).Acks[1], s.send(0).Acks[2] = 1, 2, 2
			return Step{Kind: Commit, Quorum: 0b110}
		}},
		{"no prepare is being appended", func(*State, *Replica, *Entry) Step {
			return Step{Kind: DropAppends, Replica: 1}
		}},
		{"has not sent the prepare", func(*State, *Replica, *Entry) Step {
			return Step{Kind: BeginAppend, Replica: 1, Entry: unsent()}
		}},
		{"has not sent the prepare", func(s *State, r *Replica, e *Entry) Step {
			r.View, s.send(2).Tip = 2, e
			return Step{Kind: BeginAppend, Replica: 1, Entry: e}
		}},
	}
}

// mergeOfEmptyLogs lets replica 1 merge two votes of log view 0.
func mergeOfEmptyLogs(s *State, v View) Step {
	s.Replicas[1].Status, s.Replicas[1].View, s.Replicas[1].Voted = ViewChange, v, true
	s.send(v).Votes = []*Vote{{From: 1}, {From: 2}}
	return Step{Kind: Merge, Replica: 1, Quorum: 0b110}
}

func viewChangeGuards() []guardCase {
	return []guardCase{
		{"no other replica has started", func(_ *State, _ *Replica, e *Entry) Step {
			return Step{Kind: BeginAdopt, Entry: e}
		}},
		{"no other replica has started", func(s *State, _ *Replica, e *Entry) Step {
			s.choose(9, e)
			s.send(9).Starts = 1
			return Step{Kind: BeginAdopt, Replica: 1, View: 9, Entry: e}
		}},
		{"is open", func(_ *State, r *Replica, e *Entry) Step {
			r.View, r.Merged = 1, &Merged{Log: e, Open: []Op{1}}
			return Step{Kind: BeginAdoptMerged, Replica: 1}
		}},
		{"below that of a vote", func(_ *State, r *Replica, e *Entry) Step {
			r.View, r.Merged = 1, &Merged{Log: e, Commit: 1}
			return Step{Kind: BeginAdoptMerged, Replica: 1}
		}},
		{"is in no view change", func(s *State, r *Replica, _ *Entry) Step {
			r.Status, r.View, s.send(1).Left = ViewChange, 1, 0b101
			return Step{Kind: SendVote, Replica: 1}
		}},
		{"between the checkpoint and the head", func(_ *State, r *Replica, e *Entry) Step {
			r.CommitMax, r.Pending = 2, Pending{Kind: Adopt, Log: e}
			return Step{Kind: Adopt, Replica: 1, Base: 2}
		}},
		{"before the group began", func(s *State, _ *Replica, _ *Entry) Step {
			s.Born = 10
			return Step{Kind: BeginViewChange, View: 1}
		}},
		{"lacks a committed op", func(s *State, r *Replica, _ *Entry) Step {
			r.CommitMax = 1
			return mergeOfEmptyLogs(s, 1)
		}},
		{"no vote has a log of this epoch", func(s *State, _ *Replica, _ *Entry) Step {
			return mergeOfEmptyLogs(s, 10)
		}},
	}
}

func storageGuards() []guardCase {
	boot := func(b Report) Step { return Step{Kind: Restart, Replica: 1, Report: &b} }
	return []guardCase{
		{"an epoch that has never begun", func(_ *State, r *Replica, _ *Entry) Step {
			r.View, r.Faults = 19, FaultLog
			return boot(Report{View: 10})
		}},
		{"explains the lower view", func(_ *State, r *Replica, _ *Entry) Step {
			r.View = 1
			return boot(Report{})
		}},
		{"at or above the checkpoint", func(s *State, _ *Replica, e *Entry) Step {
			s.Committed, s.send(0).Commit = e, 1
			return boot(Report{Log: e, Base: 1, Checkpoint: unsent()})
		}},
		{"the log view is above the view", func(*State, *Replica, *Entry) Step {
			return boot(Report{LogView: 1})
		}},
		{"no checkpoint is being fetched", func(*State, *Replica, *Entry) Step {
			return Step{Kind: BeginInstall}
		}},
		{"no state transfer is in progress", func(*State, *Replica, *Entry) Step {
			return Step{Kind: AbandonTransfer}
		}},
		{"not in the hash chain", func(s *State, r *Replica, e *Entry) Step {
			s.Checkpoints, r.CommitMax = Set{e}, 1
			return Step{Kind: StartTransfer, Replica: 1, Entry: e}
		}},
	}
}
