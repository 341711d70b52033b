package replicate_test

import (
	"context"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/storage/datadir"
	"github.com/viewstamp/viewstamp/internal/util/longtest"
	"github.com/viewstamp/viewstamp/replicate"
)

func TestEachNodeTakesCommandsAndReadsAllThatHaveCompleted(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := started(t, 3, newCounter)
		for n := 1; n <= 30; n++ {
			require.Equal(t, strconv.Itoa(n), c.submit(n%3, ""))
			require.Equal(t, n, countAt(c, n/3%3))
		}
		metrics := c.nodes[1].Metrics()
		assert.InDelta(t, 10, metrics["submits_total"]-metrics["submits_not_applied_total"], 0)
		c.eventually(func() bool { return c.nodes[1].Metrics()["nodes_reachable"] == 3 })
	})
}

func TestCommandsApplyOnceAcrossAChangeOfPrimary(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := started(t, 3, newCounter)
		old := c.await(0, ready).Primary
		survivor := (old + 2) % 3
		var results sync.Map
		var clients sync.WaitGroup
		done, finish := context.WithCancel(c.ctx)
		for range 16 {
			clients.Go(func() {
				for ; done.Err() == nil; pass(5 * time.Millisecond) {
					result, err := c.trySubmit(survivor, nil)
					_, repeated := results.LoadOrStore(string(result), true)
					assert.NoError(t, err)
					assert.False(t, repeated)
				}
			})
		}
		c.awaitMetric(survivor, "commands_applied_total")
		require.NoError(t, c.nodes[old].Close())
		c.await(survivor, func(s replicate.Status) bool { return s.Ready && s.Primary != old })
		finish()
		clients.Wait()
		metrics := c.nodes[survivor].Metrics()
		assert.InDelta(t, metrics["submits_total"]-metrics["submits_not_applied_total"],
			countAt(c, survivor), 0)
	})
}

func TestStateSurvivesARestartOfAllNodes(t *testing.T) {
	t.Parallel()
	longtest.Skip(t)
	synctest.Test(t, func(t *testing.T) {
		for _, size := range []int{1, 3} {
			c := started(t, size, newCounter)
			c.submit(0, "")
			c.closeAll()
			c.openAll(newCounter)
			assert.Equal(t, "2", c.submit(size-1, ""))
		}
	})
}

func TestANodeWithASnapshotOpensWithoutTheWitnessOfItsLog(t *testing.T) {
	t.Parallel()
	longtest.Skip(t)
	synctest.Test(t, func(t *testing.T) {
		c := started(t, 1, newCounter)
		commands := c.fillLog(0)
		c.awaitCheckpoints(0)
		c.closeAll()
		require.NoError(t, os.Remove(filepath.Join(c.configs[0].Dir, datadir.Incoming(0), "wal-synced")))
		c.open(0, newCounter)
		assert.Equal(t, strconv.Itoa(commands+1), c.submit(0, ""))
	})
}

func TestReplacedDiskFetchesTheState(t *testing.T) {
	t.Parallel()
	longtest.Skip(t)
	synctest.Test(t, func(t *testing.T) {
		c := started(t, 3, newCounter)
		commands := c.fillLog(0)
		c.awaitCheckpoints(0, 1)
		c.replaceDisk(2, newCounter)
		c.await(2, ready)
		c.awaitMetric(2, "transfers_total")
		require.NoError(t, c.nodes[0].Close()) // The replaced node is now needed for a quorum.
		assert.Equal(t, strconv.Itoa(commands+1), c.submit(2, ""))
	})
}

func TestErrorsTellWhetherTheCommandWasApplied(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		entered, release := make(chan struct{}), make(chan struct{})
		c := started(t, 1, func() *counter {
			return &counter{before: func(_ *counter, command replicate.Command) {
				if string(command.Data) == "slow" {
					close(entered)
					<-release
				}
			}}
		})
		node := c.nodes[0]
		_, err := node.Submit(c.ctx, make([]byte, replicate.MaxBytes+1))
		require.ErrorIs(t, err, replicate.ErrTooLarge)
		require.ErrorIs(t, err, replicate.ErrNotApplied)

		ctx, cancel := context.WithCancel(c.ctx)
		go func() { <-entered; cancel() }()
		_, err = node.Submit(ctx, []byte("slow"))
		close(release)
		require.ErrorIs(t, err, replicate.ErrUnknown)
		require.ErrorIs(t, err, context.Canceled)
		_, err = node.Submit(ctx, nil)
		require.ErrorIs(t, err, replicate.ErrNotApplied)
		require.ErrorIs(t, node.Read(ctx, func(*counter) { t.Error("called") }), context.Canceled)
		assert.Equal(t, "2", c.submit(0, ""))

		require.NoError(t, node.Close())
		_, err = node.Submit(c.ctx, nil)
		require.ErrorIs(t, err, replicate.ErrNotApplied)
		require.ErrorIs(t, err, replicate.ErrStopped)
		require.ErrorIs(t, node.Status().Err, replicate.ErrStopped)
		require.NoError(t, node.Wait())
	})
}

func TestNodeWithoutAQuorumServesOnlyLocalReads(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := formatted[*counter](t, 3)
		c.open(1, newCounter)
		ctx, cancel := context.WithTimeout(c.ctx, 200*time.Millisecond)
		defer cancel()
		_, err := c.nodes[1].Submit(ctx, nil)
		require.ErrorIs(t, err, replicate.ErrNotApplied)
		ctx, cancel = context.WithTimeout(c.ctx, 200*time.Millisecond)
		defer cancel()
		require.ErrorIs(t, c.nodes[1].Read(ctx, func(*counter) {}), context.DeadlineExceeded)
		require.NoError(t, c.nodes[1].ReadLocal(c.ctx, func(*counter) {}))
		assert.Equal(t, replicate.Status{Primary: -1, Self: 1, FeatureLevel: 5}, c.nodes[1].Status())
	})
}

// sizer returns as many bytes as its command names, and has no state.
type sizer struct{}

func (sizer) Apply(c replicate.Command) []byte {
	size, _ := strconv.Atoi(string(c.Data))
	return make([]byte, size)
}

func (sizer) Snapshot(io.Writer) error { return nil }
func (sizer) Restore(io.Reader) error  { return nil }

func TestResultsOfAnySizeArrive(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := started(t, 3, func() sizer { return sizer{} })
		var clients sync.WaitGroup
		c.awaitReady()
		for i := range 6 {
			clients.Go(func() {
				for _, size := range []int{0, 4096, 4097, 2 * replicate.MaxBytes} {
					result, err := c.trySubmit(i%3, []byte(strconv.Itoa(size)))
					assert.NoError(t, err)
					assert.Len(t, result, size)
				}
			})
		}
		clients.Wait()
	})
}

func TestEmptySnapshotIsTransferredAndRestored(t *testing.T) {
	t.Parallel()
	longtest.Skip(t)
	synctest.Test(t, func(t *testing.T) {
		newSizer := func() sizer { return sizer{} }
		c := started(t, 3, newSizer)
		c.fillLog(0)
		c.awaitCheckpoints(0, 1)
		c.replaceDisk(2, newSizer)
		c.awaitMetric(2, "transfers_total")
		require.NoError(t, c.nodes[2].Close())
		c.open(2, newSizer)
		c.await(2, ready)
	})
}
