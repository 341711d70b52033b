package process

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// startWorkers starts a shard's workers with the test's ticks and WAL queue. wait returns their
// errors.
func startWorkers(
	ctx context.Context, s *Shard, ticks chan time.Time, serve func() error,
) (wait func() []error) {
	var running sync.WaitGroup
	failed := make([]error, workers)
	for i := range failed {
		running.Go(func() { failed[i] = s.run(ctx, ticks, nil, serve) })
	}
	return func() []error { running.Wait(); return failed }
}

func TestTwoWorkersKeepTheOrderOfEvents(t *testing.T) {
	t.Parallel()
	const events = 20000
	ctx, stop := context.WithCancel(t.Context())
	s := newShard(time.Millisecond)
	var served atomic.Int64
	wait := startWorkers(ctx, s, make(chan time.Time), func() error { served.Add(1); return nil })
	var seen []int // The shard's lock guards it.
	for i := range events {
		require.NoError(t, s.Do(ctx, func() { seen = append(seen, -1) }))
		for !s.offer(event{call: func() { seen = append(seen, i) }}) {
			t.Fatal("the inbox is full")
		}
	}
	require.NoError(t, s.Do(ctx, func() {}))
	stop()
	assert.Equal(t, make([]error, workers), wait())
	require.Len(t, seen, 2*events)
	for i := range events {
		require.Equal(t, []int{-1, i}, seen[2*i:2*i+2])
	}
	assert.Positive(t, served.Load(), "a worker serves the WAL after an iteration")
}

func TestACallerRunsOnlyAnIdleShardWhoseWorkersRun(t *testing.T) {
	t.Parallel()
	s, calls, walReady := newShard(time.Millisecond), 0, false
	call := func() { calls++ }
	assert.False(t, s.TryDo(call), "before the start")

	s.setWALReady(func() bool { return walReady })
	assert.True(t, s.TryDo(func() { assert.False(t, s.TryDo(call), "during an iteration") }))
	assert.Empty(t, s.wake)
	walReady = true
	assert.True(t, s.TryDo(call))
	assert.Len(t, s.wake, 1, "a worker must write the WAL")

	require.True(t, s.offer(event{call: func() {}}))
	assert.False(t, s.TryDo(call), "before an earlier event")
	s.iterate(func() { s.take(iterationEvents) })

	ctx, stop := context.WithCancel(t.Context())
	stop()
	startWorkers(ctx, s, nil, func() error { return nil })()
	assert.False(t, s.TryDo(call), "after the end")
	assert.Equal(t, 1, calls)
}

// The ticks wait for the shard's lock, and with thousands of clients more events always wait.
func TestGatheringTakesNoMoreEventsThanOneIterationMay(t *testing.T) {
	t.Parallel()
	for _, first := range []int{1, iterationEvents - 1, iterationEvents} {
		s, handled := newShard(time.Millisecond), 0
		for range 4000 {
			require.True(t, s.offer(event{call: func() { handled++ }}))
		}
		s.working[0] = nil // A host has gathered requests.
		s.gather(iterationEvents - first + s.take(first))
		assert.Equal(t, iterationEvents, handled)
	}
}

// Concurrent callers must not leave an event in the inbox without waking a worker.
func TestNoEventWaitsForAnother(t *testing.T) {
	t.Parallel()
	ctx, stop := context.WithCancel(t.Context())
	s := newShard(time.Millisecond)
	wait := startWorkers(ctx, s, make(chan time.Time), func() error { return nil })
	var clients sync.WaitGroup
	handled := 0 // The shard's lock guards it.
	for range 8 {
		clients.Go(func() {
			for range 2000 {
				assert.NoError(t, s.Do(ctx, func() { handled++ }))
			}
		})
	}
	clients.Wait()
	stop()
	wait()
	assert.Equal(t, 8*2000, handled)
}

// The second case is the negative control: without the lock, both workers wait for the disk.
func TestEventsAndTicksGoOnWhileAWorkerWaitsForTheDisk(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name  string
		locks bool // Only the worker that holds the queue waits for the disk.
	}{{"one worker holds the queue", true}, {"each worker waits", false}} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			ctx, stop := context.WithCancel(t.Context())
			s := newShard(time.Nanosecond)
			ticks := make(chan time.Time)
			var queue sync.Mutex
			waiting, disk := make(chan struct{}, workers), make(chan struct{})
			wait := startWorkers(ctx, s, ticks, func() error {
				if c.locks && !queue.TryLock() {
					return nil
				}
				waiting <- struct{}{}
				<-disk
				if c.locks {
					queue.Unlock()
				}
				return nil
			})
			s.wakeWorker()
			<-waiting
			if c.locks {
				for range 100 {
					require.NoError(t, s.Do(ctx, func() {}))
					ticks <- time.Time{}
				}
			} else {
				s.wakeWorker()
				<-waiting
				select {
				case ticks <- time.Time{}:
					t.Error("no worker is free")
				default:
				}
			}
			stop()
			close(disk)
			wait()
		})
	}
}

func TestAWorkerEndsWithTheErrorOfTheDisk(t *testing.T) {
	t.Parallel()
	ctx, stop := context.WithCancel(t.Context())
	s := newShard(time.Millisecond)
	broken := errors.New("broken")
	wait := startWorkers(ctx, s, make(chan time.Time), func() error { stop(); return broken })
	s.wakeWorker()
	assert.Contains(t, wait(), broken)
}

// After a pause of the process, each worker may hold a tick.
func TestSimultaneousTicksCountOnce(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name string
		tick time.Duration
		one  bool
	}{{"at once", time.Hour, true}, {"one after the other", 0, false}} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			s := newShard(c.tick)
			s.tickGroups()
			first := s.lastTick
			s.tickGroups()
			assert.Equal(t, c.one, s.lastTick.Equal(first))
		})
	}
}
