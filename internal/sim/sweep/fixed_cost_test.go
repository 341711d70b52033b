package sweep

import (
	"context"
	"fmt"
	"testing"
	"time"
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

// requireCommands lets 128 callers submit. Each call waits for the transaction or sync that has
// already begun, and then for its own.
func requireCommands(w *world, cause conditions) {
	const callers = 128
	load := startLoad(callers, w.newLibrary().primary.submits(nil))
	w.requireRate(cause, callers/(2*max(cause.transaction, cause.sync)).Seconds(), load)
}

func TestCommandsShareSlowTransactions(t *testing.T) { slowTransactions.each(t, requireCommands) }

func TestCommandsShareSlowSyncs(t *testing.T) {
	long(t)
	slowSyncs.each(t, requireCommands)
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
