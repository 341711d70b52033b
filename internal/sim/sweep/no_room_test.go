package sweep

import (
	"context"
	"log/slog"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/client"
	"github.com/viewstamp/viewstamp/impl/protocol"
)

// A node that returns without room for what it has missed must say so, until it has caught up.

// noRoomLog counts the warnings of a lack of room for missed data.
type noRoomLog struct{ warnings atomic.Int32 }

func (l *noRoomLog) Write(line []byte) (int, error) {
	text := string(line)
	if strings.Contains(text, "WARN") && strings.Contains(text, "no room for") {
		l.warnings.Add(1)
	}
	return len(line), nil
}

func (l *noRoomLog) logger() *slog.Logger { return slog.New(slog.NewTextHandler(l, nil)) }

// returnWithoutRoom lets the third node miss 80 MiB, and starts it with 8 MiB free.
func (l library) returnWithoutRoom(ctx context.Context, meanwhile func()) *noRoomLog {
	l.third.stop()
	for range 160 {
		l.primary.commit(ctx, make([]byte, 512<<10))
	}
	meanwhile()
	log := new(noRoomLog)
	l.third.config.Log = log.logger()
	l.third.world.leaveFree(l.third.config.Dir, 8<<20)
	l.third.open()
	return log
}

// fastLinks carry the missed data in well under a second.
func fastLinks() conditions {
	c := usual
	c.mesh = shape{time.Millisecond, 2000 * megabit, 1 << 20}
	c.clients = c.mesh
	return c
}

func TestANodeWithoutRoomToCatchUpReportsAFullDisk(t *testing.T) {
	long(t)
	t.Parallel()
	// The peers release their logs before the node returns, or once it is stuck.
	for name, releasedBefore := range map[string]bool{
		"no room for the kept log": false, "no room for the state": true,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			simulateFor(t, time.Hour, func(ctx context.Context, w *world) {
				w.set(fastLinks())
				l := w.newLibrary()
				log := l.returnWithoutRoom(ctx, func() {
					if releasedBefore {
						l.releaseLogs()
					}
				})
				time.Sleep(10 * time.Second)
				for range 20 {
					time.Sleep(100 * time.Millisecond)
					require.False(w.t, l.third.Status().Ready)
					require.Positive(w.t, l.third.Metrics()["disk_full"])
				}
				w.leaveFree(l.third.config.Dir, 1<<30)
				l.third.awaitReady(ctx)
				time.Sleep(time.Second)
				metrics := l.third.Metrics()
				assert.Zero(w.t, metrics["disk_full"])
				assert.Positive(w.t, metrics["transfers_total"])
				assert.EqualValues(w.t, 1, log.warnings.Load())
			})
		})
	}
}

// Another program takes all space that the node frees, so the node cannot even store its view.
func TestANodeWithoutRoomForItsSuperblockReportsAFullDisk(t *testing.T) {
	long(t)
	t.Parallel()
	for lasts, warnings := range map[time.Duration]int{1900 * time.Millisecond: 0, time.Minute: 1} {
		t.Run(lasts.String(), func(t *testing.T) {
			t.Parallel()
			simulateFor(t, time.Hour, func(ctx context.Context, w *world) {
				w.set(fastLinks())
				l := w.newLibrary()
				log := l.returnWithoutRoom(ctx, func() {})
				w.leaveFree(l.third.config.Dir, -1<<30)
				time.Sleep(lasts)
				require.False(w.t, l.third.Status().Ready)
				assert.Equal(w.t, warnings > 0, l.third.Metrics()["disk_full"] > 0)

				w.leaveFree(l.third.config.Dir, 1<<30)
				l.third.awaitReady(ctx)
				time.Sleep(time.Second)
				assert.Zero(w.t, l.third.Metrics()["disk_full"])
				assert.EqualValues(w.t, warnings, log.warnings.Load())
			})
		})
	}
}

func TestABriefLackOfRoomIsNotReported(t *testing.T) {
	t.Parallel()
	simulateFor(t, time.Hour, func(ctx context.Context, w *world) {
		w.set(fastLinks())
		l := w.newLibrary()
		log := l.returnWithoutRoom(ctx, func() {})
		time.Sleep(1900 * time.Millisecond)
		require.False(w.t, l.third.Status().Ready)
		w.leaveFree(l.third.config.Dir, 1<<30)
		l.third.awaitReady(ctx)
		assert.Zero(w.t, log.warnings.Load())
	})
}

// The broker's own measure of free space does not see a quota.
func TestABrokerWithoutRoomToCatchUpReportsFullStorage(t *testing.T) {
	long(t)
	t.Parallel()
	simulateFor(t, time.Hour, func(ctx context.Context, w *world) {
		w.set(fastLinks())
		w.hasQuotas.Store(true)
		b := w.newBrokers()
		b.missMessages(ctx, 2, 40)
		log := new(noRoomLog)
		w.leaveFree(b.configs[2].DataDir, 4<<20)
		b.startWith(2, log.logger())
		time.Sleep(20 * time.Second)
		require.False(w.t, b.status(ctx, 2).Ready)
		assert.True(w.t, b.status(ctx, 2).StorageFull)

		w.leaveFree(b.configs[2].DataDir, 1<<30)
		b.awaitReady(ctx, 2)
		time.Sleep(time.Second)
		assert.False(w.t, b.status(ctx, 2).StorageFull)
		assert.EqualValues(w.t, 1, log.warnings.Load(), "one warning for both partitions")
	})
}

// wideMessageBytes is the size of each message of missMessages.
const wideMessageBytes = 520_000

// missMessages creates a topic, stops node 2, and then sends some messages to each partition.
func (b *brokers) missMessages(ctx context.Context, partitions uint32, messages int) {
	t, c := b.world.t, b.open(ctx)
	_, err := c.CreateTopic(ctx, jobs.Stream, "wide", partitions)
	require.NoError(t, err)
	time.Sleep(3 * time.Second)
	b.stops[2]()
	message := batchOf(t, 1, wideMessageBytes)
	for p := range partitions {
		to := client.Partition{Stream: jobs.Stream, Topic: protocol.Named("wide"), ID: p}
		for range messages {
			_, err := c.Send(ctx, to, message, false)
			require.NoError(t, err)
		}
	}
	time.Sleep(20 * time.Second) // The partitions take their checkpoints.
}
