package broker

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// In a chain, node 4 reaches a quorum, and node 0 stays the primary with another one.
func TestARequestDoesNotWaitAtANodeThatCannotReachThePrimary(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 5, func(w *world) { w.scheduled = true })
	end := w.processes[4]
	w.pass(calmTicks)
	w.enableLevel2()
	c := end.connect()
	c.createTopic()
	w.pass(calmTicks)
	require.Zero(t, c.send("first"))

	end.config.Deadline = time.Minute
	w.loses = func(from, to wire.ReplicaID, _ wire.Message) bool {
		return from+1 != to && to+1 != from
	}
	began := w.now
	assert.Equal(t, protocol.StatusNotCommitted, c.send("second"))
	assert.Less(t, w.now-began, 4*time.Second)
	assert.True(t, end.runtime.ReachesQuorum())
}
