package process

import (
	"errors"
	"path"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/runtime/replica"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
	"github.com/viewstamp/viewstamp/internal/storage/wal"
)

// All shards run during a sync, also that of the worker which waits for it. The next sync covers
// the records that they have queued meanwhile.
func TestShardsRunDuringASync(t *testing.T) {
	t.Parallel()
	b := newAppending(t, 2, 4)
	b.disk.Hold(datadir.Log)
	b.append(t, 0)
	take(t, b.disk.Waiting, "an append")
	for range 100 {
		for g := range 4 {
			b.append(t, g)
		}
	}
	_, syncs := b.storage.Counts()
	assert.Zero(t, syncs, "the sync has not returned")
	b.disk.Let <- nil
	// No worker was woken. The one that held the queue has checked it again.
	take(t, b.disk.Waiting, "the others")
	b.disk.Let <- nil
	b.disk.Hold()
	b.end(t)
	assert.False(t, b.storage.Ready(replica.WALQueue))
	batches, syncs := b.storage.Counts()
	assert.Equal(t, []int{2, 2}, []int{batches, syncs})
}

// No later record arrives that would make a worker check the queue again.
func TestEachRecordOfConcurrentShardsIsStored(t *testing.T) {
	t.Parallel()
	const groups, rounds = 3, 6000
	b := newHosting(t, groups, groups, -1, registers)
	for range rounds {
		var clients sync.WaitGroup
		for g := range groups {
			clients.Go(func() { b.ask(t, g) })
		}
		clients.Wait()
		for g := range groups {
			b.answered(t, g)
		}
	}
	b.end(t)
	for s := range b.shards {
		require.Len(t, b.heard[s], rounds)
		for _, r := range b.heard[s] {
			_, err := b.storage.Read(r.group, r.id)
			require.NoError(t, err)
		}
	}
}

// A worker that finds the queue locked returns, and relies on the holder to store its record.
func TestWorkerChecksTheQueueAgainAfterUnlockingIt(t *testing.T) {
	t.Parallel()
	const askers, rounds, spread = 2, 40000, 8191
	b := newAppending(t, askers, askers)
	b.end(t) // Only the test's goroutines serve the queue.
	var asked, gone atomic.Int64
	round := func(g, n int) {
		asked.Add(1)
		for asked.Load() < int64(askers*n) {
			runtime.Gosched()
		}
		for range g * n % spread {
			asked.Load() // This varies the delay between the two goroutines.
		}
		b.ask(g)
		assert.NoError(t, b.serveWAL(t.Context()))
		gone.Add(1)
	}
	var running sync.WaitGroup
	forgotten := 0
	// The goroutines spin, so a busy machine gets fewer rounds.
	var last atomic.Int64
	last.Store(rounds)
	deadline := time.Now().Add(inTime)
	for g := range askers {
		running.Go(func() {
			for n := 1; n <= int(last.Load()); n++ {
				if g == 0 && time.Now().After(deadline) {
					last.Store(int64(n))
				}
				round(g, n)
				for gone.Load() < int64(askers*n) {
					runtime.Gosched()
				}
				if g == 0 && b.storage.Ready(replica.WALQueue) {
					forgotten++
				}
			}
		})
	}
	running.Wait()
	assert.Zero(t, forgotten)
}

// The order holds across all hosts of a shard, whichever workers have written the records.
func TestCompletionsComeInTheOrderOfTheLog(t *testing.T) {
	t.Parallel()
	const shards, groups, asks = 2, 8, 500
	b := newHosting(t, shards, groups, -1, registers)
	var clients sync.WaitGroup
	for g := range groups {
		clients.Go(func() {
			for range asks {
				b.ask(t, g)
			}
		})
	}
	clients.Wait()
	for g := range groups {
		for range asks {
			b.answered(t, g)
		}
	}
	b.end(t)
	require.NoError(t, b.storage.Close())
	_, report, err := wal.Open(b.memory, walConfig(2))
	require.NoError(t, err)
	logged := make([][]loggedOp, shards)
	for _, r := range report.Records {
		if r.Kind == wal.KindPrepare {
			s := int(r.Group) % shards
			logged[s] = append(logged[s], loggedOp{r.Group, r.ID()})
		}
	}
	for s := range logged {
		require.Len(t, logged[s], groups/shards*asks)
		require.Equal(t, logged[s], b.heard[s], "shard %d", s)
	}
}

func TestADiskThatFailsEndsTheWorkers(t *testing.T) {
	t.Parallel()
	b := newAppending(t, 2, 2)
	b.disk.Hold(datadir.Log)
	b.append(t, 1)
	take(t, b.disk.Waiting, "an append")
	broken := errors.New("the disk is broken")
	b.disk.Let <- broken
	require.ErrorIs(t, b.work.Wait(), broken)
	require.ErrorIs(t, b.storage.Err(), broken)
	b.stop()
}

// A checkpoint ends with a state record in the WAL. That record must be written while the snapshot
// of another group is still being synced.
func TestTheLogDoesNotWaitForTheNextSnapshot(t *testing.T) {
	t.Parallel()
	const ops = 4 // between two checkpoints
	b := newHosting(t, 2, 2, ops, registers)
	b.disk.Hold(datadir.Snapshots(0), datadir.Snapshots(1))
	for range ops {
		b.ask(t, 0)
		b.answered(t, 0)
	}
	assert.Contains(t, take(t, b.disk.Waiting, "a checkpoint"), datadir.Snapshots(0))
	for range ops + 1 { // The last is stored behind what the next checkpoint waits for.
		b.ask(t, 1)
		b.answered(t, 1)
	}
	b.disk.Hold(datadir.Snapshots(1), datadir.Log)
	b.disk.Let <- nil
	var synced []string
	for range 2 { // Either may come first.
		synced = append(synced, path.Dir(take(t, b.disk.Waiting, "a sync of each queue")))
	}
	assert.ElementsMatch(t, []string{datadir.Snapshots(1), datadir.Log}, synced)
	b.disk.Hold()
	b.disk.Let <- nil
	b.disk.Let <- nil
	b.end(t)
}
