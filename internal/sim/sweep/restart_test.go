package sweep

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/viewstamp/viewstamp/internal/util/longtest"
)

// A node with a machine on disk that returns with its files must get what it lacks from the log.

// snapshotPeriod is the time after which a snapshot is due, however few the commands are.
const snapshotPeriod = 68 * time.Second

func (m *member) checkpoints() int { return int(m.Metrics()["snapshots_total"]) }

// missPeriods submits commands, each so late that a snapshot is due after it.
func (m *member) missPeriods(ctx context.Context, periods int) {
	for range periods {
		time.Sleep(snapshotPeriod)
		m.commit(ctx, nil)
	}
	time.Sleep(5 * time.Second) // The primary waits a little for its backups.
}

func TestARestartFetchesNoDatabase(t *testing.T) {
	t.Parallel()
	sizes := longtest.Size([]int{3, 5}, []int{3})
	for _, size := range sizes {
		t.Run(fmt.Sprint(size, " nodes"), func(t *testing.T) {
			t.Parallel()
			simulateFor(t, time.Hour, func(ctx context.Context, w *world) {
				all := w.newMembers(size)
				for i, m := range all {
					m.stop()
					all[(i+1)%size].missPeriods(ctx, 1)
					m.open()
					m.awaitReady(ctx)
					assert.Zero(w.t, m.Metrics()["transfers_total"], "node %d", i)
					if testing.Short() {
						return
					}
				}
				all[0].missLargeCommands(ctx)
				for i, m := range all {
					assert.False(w.t, m.keepsLargeCommands(), "node %d keeps its log for nobody", i)
				}
			})
		})
	}
}

// The returning node needs several periods for what it has missed, and its peers must wait for it.
func TestARestartOnASlowLinkFetchesNoDatabase(t *testing.T) {
	t.Parallel()
	long(t)
	simulateFor(t, time.Hour, func(ctx context.Context, w *world) {
		l := w.newLibrary()
		l.third.stop()
		for range 200 {
			l.primary.commit(ctx, make([]byte, 100<<10))
		}
		slow := usual
		slow.mesh = shape{200 * time.Millisecond, megabit, 64 << 10}
		w.set(slow)
		defer l.primary.submitEach(ctx, 5*time.Second)()
		began := time.Now()
		l.third.open()
		l.third.awaitReady(ctx)
		assert.Greater(w.t, time.Since(began), snapshotPeriod)
		assert.Zero(w.t, l.third.Metrics()["transfers_total"])
	})
}

// One release, whatever its cause, makes the log useless to the member that is down.
func TestAShortDiskEndsTheLogForAMemberOnceAndForAll(t *testing.T) {
	t.Parallel()
	long(t)
	simulateFor(t, time.Hour, func(ctx context.Context, w *world) {
		l := w.newLibrary()
		l.third.stop()
		l.primary.missPeriods(ctx, 2)

		short := usual
		short.freeBytes = 10 << 20
		w.set(short)
		l.primary.missPeriods(ctx, 1)

		w.set(usual)
		l.primary.missLargeCommands(ctx)
		assert.False(w.t, l.backup.keepsLargeCommands())
		l.third.open()
		l.third.awaitReady(ctx)
		assert.Positive(w.t, l.third.Metrics()["transfers_total"])
	})
}

// The others take a command in each minute, so their logs stay within their limits.
func TestAMemberThatWasDownForHoursFetchesNoDatabase(t *testing.T) {
	t.Parallel()
	long(t)
	simulateFor(t, 3*time.Hour, func(ctx context.Context, w *world) {
		l := w.newLibrary()
		l.third.stop()
		l.primary.missPeriods(ctx, 2)
		for range 120 {
			time.Sleep(time.Minute)
			l.primary.commit(ctx, []byte{1})
		}
		l.third.open()
		l.third.awaitReady(ctx)
		l.third.commit(ctx, nil)
		assert.Zero(w.t, l.third.Metrics()["transfers_total"])
	})
}
