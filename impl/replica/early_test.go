package replica_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/replica"
	"github.com/viewstamp/viewstamp/impl/vsr"
)

// No tick passes after the request, so the primary repeats nothing.
func TestAPrepareWaitsForTheViewThatIsBeingStored(t *testing.T) {
	t.Parallel()
	c := newCluster(t, vsr.PolicyPersisted, 1)
	c.boot()
	session := c.register(0)
	c.ticks(30) // The backups learn of the commit.
	c.processes[0].kill(false)
	primary, backup := c.processes[1], c.processes[2]
	c.until = func() bool { return primary.hosts[0].Standing().Leads }
	c.primary(0)
	c.until, backup.still = nil, replica.LaneState
	c.settle()
	require.True(t, backup.hosts[0].InTransition())

	c.replies = nil
	primary.hosts[0].Request(write(0, session, 1, 1, 7))
	c.settle()
	require.Empty(t, c.replies)
	backup.still = 0
	c.settle()
	require.Len(t, c.replies, 1)
	require.Zero(t, c.replies[0].Status)
	require.Equal(t, uint64(7), primary.value(1))
}
