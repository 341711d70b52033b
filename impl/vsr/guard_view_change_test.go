package vsr

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
)

// voteWith is a vote for view 1. The body of each op is present, or else corrupt.
func voteWith(from wire.ReplicaID, chain []*wire.Prepare, present wire.Bits) *wire.DoViewChange {
	vote := &wire.DoViewChange{
		View: 1, Replica: from, Headers: logOf(chain), Present: present,
		Nack: wire.NewBits(len(chain)),
	}
	for _, is := range present {
		vote.Faulty = append(vote.Faulty, !is)
	}
	return vote
}

// electing returns replica 1, with an empty log, after it has merged these votes for view 1.
func electing(t *testing.T, votes ...*wire.DoViewChange) *Replica {
	t.Helper()
	r := running(t, 1)
	changing(r)
	receiveVotes(r, votes...)
	return r
}

func receiveVotes(r *Replica, votes ...*wire.DoViewChange) {
	for _, vote := range votes {
		r.Step(Receive{Message: vote})
	}
	if r.vote == nil {
		r.Step(Tick{})
	}
	r.Step(Tick{})
}

func TestAMergeIsBlockedOnlyWhenAllHaveVotedAndAnOpIsOpen(t *testing.T) {
	t.Parallel()
	chain := chainOf(1)
	for name, tc := range map[string]struct {
		last    *wire.DoViewChange
		blocked []wire.Op
		lacks   wire.Op
	}{
		"the last has lost it too": {voteWith(2, chain, wire.Bits{false}), []wire.Op{1}, 1},
		"the last has the body":    {voteWith(2, chain, wire.Bits{true}), nil, 1},
		"the last nacks":           {emptyVote(2), nil, 0},
	} {
		r := electing(t, voteWith(0, chain, wire.Bits{false}))
		require.Equal(t, []wire.Op{1}, r.merged.open)
		require.Nil(t, r.Blocked(), "a vote is still missing")
		receiveVotes(r, tc.last)
		assert.Equal(t, []int{0, 1, 2}, r.merged.voters, name)
		assert.Equal(t, tc.blocked, r.Blocked(), name)
		assert.Equal(t, tc.lacks, r.Lacks(), name)
	}
	assert.Nil(t, running(t, 1).Blocked())
	assert.Zero(t, running(t, 1).Lacks())
}

func TestAMergeIsRepeatedOnlyForAnOpenOpAndANewVote(t *testing.T) {
	t.Parallel()
	chain := chainOf(1)
	r := electing(t, voteWith(0, chain, wire.Bits{true}))
	receiveVotes(r, emptyVote(2))
	assert.Equal(t, []int{0, 1}, r.merged.voters, "nothing was open")

	r = electing(t, voteWith(0, chain, wire.Bits{false}))
	first := r.merged
	receiveVotes(r)
	assert.Same(t, first, r.merged, "no vote has come")
}

func TestTheFirstQuorumDecidesUnlessItLeavesAnOpOpen(t *testing.T) {
	t.Parallel()
	chain := chainOf(1)
	for present, want := range map[bool][]int{true: {0, 1}, false: {0, 1, 2}} {
		r := electing(t, voteWith(0, chain, wire.Bits{present}), voteWith(2, chain, wire.Bits{true}))
		assert.Equal(t, want, r.merged.voters)
	}
}

func TestAMergedLogMustHoldEachCommittedOp(t *testing.T) {
	t.Parallel()
	chain := chainOf(2)
	detached := emptyVote(0)
	detached.Detached = []wire.PrepareHeader{chain[1].Header}
	detached.Detached[0].Commit = 1
	r := electing(t, detached)
	assert.Nil(t, r.merged)
	assert.Equal(t, uint64(1), r.Refused(RefuseDivergence))
	assert.Nil(t, r.votes[0], "another vote may come")
	assert.NotNil(t, r.votes[1], "its own vote stays")
	r.config.Policy = PolicyReplicated
	assert.Zero(t, r.detachedCommit([]*wire.DoViewChange{detached}))
}

