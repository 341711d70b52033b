package broker

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/partition"
	"github.com/viewstamp/viewstamp/internal/runtime/replica"
)

func TestAWriterKeepsItsSessionUntilAnOutcomeIsUnknown(t *testing.T) {
	t.Parallel()
	w, c := withTopic(t)
	first := *c.writers[firstPartition]
	require.Zero(t, c.send("second"))
	assert.Equal(t, writer{first.client, first.session, first.last + 1}, *c.writers[firstPartition])

	w.loses = isPartitionAck
	assert.Equal(t, protocol.StatusNotCommitted, c.send("third"))
	assert.Nil(t, c.writers[firstPartition])
}

func TestOnlyALargeSendIsMarkedAsHashed(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		given, want wire.Operation
		bytes       int
	}{
		{protocol.OperationSend, protocol.OperationSend, hashedSendBytes},
		{protocol.OperationSend, partition.OperationSendHashed, hashedSendBytes + 1},
		{protocol.OperationStoreOffset, protocol.OperationStoreOffset, hashedSendBytes + 1},
	} {
		m := new(Session).nextRequest(&writer{last: 4}, tc.given, 7, make([]byte, tc.bytes))
		assert.Equal(t, tc.want, m.Operation)
		assert.Equal(t, wire.RequestNumber(5), m.Number)
	}
}

func TestOnlyOneRejectionMeansTooManyOffsets(t *testing.T) {
	t.Parallel()
	full := protocol.Reject(nil, protocol.StatusFeatureUnavailable)
	assert.True(t, tooManyOffsets(&wire.Reply{Body: full}))
	assert.False(t, tooManyOffsets(&wire.Reply{Body: full, Status: 1}))
	assert.False(t, tooManyOffsets(&wire.Reply{}))
	other := protocol.Reject(nil, protocol.StatusUnauthorized)
	assert.False(t, tooManyOffsets(&wire.Reply{Body: other}))
}

func TestAWriterGetsASessionOnlyFromASuccessfulReplyThatHasOne(t *testing.T) {
	t.Parallel()
	refuse := func(status uint32) func(*wire.Reply) {
		return func(m *wire.Reply) { m.Status, m.Op, m.Body = status, 0, nil }
	}
	for name, tc := range map[string]struct {
		change func(*wire.Reply)
		want   protocol.Status
	}{
		"unchanged":   {func(*wire.Reply) {}, protocol.StatusOK},
		"no session":  {func(m *wire.Reply) { m.Body = nil }, protocol.StatusNotAccepted},
		"a refusal":   {refuse(1), protocol.StatusNotAccepted},
		"a full disk": {refuse(replica.StatusDiskFull), protocol.StatusDiskFull},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w, _ := withTopic(t)
			p := w.processes[2] // A backup, whose replies cross the network.
			c := p.connect()
			w.loses = func(_, _ wire.ReplicaID, m wire.Message) bool {
				if reply, ok := m.(*wire.Reply); ok {
					tc.change(reply)
				}
				return false
			}
			opened := &writer{client: p.runtime.DrawClient()}
			assert.Equal(t, tc.want, c.register(t.Context(), p.Group(firstPartition), opened))
			assert.Equal(t, tc.want == protocol.StatusOK, opened.session != 0)
		})
	}
}
