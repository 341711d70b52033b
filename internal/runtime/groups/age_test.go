package groups

import (
	"math"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
)

// inView returns a cluster whose first group has moved to a view of a later epoch.
func inView(t *testing.T, v wire.View) *cluster {
	t.Helper()
	c := newCluster(t, 3, First)
	primary := c.nodes[0]
	list, err := primary.Members().Renew()
	require.NoError(t, err)
	list.Epochs[1].Number = members.EpochOf(v)
	for _, n := range c.nodes {
		require.NoError(t, n.StoreMembers(list))
		n.Group(First).updateMembers()
	}
	g := primary.Group(First)
	g.Wake()
	g.host.Request(&wire.Request{Operation: members.OperationList, Body: list.Encode()})
	g.host.Request(&wire.Request{Operation: members.OperationChange, Number: wire.RequestNumber(v)})
	c.pass(300)
	return c
}

func TestAGroupInTheLastViewOfAnEpochGetsANewEpoch(t *testing.T) {
	t.Parallel()
	c := inView(t, members.EpochNumber(2).First()-1)
	assert.EqualValues(t, 2, members.EpochOf(c.nodes[1].Group(First).host.Standing().View))
}

func TestViewsAndEpochsRunOutWithAnError(t *testing.T) {
	t.Parallel()
	c := inView(t, math.MaxUint32)
	require.True(t, c.leads(0, First)())
	assert.Equal(t, 1, c.nodes[0].logged("is in its last epoch"))
	_, err := c.nodes[0].Members().Remove(2)
	require.ErrorContains(t, err, "65280 changes, which is the limit")
	_, err = c.nodes[0].Members().Add(addressOf(3), 0)
	require.ErrorContains(t, err, "65280 changes, which is the limit")

	c.nodes[0].down = true
	c.pass(500)
	for _, n := range c.nodes[1:] {
		assert.Equal(t, wire.View(math.MaxUint32), n.Group(First).host.Standing().View)
		assert.Equal(t, 1, n.logged("has used all views"))
	}
}
