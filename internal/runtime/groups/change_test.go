package groups

import (
	"context"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/runtime/placement"
	"github.com/viewstamp/viewstamp/internal/storage/memberlist"
)

func TestAGroupHasMovedOnceItCommitsInALaterEpoch(t *testing.T) {
	t.Parallel()
	c := change{view: members.EpochNumber(2).First() + 5}
	for committedIn, want := range []bool{false, false, false, true, true} {
		c.settled.Store(uint32(committedIn) + 1)
		assert.Equal(t, want, c.moved(), "epoch %d", committedIn)
	}
}

func TestAGroupHasFinishedWhenItIsCaughtUpAndHasCommittedInTheEpoch(t *testing.T) {
	t.Parallel()
	var g Group
	g.change.settled.Store(3)
	assert.False(t, g.finished(2))
	g.change.caughtUp.Store(true)
	assert.True(t, g.finished(2))
	assert.False(t, g.finished(3))
}

func TestOnlyTheProposedChangeMayEndTheViewOfATurn(t *testing.T) {
	t.Parallel()
	c := change{view: 5}
	assert.False(t, c.interrupted(5))
	assert.True(t, c.interrupted(6))
	assert.True(t, c.interrupted(members.EpochNumber(1).First()))
	c.proposed = true
	assert.False(t, c.interrupted(5))
	assert.True(t, c.interrupted(6))
	assert.False(t, c.interrupted(members.EpochNumber(1).First()))
}

func TestOnlyAnAcknowledgementOfTheNoOpShowsACurrentNode(t *testing.T) {
	t.Parallel()
	c := change{view: 5, op: 10}
	c.noteAcknowledgement(&wire.PrepareOK{View: 5, Op: 11, Replica: 0})
	c.turn = turnToChange
	c.noteAcknowledgement(&wire.PrepareOK{View: 5, Op: 10, Replica: 1})
	c.noteAcknowledgement(&wire.PrepareOK{View: 4, Op: 11, Replica: 2})
	c.noteAcknowledgement(&wire.PrepareOK{View: 5, Op: 11, Replica: 3})
	assert.Equal(t, nodesOf(3), c.current)
}

func TestAChangeNeedsEveryNewVoterAndAQuorum(t *testing.T) {
	t.Parallel()
	g := newCluster(t, 3, First).nodes[0].Group(First)
	target := members.Epoch{Number: 1, Voters: nodesOf(0, 1, 3)}
	assert.True(t, g.suffice(nodesOf(0, 3), target))
	assert.False(t, g.suffice(nodesOf(0, 1, 2), target), "the new voter is missing")
	assert.False(t, g.suffice(nodesOf(2, 3), target), "a voter that leaves does not count")
}

func TestThePreferredNodeLeadsTheFirstViewIfItAnswersInHalfATurn(t *testing.T) {
	t.Parallel()
	g := newCluster(t, 3, 2).nodes[0].Group(2)
	target := members.Epoch{Number: 1, Voters: nodesOf(0, 1, 2)}
	g.change.current, g.change.until = nodesOf(0, 2), g.ticks+turnTicks/2+1
	assert.True(t, g.awaitsPreferred(target))
	g.change.until--
	assert.False(t, g.awaitsPreferred(target))
	assert.Equal(t, target.ViewLedBy(2), g.firstView(target))
	g.change.current, g.change.until = target.Voters, g.ticks+turnTicks
	assert.False(t, g.awaitsPreferred(target))
	assert.Equal(t, target.ViewLedBy(1), g.firstView(target))
}

func TestANodeGivesOnlyAFewTurnsAtOnce(t *testing.T) {
	t.Parallel()
	for purpose, want := range map[turn]int{
		turnToFetch: fetchesMax, turnToChange: movesMax / 3, turnToHandOver: movesMax / 3,
	} {
		n := newCluster(t, 3, First).nodes[0]
		var holders []*Group
		for range 20 {
			if g := n.NewGroup(1, nil); g.takeTurn(purpose, 10) {
				holders = append(holders, g)
			}
		}
		require.Len(t, holders, want)
		holders[0].endTurn()
		assert.True(t, n.NewGroup(1, nil).takeTurn(purpose, 10))
		assert.False(t, n.NewGroup(1, nil).takeTurn(purpose, 10))
	}
}

func TestOnlyATurnThatTimesOutIsFollowedByAPause(t *testing.T) {
	t.Parallel()
	n := newCluster(t, 1, First).nodes[0]
	for ended, wantUntil := range map[uint64]uint64{9: 0, 10: 10 + turnTicks} {
		g := n.NewGroup(1, nil)
		require.True(t, g.takeTurn(turnToChange, 10))
		g.ticks = ended
		g.endTurn()
		assert.Equal(t, wantUntil, g.change.until)
		assert.False(t, g.change.hasTurn())
	}
}

