package tolerance_test

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/runtime/tolerance"
)

func address(node int) members.Address { return members.Address{Mesh: fmt.Sprint("n", node, ":1")} }

func founders(count int) *members.List {
	var all []members.Address
	for node := range count {
		all = append(all, address(node))
	}
	return members.Founders("c", all)
}

// healthy returns nodes that all run, and have all links but the given ones.
func healthy(count int, broken ...[2]wire.ReplicaID) *tolerance.Health {
	h := &tolerance.Health{Up: members.Below(count)}
	h.AssumeLinks()
	for _, link := range broken {
		h.Links[link[0]] &^= members.Only(link[1]) // The other end may not have noticed yet.
	}
	return h
}

func TestAHealthyClusterSurvivesWhatItsQuorumsAllow(t *testing.T) {
	t.Parallel()
	for i, want := range []int{0, 0, 1, 1, 2, 2, 2} {
		assert.Equal(t, want, tolerance.Losses(i+1), "%d voters", i+1)
		assert.Equal(t, want, healthy(i+1).Survives(founders(i+1)), "%d voters", i+1)
	}
}

func TestBrokenLinksAndFullDisksLowerWhatAClusterSurvives(t *testing.T) {
	t.Parallel()
	three := founders(3)
	relayed := healthy(3, [2]wire.ReplicaID{1, 2})
	assert.Zero(t, relayed.Survives(three))
	assert.Equal(t, "has no link to node 1", relayed.Problem(2))
	assert.Empty(t, relayed.Problem(0))

	full := healthy(3)
	full.Full = members.Only(1)
	assert.Zero(t, full.Survives(three))
	assert.Equal(t, "has a full disk", full.Problem(1))
	full.Stalled = members.Only(2)
	assert.Equal(t, -1, full.Survives(three))
}

func TestARemovalIsRefusedIfTheRestWouldNotServe(t *testing.T) {
	t.Parallel()
	three := founders(3)
	remove := func(h *tolerance.Health, node wire.ReplicaID) error {
		next, err := three.Remove(node)
		require.NoError(t, err)
		return h.CheckChange(three, next)
	}
	require.NoError(t, remove(healthy(3), 0))

	relayed := healthy(3, [2]wire.ReplicaID{1, 2})
	require.ErrorContains(t, remove(relayed, 0), "node 1, 2 would reach no quorum")
	require.NoError(t, remove(relayed, 1), "one end of the broken link")

	down := healthy(3)
	down.Up &^= members.Only(2)
	require.ErrorContains(t, remove(down, 0), "first start, repair or remove node 2")
	require.NoError(t, remove(down, 2))

	full := healthy(3)
	full.Full = members.Only(2)
	require.ErrorContains(t, remove(full, 0), "first free space on node 2")
	require.NoError(t, remove(full, 2))
	full.Full = members.Below(3)
	require.NoError(t, remove(full, 0), "a cluster that takes no writes gets no worse")
}

func TestAReplacementWaitsWhileItDependsOnTheNodeThatLeaves(t *testing.T) {
	t.Parallel()
	learning, err := founders(3).Add(address(3), members.Only(0))
	require.NoError(t, err)
	promoted, err := learning.Promote(3)
	require.NoError(t, err)
	firewalled := healthy(4, [2]wire.ReplicaID{3, 1}, [2]wire.ReplicaID{3, 2})
	for _, list := range []*members.List{learning, promoted} {
		require.ErrorContains(t, firewalled.CheckProgress(list), "node 3 would reach no quorum")
		require.NoError(t, healthy(4).CheckProgress(list))
	}
	abandoned, err := promoted.Remove(3)
	require.NoError(t, err)
	require.NoError(t, firewalled.CheckChange(promoted, abandoned))
}
