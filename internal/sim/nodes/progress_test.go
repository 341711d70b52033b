package nodes

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
)

func TestOnlyANewPieceIsProgress(t *testing.T) {
	t.Parallel()
	const patience = 100
	s, p := warmedUp(t)
	s.heal()
	receiveLater := func(offset uint64) {
		s.schedule.Now += patience
		p.notePiece(&wire.CheckpointChunk{Checkpoint: wire.PrepareID{Op: 8}, Offset: offset})
	}
	for offset := range uint64(3) {
		receiveLater(offset)
		assert.Empty(t, s.overdue(patience))
	}
	receiveLater(0)
	assert.Equal(t, "400 ticks, the last 100 without progress,", s.overdue(patience))
}

// A small WAL refuses the bodies of a hole while their headers arrive, so each prepare comes twice.
func TestOnlyTheFirstStoreOfARepairedBodyIsProgress(t *testing.T) {
	t.Parallel()
	const patience = 100
	s, p := warmedUp(t)
	s.heal()
	m := &wire.RepairPrepare{Prepare: wire.Prepare{Header: wire.PrepareHeader{Op: 8}}}
	p.notePiece(m)
	observe := s.observer(p, m.GroupID())
	receiveLater := func(outcome vsr.Action) {
		s.schedule.Now += patience
		p.notePiece(m)
		observe(vsr.Event{Action: outcome, Op: 8})
	}
	receiveLater("RefuseFill")
	assert.NotEmpty(t, s.overdue(patience))
	receiveLater(vsr.ActionRepairPrepare)
	assert.Empty(t, s.overdue(patience))
	receiveLater(vsr.ActionRepairPrepare)
	assert.NotEmpty(t, s.overdue(patience))
}

func TestAPhaseThatAdvancesForeverIsOverdue(t *testing.T) {
	t.Parallel()
	s, p := warmedUp(t)
	s.heal()
	s.schedule.Now += phaseTicksMax
	p.notePiece(&wire.CheckpointChunk{})
	assert.NotEmpty(t, s.overdue(healTicksMax))
}
