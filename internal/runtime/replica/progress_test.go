package replica_test

import (
	"bytes"
	"log/slog"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/replica"
)

// A replica on a new disk has adopted the log, and its repair gets no answer. It must not complete
// a replication quorum for later ops: they would be unreadable if the primary's disk were lost too.
func TestAReplicaAcknowledgesNothingAboveWhatItLacks(t *testing.T) {
	t.Parallel()
	c, session := started(t)
	for i := 1; i <= 5; i++ {
		require.Zero(t, c.request(write(0, session, i, 1, uint64(i))).Status)
	}
	lost := c.processes[2]
	lost.replaceDisk(99)
	c.drop = func(m wire.Message) bool { return m.Command() == wire.CommandRequestPrepares }
	lost.boot()
	c.ticks(30)
	require.Equal(t, vsr.StatusNormal, lost.hosts[0].Standing().Status)
	require.Equal(t, replica.Progress{Holdings: vsr.Holdings{Missing: 6}, Target: 6},
		lost.hosts[0].Progress())

	c.processes[1].kill(false)
	primary := c.processes[0].hosts[0]
	primary.Request(write(0, session, 6, 1, 6))
	c.ticks(40)
	require.Equal(t, wire.Op(7), lost.hosts[0].Standing().Head, "it has stored the new op")
	require.Equal(t, wire.Op(6), primary.Standing().CommitMax)

	c.drop = nil
	c.ticks(600)
	require.Equal(t, wire.Op(7), primary.Standing().CommitMax)
	require.Zero(t, lost.hosts[0].Progress().Missing)
}

func TestAnEmptyReplicaIsUnconfirmedUntilItHasHeardFromItsGroup(t *testing.T) {
	t.Parallel()
	c := newCluster(t, vsr.PolicyPersisted, 1)
	c.config = func(config *replica.Config) { config.Confirm = true }
	c.drop = func(wire.Message) bool { return true }
	c.boot()
	c.ticks(20)
	for _, p := range c.processes {
		require.True(t, p.hosts[0].Progress().Unconfirmed)
	}
	c.drop = nil
	c.ticks(20)
	for _, p := range c.processes {
		require.False(t, p.hosts[0].Progress().Unconfirmed)
		require.Zero(t, p.hosts[0].Standing().View)
	}
}

// logged collects the log of all hosts that boot from now on.
func (c *cluster) logged() *bytes.Buffer {
	var out bytes.Buffer
	c.configure(func(config *replica.Config) { config.Log = slog.New(slog.NewTextHandler(&out, nil)) })
	return &out
}

func TestAGroupWithoutAPrimaryIsLoggedOnce(t *testing.T) {
	t.Parallel()
	c := newCluster(t, vsr.PolicyPersisted, 1)
	log := c.logged()
	c.boot()
	c.processes[0].kill(false)
	c.processes[1].kill(false)
	c.ticks(1000)
	require.Equal(t, 1, strings.Count(log.String(), "the group has no primary"))
	c.processes[0].boot()
	c.ticks(1000)
	require.Contains(t, log.String(), "the group has a primary again")
}

func TestACommittedOpThatIsCorruptEverywhereIsLogged(t *testing.T) {
	t.Parallel()
	c := newCluster(t, vsr.PolicyPersisted, 1)
	log := c.logged()
	session := c.start()
	const value = 0x1122334455667788
	for i := 1; i <= 3; i++ {
		require.Zero(t, c.request(write(0, session, i, uint64(i), value)).Status)
	}
	for _, p := range c.processes {
		p.kill(false)
		const file = "wal/0000000000000001.wal"
		at := bytes.Index(p.disk.Contents(file, false), write(0, session, 1, 1, value).Body)
		require.NoError(t, p.disk.FlipBits(file, int64(at), 1))
	}
	c.boot()
	c.ticks(1500)
	require.Regexp(t, `ERROR.*no replica has supplied an op.* op=2`, log.String())
}

// The next primary lacks an op, and the network loses every answer to its repair.
func TestNetworkFaultsAloneDoNotPointToGiveUp(t *testing.T) {
	t.Parallel()
	c := newCluster(t, vsr.PolicyPersisted, 1)
	log := c.logged()
	session := c.start()
	c.processes[1].kill(false)
	require.Zero(t, c.request(write(0, session, 1, 1, 7)).Status)
	c.processes[0].kill(false)
	c.drop = func(m wire.Message) bool {
		start, isStart := m.(*wire.StartView)
		vote, isVote := m.(*wire.DoViewChange)
		return m.Command() == wire.CommandRepairPrepare || isStart && start.Replica == 2 ||
			isVote && vote.Replica == 1
	}
	c.processes[1].boot()
	c.ticks(2000)
	require.Contains(t, log.String(), `level=WARN msg="the group cannot start a view`)
	require.NotContains(t, log.String(), "give-up")
	require.NotContains(t, log.String(), "level=ERROR")
}
