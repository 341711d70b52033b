package sweep

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

var (
	costs = seconds(0.01, 0.05, 0.15, 0.22, 0.3, 0.45, 0.7, 1)

	slowTransactions = rowOf(costs, func(c *conditions, d time.Duration) string {
		c.transaction = d
		return fmt.Sprint(d)
	})
	slowSyncs = rowOf(costs, func(c *conditions, d time.Duration) string {
		c.sync = d
		return fmt.Sprint(d)
	})
)

const submitters = 128

// allowedCommands returns the rate of the submitters. Each call waits for the transaction or sync
// that has already begun, and then for its own.
func allowedCommands(cost time.Duration) float64 { return submitters / (2 * cost).Seconds() }

func TestCommandsShareSlowTransactions(t *testing.T) {
	long(t)
	slowTransactions.each(t, func(w *world, cause conditions) {
		load := startLoad(submitters, w.newLibrary().primary.submits(nil))
		w.requireRate(cause, allowedCommands(cause.transaction), load)
	})
}

// A disk that needs a second counts as one that does not answer, so the primary may hand over. Its
// callers stay on their node. They must then reach the rate that a backup had before the cause.
func TestCommandsShareSlowSyncs(t *testing.T) {
	long(t)
	slowSyncs.each(t, func(w *world, cause conditions) {
		l := w.newLibrary()
		atBackup := startLoad(submitters, l.backup.submits(nil))
		time.Sleep(time.Second)
		rate := atBackup.rate(2 * time.Second)
		atBackup.stop()
		require.Positive(w.t, rate, atBackup.describeFailures())

		load := startLoad(submitters, l.primary.submits(nil))
		load.relayed = func() (float64, bool) {
			return rate, l.primary.Status().Primary != l.primary.config.Self
		}
		w.t.Logf("a backup takes %.0f commands a second", rate)
		w.requireRate(cause, allowedCommands(cause.sync), load)
	})
}

func TestADiskIsReplacedWithSlowSyncs(t *testing.T) {
	// The new node creates its WAL, records its peers, adopts the view, and installs the checkpoint,
	// after the sender has exported it.
	const syncs = 30
	long(t)
	slowSyncs.each(t, func(w *world, cause conditions) {
		l := w.missCommands()
		l.releaseLogs()
		l.third.replaceDisk()
		w.requireTime(cause, noticeTime+syncs*cause.sync, func(ctx context.Context) {
			l.third.open()
			l.third.awaitReady(ctx)
		})
	})
}

func TestNodesWithSlowSyncsFailOver(t *testing.T) {
	// Each node stores the view and then the log with the view, and the command needs a sync.
	const syncs = 8
	long(t)
	slowSyncs.each(t, func(w *world, cause conditions) {
		l := w.newLibrary()
		w.requireTime(cause, noticeTime+syncs*cause.sync, func(ctx context.Context) {
			l.primary.beginStop()
			time.Sleep(10 * time.Millisecond)
			l.third.commit(ctx, nil)
		})
	})
}
