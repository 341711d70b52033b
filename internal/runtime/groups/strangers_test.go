package groups

import (
	"encoding/binary"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
)

// goneOn returns three nodes, of which 0 and 1 have gone on from undeclared copies. Node 2 runs
// with the writes that they have lost, and is cut off.
func goneOn(t *testing.T) *copies {
	t.Helper()
	c := newCopies(t, 3)
	c.save(0, 1)
	c.commitStored(First)
	c.cutLink(2, 0)
	c.cutLink(2, 1)
	c.putBack(0, 1)
	c.start(0, 1)
	c.commitStored(First)
	return c
}

func TestANodeTakesNoMessageOfTheProtocolFromAStranger(t *testing.T) {
	t.Parallel()
	c := goneOn(t)
	n, before := c.nodes[0], c.standing(0, First)
	require.True(t, n.IsStranger(2))
	require.False(t, n.IsStranger(1))
	later := before.View + 3 - before.View%3 + 2 // Node 2 leads that view.
	n.Receive(2, &wire.StartViewChange{Cluster: n.Node.cluster, Replica: 2, View: later})
	c.pass(2)
	assert.Equal(t, before.View, c.standing(0, First).View)
}

// Node 2 has the evidence against both copies, and only node 0 gets it. Node 1 does not know that
// it is a copy, and can neither hear node 2 nor relay for it.
func TestCopiesThatGetTheEvidenceInTurnDoNotHealEachOther(t *testing.T) {
	t.Parallel()
	c := goneOn(t)
	c.drops = func(f flight) bool {
		relay, isRelayed := f.message.(*wire.Relay)
		return isRelayed && relay.Origin == 2
	}
	delete(c.cut, [2]wire.ReplicaID{0, 2})
	delete(c.cut, [2]wire.ReplicaID{2, 0})
	c.pass(longTicks)
	assert.Equal(t, nodesOf(0), c.marked())
	assert.True(t, c.nodes[0].Group(First).host.Held())

	c.drops = nil
	c.pass(storedTicks)
	assert.Equal(t, nodesOf(0, 1), c.marked())
	c.requireNoCommit()
}

func TestAReportCountsOnceItsSenderHasMetEachWitness(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		witnesses, unmet members.Nodes
		// isShort cuts off the last byte, as in a report of 0.14.0.
		isShort, counts bool
	}{
		"it has met all":               {witnesses: nodesOf(3), counts: true},
		"a witness is missing":         {witnesses: nodesOf(3), unmet: nodesOf(3)},
		"the other reporter":           {unmet: nodesOf(2)},
		"the marked node":              {unmet: nodesOf(0)},
		"a node that is out of reach":  {unmet: nodesOf(3), counts: true},
		"the report is one byte short": {witnesses: nodesOf(3), isShort: true, counts: true},
	} {
		g := newCluster(t, 3, First).nodes[0].Group(First)
		g.recall.isAsking, g.recall.asker = true, wire.ClientID{Lo: 1}
		g.node.ages.acquaintances.witnesses.Store(uint32(tc.witnesses))
		for from, unmet := range map[wire.ReplicaID]members.Nodes{1: tc.unmet, 2: 0} {
			body, err := binary.Append(nil, binary.LittleEndian, viewReport{IsSure: true, Unmet: unmet})
			require.NoError(t, err)
			if tc.isShort {
				body = body[:len(body)-1]
			}
			g.hearView(from, &wire.Request{Client: g.recall.asker, Body: body})
		}
		assert.Equal(t, tc.counts, g.hasEnoughReports(), name)
	}
}

// The failure detector counts a returning peer as up only after an exchange of heartbeats.
func TestAPeerIsAWitnessFromItsEvidenceUntilItIsOutOfReach(t *testing.T) {
	t.Parallel()
	c := goneOn(t)
	n := c.nodes[0]
	clear(c.cut)
	c.within(storedTicks, n.IsOldCopy)
	for range storedTicks {
		require.True(t, n.witnesses().Has(2))
		c.pass(1)
	}
	c.stop(2)
	c.within(storedTicks, func() bool { return !n.witnesses().Has(2) })
}
