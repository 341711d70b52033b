package broker

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
)

// In a chain, node 4 reaches a quorum, and node 0 stays the primary with another one.
func TestARequestDoesNotWaitAtANodeThatCannotReachThePrimary(t *testing.T) {
	t.Parallel()
	w, c := inChain(t, 5, 0)
	end := w.processes[4]
	end.config.Deadline = time.Minute
	began := w.now
	assert.Equal(t, protocol.StatusNotCommitted, c.send("second"))
	assert.Less(t, w.now-began, 4*time.Second)
	assert.True(t, end.runtime.ReachesQuorum())
}

// inChain returns nodes that have links only to their neighbours. Node 0 leads the metadata, and
// the client is at the last node. If another node leads the partition, it serves only once a
// session has read the metadata for it.
func inChain(t *testing.T, nodes, primary int) (*world, *client) {
	t.Helper()
	w := newWorld(t, nodes, func(w *world) { w.scheduled = true })
	w.pass(calmTicks)
	w.enableLevel2()
	c := w.processes[nodes-1].connect()
	c.createTopic()
	w.pass(calmTicks)
	require.Zero(t, c.send("first"))
	w.lead(firstPartition, primary)
	w.loses = func(from, to wire.ReplicaID, _ wire.Message) bool {
		return from+1 != to && to+1 != from
	}
	return w, c
}

func TestANodeThatCannotReachTheMetadataSendsItsClientsAway(t *testing.T) {
	t.Parallel()
	w, c := inChain(t, 4, 2)
	w.processes[3].config.Deadline = time.Minute
	began := w.now
	assert.NotEqual(t, protocol.StatusOK, c.send("second"))
	assert.Less(t, w.now-began, 4*time.Second)
	assert.Equal(t, protocol.StatusNotAccepted, w.ping(3, members.HealthPing))
	assert.Zero(t, w.ping(2, members.HealthPing))
	assert.Zero(t, w.processes[2].connect().send("third"))
}

func TestANodeThatCannotReachTheMetadataLosesItsPrimaries(t *testing.T) {
	t.Parallel()
	w, _ := inChain(t, 4, 3)
	w.pass(400)
	assert.NotEqualValues(t, 3, w.processes[2].Group(firstPartition).Host().Standing().Primary)
}
