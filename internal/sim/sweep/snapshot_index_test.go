package sweep

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// A new node asks for a snapshot while a read holds up the sender's batch. The snapshot is written
// after that batch, so it must name the index after it. With an older one, the new node would take
// its own machine for faulty, and stop (R18).
func TestASnapshotHasTheIndexOfTheBatchThatItWaitedFor(t *testing.T) {
	t.Parallel()
	simulateFor(t, time.Minute, func(ctx context.Context, w *world) {
		l := w.loseThirdDisk()
		l.primary.commit(ctx, []byte{1}) // It opens a session, so the next op is a command.
		time.Sleep(time.Second)
		before := l.backup.snapshots.Load()
		require.NoError(w.t, l.backup.ReadLocal(ctx, func(*store) {
			l.primary.commit(ctx, []byte{2})
			time.Sleep(400 * time.Millisecond) // The backup learns of the commit.
			l.third.open()
			time.Sleep(time.Second)
		}))
		l.third.awaitReady(ctx)
		assert.Equal(w.t, before+1, l.backup.snapshots.Load(), "the backup was the sender")
		assert.Positive(w.t, l.third.Metrics()["transfers_total"])
		assert.Equal(w.t, l.primary.database.index.Load(), l.third.database.index.Load())
		assert.Equal(w.t, l.primary.database.padding.Load(), l.third.database.padding.Load())
	})
}
