package replica_test

import (
	"bytes"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/replica"
	"github.com/viewstamp/viewstamp/internal/runtime/statemachine"
	"github.com/viewstamp/viewstamp/internal/storage/statefile"
)

// padded is a register whose snapshots begin with a number of spaces.
type padded struct {
	*statemachine.Register
	spaces int
}

func (m padded) AppendSnapshot(dst []byte) []byte {
	dst = append(dst, bytes.Repeat([]byte(" "), m.spaces)...)
	return m.Register.AppendSnapshot(append(dst, ':'))
}

func (m padded) Restore(snapshot []byte) error {
	_, rest, _ := bytes.Cut(snapshot, []byte(":"))
	return m.Register.Restore(rest)
}

func TestATransferGoesOnWithASenderWhoseSnapshotIsShorter(t *testing.T) {
	t.Parallel()
	const spaces = 100_000
	c := checkpointing(t, 1)
	c.machine = func(p *process) statemachine.Machine {
		m := padded{Register: statemachine.NewRegister().(*statemachine.Register)}
		if p.id == 0 {
			m.spaces = spaces
		}
		return m
	}
	session := c.start()
	away := c.processes[2]
	away.kill(false)
	c.writes(session, 1, 50)

	c.drop = func(m wire.Message) bool {
		chunk, ok := m.(*wire.CheckpointChunk)
		return ok && (chunk.Replica != 0 || chunk.Offset > spaces/2)
	}
	away.boot()
	c.ticks(100)
	require.Greater(t, away.hosts[0].Counters().FetchedBytes, uint64(spaces/2))
	c.processes[0].kill(false)
	c.drop = nil

	c.ticks(3000)
	assert.EqualValues(t, 1, away.hosts[0].Counters().Installed)
	assert.Zero(t, away.hosts[0].Counters().Refetched, "the first sender's bytes are dropped")
}

func TestOnlyAnOffsetOfABlockBelongsToAStateFile(t *testing.T) {
	t.Parallel()
	const snapshotBytes = 100
	file := statefile.Manifest{Header: statefile.Header{BlockBytes: 16, Bytes: 40}}
	for offset, want := range map[uint64]bool{
		0: true, 99: true, 100: true, 116: true, 132: true,
		101: false, 115: false, 140: false, 141: false, 148: false,
	} {
		assert.Equal(t, want, replica.PinHasOffset(snapshotBytes, file, offset), offset)
	}
}
