package members_test

import (
	"fmt"
	"math"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
)

func address(n int) members.Address {
	return members.Address{Mesh: fmt.Sprint("host", n, ":1"), Client: fmt.Sprint("host", n, ":2")}
}

func founders(count int) *members.List {
	var addresses []members.Address
	for n := range count {
		addresses = append(addresses, address(n))
	}
	return members.Founders("test", addresses)
}

func must(list *members.List, err error) *members.List {
	if err != nil {
		panic(err)
	}
	return list
}

func roles(list *members.List) string {
	var all []string
	for i := range list.Members {
		all = append(all, string(list.Role(&list.Members[i])))
	}
	return strings.Join(all, " ")
}

func TestAReplacedNodeStaysUntilItsEpochIsRetired(t *testing.T) {
	t.Parallel()
	added := must(founders(3).Add(address(3), members.Only(0)))
	promoted := must(added.Promote(3))
	retired := promoted.Retire()
	assert.Equal(t, "voter voter voter learner", roles(added))
	assert.Equal(t, "leaving voter voter joining", roles(promoted))
	assert.Equal(t, "voter voter voter", roles(retired))
	assert.Equal(t, "1, 2, 3", retired.Nodes().String())
	for _, list := range []*members.List{added, promoted, retired} {
		assert.Same(t, list, must(list.Add(address(3), members.Only(0))), "a repeated request")
		assert.Equal(t, list, must(members.Decode(list.Encode())))
	}
}

// The learner would stay, and the cluster would end up with one voter more than was asked for.
func TestALearnerCannotBeReplaced(t *testing.T) {
	t.Parallel()
	_, err := must(founders(3).Add(address(3), 0)).Add(address(4), members.Only(3))
	assert.ErrorContains(t, err, "node 3 is a learner")
}

func TestAClusterCanReplaceANode65280Times(t *testing.T) {
	t.Parallel()
	list := founders(3)
	for n := range 65280 {
		old := list.At(address(n).Mesh)
		list = must(list.Add(address(n+3), members.Only(old.Node)))
		list = must(list.Promote(list.At(address(n + 3).Mesh).Node)).Retire()
		epoch := list.Target().Number
		require.Equal(t, epoch, members.EpochOf(epoch.First()))
		require.Equal(t, epoch-1, members.EpochOf(epoch.First()-1))
		require.False(t, list.Has(0, 0), "a reused number must not bring a founder back")
	}
	assert.Equal(t, list.Target().Number, members.EpochOf(math.MaxUint32))
	assert.Equal(t, list, must(members.Decode(list.Encode())))
	_, err := list.Renew()
	assert.ErrorContains(t, err, "65280 changes, which is the limit")
}

func TestOnlyTheFirstSuccessorOfAVersionCounts(t *testing.T) {
	t.Parallel()
	first, second := must(founders(3).Remove(0)), must(founders(3).Remove(1))
	require.True(t, first.Succeed(nil, 5))
	assert.False(t, second.Succeed(first, 5))
	for group, inNewEpoch := range map[wire.GroupID]bool{5: false, 6: true} {
		_, later := first.Birth(group)
		assert.Equal(t, inNewEpoch, later, "group %d", group)
	}
}

func TestARefusalNamesItsCause(t *testing.T) {
	t.Parallel()
	for cause, request := range map[string]members.Request{
		"7 members, which is the limit": {Action: members.ActionAdd, Address: address(7)},
		"node 256 is no member":         {Action: members.ActionRemove, Node: 256},
		"node 1 has the address":        {Action: members.ActionAddress, Address: address(1)},
		"expected that of a new node":   {Action: members.ActionReplace, Address: address(1)},
		`the action is "grow"`:          {Action: "grow"},
		"expected HOST:PORT": {
			Action: members.ActionAddress, Address: members.Address{Mesh: "a\x1b:1"},
		},
	} {
		_, err := request.Apply(founders(members.NodesMax))
		assert.ErrorContains(t, err, cause)
	}
}

func TestRemovingAReplacementKeepsTheNodeThatItReplaces(t *testing.T) {
	t.Parallel()
	added := must(founders(3).Add(address(3), members.Only(0)))
	promoted := must(added.Promote(3))
	takenBack := must(must(promoted.Add(address(0), 0)).Promote(0))
	for name, c := range map[string]struct {
		list   *members.List
		voters string
	}{
		"as a learner":                    {added, "0, 1, 2"},
		"while it joins":                  {promoted, "0, 1, 2"},
		"after the change":                {promoted.Retire(), "1, 2"},
		"the old node was removed before": {must(must(added.Remove(0)).Promote(3)), "1, 2"},
		"the old node was removed later":  {must(takenBack.Remove(0)), "1, 2"},
	} {
		final := must(must(c.list.Remove(3)).Promote(0)).Retire()
		assert.Equal(t, c.voters, final.Target().Voters.String(), name)
		assert.False(t, final.Changing(), name)
	}
}

func TestANodeHasOneReplacementAtATime(t *testing.T) {
	t.Parallel()
	added := must(founders(3).Add(address(3), members.Only(0)))
	for _, list := range []*members.List{added, must(added.Promote(3))} {
		_, err := list.Add(address(4), members.Only(0))
		assert.ErrorContains(t, err, "node 3 at host3:1 is already replacing node 0")
	}
}

// The node that announces its configured address may not have stored the move yet.
func TestAConfiguredAddressDoesNotUndoAMove(t *testing.T) {
	t.Parallel()
	move := func(l *members.List, mesh string, configured bool) (*members.List, error) {
		r := members.Request{Action: members.ActionAddress, Configured: configured}
		r.Mesh = mesh
		return r.Apply(l)
	}
	l, err := move(members.Founders("c", []members.Address{{Mesh: "a:1"}}), "b:1", true)
	require.NoError(t, err)
	l, err = move(l, "c:1", true)
	require.NoError(t, err)
	l, err = move(l, "d:1", false)
	require.NoError(t, err)
	_, err = move(l, "a:1", true)
	require.ErrorIs(t, err, members.ErrMoved)
}
