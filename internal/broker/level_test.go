package broker

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/metadata"
	"github.com/viewstamp/viewstamp/internal/runtime/groups"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
)

func TestTheRuntimeSupportsTheBrokersHighestLevel(t *testing.T) {
	t.Parallel()
	assert.LessOrEqual(t, metadata.LevelMax(), uint8(groups.LevelMax))
}

// A node can be downgraded just before it executes the proposal of a level.
func TestABuildWithoutAProposedLevelStopsAndDoesNotConfirmIt(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1)
	w.pass(50)
	p := w.processes[0]
	p.meta.machine.Execute(&wire.Prepare{
		Header: wire.PrepareHeader{Operation: metadata.OperationLevel},
		Body:   []byte{200, byte(wire.NoReplica), 1},
	})
	p.meta.publish(0)
	head := p.meta.group.Host().Standing().Head
	require.ErrorContains(t, p.applyChanges(t.Context()),
		"the cluster needs feature level 200, but this build has only level")
	assert.Zero(t, p.meta.group.Host().Unprepared())
	assert.Equal(t, head, p.meta.group.Host().Standing().Head)
	level, err := datadir.Level(p.disk)
	require.NoError(t, err)
	assert.LessOrEqual(t, level, metadata.LevelMax())
}

func TestAClusterEnablesLevel7OnceEveryNodeIsConnectedAndHasIt(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 3)
	p := w.processes[0]
	p.connect().createTopic()
	network := &leveledNetwork{process: p}
	p.env.Network = network
	for _, tc := range []struct{ peer, enabled uint8 }{{0, 1}, {6, 1}, {7, 7}} {
		network.peer = tc.peer
		require.NoError(t, p.applyChanges(t.Context()))
		assert.True(t, p.levelDue, "the node looks again, although the metadata is idle")
		w.pass(100)
		assert.Equal(t, metadata.Levels{Enabled: tc.enabled, Proposed: tc.enabled},
			metadata.Levels{Enabled: p.FeatureLevel(), Proposed: p.meta.levels.Load().Proposed})
	}
	assert.False(t, p.levelDue)
}
