package metadata

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
)

func logLevel(m *Machine, body ...byte) {
	m.Execute(&wire.Prepare{Header: wire.PrepareHeader{Operation: OperationLevel}, Body: body})
}

// Every sequence of four reports about three nodes, with a snapshot after each.
func TestALevelIsEnabledOnlyOnceAllNodesHoldIt(t *testing.T) {
	t.Parallel()
	holders := []byte{0, 1, 2, byte(wire.NoReplica)}
	for sequence := range 1 << 8 {
		m, held := New(DefaultLimits()), map[byte]bool{}
		for step := range 4 {
			holder := holders[sequence>>(2*step)&3]
			logLevel(m, 2, holder, 3)
			held[holder] = true
			restored := New(DefaultLimits())
			require.NoError(t, restored.Restore(m.AppendSnapshot(nil)))
			require.Equal(t, m.Levels(), restored.Levels())
			m = restored
			require.Equal(t, held[0] && held[1] && held[2], m.Levels().Enabled == 2)
		}
	}
}

func TestReportsOfAnotherLevelDoNotCount(t *testing.T) {
	t.Parallel()
	m := New(DefaultLimits())
	first := m.AppendSnapshot(nil)
	for _, body := range [][]byte{nil, {2}, {2, 0, 0}, {0, 0, 1}, {1, 0, 1}} {
		logLevel(m, body...)
	}
	assert.Equal(t, first, m.AppendSnapshot(nil))
	logLevel(m, 2, 0, 2)
	logLevel(m, 3, 1, 2)
	logLevel(m, 2, 0, 2)
	assert.Equal(t, Levels{Enabled: 1, Proposed: 3, Holders: 0b10}, m.Levels())
}
