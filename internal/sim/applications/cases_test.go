package applications

import (
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/client"
	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
)

// withTopics runs one scripted case, after the primaries have spread over the nodes.
func withTopics(t *testing.T, test func(t *testing.T, c *cluster, admin *client.Client)) {
	t.Helper()
	simulate(t, 0, func(t *testing.T, c *cluster) {
		admin := c.createTopics()
		time.Sleep(2 * time.Second)
		test(t, c, admin)
	})
}

// restartAll restarts the cluster. A power loss takes what was written in the last moment.
func (c *cluster) restartAll(powerLoss bool) {
	c.crash(powerLoss, c.nodes...)
	c.start()
	time.Sleep(settlingTime)
}

func storedOffset(t *testing.T, c *client.Client, of client.Partition, who protocol.Consumer) int {
	t.Helper()
	reply, found, err := c.StoredOffset(t.Context(), of, who, client.Linearizable)
	require.NoError(t, err)
	require.True(t, found)
	return int(reply.Stored)
}

func TestConsumersResumeWhereTheHistoriesPart(t *testing.T) {
	t.Parallel()
	withTopics(t, func(t *testing.T, c *cluster, admin *client.Client) {
		p := partitionOf(replicated, 0)
		worker := admin.NewConsumer(p, client.ConsumerOptions{ID: single})
		reader := admin.NewConsumer(p, client.ConsumerOptions{})
		for _, payload := range series("kept", 10) {
			mustSend(t, admin, p, payload)
		}
		mustPoll(t, worker)
		mustPoll(t, reader)
		require.NoError(t, admin.StoreOffset(t.Context(), p, single, 4))
		time.Sleep(time.Second)
		mustSend(t, admin, p, series("job", 10)...)
		require.Len(t, mustPoll(t, worker), 10)
		require.Len(t, mustPoll(t, reader), 10)
		c.restartAll(true)
		mustSend(t, admin, p, series("job", 15)...) // Only their time differs from the lost ones.

		require.ErrorIs(t, worker.Commit(t.Context()), client.ErrAhead)
		assert.Equal(t, 4, storedOffset(t, admin, p, single))
		_, err := reader.Poll(t.Context())
		require.ErrorIs(t, err, client.ErrAhead)
		assert.Equal(t, series("job", 15), mustPoll(t, worker))
		assert.Equal(t, series("job", 15), mustPoll(t, reader))

		c.restartAll(false) // This history ends without a loss.
		require.NoError(t, worker.Commit(t.Context()))
		assert.Equal(t, 24, storedOffset(t, admin, p, single))
		assert.Empty(t, mustPoll(t, reader))
	})
}

// Member A is busy with ten messages while its partition goes to B and comes back.
func TestALateCommitDoesNotMoveTheGroupBack(t *testing.T) {
	t.Parallel()
	withTopics(t, func(t *testing.T, _ *cluster, a *client.Client) {
		p, group := partitionOf(persisted, 1), groupOf(persisted, "pool")
		mustSend(t, a, p, series("m", 50)...)
		require.NoError(t, a.JoinGroup(t.Context(), group))
		ofA := a.NewConsumer(p, client.ConsumerOptions{ID: memberOf("pool"), Count: 10})
		mustPoll(t, ofA)
		b, err := a.NewGroupConsumer(t.Context(), group, client.GroupOptions{Count: 40})
		require.NoError(t, err)
		_, _, err = b.Next(t.Context())
		require.NoError(t, err)
		require.NoError(t, b.Commit(t.Context()))
		require.NoError(t, b.Close(t.Context()))

		require.NoError(t, ofA.Commit(t.Context()))
		assert.Equal(t, 39, storedOffset(t, a, p, memberOf("pool")))
		assert.Equal(t, "m40", mustPoll(t, ofA)[0])

		ofA.Seek(0) // A member may still choose to go back.
		mustPoll(t, ofA)
		require.NoError(t, ofA.Commit(t.Context()))
		assert.Equal(t, 9, storedOffset(t, a, p, memberOf("pool")))
	})
}

func TestAGroupConsumerEndsOnlyForErrorsThatLast(t *testing.T) {
	t.Parallel()
	withTopics(t, func(t *testing.T, c *cluster, admin *client.Client) {
		_, err := admin.NewGroupConsumer(t.Context(), groupOf(persisted, "none"), client.GroupOptions{})
		require.ErrorIs(t, err, client.StatusError(protocol.StatusGroupNameNotFound))

		options, group, reports := c.newPath(0).options(), groupOf(persisted, "pool"), 0
		options.Timeout = time.Second
		consumer, err := c.openWith(options).NewGroupConsumer(t.Context(), group,
			client.GroupOptions{OnError: func(error) { reports++ }})
		require.NoError(t, err)
		mustSend(t, admin, partitions[1], "m")
		c.crash(false, c.nodes...)
		time.AfterFunc(faultTime, c.start)
		partition, messages, err := consumer.Next(t.Context())
		require.NoError(t, err)
		assert.EqualValues(t, 1, partition)
		assert.Len(t, messages, 1)
		assert.Positive(t, reports)

		require.NoError(t, admin.DeleteGroup(t.Context(), group))
		_, _, err = consumer.Next(t.Context())
		require.ErrorIs(t, err, client.StatusError(protocol.StatusGroupNameNotFound))
		require.NoError(t, consumer.Close(t.Context()))
		_, _, err = consumer.Next(t.Context())
		require.ErrorContains(t, err, "closed")
	})
}

