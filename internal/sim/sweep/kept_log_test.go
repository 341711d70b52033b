package sweep

import (
	"bytes"
	"context"
	"math"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/util/cpu"
)

// The log that is kept for a member which is down must slow nobody else.

func (m *member) walFiles() []string {
	names, err := filepath.Glob(filepath.Join(m.config.Dir, "wal", "*.wal"))
	require.NoError(m.world.t, err)
	return names
}

// missLargeCommands fills more than two WAL files, and waits for a snapshot.
func (m *member) missLargeCommands(ctx context.Context) {
	for range 16 {
		m.commit(ctx, make([]byte, 1<<20))
	}
	m.missPeriods(ctx, 1)
}

func (m *member) keepsLargeCommands() bool { return len(m.walFiles()) > 2 }

func TestCheckpointsGoOnBesideAKeptLogWhichABlankMemberEnds(t *testing.T) {
	t.Parallel()
	simulateFor(t, time.Hour, func(ctx context.Context, w *world) {
		l := w.newLibrary()
		l.third.stop()
		before := l.backup.checkpoints()
		l.primary.missLargeCommands(ctx)
		assert.Greater(w.t, l.backup.checkpoints(), before)
		assert.True(w.t, l.primary.keepsLargeCommands() && l.backup.keepsLargeCommands())

		l.third.replaceDisk()
		l.third.open()
		time.Sleep(time.Second) // The link would need 2.7 s for the kept log.
		assert.False(w.t, l.primary.keepsLargeCommands() || l.backup.keepsLargeCommands())
		l.third.awaitReady(ctx)
	})
}

// The checkpoint that covers the op exists already, or has yet to be taken.
func TestAnUnreadableOpEndsTheKeptLog(t *testing.T) {
	t.Parallel()
	for periods := range 2 {
		simulateFor(t, time.Hour, func(ctx context.Context, w *world) {
			l, marked := w.newLibrary(), []byte("the marked command")
			l.third.stop()
			l.primary.commit(ctx, marked)
			for range 200 {
				l.primary.commit(ctx, nil)
			}
			l.primary.missPeriods(ctx, periods)
			name := l.backup.walFiles()[0]
			content, err := os.ReadFile(name)
			require.NoError(w.t, err)
			content[bytes.Index(content, marked)] ^= 1
			require.NoError(w.t, os.WriteFile(name, content, 0o600))

			l.primary.stop()
			l.third.open()
			soon, cancel := context.WithTimeout(ctx, 10*time.Second)
			defer cancel()
			l.backup.commit(soon, nil)
			assert.Positive(w.t, l.third.Metrics()["transfers_total"])
		})
	}
}

// BenchmarkCatchUp reports the CPU time of all three nodes, from the start of one that has missed
// some ops until it is ready. Ten times the ops should take about ten times as long.
func BenchmarkCatchUp(b *testing.B) {
	var short, long float64
	for b.Loop() {
		short += catchUpSeconds(b, 18_000)
		long += catchUpSeconds(b, 180_000)
	}
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(short/float64(b.N), "cpu-s/18000")
	b.ReportMetric(long/float64(b.N), "cpu-s/180000")
	b.ReportMetric(long/short, "ratio")
}

func catchUpSeconds(b *testing.B, ops int) float64 {
	ctx, cancel := context.WithTimeout(b.Context(), 20*time.Minute)
	defer cancel()
	w := newWorld(b) // It runs in real time, so its links and syncs take none.
	w.set(conditions{mesh: shape{bytesPerSecond: math.MaxInt, bufferBytes: 1 << 20}})
	l := w.newLibrary()
	defer l.primary.stop()
	defer l.backup.stop()
	l.third.stop()
	for range ops {
		l.primary.commit(ctx, make([]byte, 100))
	}
	before := cpu.Seconds()
	l.third.open()
	defer l.third.stop()
	l.third.awaitReady(ctx)
	took := cpu.Seconds() - before
	require.Zero(b, l.third.Metrics()["transfers_total"], "it has restored a snapshot")
	require.GreaterOrEqual(b, l.third.database.padding.Load(), uint64(100*ops))
	return took
}
