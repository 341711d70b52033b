package groups

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/storage/superblock"
)

func TestAllNodesGetOneIdentityWithThePrimarysSetting(t *testing.T) {
	t.Parallel()
	mayFound := false
	c := newCluster(t, 3, First, func(config *Config) {
		config.MayFound = func() bool { return mayFound }
		config.SessionsMax = func() int { return 50 + int(config.Replica) }
	})
	assert.False(t, c.nodes[0].Members().Founded())
	mayFound = true
	c.pass(30)
	head := c.nodes[0].Group(First).host.Standing().Head
	c.pass(30)
	for _, n := range c.nodes {
		require.True(t, n.Members().Founded())
		assert.Equal(t, c.nodes[0].Members().ID, n.Members().ID)
		assert.Equal(t, 50, n.Members().SessionsMax)
		assert.Equal(t, 1, n.logged("the cluster has its identity"))
		assert.Equal(t, head, n.Group(First).host.Standing().Head, "the proposals have ended")
	}
}

func TestAProposalHasPassedWhenItIsExecutedOrItsViewHasEnded(t *testing.T) {
	t.Parallel()
	p := proposal{view: 3, op: 10}
	assert.False(t, p.passed(vsr.Standing{View: 3, Head: 12, CommitMin: 9}))
	assert.True(t, p.passed(vsr.Standing{View: 3, Head: 12, CommitMin: 10}))
	assert.True(t, p.passed(vsr.Standing{View: 3, Head: 9, CommitMin: 9}), "it got no op")
	assert.True(t, p.passed(vsr.Standing{View: 4, Head: 12, CommitMin: 9}))
}

func TestANodeKeepsTheNewestListOfItsOwnCluster(t *testing.T) {
	t.Parallel()
	n := newCluster(t, 3, First).nodes[0]
	older, err := n.Members().Renew()
	require.NoError(t, err)
	newer := older.Retire()
	hear := func(cluster wire.ClusterID, list *members.List) uint64 {
		n.Receive(1, &wire.Request{Cluster: cluster, Code: codeList, Body: list.Encode()})
		return n.members.heard.Load().Version
	}
	assert.Equal(t, older.Version, hear(n.Node.cluster, older))
	assert.Equal(t, older.Version, hear(wire.ClusterIDOf("other"), newer))
	assert.Equal(t, newer.Version, hear(n.Node.cluster, newer))
	assert.Equal(t, newer.Version, hear(n.Node.cluster, older))
}

func TestTheListIsSentOnlyToPeersThatAreBehind(t *testing.T) {
	t.Parallel()
	n := newCluster(t, 3, First).nodes[0]
	next, err := n.Members().Renew()
	require.NoError(t, err)
	require.NoError(t, n.StoreMembers(next))
	receivers := func() (set members.Nodes) {
		n.sent = nil
		n.spreadList()
		for _, f := range n.sent {
			set |= members.Only(f.to)
		}
		return set
	}
	n.Group(First).ticks = spreadTicks - 1
	n.noteVersion(1, next.Version)
	n.noteVersion(2, next.Version-1)
	assert.Equal(t, nodesOf(2), receivers())
	assert.Zero(t, receivers())
	n.Group(First).ticks++
	assert.Equal(t, nodesOf(1, 2), receivers(), "their last heartbeats had an older version")
}

func TestAWornEpochIsRenewedOnce(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3, 1)
	c.nodes[0].noteWorn(0)
	c.pass(200)
	assert.Equal(t, members.EpochNumber(1), c.nodes[0].Members().Target().Number)
	assert.True(t, c.hasVoters(nodesOf(0, 1, 2))())
}

func TestTheSurveyCountsTheGroupsThatAChangeWaitsFor(t *testing.T) {
	t.Parallel()
	n := newCluster(t, 1, 2).nodes[0]
	n.Group(0).change.caughtUp.Store(true)
	n.Group(1).change.caughtUp.Store(true)
	n.Group(0).change.settled.Store(2)
	n.Group(1).change.settled.Store(1)
	learning, unsettled := n.survey(1)
	assert.Equal(t, uint32(1), learning)
	assert.Equal(t, uint32(2), unsettled)
}

