package applications

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/impl/client"
	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// These cases are about what a GroupConsumer fetches, and what its calls return.

// joinWithNotices is mustJoin for a member whose notices the test looks at.
func joinWithNotices(
	t *testing.T, c *client.Client, group protocol.GroupRef,
) (*client.GroupConsumer, *[]error) {
	t.Helper()
	var told []error
	consumer, err := c.NewGroupConsumer(t.Context(), group, client.GroupOptions{
		Count: 10, OnError: func(err error) { told = append(told, err) },
	})
	require.NoError(t, err)
	return consumer, &told
}

// countPolls returns a function that tells how many polls and other requests the path has carried
// since the last call.
func (p *path) countPolls() func() (polls, all int) {
	var polls, all int
	p.onWrite = func(frame []byte) {
		request, _ := wire.RequestOfHeader(frame[:wire.HeaderBytes])
		if all++; protocol.Code(request.Code).Query() == protocol.CodePoll {
			polls++
		}
	}
	return func() (newPolls, newAll int) {
		p.cluster.locked(func() { newPolls, newAll, polls, all = polls, all, 0, 0 })
		return newPolls, newAll
	}
}

func TestNextWithShortDeadlinesGetsEachMessage(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct{ roundTrip, deadline, pause time.Duration }{
		{60 * time.Millisecond, 100 * time.Millisecond, 0},
		{300 * time.Millisecond, 10 * time.Millisecond, 0},
		{60 * time.Millisecond, time.Millisecond, 3 * time.Second},
	} {
		withTopics(t, func(t *testing.T, c *cluster, admin *client.Client) {
			mustSend(t, admin, partitions[0], "first")
			mustSend(t, admin, partitions[1], "second")
			worker := mustJoin(t, c.newPath(tc.roundTrip/2).open(), groupOf(persisted, "pool"))
			var got []string
			for end := time.Now().Add(15 * time.Second); len(got) < 2 && time.Now().Before(end); {
				_, messages, err := worker.Next(within(t, tc.deadline))
				if got = append(got, texts(messages)...); err != nil {
					require.ErrorIs(t, err, context.DeadlineExceeded)
				}
				time.Sleep(tc.pause)
			}
			assert.ElementsMatch(t, []string{"first", "second"}, got, "%+v", tc)
		})
	}
}

func TestAConsumerFetchesOneBatchAhead(t *testing.T) {
	t.Parallel()
	withTopics(t, func(t *testing.T, c *cluster, admin *client.Client) {
		mustSend(t, admin, c.createTopic(admin, "in", 1), series("m", 100)...)
		way := c.newPath(30 * time.Millisecond)
		count := way.countPolls()
		worker := mustJoin(t, way.open(), groupOf(protocol.Named("in"), "pool"))
		mustNext(t, worker)
		time.Sleep(300 * time.Millisecond)
		began := time.Now()
		assert.Equal(t, "m10", firstOfNext(t, worker))
		assert.Zero(t, time.Since(began))
		time.Sleep(5 * time.Second)
		polls, _ := count()
		assert.Equal(t, 3, polls)
	})
}

func TestTheCommitOfAQuickWorkerDoesNotWaitForAPoll(t *testing.T) {
	t.Parallel()
	withTopics(t, func(t *testing.T, c *cluster, admin *client.Client) {
		mustSend(t, admin, c.createTopic(admin, "in", 1), series("m", 200)...)
		distant := c.newPath(30 * time.Millisecond).open()
		worker := mustJoin(t, distant, groupOf(protocol.Named("in"), "pool"))
		inTime := 0
		for range 20 {
			mustNext(t, worker)
			time.Sleep(5 * time.Millisecond)
			if worker.Commit(within(t, 100*time.Millisecond)) == nil {
				inTime++
			}
		}
		assert.GreaterOrEqual(t, inTime, 12, "only a heartbeat may hold one up")
	})
}

func TestQuietPartitionsCostNoRequests(t *testing.T) {
	t.Parallel()
	withTopics(t, func(t *testing.T, c *cluster, admin *client.Client) {
		last, way := partitionOf(c.createTopic(admin, "in", 24).Topic, 23), c.newPath(0)
		count := way.countPolls()
		worker := mustJoin(t, way.open(), groupOf(last.Topic, "pool"))
		deliver := func() {
			mustSend(t, admin, last, "m")
			mustNext(t, worker)
			require.NoError(t, worker.Commit(t.Context()))
			time.Sleep(time.Second)
		}
		time.Sleep(settlingTime)
		deliver()
		count()
		for range 3 {
			deliver()
		}
		polls, all := count()
		assert.LessOrEqual(t, polls, 3*2)
		assert.LessOrEqual(t, all, 3*16)

		mustJoin(t, admin, groupOf(last.Topic, "alone")) // That ends each wait.
		time.Sleep(time.Second)
		polls, _ = count()
		assert.Zero(t, polls)
	})
}

