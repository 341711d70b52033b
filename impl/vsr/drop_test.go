package vsr

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
)

// R17: a backup that lacks a committed op drops the next prepare, and takes it again later.
func TestABackupDropsAppendsOnlyWhileItLacksAnOp(t *testing.T) {
	t.Parallel()
	r, chain := running(t, 1), chainOf(2)
	first := chain[0].Header.ID()
	r.Step(Receive{Message: chain[0]})
	r.Step(PrepareStored{ID: first})
	r.Step(Receive{Message: chain[1]})
	r.Step(Receive{Message: &wire.Commit{Commit: 1}})
	require.Zero(t, r.Droppable(), "it executes, so a checkpoint can free space")

	r.Step(NotExecuted{ID: first})
	require.Equal(t, 1, r.Droppable())
	r.Step(RepeatState{})
	require.Zero(t, r.Droppable(), "the state record names the prepare")
	r.Step(StateStored{})

	require.Empty(t, r.Step(AppendsDropped{}).Messages)
	require.Len(t, r.Step(Receive{Message: chain[1]}).StorePrepares, 1)
}

// R23: a primary that dropped a prepare and stayed would send a second one with that op number.
func TestAPrimaryDropsAppendsOnlyAsItLeavesItsView(t *testing.T) {
	t.Parallel()
	r := running(t, 0)
	r.config.EarlyPrepare = true
	require.Len(t, r.Step(Receive{Message: aRequest()}).StorePrepares, 1)
	require.Zero(t, r.Droppable())
	require.Panics(t, func() { r.Clone().Step(AppendsDropped{}) })

	require.Nil(t, r.Step(LeaveView{}).StoreSuperblock)
	superblock := r.Step(AppendsDropped{}).StoreSuperblock
	require.NotNil(t, superblock)
	require.EqualValues(t, 1, r.State().PipelineLast, "the spec keeps it until the view ends")

	r.Step(SuperblockStored{Superblock: *superblock})
	require.EqualValues(t, 1, r.View())
	require.Zero(t, r.State().PipelineLast)
}
