package applications

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/client"
	"github.com/viewstamp/viewstamp/impl/protocol"
)

// In these cases a partition passes from one member to another, or must not.

func mustNext(t *testing.T, consumer *client.GroupConsumer) (uint32, []client.Message) {
	t.Helper()
	partition, messages, err := consumer.Next(within(t, 20*time.Second))
	require.NoError(t, err)
	return partition, messages
}

func membersOf(t *testing.T, admin *client.Client, group protocol.GroupRef) int {
	t.Helper()
	details, _, err := admin.Group(t.Context(), group, client.Linearizable)
	require.NoError(t, err)
	return int(details.Members)
}

func TestAPlannedLeaveKeepsTheWorkOfTheOtherMembers(t *testing.T) {
	t.Parallel()
	withTopics(t, func(t *testing.T, c *cluster, admin *client.Client) {
		topic := c.createTopic(admin, "in", 3).Topic
		var workers []*client.GroupConsumer
		for id := range uint32(3) {
			mustSend(t, admin, partitionOf(topic, id), series("m", 10)...)
			workers = append(workers, mustJoin(t, admin, groupOf(topic, "pool")))
		}
		for _, worker := range workers {
			mustNext(t, worker)
		}
		require.NoError(t, workers[0].Commit(t.Context()))
		require.NoError(t, workers[0].Close(t.Context()))
		require.NoError(t, workers[1].Commit(t.Context()))
		require.NoError(t, workers[2].Commit(t.Context()))
		for id := range uint32(3) {
			assert.Equal(t, 9, storedOffset(t, admin, partitionOf(topic, id), memberOf("pool")))
		}
	})
}

// The old member has read ahead, and its node restarts in the middle of the handover.
func TestAHandoverWaitsForTheCommitAndNotForWhatWasReadAhead(t *testing.T) {
	t.Parallel()
	withTopics(t, func(t *testing.T, c *cluster, admin *client.Client) {
		group := groupOf(persisted, "pool")
		mustSend(t, admin, partitions[1], series("m", 30)...)
		old := mustJoin(t, c.newPath(0).open(), group)
		firstOfNext(t, old)
		successor := mustJoin(t, c.newPath(0).open(), group)
		_, _, err := successor.Next(within(t, 2*time.Second))
		require.Error(t, err)
		c.restartAll(false)
		_, _, err = successor.Next(within(t, 2*time.Second))
		require.Error(t, err)

		require.NoError(t, old.Commit(t.Context()))
		assert.Equal(t, "m10", firstOfNext(t, successor))
	})
}

func TestAHandoverWaitsForTheCommitOfAPlainConsumer(t *testing.T) {
	t.Parallel()
	for _, level := range []client.Level{client.Linearizable, client.Local} {
		withTopics(t, func(t *testing.T, _ *cluster, admin *client.Client) {
			group := groupOf(persisted, "pool")
			mustSend(t, admin, partitions[1], series("m", 30)...)
			require.NoError(t, admin.JoinGroup(t.Context(), group))
			time.Sleep(time.Second) // A local poll sees the messages by then.
			old := admin.NewConsumer(partitions[1],
				client.ConsumerOptions{ID: memberOf("pool"), Count: 10, Level: level})
			require.Len(t, mustPoll(t, old), 10)
			successor := mustJoin(t, admin, group)
			_, _, err := successor.Next(within(t, 3*time.Second))
			require.Error(t, err)

			require.NoError(t, old.Commit(t.Context()))
			assert.Equal(t, "m10", firstOfNext(t, successor))
		})
	}
}

func TestAHandoverEndsAfterTheAbsenceAndTheOldMemberIsTold(t *testing.T) {
	t.Parallel()
	withTopics(t, func(t *testing.T, _ *cluster, admin *client.Client) {
		group := groupOf(persisted, "pool")
		mustSend(t, admin, partitions[1], series("m", 30)...)
		old, told := joinWithNotices(t, admin, group)
		firstOfNext(t, old)
		began := time.Now()
		_, messages := mustNext(t, mustJoin(t, admin, group))
		assert.Equal(t, "m0", texts(messages)[0])
		assert.InDelta(t, memberAbsence+time.Second, time.Since(began), float64(time.Second))

		require.NoError(t, old.Commit(t.Context()))
		require.Len(t, *told, 1)
		assert.ErrorContains(t, (*told)[0], "partition 1: the member has lost the partition")
	})
}

// Both kinds of member fall silent before their first ping.
func TestSilentMembersLoseTheirPartitions(t *testing.T) {
	t.Parallel()
	withTopics(t, func(t *testing.T, c *cluster, admin *client.Client) {
		group, way := groupOf(persisted, "pool"), c.newPath(0)
		doomed := way.open()
		mustJoin(t, doomed, group)
		require.NoError(t, doomed.JoinGroup(t.Context(), group))
		c.locked(func() { way.silent = true })
		defer c.locked(func() { way.silent = false })
		began := time.Now()
		mustSend(t, admin, partitions[0], "m")
		mustNext(t, mustJoin(t, admin, group))
		assert.InDelta(t, memberAbsence+2500*time.Millisecond, time.Since(began), 2.5e9)
		time.Sleep(time.Second)
		assert.Equal(t, 1, membersOf(t, admin, group))
	})
}

func TestSlowMembersKeepTheirPartitions(t *testing.T) {
	t.Parallel()
	withTopics(t, func(t *testing.T, c *cluster, admin *client.Client) {
		group, way := groupOf(persisted, "pool"), c.newPath(0)
		options := way.options()
		options.Silence, options.Timeout = 10*time.Minute, time.Minute
		downloading := mustJoin(t, c.openWith(options), group)
		mustJoin(t, admin, group) // This one makes no call.
		c.locked(func() { way.rate = 5000 })
		mustSend(t, admin, partitions[0], strings.Repeat("x", 100_000))
		began := time.Now()
		_, _, err := downloading.Next(within(t, time.Minute))
		require.NoError(t, err)
		require.Greater(t, time.Since(began), memberAbsence+5*time.Second)
		assert.Equal(t, 2, membersOf(t, admin, group))
	})
}

func TestADeploymentMovesOnlyThePartitionsThatTheBalanceNeeds(t *testing.T) {
	t.Parallel()
	withTopics(t, func(t *testing.T, c *cluster, admin *client.Client) {
		group := groupOf(c.createTopic(admin, "in", 6).Topic, "pool")
		first := mustJoin(t, admin, group)
		mustJoin(t, admin, group)
		mustJoin(t, admin, group)
		assert.Equal(t, "[{1 [0 1]} {2 [3 4]} {3 [2 5]}]", sharesOf(t, admin, group))
		require.NoError(t, first.Close(t.Context()))
		assert.Equal(t, "[{2 [0 3 4]} {3 [1 2 5]}]", sharesOf(t, admin, group))
	})
}
