package broker

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/datadir"
	"github.com/viewstamp/viewstamp/impl/statemachine/metadata"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/groups"
)

func TestTheBrokerAndTheLibraryHaveTheSameHighestLevel(t *testing.T) {
	t.Parallel()
	assert.EqualValues(t, groups.LevelMax, metadata.LevelMax())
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
