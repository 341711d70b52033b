package broker

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
)

func TestAwakePartitionsGetTheirTicksInBatches(t *testing.T) {
	t.Parallel()
	const ticks = 1000
	w, c := idleWorld(t)
	heartbeats := map[wire.GroupID]int{}
	w.loses = func(_, to wire.ReplicaID, m wire.Message) bool {
		commit, is := m.(*wire.Commit)
		if is && commit.Kind != wire.CommitIdle && to == (commit.Replica+1)%3 {
			heartbeats[commit.Group]++
		}
		return is && commit.Kind == wire.CommitIdle // Without grants no new group sleeps.
	}
	require.Zero(t, c.do(protocol.OperationCreateTopic,
		&protocol.CreateTopic{Stream: stream, Name: "many", Partitions: 100}))
	w.pass(calmTicks)
	clear(heartbeats)
	g := w.processes[0].Group(partitions + 1).runtime
	first, view, visits := g.Ticks(), g.Host().Standing().View, 0
	for range ticks {
		before := g.Ticks()
		if w.pass(1); g.Ticks() != before {
			visits++
		}
	}
	assert.Less(t, visits, ticks/2)
	assert.InDelta(t, ticks, g.Ticks()-first, 10, "no tick is lost")
	assert.Greater(t, heartbeats[g.ID()], ticks/35, "a heartbeat is due after 20 to 30 ticks")
	assert.Equal(t, view, g.Host().Standing().View)
}

// The primary's node stays up, so only the timers of the group can end its view (R26).
func TestAPrimaryThatCannotCommitIsReplacedDespiteBatches(t *testing.T) {
	t.Parallel()
	const id = partitions + 1
	w, c := idleWorld(t)
	deaf := wire.NoReplica
	w.loses = func(_, to wire.ReplicaID, m wire.Message) bool {
		commit, is := m.(*wire.Commit)
		return is && commit.Kind == wire.CommitIdle || to == deaf && m.GroupID() == id
	}
	require.Zero(t, c.do(protocol.OperationCreateTopic,
		&protocol.CreateTopic{Stream: stream, Name: "many", Partitions: 100}))
	w.pass(calmTicks)
	for _, p := range w.processes { // The world stays at feature level 1.
		p.Group(id).Host().EnablePreVote()
	}
	deaf = w.processes[0].Group(id).Host().Standing().Primary
	w.processes[deaf].Group(id).Host().Request(&wire.Request{Operation: members.OperationChange})
	w.pass(800) // The primary waits 450 ticks, and the backups then up to 225.
	assert.NotEqual(t, deaf, w.processes[(deaf+1)%3].Group(id).Host().Standing().Primary)
}

// Hundreds of view changes at once would make each of them slow.
func TestOnlyAFewPartitionsReturnToTheirPreferredNodeAtOnce(t *testing.T) {
	t.Parallel()
	const many = 90
	w, c := idleWorld(t)
	require.Zero(t, c.do(protocol.OperationCreateTopic,
		&protocol.CreateTopic{Stream: stream, Name: "many", Partitions: many}))
	w.pass(calmTicks)
	w.processes[2].boot()
	w.pass(3 * calmTicks)
	require.Zero(t, w.primaries()[2])
	mostWithoutPrimary := 0
	for range 2 * rebalance / tick {
		w.pass(1)
		led := w.primaries()
		mostWithoutPrimary = max(mostWithoutPrimary, many+partitions-led[0]-led[1]-led[2])
	}
	assert.Equal(t, [3]int{33, 33, 33}, w.primaries())
	assert.LessOrEqual(t, mostWithoutPrimary, 4, "the share of one node among three")
}

// A flapping primary that hands over may be cut off just then. It would return with a later view,
// and end the one that the others have started meanwhile.
func TestAnUnstableNodeHandsNoPartitionOver(t *testing.T) {
	t.Parallel()
	w, _ := idleWorld(t)
	w.processes[2].boot()
	w.pass(3 * calmTicks)
	for _, p := range w.processes {
		p.runtime.HoldLevel(2) // Below this level, no heartbeat carries blame.
	}
	w.loses = func(_, _ wire.ReplicaID, m wire.Message) bool {
		return m.Command() == wire.CommandHeartbeat
	}
	w.pass(1)
	passWith := func(blames uint8) {
		for range 2 * rebalance / tick {
			for _, p := range w.processes {
				p.Receive((p.id+1)%3, &wire.Heartbeat{Hears: 0b111, Blames: blames})
				p.Receive((p.id+2)%3, &wire.Heartbeat{Hears: 0b111, Blames: blames})
			}
			w.pass(1)
		}
	}
	passWith(0b011) // With two unstable nodes, all three may lead.
	assert.Zero(t, w.primaries()[2])
	passWith(0)
	assert.Equal(t, [3]int{3, 3, 3}, w.primaries())
}
