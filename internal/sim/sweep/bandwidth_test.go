package sweep

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/client"
)

// bandwidth is a link's megabits a second, and the size of its buffers. Linux keeps those of the
// mesh small. A proxy may take megabytes, and so hide from the sender how slow the link is.
type bandwidth struct{ megabits, bufferBytes int }

func (b bandwidth) apply(s *shape) string {
	s.bytesPerSecond, s.bufferBytes = b.megabits*megabit, b.bufferBytes
	return fmt.Sprintf("%dMbit,%dKiB", b.megabits, b.bufferBytes>>10)
}

var (
	bandwidths = []bandwidth{{16, 64 << 10}, {4, 64 << 10}, {4, 4 << 20}, {1, 4 << 20}, {1, 64 << 10}}

	narrowMesh = rowOf(bandwidths, func(c *conditions, b bandwidth) string {
		return b.apply(&c.mesh)
	})
	narrowClients = rowOf(bandwidths, func(c *conditions, b bandwidth) string {
		return b.apply(&c.clients)
	})
)

func timeFor(bytes int, s shape) time.Duration {
	return time.Duration(bytes) * time.Second / time.Duration(s.bytesPerSecond)
}

// requireSends lets some callers with a client each send batches of 1,000 byte messages.
func (w *world) requireSends(cause conditions, bottleneck shape, callers, count int) {
	b, messages := w.newBrokers(), batchOf(w.t, count, 1000)
	clients := make([]*client.Client, callers)
	for i := range clients {
		clients[i] = b.open(w.t.Context())
	}
	load := startLoad(callers, sends(clients, messages))
	each := timeFor(len(messages), bottleneck)
	if callers == 1 { // The batch crosses the two links in turn.
		each = timeFor(len(messages), cause.clients) + timeFor(len(messages), cause.mesh)
	}
	w.requireRate(cause, 1/each.Seconds(), load)
}

func TestLargeSendsCrossANarrowMesh(t *testing.T) {
	narrowMesh.each(t, func(w *world, cause conditions) { w.requireSends(cause, cause.mesh, 1, 900) })
}

func TestConcurrentSendsCrossANarrowMesh(t *testing.T) {
	long(t)
	narrowMesh.each(t, func(w *world, cause conditions) { w.requireSends(cause, cause.mesh, 16, 12) })
}

func TestLargeSendsCrossANarrowLinkFromTheClient(t *testing.T) {
	long(t)
	narrowClients.each(t, func(w *world, cause conditions) {
		w.requireSends(cause, cause.clients, 1, 900)
	})
}

func TestConcurrentSendsCrossANarrowLinkFromTheClients(t *testing.T) {
	long(t)
	narrowClients.each(t, func(w *world, cause conditions) {
		w.requireSends(cause, cause.clients, 4, 250)
	})
}

func TestLargePollsCrossANarrowLinkToTheClient(t *testing.T) {
	long(t)
	const count, size = 1000, 4000
	narrowClients.each(t, func(w *world, cause conditions) {
		c := w.newBrokers().open(w.t.Context())
		for range 10 {
			_, err := c.Send(w.t.Context(), jobs, batchOf(w.t, count/10, size), false)
			require.NoError(w.t, err)
		}
		w.requireRate(cause, 1/timeFor(size, cause.clients).Seconds(), startLoad(1, polls(c, count)))
	})
}

func TestLargeCommandsCrossANarrowMesh(t *testing.T) {
	const size = 250_000
	long(t)
	narrowMesh.each(t, func(w *world, cause conditions) {
		load := startLoad(4, w.newLibrary().primary.submits(make([]byte, size)))
		w.requireRate(cause, 1/timeFor(size, cause.mesh).Seconds(), load)
	})
}

// missedCommands of missedBytes each are what a node must fetch.
const missedCommands, missedBytes = 7, 500_000

func (w *world) missCommands() library {
	l := w.newLibrary()
	l.third.stop()
	for range missedCommands {
		l.primary.commit(w.t.Context(), make([]byte, missedBytes))
	}
	return l
}

func (w *world) requireCatchUp(cause conditions, m *member) {
	needed := noticeTime + timeFor(missedCommands*missedBytes, cause.mesh)
	w.requireTime(cause, needed, func(ctx context.Context) {
		m.open()
		m.awaitReady(ctx)
		require.NoError(w.t, m.Read(ctx, func(s *store) {
			require.EqualValues(w.t, missedCommands*missedBytes, s.padding.Load())
		}))
	})
}

func TestRepairCrossesANarrowMesh(t *testing.T) {
	long(t)
	narrowMesh.each(t, func(w *world, cause conditions) {
		l := w.missCommands()
		w.requireCatchUp(cause, l.third)
		require.Zero(w.t, l.third.Metrics()["transfers_total"])
	})
}

func TestStateTransferCrossesANarrowMesh(t *testing.T) {
	narrowMesh.each(t, func(w *world, cause conditions) {
		l := w.missCommands()
		l.releaseLogs()
		l.third.replaceDisk()
		w.requireCatchUp(cause, l.third)
		require.Positive(w.t, l.third.Metrics()["transfers_total"])
	})
}
