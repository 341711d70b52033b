package replica_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// lagging returns a cluster whose last backup has missed the ops around the first checkpoint.
func lagging(t *testing.T) (*cluster, wire.SessionNumber) {
	c := checkpointing(t, 1)
	c.options = nil // A large WAL asks for no space.
	session := c.start()
	c.writes(session, 1, every/2)
	c.processes[2].kill(false)
	c.writes(session, every/2+1, every+2)
	primary := c.processes[0].hosts[0]
	require.EqualValues(t, every, primary.Checkpoint().Op)
	require.Zero(t, primary.Standing().Checkpoint, "the log is kept")
	return c, session
}

func TestALaggingBackupRepairsFromTheKeptLog(t *testing.T) {
	t.Parallel()
	c, _ := lagging(t)
	c.processes[2].boot()
	c.ticks(40)
	c.has(every + 2)
	assert.Zero(t, c.processes[2].hosts[0].Counters().Installed)
	assert.EqualValues(t, every, c.processes[0].hosts[0].Standing().Checkpoint, "and then released")
}

func TestABackupThatIsDownDoesNotPinTheLog(t *testing.T) {
	t.Parallel()
	for name, pass := range map[string]func(*cluster, wire.SessionNumber){
		"time":                func(c *cluster, _ wire.SessionNumber) { c.ticks(300) },
		"the next checkpoint": func(c *cluster, s wire.SessionNumber) { c.writes(s, every+3, 2*every) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c, session := lagging(t)
			pass(c, session)
			primary := c.processes[0].hosts[0]
			assert.Equal(t, primary.Checkpoint().Op, primary.Standing().Checkpoint)
		})
	}
}

func TestBackupsExecuteWithoutHeartbeats(t *testing.T) {
	t.Parallel()
	c := newCluster(t, vsr.PolicyPersisted, 1)
	c.drop = func(m wire.Message) bool { return m.Command() == wire.CommandCommit }
	c.writes(c.start(), 1, 5)
	for _, p := range c.processes[1:] {
		now := p.hosts[0].Standing()
		assert.Equal(t, now.Head-1, now.CommitMin)
	}
}

// R23: the WAL of the first primary is empty, although it has sent a prepare.
func TestAPrimaryThatLostItsFirstPrepareDoesNotResume(t *testing.T) {
	t.Parallel()
	for _, policy := range []vsr.Policy{vsr.PolicyPersisted, vsr.PolicyReplicated} {
		c := newCluster(t, policy, 1)
		c.boot()
		first := c.processes[0]
		first.hosts[0].Request(registration(0, 2))
		first.kill(false)
		c.settle()
		require.EqualValues(t, 1, c.processes[1].hosts[0].Standing().Head, "sent before the write")
		first.boot()
		now := first.hosts[0].Standing()
		require.Zero(t, now.Head)
		require.Equal(t, vsr.StatusRecovering, now.Status)
		assert.EqualValues(t, 2, c.register(0), "the next view has kept op 1")
	}
}
