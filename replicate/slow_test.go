package replicate_test

import (
	"context"
	"errors"
	"io"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/util/longtest"
	"github.com/viewstamp/viewstamp/replicate"
)

// hooked is a counter that calls the test from its methods. Each hook may be nil.
type hooked struct {
	counter
	snapshot func(io.Writer) error
	restore  func()
	close    func()
}

func (h *hooked) Snapshot(w io.Writer) error {
	if err := h.counter.Snapshot(w); err != nil || h.snapshot == nil {
		return err
	}
	return h.snapshot(w)
}

func (h *hooked) Restore(r io.Reader) error {
	if h.restore != nil {
		h.restore()
	}
	return h.counter.Restore(r)
}

func (h *hooked) Close() error {
	if h.close != nil {
		h.close()
	}
	return nil
}

func copiesOf(h hooked) func() *hooked { return func() *hooked { m := h; return &m } }

// calling returns counters that call a function before each command.
func calling(f func()) func() *counter {
	return func() *counter { return &counter{before: func(*counter, replicate.Command) { f() }} }
}

func (c *cluster[M]) eventually(holds func() bool) {
	c.t.Helper()
	require.Eventually(c.t, holds, patience, 5*time.Millisecond)
}

// burst submits commands from concurrent callers at all nodes, and returns how many have failed.
func (c *cluster[M]) burst(callers, commandsEach int) int64 {
	var running sync.WaitGroup
	var failed atomic.Int64
	for i := range callers {
		running.Go(func() {
			for range commandsEach {
				if _, err := c.trySubmit(i%len(c.nodes), nil); err != nil {
					failed.Add(1)
				}
			}
		})
	}
	running.Wait()
	return failed.Load()
}

// An op of 256 such commands outlasts the heartbeat timeout. A busy computer can cause a view
// change too, so one quiet round is enough.
func TestSlowApplyOnlyMakesCallersWait(t *testing.T) {
	t.Parallel()
	longtest.Skip(t)
	synctest.Test(t, func(t *testing.T) {
		var cost atomic.Int64
		//nolint:forbidigo // The sleep is the work of Apply.
		c := started(t, 3, calling(func() { time.Sleep(time.Duration(cost.Load())) }))
		c.burst(256, 10) // This opens the sessions.
		cost.Store(int64(8 * time.Millisecond))
		for c.ctx.Err() == nil {
			view := c.await(0, ready).View
			if c.burst(256, 2) == 0 && c.nodes[0].Status().View == view {
				return
			}
		}
		assert.Fail(t, "each round had a view change or a failed call")
	})
}

// A session takes an op of its own, and the primary's work for each grows with the queue.
func TestFirstBurstOpensFewSessions(t *testing.T) {
	t.Parallel()
	longtest.Skip(t)
	synctest.Test(t, func(t *testing.T) {
		const callers = 3000
		c := started(t, 3, newCounter)
		c.awaitReady()
		c.burst(callers, 1)
		countAt(c, 0)
		assert.Less(t, c.nodes[0].Status().Committed, uint64(callers*2/3))
	})
}

func TestStuckPrimaryIsReportedAndLosesItsRole(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		release := make(chan struct{})
		var stuck atomic.Int32
		stuck.Store(-1)
		c := formatted[*counter](t, 3)
		for i := range c.nodes {
			c.open(i, calling(func() {
				if int(stuck.Load()) == i {
					<-release
				}
			}))
		}
		primary := c.await(0, ready).Primary
		stuck.Store(int32(primary))
		assert.Equal(t, "1", c.submit((primary+1)%3, ""))
		c.await(primary, func(s replicate.Status) bool { return !s.Ready && s.Primary != primary })
		c.awaitLog(primary, "the state machine is stuck")

		close(release)
		c.await(primary, ready)
		assert.Equal(t, 1, countAt(c, primary))
	})
}

func TestStuckApplyIsNotBlamedOnTheDisk(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		entered, release := make(chan struct{}), make(chan struct{})
		defer close(release)
		c := started(t, 1, calling(func() { close(entered); <-release }))
		ctx, cancel := context.WithCancel(c.ctx)
		go func() { <-entered; cancel() }()
		_, err := c.nodes[0].Submit(ctx, nil)
		require.ErrorIs(t, err, replicate.ErrUnknown)
		c.awaitMetric(0, "machine_stuck")
		c.eventually(func() bool { return c.nodes[0].Metrics()["disk_stalled"] == 0 })
		require.EqualError(t, c.nodes[0].Close(),
			"the state machine is stuck: Apply has not returned for 3s")
	})
}

