package partition_test

import (
	"bytes"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/partition"
	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
)

// The bytes of a prepare are what replicas acknowledge: a partition stamps its own copy.
func TestASendLeavesThePrepareAsItIs(t *testing.T) {
	t.Parallel()
	for name, payload := range map[string]string{
		"a small batch": "a", "a large one": strings.Repeat("a", 100_000),
	} {
		m := partition.New(config(nil))
		p := prepare(1, 100, protocol.OperationSend, sendBody(t, payload))
		before := bytes.Clone(p.Body)
		m.Execute(p)
		require.Equal(t, before, p.Body, name)
	}
}

// The clock of a new primary may be behind that of the last.
func TestTheTimeOfABatchDoesNotFall(t *testing.T) {
	t.Parallel()
	m := partition.New(config(nil))
	m.Execute(prepare(1, 200, protocol.OperationSend, sendBody(t, "a")))
	m.Execute(prepare(2, 100, protocol.OperationSend, sendBody(t, "b")))
	assert.Equal(t, []string{"a", "b"}, poll(t, m, protocol.FromTimestamp, 200, 9).payloads)
}

// A detached machine leaves the messages of a large batch in the prepare until they are written.
func TestADetachedMachineStoresTheSameBytes(t *testing.T) {
	t.Parallel()
	disks := []*memdisk.Disk{memdisk.New(1), memdisk.New(2)}
	plain, m := closes(t, partition.New(config(disks[0]))), partition.New(config(disks[1]))
	store := m.Detach()
	payloads := []string{"a", strings.Repeat("b", 600_000), strings.Repeat("c", 40_000)}
	for i, payload := range payloads {
		p := prepare(wire.Op(i+1), 100, protocol.OperationSend, sendBody(t, payload))
		before := bytes.Clone(p.Body)
		require.Equal(t, plain.Execute(p), m.Execute(p))
		require.Equal(t, before, p.Body)
	}
	require.Equal(t, plain.TailBytes(), m.TailBytes())
	require.Equal(t, plain.AppendSnapshot(nil), m.AppendSnapshot(nil))
	persist := m.Flush(true)
	assert.True(t, store.Unread.Load())
	assert.Equal(t, payloads[1:2], poll(t, m, protocol.FromOffset, 1, 1).payloads)
	snapshot, err := persist()
	require.NoError(t, err)
	assert.Equal(t, checkpointed(t, plain), snapshot)
	assert.Equal(t, files(t, disks[0]), files(t, disks[1]))
	m.Refresh()
	assert.Zero(t, m.TailBytes())

	m.Flush(false)
	assert.False(t, store.Unread.Load(), "a consumer has polled")
	m.Execute(prepare(4, 61e6, protocol.OperationSend, sendBody(t, "d")))
	m.Flush(false)
	assert.True(t, store.Unread.Load(), "it has gone")
}