func TestAnEditIsRefusedIfItWouldLeaveNoQuorum(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3, 1)
	c.nodes[2].down = true
	c.pass(100)
	report := c.edit(members.Request{Action: members.ActionRemove, Node: 1})
	assert.NotEmpty(t, report.Refusal)
	assert.False(t, report.Changing)
	assert.Equal(t, 2, report.Groups)
	assert.True(t, report.Member(1).Reachable)
	assert.False(t, report.Member(2).Reachable)
	c.nodes[1].down = true
	_, err := c.nodes[0].Edit(c.after(100), &members.Request{Action: members.ActionList})
	assert.ErrorIs(t, err, ErrNoAnswer)
}

// An editor pauses between its proposal and its next read. Another edit fits into that pause.
func TestAnEditThatIsTakenBackAtOnceIsNotMadeAgain(t *testing.T) {
	t.Parallel()
	add := func(node int) members.Request {
		return members.Request{Action: members.ActionAdd, Address: addressOf(node)}
	}
	remove := func(node int) members.Request {
		return members.Request{Action: members.ActionRemove, Node: node}
	}
	move := func(to members.Address) members.Request {
		return members.Request{Action: members.ActionAddress, Node: 2, Address: to}
	}
	for _, tc := range []struct{ edit, back members.Request }{
		{add(3), remove(3)},
		{remove(2), add(2)},
		{move(members.Address{Client: "new:1"}), move(addressOf(2))},
	} {
		c := newCluster(t, 3, First)
		n, ended := c.nodes[0], false
		c.tasks.Spawn(func() {
			_, err := n.Edit(c.after(200), &tc.edit)
			assert.NoError(t, err)
			ended = true
		})
		c.within(50, func() bool { return n.Members().Version == 1 })
		restored, err := tc.back.Apply(n.Members())
		require.NoError(t, err)
		n.propose(restored)
		c.within(200, func() bool { return ended && n.Members().Version >= 2 })
		c.pass(20)
		assert.Equal(t, founders(3).Members, n.Members().Members, tc.edit.Action)
	}
}

func TestAFounderCorrectsItsAddressOnceTheListHasChanged(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3, First)
	n := c.nodes[1]
	announce := func() string {
		require.NoError(t, n.AnnounceAddress(c.after(100), "new:2"))
		c.pass(5)
		return n.Members().Member(1).Mesh
	}
	assert.Equal(t, addressOf(1).Mesh, announce(), "all nodes still go by their configurations")
	c.edit(members.Request{Action: members.ActionAdd, Address: addressOf(3)})
	c.pass(5)
	assert.Equal(t, "new:2", announce())
	assert.Zero(t, n.logged("keeps another address"))
}

func TestAnIdentityIsCheckedAtItsLimits(t *testing.T) {
	t.Parallel()
	const most = vsr.ReplicaCountMax
	for id, valid := range map[Identity]bool{
		{Cluster: "c", Replicas: 1}:                       true,
		{Cluster: "c", Replicas: most, Replica: most - 1}: true,
		{Cluster: "c", Replicas: 2, Replaces: true}:       true,
		{Replicas: 1}:                               false,
		{Cluster: "c"}:                              false,
		{Cluster: "c", Replicas: most + 1}:          false,
		{Cluster: "c", Replicas: 2, Replica: -1}:    false,
		{Cluster: "c", Replicas: 2, Replica: 2}:     false,
		{Cluster: "c", Replicas: 3, Replica: -1}:    false,
		{Cluster: "c", Replicas: 3, Replica: 3}:     false,
		{Cluster: "c", Replicas: 1, Replaces: true}: false,
	} {
		assert.Equal(t, valid, id.Check() == nil, "%+v", id)
	}
	assert.False(t, Replaces([]superblock.GroupState{Identity{}.State()}))
	assert.True(t, Replaces([]superblock.GroupState{Identity{Replaces: true}.State()}))
	assert.Equal(t, wire.View(1), Identity{Iggy: true}.State().View, "released directories have 1")
}

func TestANodeHoldsItsPinnedLevelAndThatOfTheIdentity(t *testing.T) {
	t.Parallel()
	n := newCluster(t, 1, First, func(config *Config) {
		config.MayFound = func() bool { return false }
	}).nodes[0]
	n.HoldLevel(1)
	assert.True(t, n.Holds(1))
	assert.False(t, n.Holds(2))
	n.ProposeFounding()
	n.cluster.pass(10)
	assert.True(t, n.Holds(members.FoundingLevel))
	assert.False(t, n.Holds(members.FoundingLevel+1))
}