func TestOnlyThePrimaryTellsALateReplicaOfTheView(t *testing.T) {
	t.Parallel()
	primary, _ := inheritor(t)
	out := primary.Step(Receive{Message: &wire.StartViewChange{View: 1, Replica: 0}})
	require.Len(t, out.Messages, 1)
	assert.Same(t, primary.Replica.startView, out.Messages[0].Message)
	first := running(t, 0) // View 0 has no StartView.
	assert.Empty(t, first.Step(Receive{Message: &wire.StartViewChange{Replica: 1}}).Messages)
}

func TestABackupRepeatsItsVoteUntilTheViewStarts(t *testing.T) {
	t.Parallel()
	r := running(t, 2)
	changing(r)
	r.Step(Receive{Message: &wire.StartViewChange{View: 1, Replica: 0}})
	r.Step(Tick{})
	r.out.reset()
	r.repeatViewChange()
	assert.Contains(t, r.out.Messages, Envelope{To: 1, Message: r.vote})
}

func TestAHeartbeatOfTheNewPrimaryMakesAReplicaAskForTheView(t *testing.T) {
	t.Parallel()
	for from, want := range map[wire.ReplicaID]int{1: 1, 0: 0} {
		r := running(t, 2)
		changing(r)
		heartbeat := Receive{Message: &wire.Commit{View: 1, Replica: from}}
		assert.Len(t, r.Step(heartbeat).Messages, want)
		assert.Empty(t, r.Step(heartbeat).Messages, "not again at once")
	}
}

func TestWhoAsksForTheViewDecidesWhichLogIsSent(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		view    wire.View
		head    wire.Op
		current bool
	}{
		"a backup of the view":      {1, 1, true},
		"a replica changing to it":  {1, 0, false},
		"a backup of an older view": {0, 1, false},
	} {
		r, _ := inheritor(t)
		out := r.Step(Receive{Message: &wire.RequestStartView{View: tc.view, Head: tc.head}})
		require.Len(t, out.Messages, 1)
		assert.Equal(t, tc.current, out.Messages[0].Message != wire.Message(r.Replica.startView), name)
	}
}

func TestAStartViewIsStaleUnlessItIsNews(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		status Status
		view   wire.View
		want   bool
	}{
		"normal, older":     {StatusNormal, 0, false},
		"normal, the same":  {StatusNormal, 3, false},
		"normal, newer":     {StatusNormal, 6, true},
		"changing, older":   {StatusViewChange, 0, false},
		"changing, to it":   {StatusViewChange, 3, true},
		"recovering, older": {StatusRecovering, 0, false},
		"recovering, in it": {StatusRecovering, 3, true},
	} {
		r := running(t, 1)
		r.status, r.view, r.logView = tc.status, 3, 3
		m := &wire.StartView{View: tc.view}
		if tc.status == StatusRecovering {
			m.Incarnation = r.config.Incarnation
		}
		assert.Equal(t, tc.want, r.Step(Receive{Message: m}).StoreState != nil, name)
		assert.Equal(t, !tc.want, r.Refused(RefuseStale) == 1, name)
	}
}

// R12: of five replicas, three must nack an op. Replicas 1 and 2 never had op 1, and replica 0 has
// lost its body. Replicas 3 and 4 may have committed it with replica 0.
func TestTheNackOfOneReplicaCountsOnce(t *testing.T) {
	t.Parallel()
	chain := chainOf(1)
	lost, hollow := voteWith(0, chain, wire.Bits{false}), voteWith(2, chain, wire.Bits{false})
	lost.Nack, lost.Faulty, hollow.Nack = wire.Bits{false}, wire.Bits{true}, wire.Bits{true}
	for name, nack := range map[string]*wire.DoViewChange{"no body": hollow, "no op": emptyVote(2)} {
		r := newVoter(t, 1, 5, formatted).Replica
		r.Step(SuperblockStored{Superblock: *r.Step(LeaveView{}).StoreSuperblock})
		for range 3 { // Each retransmission is another message with the same content.
			receiveVotes(r, new(*lost), new(*nack))
		}
		require.NotNil(t, r.merged, name)
		require.Equal(t, []wire.Op{1}, r.merged.open, name)

		receiveVotes(r, emptyVote(3))
		assert.Zero(t, r.merged.log.head(), "a third replica decides; %s", name)
	}
}