func TestOverlappingPollsWithAutoCommitShareNoMessage(t *testing.T) {
	t.Parallel()
	withTopics(t, func(t *testing.T, c *cluster, admin *client.Client) {
		mustSend(t, admin, partitions[0], series("m", 4)...)
		pollers := []*client.Client{c.newPath(0).open(), c.newPath(0).open(), c.newPath(0).open()}
		offsets := make([]uint64, len(pollers))
		var polls sync.WaitGroup
		for i, poller := range pollers {
			polls.Go(func() {
				polled, err := poller.Poll(t.Context(), partitions[0], single,
					client.PollFrom{Strategy: protocol.FromNext}, 1, true, client.Linearizable)
				if assert.NoError(t, err) && assert.Len(t, polled.Messages, 1) {
					offsets[i] = polled.Messages[0].Offset
				}
			})
		}
		polls.Wait()
		assert.ElementsMatch(t, []uint64{0, 1, 2}, offsets)
	})
}

// The first calls spend their time on a connection and a producer session, which must outlast them.
func TestCallersWithTimeForOneRoundTripGetThrough(t *testing.T) {
	t.Parallel()
	withTopics(t, func(t *testing.T, c *cluster, _ *client.Client) {
		way := c.newPath(35 * time.Millisecond)
		distant := way.open()
		for i := range 20 {
			_, err := distant.Send(within(t, 120*time.Millisecond), partitions[0], pack("m"), false)
			if i >= 15 {
				require.NoError(t, err)
			}
		}
		c.locked(func() { assert.Zero(t, way.hangUps) })
	})
}

func TestARunningClientTakesNewCredentials(t *testing.T) {
	t.Parallel()
	withTopics(t, func(t *testing.T, c *cluster, admin *client.Client) {
		_, err := admin.CreateUser(t.Context(),
			protocol.CreateUser{Name: "ann", Password: "first", Status: protocol.UserActive})
		require.NoError(t, err)
		changer, other := c.openAs("ann", "first"), c.openAs("ann", "first")
		require.NoError(t, changer.ChangePassword(t.Context(), protocol.Named("ann"), "first", "second"))
		c.restartAll(false)
		require.NoError(t, changer.Ping(t.Context()))
		require.ErrorAs(t, other.Ping(t.Context()), new(*client.LoginError))
		require.ErrorContains(t, other.SetCredentials(t.Context(), "", "", c.token), "another user")
		require.NoError(t, other.SetCredentials(t.Context(), "ann", "second", ""))
		require.ErrorAs(t, other.SetCredentials(t.Context(), "", "", "wrong"), new(*client.LoginError))
		require.NoError(t, other.Ping(t.Context()))
	})
}

func TestAClientFollowsANameToAnOlderTopic(t *testing.T) {
	t.Parallel()
	withTopics(t, func(t *testing.T, _ *cluster, admin *client.Client) {
		p := partitionOf(replicated, 0)
		mustSend(t, admin, p, "newer topic")
		reader := admin.NewConsumer(p, client.ConsumerOptions{})
		mustPoll(t, reader)
		require.NoError(t, admin.DeleteTopic(t.Context(), stream, replicated))
		require.NoError(t, admin.UpdateTopic(t.Context(), stream, persisted, replicated.Name))
		mustSend(t, admin, p, "older topic")
		_, err := reader.Poll(t.Context())
		require.ErrorIs(t, err, client.StatusError(protocol.StatusPartitionReplaced))
		assert.Equal(t, []string{"older topic"}, mustPoll(t, reader))
	})
}

// segmentFiles counts the files of a group's segments on all nodes.
func (c *cluster) segmentFiles(id wire.GroupID) (count int) {
	c.locked(func() {
		for _, n := range c.nodes {
			names, err := n.Disk.List(datadir.Segments(id))
			require.NoError(c.t, err)
			count += len(names)
		}
	})
	return count
}

func TestDeletedMessagesLeaveTheDisksOfAQuietCluster(t *testing.T) {
	t.Parallel()
	withTopics(t, func(t *testing.T, c *cluster, admin *client.Client) {
		const purged, expired wire.GroupID = 1, 5
		expiry := protocol.NumberOption(protocol.OptionExpiry, uint64(4*time.Second/time.Microsecond))
		mustSend(t, admin, c.createTopic(admin, "expired", 1, expiry), "m")
		mustSend(t, admin, partitions[0], "m")
		time.Sleep(2 * time.Second)
		require.Positive(t, c.segmentFiles(purged))
		require.Positive(t, c.segmentFiles(expired))
		require.NoError(t, admin.PurgeTopic(t.Context(), stream, persisted))
		time.Sleep(5 * time.Second)
		assert.Zero(t, c.segmentFiles(purged))
		assert.Zero(t, c.segmentFiles(expired))
	})
}

// The metadata's mark outlasts any power loss, so the messages below it must do so too.
func TestSegmentsAreDeletedOnlyOnceACheckpointCoversThem(t *testing.T) {
	t.Parallel()
	withTopics(t, func(t *testing.T, c *cluster, admin *client.Client) {
		const group wire.GroupID = 5
		p := c.createTopic(admin, "small", 1, protocol.TextOption("segment_size", "1048576"),
			protocol.TextOption("durability", "replicated"))
		time.Sleep(2 * time.Second)
		for range 4 {
			mustSend(t, admin, p, strings.Repeat("x", 400_000))
		}
		var sent, covered wire.Op
		c.locked(func() { sent = c.nodes[0].broker.Group(group).Host().Standing().Head })
		require.NoError(t, admin.DeleteSegments(t.Context(), p, 1))
		c.locked(func() {
			for _, n := range c.nodes {
				covered = max(covered, n.broker.Group(group).Host().Checkpoint().Op)
			}
		})
		assert.GreaterOrEqual(t, covered, sent)
		assert.Less(t, len(readAll(t, admin, p)), 4)
	})
}
