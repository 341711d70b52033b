package replicate_test

import (
	"context"
	"errors"
	"io"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

var errSnapshot = errors.New("the snapshot is broken")

// snapshots is what a test knows of the snapshots of one node's machines.
type snapshots struct {
	calls, lastCount atomic.Int64
	fail             atomic.Bool
}

// observed is a counter that reports its snapshots.
type observed struct {
	*counter
	seen *snapshots
}

func (m observed) Snapshot(w io.Writer) error {
	m.seen.calls.Add(1)
	if m.seen.fail.Load() {
		return errSnapshot
	}
	m.seen.lastCount.Store(int64(m.Count))
	return m.counter.Snapshot(w)
}

// startObserved returns three nodes whose count is 1, and the snapshots of the backup replica 2.
func startObserved(t *testing.T) (*cluster[observed], *snapshots) {
	t.Helper()
	c, seen := formatted[observed](t, 3), make([]snapshots, 3)
	for i := range seen {
		c.open(i, func() observed { return observed{newCounter(), &seen[i]} })
	}
	c.submit(0, "")
	c.read(2, func(observed) {})
	seen[2].calls.Store(0) // The nodes have compared their first states.
	return c, &seen[2]
}

func TestACheckpointHasEachCompletedCommandAndIsTakenOnce(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c, seen := startObserved(t)
		c.submit(0, "")
		for range 2 {
			require.NoError(t, c.nodes[2].Checkpoint(c.ctx))
			assert.EqualValues(t, 2, seen.lastCount.Load())
			assert.EqualValues(t, 1, seen.calls.Load())
		}
		assert.NotZero(t, inspected(t, c.killedCopy(2).Dir).Groups[0].Referenced)
	})
}

func TestACheckpointEndsUnderConstantLoad(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c, seen := startObserved(t)
		ctx, stop := context.WithTimeout(c.ctx, 2*time.Second)
		var load sync.WaitGroup
		defer load.Wait()
		defer stop()
		load.Go(func() {
			for ; ctx.Err() == nil; pass(3 * time.Millisecond) {
				_, _ = c.nodes[0].Submit(ctx, nil) // The last one is cancelled.
			}
		})
		pass(100 * time.Millisecond)
		require.NoError(t, c.nodes[2].Checkpoint(ctx))
		assert.LessOrEqual(t, seen.calls.Load(), int64(2))
	})
}

func TestACheckpointReturnsTheErrorOfItsSnapshot(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c, seen := startObserved(t)
		seen.fail.Store(true)
		require.ErrorIs(t, c.nodes[2].Checkpoint(c.ctx), errSnapshot)
		assert.EqualValues(t, 1, seen.calls.Load())
		seen.fail.Store(false)
		require.NoError(t, c.nodes[2].Checkpoint(c.ctx))
	})
}

func TestACheckpointNeedsAPrimary(t *testing.T) {
	t.Parallel()
	runWired(t, 3, func(t *testing.T, w *wired) {
		w.split(2)
		w.submit(0, "")
		ctx, cancel := context.WithTimeout(w.ctx, 5*time.Second)
		defer cancel()
		require.Error(t, w.nodes[2].Checkpoint(ctx))
	})
}

// No checkpoint may end at the op that changes the voters.
func TestACheckpointEndsDirectlyAfterAChangeOfMembers(t *testing.T) {
	t.Parallel()
	runWired(t, 1, func(t *testing.T, w *wired) {
		for _, i := range []int{w.addVoter(), 0, w.addReader()} {
			require.NoError(t, w.nodes[i].Checkpoint(w.ctx))
		}
	})
}

func TestACheckpointOfAMachineOnDiskWritesNoSnapshot(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		files := &volume{}
		c := started(t, 1, files.open)
		for range 2 {
			c.submit(0, "")
			require.NoError(t, c.nodes[0].Checkpoint(c.ctx))
			covered := inspected(t, c.killedCopy(0).Dir).Groups[0].Referenced
			assert.EqualValues(t, c.nodes[0].Status().Committed, covered)
		}
	})
}

func TestTheOthersLearnOfTheLastCommitWithinATick(t *testing.T) {
	t.Parallel()
	runWired(t, 3, func(t *testing.T, w *wired) {
		reader := w.addReader()
		primary := w.nodes[0].Status().Primary
		for count := 2; count < 8; count++ {
			pass(time.Second + time.Duration(count)*37*time.Millisecond)
			w.submit(primary, "")
			pass(11 * time.Millisecond)
			for i := range reader + 1 {
				require.NoError(t, w.nodes[i].ReadLocal(w.ctx, func(m *counter) {
					assert.Equal(t, count, m.Count, "node %d", i)
				}))
			}
		}
	})
}

// largeState takes as long to restore as a large state does.
type largeState struct{ *counter }

func (m largeState) Restore(r io.Reader) error {
	pass(8 * time.Second)
	return m.counter.Restore(r)
}

func TestANodeCatchesUpWhileItsPeersCallCheckpoint(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		machine := func() largeState { return largeState{newCounter()} }
		c := started(t, 3, machine)
		c.submit(0, "")
		ctx, cancel := context.WithCancel(c.ctx)
		var peers sync.WaitGroup
		defer peers.Wait()
		defer cancel()
		for _, node := range c.nodes[:2] {
			require.NoError(t, node.Checkpoint(ctx))
			peers.Go(func() {
				for ; ctx.Err() == nil; pass(time.Second) {
					_, _ = node.Submit(ctx, nil)
				}
			})
			peers.Go(func() {
				for ; ctx.Err() == nil; pass(5 * time.Second) {
					_ = node.Checkpoint(ctx)
				}
			})
		}
		c.replaceDisk(2, machine)
		for seconds := 0; !c.nodes[2].Status().Ready; seconds++ {
			require.Less(t, seconds, 60, "%+v", c.nodes[2].Status())
			pass(time.Second)
		}
		assert.NoError(t, c.nodes[0].Checkpoint(ctx))
	})
}