// holdRead begins a read that lasts until the test ends.
func holdRead(c *cluster[*counter]) {
	inside := make(chan struct{})
	go func() { _ = c.nodes[0].Read(c.ctx, func(*counter) { close(inside); <-c.ctx.Done() }) }()
	<-inside
}

func TestReadKeepsItsDeadlineBehindAnother(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := started(t, 1, newCounter)
		holdRead(c)
		ctx, cancel := context.WithTimeout(c.ctx, 100*time.Millisecond)
		defer cancel()
		err := c.nodes[0].ReadLocal(ctx, func(*counter) { assert.Fail(t, "two reads overlap") })
		require.ErrorIs(t, err, context.DeadlineExceeded)
		require.NoError(t, c.ctx.Err())
	})
}

func TestConcurrentReadsOverlapButNotWithApply(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := formatted[*counter](t, 1)
		c.configs[0].ConcurrentReads = true
		c.open(0, newCounter)
		c.awaitLog(0, "the cluster has its identity") // That op would wait between the two reads.
		c.submit(0, "")
		holdRead(c)
		assert.Equal(t, 1, countAt(c, 0))
		go func() { _, _ = c.nodes[0].Submit(c.ctx, nil) }()
		c.awaitLog(0, "the function of a read")
		assert.InDelta(t, 1, c.nodes[0].Metrics()["commands_applied_total"], 0)
	})
}

func TestPeersKeepTheirLogDuringASlowRestore(t *testing.T) {
	t.Parallel()
	longtest.Skip(t)
	synctest.Test(t, func(t *testing.T) {
		c := started(t, 3, copiesOf(hooked{}))
		require.NoError(t, c.nodes[2].Close())
		c.fillLog(0)
		c.awaitMetric(0, "snapshots_total")
		c.awaitMetric(1, "snapshots_total")
		c.fillLog(0) // A primary keeps the log of one snapshot for a backup.
		var restores atomic.Int32
		release := make(chan struct{})
		c.replaceDisk(2, copiesOf(hooked{restore: func() { restores.Add(1); <-release }}))
		c.eventually(func() bool { return restores.Load() > 0 })
		before := c.nodes[0].Metrics()["snapshots_total"]
		for range 3 { // Each would make a snapshot due.
			c.fillLog(0)
		}
		assert.LessOrEqual(t, c.nodes[0].Metrics()["snapshots_total"], before+1, "one may have begun")
		close(release)
		c.await(2, ready)
	})
}

func TestFailedSnapshotIsTriedAgain(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := formatted[*hooked](t, 1)
		var calls atomic.Int32
		c.open(0, copiesOf(hooked{snapshot: func(io.Writer) error {
			if calls.Add(1) == 1 {
				return errors.New("database is busy")
			}
			return nil
		}}))
		assert.Equal(t, 9, c.fillLog(0))
		c.awaitMetric(0, "snapshots_total")
		assert.InDelta(t, 1, c.nodes[0].Metrics()["snapshots_failed_total"], 0)
		c.awaitLog(0, "database is busy")
	})
}

// Bindings of C stores pin their thread for a transaction.
func TestSnapshotMayLockItsThread(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := started(t, 1, copiesOf(hooked{snapshot: func(w io.Writer) error {
			runtime.LockOSThread()
			defer runtime.UnlockOSThread()
			_, err := w.Write(make([]byte, 5<<20))
			return err
		}}))
		c.submit(0, "")
		require.NoError(t, c.nodes[0].Close())
		assert.Greater(t, c.nodes[0].Metrics()["snapshot_bytes"], float64(5<<20))
	})
}

func TestEachBootMakesOneMachineAndClosesIt(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var made, closed atomic.Int32
		newMachine := func() *hooked { made.Add(1); return &hooked{close: func() { closed.Add(1) }} }
		c := formatted[*hooked](t, 1)
		for boots := range int32(2) {
			c.open(0, newMachine)
			c.submit(0, "")
			assert.Equal(t, []int32{boots + 1, boots}, []int32{made.Load(), closed.Load()})
			require.NoError(t, c.nodes[0].Close())
		}
		assert.EqualValues(t, 2, closed.Load())
	})
}