func TestOnlyALearnerWaitsForItsTurnToFetch(t *testing.T) {
	t.Parallel()
	n := newCluster(t, 3, First).nodes[2]
	withLearner, err := founders(2).Add(addressOf(2), 0)
	require.NoError(t, err)
	leaving, err := founders(3).Remove(2)
	require.NoError(t, err)
	group := func(id wire.GroupID, list *members.List) *Group {
		g := n.NewGroup(id, nil)
		g.change.list = list
		return g
	}
	admitted := group(1, withLearner)
	assert.False(t, admitted.waitsToFetch())
	assert.Equal(t, turnToFetch, admitted.change.turn)
	admitted.endTurn()
	n.members.turns.Store(fetchesMax)
	assert.False(t, admitted.waitsToFetch(), "it has had its turn")
	assert.True(t, group(1, withLearner).waitsToFetch())
	assert.False(t, group(First, withLearner).waitsToFetch())
	assert.False(t, group(1, founders(3)).waitsToFetch())
	assert.False(t, group(1, leaving).waitsToFetch(), "it still votes in the old epoch")
}

// edit begins a change of members at node 0.
func (c *cluster) edit(request members.Request) *members.Report {
	report, err := c.nodes[0].Edit(c.after(100), &request)
	require.NoError(c.t, err)
	return report
}

// hasVoters returns the condition that a change has ended with these voters.
func (c *cluster) hasVoters(voters members.Nodes) func() bool {
	return func() bool {
		list := c.nodes[0].Members()
		return !list.Changing() && list.Target().Voters == voters
	}
}

func TestRemovingAVoterMovesEveryGroupAndReturnsAllTurns(t *testing.T) {
	t.Parallel()
	const last = 8 // More groups than turns.
	c := newCluster(t, 3, last)
	report := c.edit(members.Request{Action: members.ActionRemove, Node: 2})
	require.Empty(t, report.Refusal)
	assert.True(t, report.Changing)
	c.within(turnTicks, c.hasVoters(nodesOf(0, 1)))
	c.pass(5)
	for id := range wire.GroupID(last + 1) {
		now := c.nodes[0].Group(id).host.Standing()
		assert.Equal(t, members.EpochNumber(1), members.EpochOf(now.View))
		assert.Equal(t, placement.Preferred(id, nodesOf(0, 1)), now.Primary, "group %d", id)
	}
	for _, n := range c.nodes[:2] {
		assert.Zero(t, n.members.turns.Load())
		assert.Equal(t, 2, n.logged("the members have changed"))
	}
}

func TestALearnerPromotesItselfOnceItHasCaughtUp(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 2, 2)
	require.Empty(t, c.edit(members.Request{Action: members.ActionAdd, Address: addressOf(2)}).Refusal)
	c.pass(50)
	require.Equal(t, nodesOf(0, 1), c.nodes[0].Members().Target().Voters)
	learner, list := c.addNode(3), c.nodes[0].Members()
	joined := memberlist.Stored{List: list, Since: list.Member(2).Since}
	require.NoError(t, memberlist.Write(learner.env.Disk, joined))
	require.NoError(t, learner.Load())
	for id := range wire.GroupID(3) {
		learner.host(id)
	}
	c.within(400, c.hasVoters(nodesOf(0, 1, 2)))
	c.pass(5)
	assert.Zero(t, learner.members.turns.Load())
}

func TestOldVotersRetireOnlyAfterTheLingerAndTheServicesConsent(t *testing.T) {
	t.Parallel()
	asked, consents := 0, false
	c := newCluster(t, 3, First, func(config *Config) {
		config.LingerTicks = 200
		config.BeforeRetire = func(context.Context) bool { asked++; return consents }
	})
	c.edit(members.Request{Action: members.ActionRemove, Node: 2})
	c.pass(150)
	assert.Zero(t, asked)
	c.pass(100)
	assert.Positive(t, asked)
	assert.True(t, c.nodes[0].Members().Changing())
	consents = true
	c.within(50, c.hasVoters(nodesOf(0, 1)))
}

func TestAGroupKeepsItsTurnUntilItHasCommittedInTheNewEpoch(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3, 1)
	g := c.nodes[0].Group(1)
	c.tasks.Spawn(func() { c.edit(members.Request{Action: members.ActionRemove, Node: 2}) })
	c.within(turnTicks, func() bool { return g.change.proposed })
	c.within(turnTicks, func() bool { return !g.change.hasTurn() })
	assert.True(t, g.finished(1))
}
