package replica_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/replica"
)

// failOverToASlowBackup kills the primary. The next one leads, while its backup still stores the
// view. The tests then let no tick pass, so the primary repeats nothing.
func failOverToASlowBackup(t *testing.T, c *cluster) (primary, backup *process) {
	t.Helper()
	c.ticks(30) // The backups learn of the commit.
	c.processes[0].kill(false)
	primary, backup = c.processes[1], c.processes[2]
	c.until = func() bool { return primary.hosts[0].Standing().Leads }
	c.primary(0)
	c.until, backup.still = nil, replica.StateQueue
	c.settle()
	require.True(t, backup.hosts[0].InTransition())
	return primary, backup
}

// Each login begins with such a read.
func TestAReadWaitsForTheViewThatIsBeingStored(t *testing.T) {
	t.Parallel()
	c := newCluster(t, vsr.PolicyPersisted, 1)
	c.start()
	primary, backup := failOverToASlowBackup(t, c)

	var answers []vsr.Refusal
	primary.hosts[0].Read(vsr.ReadLinearizable, func(r vsr.Refusal) { answers = append(answers, r) })
	c.settle()
	require.Empty(t, answers)
	backup.still = 0
	c.settle()
	require.Equal(t, []vsr.Refusal{0}, answers)
}

func TestAPrepareWaitsForTheViewThatIsBeingStored(t *testing.T) {
	t.Parallel()
	c, session := started(t)
	primary, backup := failOverToASlowBackup(t, c)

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

// The primary sends an inherited op at its first tick. It would not send a large body again for
// five repair timeouts, although the backup asks for it.
func TestAnInheritedOpWaitsForTheViewThatIsBeingStored(t *testing.T) {
	t.Parallel()
	c := newCluster(t, vsr.PolicyPersisted, 1)
	large := write(0, c.start(), 1, 1, 7)
	large.Body = make([]byte, 4<<10)
	prepares := 0
	c.drop = func(m wire.Message) bool { // Only replica 1 gets the op, and it stays uncommitted.
		if m.Command() == wire.CommandPrepare {
			prepares++
			return prepares > 1
		}
		return m.Command() == wire.CommandPrepareOK
	}
	c.processes[0].hosts[0].Request(large)
	c.settle()
	primary, backup := failOverToASlowBackup(t, c)
	c.drop = nil

	before := primary.hosts[0].Standing().CommitMin
	primary.hosts[0].Tick()
	c.settle()
	backup.still = 0
	c.settle()
	require.Equal(t, before+1, primary.hosts[0].Standing().CommitMin)
}
