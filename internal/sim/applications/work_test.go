package applications

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/client"
)

var errJob = errors.New("the job's database is down")

// startWork runs Work in the background. stop ends its context, and returns its result.
func startWork(
	t *testing.T, g *client.GroupConsumer, limit int, do func(context.Context, string) error,
) (stop func() error) {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() {
		ended <- g.Work(ctx, limit, func(ctx context.Context, _ uint32, m client.Message) error {
			return do(ctx, string(m.Payload))
		})
	}()
	return func() error { cancel(); return <-ended }
}

func TestOneJobAtATimeRunsInOrderAndIsRetriedInPlace(t *testing.T) {
	t.Parallel()
	withTopics(t, func(t *testing.T, _ *cluster, admin *client.Client) {
		mustSend(t, admin, partitions[0], series("m", 25)...)
		g, told := joinWithNotices(t, admin, groupOf(persisted, "pool"))
		firstOfNext(t, g) // These messages are not committed, so Work gets them again.
		var done []string
		failures := 0
		stop := startWork(t, g, 1, func(_ context.Context, job string) error {
			if job == "m7" && failures < 3 {
				failures++
				return errJob
			}
			done = append(done, job)
			return nil
		})
		time.Sleep(2 * time.Second)
		require.ErrorContains(t, g.Commit(t.Context()), "in a call of Work")
		require.ErrorContains(t, g.Work(t.Context(), 1, nil), "in a call of Work")
		require.NoError(t, stop())
		require.ErrorContains(t, g.Work(t.Context(), 0, nil), "expected at least 1")
		assert.Equal(t, series("m", 25), done)
		require.Len(t, *told, 3)
		require.ErrorIs(t, (*told)[0], errJob)
		assert.Equal(t, 24, storedOffset(t, admin, partitions[0], memberOf("pool")))
	})
}

func TestFinishedJobsBehindAFailingOneComeAgain(t *testing.T) {
	t.Parallel()
	withTopics(t, func(t *testing.T, _ *cluster, admin *client.Client) {
		mustSend(t, admin, partitions[0], series("m", 25)...)
		g, _ := joinWithNotices(t, admin, groupOf(persisted, "pool"))
		var done atomic.Int64
		stop := startWork(t, g, 4, func(_ context.Context, job string) error {
			if job == "m7" {
				return errJob
			}
			done.Add(1)
			return nil
		})
		time.Sleep(2 * time.Second)
		require.NoError(t, stop())
		assert.EqualValues(t, 24, done.Load())
		require.NoError(t, g.Commit(t.Context()))
		assert.Equal(t, "m7", firstOfNext(t, g))
	})
}

func TestAShutdownWaitsForTheRunningJobsWhichShareACommit(t *testing.T) {
	t.Parallel()
	withTopics(t, func(t *testing.T, c *cluster, admin *client.Client) {
		mustSend(t, admin, partitions[0], series("m", 100)...)
		way := c.newPath(5 * time.Millisecond)
		requests := way.countPolls()
		g, _ := joinWithNotices(t, way.open(), groupOf(persisted, "pool"))
		end := time.Now().Add(3 * time.Second)
		stop := startWork(t, g, 45, func(ctx context.Context, _ string) error {
			sleep(ctx, time.Until(end))
			return ctx.Err()
		})
		time.Sleep(2900 * time.Millisecond)
		requests()
		require.NoError(t, stop())
		_, all := requests()
		assert.Less(t, all, 8)
		assert.Equal(t, 44, storedOffset(t, admin, partitions[0], memberOf("pool")))
	})
}

// The consumer stays usable after that error, and no later call commits the job for it.
func TestAShutdownDuringAnOutageReportsItsFailedCommit(t *testing.T) {
	t.Parallel()
	withTopics(t, func(t *testing.T, c *cluster, admin *client.Client) {
		mustSend(t, admin, partitions[0], "m")
		g, _ := joinWithNotices(t, admin, groupOf(persisted, "pool"))
		stop := startWork(t, g, 1, func(context.Context, string) error {
			c.crash(false, c.nodes...)
			return nil
		})
		time.Sleep(time.Second)
		require.Error(t, stop())
		c.start()
		time.Sleep(settlingTime)

		require.NoError(t, g.Commit(t.Context()))
		assert.Equal(t, "m", firstOfNext(t, g))
		var repeated atomic.Int64
		stop = startWork(t, g, 1, func(context.Context, string) error {
			repeated.Add(1)
			return nil
		})
		time.Sleep(settlingTime)
		require.NoError(t, stop())
		assert.EqualValues(t, 1, repeated.Load())
	})
}

