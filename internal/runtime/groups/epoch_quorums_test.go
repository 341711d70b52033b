package groups

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/runtime/admission"
)

// Four old voters commit with two of them, and start a view with three. Five new voters need three
// for both. Node 6 is a learner.
const oldVoters, newVoters members.Nodes = 0b0001111, 0b0111110

func changingList() *members.List {
	list := founders(7)
	list.Epochs = []members.Epoch{{Voters: oldVoters}, {Number: 1, Voters: newVoters}}
	return list
}

// changingNode returns node 0, whose group is still in the old epoch.
func changingNode(t *testing.T) *testNode {
	t.Helper()
	n := newCluster(t, 4, First).nodes[0]
	list := changingList()
	list.Founding, list.Version = n.Members().Founding, n.Members().Version+1
	require.NoError(t, n.members.store.Adopt(list))
	require.True(t, n.Members().Changing())
	return n
}

// Groups move one by one, so a node is of use if it can serve those of either epoch (R30).
func TestDuringAChangeANodeServesWithAQuorumOfEitherEpoch(t *testing.T) {
	t.Parallel()
	n := changingNode(t)
	for up := range members.Below(7) + 1 {
		want := (up&oldVoters).Count() >= 2 || (up&newVoters).Count() >= 3
		require.Equal(t, want, n.isQuorum(up), "nodes %v", up)
	}
}

func TestAChangeIsProposedOnlyWithEachAddedVoterAndAViewChangeQuorum(t *testing.T) {
	t.Parallel()
	g := changingNode(t).Group(First)
	for voters, needed := range map[members.Nodes]int{newVoters: 3, 0b0011101: 3, 0b0000110: 2} {
		for up := range members.Below(7) + 1 {
			want := voters&^oldVoters&^up == 0 && (up&voters).Count() >= needed
			require.Equal(t, want, g.suffice(up, members.Epoch{Number: 1, Voters: voters}),
				"voters %v, nodes %v", voters, up)
		}
	}
}

// A blank directory for node 1 cannot vote, so three other voters of one epoch must run.
func TestAChangingListIsBackedOnlyByAViewChangeQuorumOfOneEpoch(t *testing.T) {
	t.Parallel()
	list := changingList()
	for up := members.Nodes(1); up <= list.Nodes(); up++ {
		others := up &^ members.Only(1)
		want := (others&oldVoters).Count() >= 3 || (others&newVoters).Count() >= 3
		listings := []admission.Listing{{List: list, Answering: up}}
		require.Equal(t, want, admission.Backed(list, 1, listings), "nodes %v", up)
	}
}
