package partition_test

import (
	"encoding/binary"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/partition"
	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
)

func TestAnOpWithATimeExpiresByThatTimeAndNotByItsTimestamp(t *testing.T) {
	t.Parallel()
	const age, future = 1 << 20, 1 << 40
	for operation, body := range map[wire.Operation][]byte{
		partition.OperationExpire: partition.ExpireBody(age),
		partition.OperationRetain: partition.RetainBody(age, 0, false),
	} {
		m := closes(t, partition.New(config(memdisk.New(1))))
		for op := range wire.Op(100) {
			m.Execute(prepare(op+1, uint64(op+1), protocol.OperationSend, sendBody(t, "a message")))
		}
		at := func(op wire.Op, time uint64) protocol.Status {
			timed := binary.LittleEndian.AppendUint64(body, time)
			return status(t, m.Execute(prepare(op, future+uint64(op), operation, timed)))
		}
		assert.Equal(t, protocol.StatusOK, at(101, age))
		assert.Zero(t, m.Stats().Start, "operation %d", operation)
		assert.Equal(t, protocol.StatusOK, at(102, 2*age))
		assert.NotZero(t, m.Stats().Start, "operation %d", operation)
	}
}
