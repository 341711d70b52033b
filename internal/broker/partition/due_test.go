package partition_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/partition"
)

// What a machine says would be dropped is what the op then drops: else a primary would propose it
// for ever, or never.
func TestWhatIsDueIsWhatIsDropped(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		m := partition.New(config(nil))
		op := wire.Op(0)
		do := func(operation wire.Operation, body []byte) {
			op++
			require.Equal(t, protocol.StatusOK, status(t, m.Execute(
				prepare(op, uint64(100*op), operation, body))))
		}
		for range rapid.IntRange(0, 12).Draw(t, "batches") {
			op++
			m.Execute(prepare(op, uint64(100*op), protocol.OperationSend,
				sendBody(t, strings.Repeat("x", rapid.IntRange(1, 900).Draw(t, "bytes")))))
		}
		if next := m.Stats().Next; next > 0 && rapid.Bool().Draw(t, "stored") {
			do(protocol.OperationStoreOffset,
				storeBody("me", rapid.Uint64Range(0, next-1).Draw(t, "offset")))
		}
		if count := rapid.Uint32Range(0, 12).Draw(t, "count"); rapid.Bool().Draw(t, "truncate") {
			before := m.Stats()
			end := m.EndOfOldest(count)
			due := m.WouldTruncate(end)
			do(partition.OperationTruncate, partition.TruncateBody(end))
			gone := min(int(count), max(before.Segments, 1)-1)
			assert.Equal(t, before.Segments-gone, m.Stats().Segments)
			assert.Equal(t, gone > 0, due)
			assert.Equal(t, end, m.Stats().Start)
			return
		}
		age := rapid.Uint64Range(0, 1500).Draw(t, "age")
		bytes := rapid.Uint64Range(0, 6000).Draw(t, "keep")
		hold := rapid.Bool().Draw(t, "hold")
		before, now := m.Stats().Start, uint64(100*(op+1))
		operation, due := partition.OperationRetain, m.WouldRetain(now, age, bytes, hold)
		if rapid.Bool().Draw(t, "at least") {
			operation, due = partition.OperationRetainAtLeast, m.WouldRetainAtLeast(now, age, bytes, hold)
		}
		do(operation, partition.RetainBody(age, bytes, hold))
		assert.Equal(t, m.Stats().Start > before, due)
	})
}

func TestASegmentGoesOnlyIfTheRestFillsTheShare(t *testing.T) {
	t.Parallel()
	// after returns a partition of several segments after one further op.
	after := func(operation wire.Operation, body []byte) partition.Stats {
		m := partition.New(config(nil))
		for op := range wire.Op(12) {
			m.Execute(prepare(op+1, 100, protocol.OperationSend, sendBody(t, strings.Repeat("x", 700))))
		}
		m.Execute(prepare(13, 100, operation, body))
		return m.Stats()
	}
	all := after(partition.OperationRetainAtLeast, partition.RetainBody(0, 0, false))
	require.Greater(t, all.Segments, 2)
	for start := range all.Next {
		rest := after(partition.OperationTruncate, partition.TruncateBody(start))
		keeping := func(bytes int64) partition.Stats {
			return after(partition.OperationRetainAtLeast, partition.RetainBody(0, uint64(bytes), false))
		}
		assert.Equal(t, rest, keeping(rest.Bytes))
		assert.Equal(t, min(rest.Segments+1, all.Segments), keeping(rest.Bytes+1).Segments)
	}
}