// The old jobs succeed only after new ones have got their offsets. No new one succeeds.
func TestAJobFromBeforeARestoreCommitsNothing(t *testing.T) {
	t.Parallel()
	withTopics(t, func(t *testing.T, c *cluster, admin *client.Client) {
		restore := c.backUp(admin)
		mustSend(t, admin, partitions[0], series("old", 10)...)
		g, _ := joinWithNotices(t, admin, groupOf(persisted, "pool"))
		newHasBegun := make(chan struct{})
		noteNew := sync.OnceFunc(func() { close(newHasBegun) })
		stop := startWork(t, g, 20, func(ctx context.Context, job string) error {
			if job[:3] == "new" {
				noteNew()
				return errJob
			}
			<-newHasBegun
			assert.Error(t, ctx.Err())
			return nil
		})
		time.Sleep(time.Second)
		restore()
		time.Sleep(settlingTime)
		mustSend(t, admin, partitions[0], series("new", 10)...)
		time.Sleep(settlingTime)
		noteNew()
		require.NoError(t, stop())
		assert.Equal(t, "new0", firstOfNext(t, g))
	})
}

func TestAJobsContextEndsWhenItsPartitionIsLost(t *testing.T) {
	t.Parallel()
	withTopics(t, func(t *testing.T, _ *cluster, admin *client.Client) {
		group := groupOf(persisted, "pool")
		mustSend(t, admin, partitions[0], "a")
		mustSend(t, admin, partitions[1], "b")
		var cancelled atomic.Int64
		hang := func(ctx context.Context, _ string) error {
			<-ctx.Done()
			cancelled.Add(1)
			return ctx.Err()
		}
		first, _ := joinWithNotices(t, admin, group)
		stopFirst := startWork(t, first, 2, hang)
		time.Sleep(time.Second)
		second, _ := joinWithNotices(t, admin, group)
		stopSecond := startWork(t, second, 2, hang)
		time.Sleep(memberAbsence - time.Second)
		assert.Zero(t, cancelled.Load(), "the handover waits for the job")
		time.Sleep(6 * time.Second)
		assert.EqualValues(t, 1, cancelled.Load(), "the handover has timed out")

		require.NoError(t, first.Close(t.Context()))
		require.ErrorIs(t, stopFirst(), client.ErrClosed)
		time.Sleep(3 * time.Second)
		require.NoError(t, admin.DeleteGroup(t.Context(), group))
		time.Sleep(3 * time.Second)
		assert.EqualValues(t, 4, cancelled.Load())
		require.Error(t, stopSecond())
	})
}

// A partition that comes back to a member is not polled until its running jobs have ended.
func TestAJobsContextEndsWhenAPartitionThatCameBackIsReplaced(t *testing.T) {
	t.Parallel()
	withTopics(t, func(t *testing.T, c *cluster, admin *client.Client) {
		group := groupOf(persisted, "pool")
		mustSend(t, admin, partitions[1], "old")
		var ended atomic.Int64
		// Over this path, the member misses the moment in which the partition does not exist.
		g, _ := joinWithNotices(t, c.newPath(50*time.Millisecond).open(), group)
		stop := startWork(t, g, 2, func(ctx context.Context, job string) error {
			if job == "old" {
				<-ctx.Done()
			}
			ended.Add(1)
			return nil
		})
		time.Sleep(2 * time.Second)
		visitor, _ := joinWithNotices(t, admin, group)
		time.Sleep(1500 * time.Millisecond)
		require.NoError(t, visitor.Close(t.Context()))
		time.Sleep(1500 * time.Millisecond)
		assert.Zero(t, ended.Load(), "the member still has the partition")

		require.NoError(t, admin.DeletePartitions(t.Context(), group.Stream, group.Topic, 1))
		require.NoError(t, admin.CreatePartitions(t.Context(), group.Stream, group.Topic, 1))
		mustSend(t, admin, partitions[1], "new")
		time.Sleep(settlingTime)
		assert.EqualValues(t, 2, ended.Load())
		require.NoError(t, g.Close(t.Context()))
		_ = stop() // Either Close or this call has ended it.
	})
}
