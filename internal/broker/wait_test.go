package broker

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
)

const waitLimit = 8 * time.Second

// waitFor waits for an offset of the first partition, and returns the status and the time taken.
func (c *client) waitFor(w *world, offset uint64) (protocol.Status, time.Duration) {
	c.t.Helper()
	began := w.now
	reply := c.query(protocol.CodeWait, &protocol.Wait{
		Stream: stream, Topic: topic.Topic, Milliseconds: uint32(waitLimit.Milliseconds()),
		Positions: []protocol.Position{{Offset: offset}},
	})
	return protocol.Status(reply.Status), w.now - began
}

func TestAWaitEndsAtOnceForAnOldMessageAndAtItsLimitForNone(t *testing.T) {
	t.Parallel()
	w, c := withRanges(t)
	status, took := c.waitFor(w, 0)
	assert.Zero(t, status)
	assert.Zero(t, took)

	w.loses = func(_, _ wire.ReplicaID, m wire.Message) bool {
		assert.NotEqual(t, wire.CommandConfirmView, m.Command(), "an idle wait reads nothing")
		return false
	}
	status, took = c.waitFor(w, 1)
	assert.Zero(t, status)
	assert.Equal(t, waitLimit, took, "the limit is not the deadline of other requests")
}

func TestABackupEndsAWaitBeforeItLearnsOfTheCommit(t *testing.T) {
	t.Parallel()
	w, c := withRanges(t)
	w.loses = func(_, to wire.ReplicaID, m wire.Message) bool {
		return to == 1 && m.GroupID() == firstPartition && m.Command() == wire.CommandCommit
	}
	require.Zero(t, c.send("second"))
	_, took := c.waitFor(w, 1)
	assert.Less(t, took, 10*tick)
	assert.Equal(t, 1, w.processes[1].messages())
}

func TestAFailoverOrAShutdownEndsAWait(t *testing.T) {
	t.Parallel()
	w, c := withRanges(t)
	w.processes[0].stopped = true
	_, took := c.waitFor(w, 1)
	assert.Less(t, took, waitLimit)
	assert.Positive(t, c.broker.Group(firstPartition).Host().Standing().View)

	c.broker.Runtime().Leave()
	_, took = c.waitFor(w, 1)
	assert.Zero(t, took)
}

func TestAWaitNeedsThePermissionToPollAndValidPartitions(t *testing.T) {
	t.Parallel()
	w, c := withRanges(t)
	for name, positions := range map[string][]protocol.Position{"none": nil, "too many": {{}, {}}} {
		reply := c.query(protocol.CodeWait,
			&protocol.Wait{Stream: stream, Topic: topic.Topic, Positions: positions})
		assert.EqualValues(t, protocol.StatusInvalidFormat, reply.Status, name)
	}
	reply := c.query(protocol.CodeWait, &protocol.Wait{
		Stream: stream, Topic: topic.Topic, Positions: []protocol.Position{{Partition: 1}},
	})
	assert.EqualValues(t, protocol.StatusPartitionNotFound, reply.Status)

	c.user, c.routes = 7, nil
	status, _ := c.waitFor(w, 0)
	assert.Equal(t, protocol.StatusUnauthorized, status)
}