func TestABacklogDoesNotHideTheNewsOfAQuietPartition(t *testing.T) {
	t.Parallel()
	withTopics(t, func(t *testing.T, _ *cluster, admin *client.Client) {
		mustSend(t, admin, partitions[0], series("m", 1000)...)
		worker := mustJoin(t, admin, groupOf(persisted, "pool"))
		var from []uint32
		for i := range 15 {
			if i == 5 {
				mustSend(t, admin, partitions[1], "news")
			}
			partition, _ := mustNext(t, worker)
			from = append(from, partition)
			time.Sleep(50 * time.Millisecond)
		}
		assert.Contains(t, from, uint32(1))
	})
}

func TestCloseEndsTheCallsOfOtherGoroutines(t *testing.T) {
	t.Parallel()
	withTopics(t, func(t *testing.T, c *cluster, admin *client.Client) {
		worker := mustJoin(t, admin, groupOf(persisted, "pool"))
		for range 2 {
			time.AfterFunc(time.Second, func() { assert.NoError(t, worker.Close(t.Context())) })
		}
		_, _, err := worker.Next(within(t, 2*time.Second))
		require.ErrorIs(t, err, client.ErrClosed)
		time.Sleep(time.Second)
		assert.Zero(t, membersOf(t, admin, groupOf(persisted, "pool")))

		other := c.newPath(0).open()
		worker = mustJoin(t, other, groupOf(persisted, "pool"))
		time.AfterFunc(time.Second, other.Close)
		_, _, err = worker.Next(within(t, 2*time.Second))
		require.ErrorIs(t, err, client.ErrClosed)
		require.ErrorIs(t, other.Ping(t.Context()), client.ErrClosed)

		mustSend(t, admin, partitions[0], "m")
		committing := mustJoin(t, admin, groupOf(persisted, "alone"))
		firstOfNext(t, committing)
		c.crash(false, c.nodes...)
		limit := within(t, 3*time.Second)
		time.AfterFunc(time.Second, func() { assert.Error(t, committing.Close(limit)) })
		require.ErrorIs(t, committing.Commit(within(t, 2*time.Second)), client.ErrClosed)
		time.Sleep(3 * time.Second)
	})
}

// A signal handler closes the consumer. That ends Next, and the program runs its deferred calls.
func TestASecondCloseWaitsUntilTheMemberHasLeft(t *testing.T) {
	t.Parallel()
	withTopics(t, func(t *testing.T, c *cluster, admin *client.Client) {
		distant := c.newPath(30 * time.Millisecond).open()
		worker := mustJoin(t, distant, groupOf(persisted, "pool"))
		time.AfterFunc(time.Second, func() { assert.NoError(t, worker.Close(t.Context())) })
		_, _, err := worker.Next(within(t, 2*time.Second))
		require.ErrorIs(t, err, client.ErrClosed)
		require.NoError(t, worker.Close(t.Context()))
		assert.Zero(t, membersOf(t, admin, groupOf(persisted, "pool")))
		time.Sleep(time.Second)
	})
}

func TestSendContextEndsWhileTheProducerIsFull(t *testing.T) {
	t.Parallel()
	withTopics(t, func(t *testing.T, c *cluster, admin *client.Client) {
		producer := admin.NewProducer(partitions[0], client.ProducerOptions{Messages: 1})
		c.crash(false, c.nodes...)
		var taken []string
		var err error
		for ctx := within(t, time.Second); err == nil; {
			payload := fmt.Sprint(len(taken))
			if _, err = producer.SendContext(ctx, []byte(payload)); err == nil {
				taken = append(taken, payload)
			}
		}
		require.ErrorIs(t, err, context.DeadlineExceeded)
		require.NotErrorIs(t, err, client.ErrUnknown)
		c.start()
		require.NoError(t, producer.Close(t.Context()))
		assert.Equal(t, taken, readAll(t, admin, partitions[0]))
		_, err = producer.Send(nil)
		require.ErrorIs(t, err, client.ErrClosed)
	})
}

// The worker has up to 20 jobs in flight, and commits three at a time.
func TestWithKeepPositionJobsInFlightComeOnce(t *testing.T) {
	t.Parallel()
	withTopics(t, func(t *testing.T, _ *cluster, admin *client.Client) {
		mustSend(t, admin, partitions[0], series("m", 60)...)
		worker, err := admin.NewGroupConsumer(t.Context(), groupOf(persisted, "pool"),
			client.GroupOptions{Count: 10, KeepPosition: true})
		require.NoError(t, err)
		var got []string
		for finished := 3; len(got) < 60; finished += 3 {
			for len(got) < min(finished+10, 60) {
				_, messages := mustNext(t, worker)
				got = append(got, texts(messages)...)
			}
			require.NoError(t, worker.CommitThrough(t.Context(), 0, uint64(finished-1)))
		}
		assert.Equal(t, series("m", 60), got)
		worker.Rewind()
		assert.Equal(t, "m42", firstOfNext(t, worker))
	})
}

func TestUnfinishedJobsComeAgain(t *testing.T) {
	t.Parallel()
	withTopics(t, func(t *testing.T, _ *cluster, admin *client.Client) {
		p := partitions[0]
		mustSend(t, admin, p, series("m", 60)...)
		worker := mustJoin(t, admin, groupOf(persisted, "pool"))
		through := func(offset uint64) {
			require.NoError(t, worker.CommitThrough(t.Context(), 0, offset))
		}
		firstOfNext(t, worker)
		worker.Rewind()
		require.NoError(t, worker.Commit(t.Context()))
		assert.Equal(t, "m0", firstOfNext(t, worker))
		through(4)
		assert.Equal(t, "m5", firstOfNext(t, worker))
		through(4)
		assert.Equal(t, "m5", firstOfNext(t, worker), "it has failed at the first job")
		through(7)
		require.NoError(t, worker.Commit(t.Context()))
		assert.Equal(t, "m15", firstOfNext(t, worker), "a further commit has covered the rest")
		assert.Equal(t, "m25", firstOfNext(t, worker))
		through(24)
		assert.Equal(t, "m35", firstOfNext(t, worker), "it reads ahead of its work")
		require.NoError(t, worker.Commit(t.Context()))
		assert.Equal(t, "m45", firstOfNext(t, worker))
		require.Error(t, worker.CommitThrough(within(t, 0), 0, 47))
		assert.Equal(t, "m45", firstOfNext(t, worker), "a commit that has failed counts too")
	})
}

// The application hands its messages to other goroutines, and commits how far those have come.
func TestAPlainConsumerThatPollsAheadOfItsWorkGetsEachMessageOnce(t *testing.T) {
	t.Parallel()
	withTopics(t, func(t *testing.T, _ *cluster, admin *client.Client) {
		mustSend(t, admin, partitions[0], series("m", 50)...)
		plain := admin.NewConsumer(partitions[0], client.ConsumerOptions{ID: single, Count: 10})
		var got []string
		for _, done := range []uint64{4, 4, 4, 17, 42} {
			got = append(got, mustPoll(t, plain)...)
			require.NoError(t, plain.CommitThrough(t.Context(), done))
		}
		assert.Equal(t, series("m", 50), got)
		plain.Rewind()
		assert.Equal(t, "m43", mustPoll(t, plain)[0])
	})
}

// One worker is in the middle of its work, one starts later, and one is a plain Consumer.
func TestConsumersAreToldOfMessagesThatHaveExpiredUnread(t *testing.T) {
	t.Parallel()
	withTopics(t, func(t *testing.T, c *cluster, admin *client.Client) {
		p := c.createTopic(admin, "in", 1, protocol.TextOption("message_expiry", "5s"))
		mustSend(t, admin, p, series("m", 50)...)
		require.NoError(t, admin.StoreOffset(t.Context(), p, memberOf("alone"), 9))
		running, toldRunning := joinWithNotices(t, admin, groupOf(p.Topic, "pool"))
		firstOfNext(t, running)
		require.NoError(t, running.Commit(t.Context()))
		var toldPlain []error
		plain := admin.NewConsumer(p, client.ConsumerOptions{Count: 10})
		plain.OnError(func(err error) { toldPlain = append(toldPlain, err) })
		mustPoll(t, plain)
		time.Sleep(6 * time.Second)
		mustSend(t, admin, p, "late")

		resuming, toldResuming := joinWithNotices(t, admin, groupOf(p.Topic, "alone"))
		fresh, toldFresh := joinWithNotices(t, admin, groupOf(p.Topic, "by hand"))
		for _, worker := range []*client.GroupConsumer{running, resuming, fresh} {
			assert.Equal(t, "late", firstOfNext(t, worker))
		}
		assert.Equal(t, []string{"late"}, mustPoll(t, plain))
		for _, told := range [][]error{*toldRunning, *toldResuming, toldPlain} {
			require.ErrorIs(t, multierr.Combine(told...), client.ErrMissed)
			require.ErrorContains(t, multierr.Combine(told...), "offsets 10 to 49")
		}
		assert.Empty(t, *toldFresh, "a new group has missed nothing")
	})
}
