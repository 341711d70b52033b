package sweep

import (
	"context"
	"errors"
	"io"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/replicate"
)

// In these cases a second event comes while the first is pending.

// beginTransfer returns once the third node has fetched a part of a state of 3.5 MB.
func (w *world) beginTransfer() library {
	l := w.missCommands()
	l.releaseLogs()
	l.third.replaceDisk()
	if l.backup.Status().Primary == l.backup.config.Self {
		l.primary, l.backup = l.backup, l.primary
	}
	narrow := usual
	narrow.mesh.bytesPerSecond = 8 * megabit
	w.set(narrow)
	l.third.open()
	hasBegun := func() bool { return l.third.Metrics()["transfer_bytes_total"] > 0 }
	require.Eventually(w.t, hasBegun, patience, 10*time.Millisecond)
	require.Zero(w.t, l.third.Metrics()["transfers_total"])
	return l
}

func TestATransferEndsWhateverHappensDuringIt(t *testing.T) {
	long(t)
	t.Parallel()
	for name, event := range map[string]func(context.Context, library){
		"the view changes": func(ctx context.Context, l library) {
			require.NoError(l.primary.world.t, l.primary.HandOver(ctx))
		},
		// Its new checkpoint ends the first transfer.
		"the sender restarts": func(ctx context.Context, l library) {
			l.primary.commit(ctx, nil)
			l.backup.stop()
			l.backup.open()
		},
		"the receiver restarts": func(_ context.Context, l library) {
			l.third.stop()
			l.third.open()
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			simulateFor(t, 40*time.Second, func(ctx context.Context, w *world) {
				l := w.beginTransfer()
				event(ctx, l)
				l.third.awaitReady(ctx)
				l.third.commit(ctx, []byte{1})
				require.NoError(w.t, l.third.Read(ctx, func(s *store) {
					assert.EqualValues(w.t, missedCommands*missedBytes+1, s.padding.Load())
				}))
			})
		})
	}
}

// The links to one node get slow while its callers go on. No context ends, so the node itself must
// end each call, and must say rightly whether the command can have been applied.
func TestADegradedNodeEndsItsCallsWithTheRightOutcome(t *testing.T) {
	t.Parallel()
	simulate(t, func(w *world) {
		l, congested := w.newLibrary(), usual
		congested.queue = func(to string) time.Duration {
			if to == l.third.config.Peers[l.third.config.Self] {
				return 8 * time.Second
			}
			return 0
		}
		l.third.commit(w.t.Context(), nil)
		w.set(congested)
		// Command i has 2^i bytes, so the size of the state shows which were applied.
		outcomes := make([]error, 12)
		var calls sync.WaitGroup
		for i := range outcomes {
			calls.Go(func() { _, outcomes[i] = l.third.Submit(w.t.Context(), make([]byte, 1<<i)) })
			time.Sleep(time.Second)
		}
		ctx, cancel := context.WithTimeout(w.t.Context(), 5*time.Second)
		defer cancel()
		assert.ErrorContains(w.t, l.third.Read(ctx, func(*store) {}), "use another node")
		w.set(usual)
		calls.Wait()
		time.Sleep(10 * time.Second)
		applied, unknownAndApplied, refused := l.primary.database.padding.Load(), 0, 0
		for i, err := range outcomes {
			switch isApplied := applied>>i&1 == 1; {
			case errors.Is(err, replicate.ErrNotApplied):
				assert.False(w.t, isApplied, "command %d: %v", i, err)
				refused++
			case errors.Is(err, replicate.ErrUnknown) && isApplied:
				unknownAndApplied++
			case err == nil:
				assert.True(w.t, isApplied, "command %d", i)
			}
		}
		assert.Positive(w.t, unknownAndApplied, "%v", outcomes)
		assert.Positive(w.t, refused, "%v", outcomes)
	})
}

// The new node must remember each sender that has failed, or it would never ask the primary.
func TestAReplacedDiskGoesOnAfterASecondSenderFails(t *testing.T) {
	t.Parallel()
	long(t)
	simulateFor(t, 40*time.Second, func(ctx context.Context, w *world) {
		lost, primary, others := w.loseFifthDisk(ctx)
		for _, m := range others {
			if m != primary {
				m.onSnapshot.Store(new(func(io.Writer) error { return errors.New("no space") }))
			}
		}
		lost.open()
		lost.awaitReady(ctx)
	})
}

// The primary's prepares keep arriving on a narrow link, while its Snapshot fails. Only the bytes
// of a chunk show that a sender works, so the new node must return to the backup.
func TestPreparesOfASenderAreNoProgressOfItsTransfer(t *testing.T) {
	t.Parallel()
	long(t)
	simulateFor(t, 40*time.Second, func(ctx context.Context, w *world) {
		l, narrow := w.loseThirdDisk(), usual
		l.primary.onSnapshot.Store(new(func(io.Writer) error { return errors.New("no space") }))
		l.backup.onSnapshot.Store(new(func(io.Writer) error {
			l.backup.onSnapshot.Store(nil)
			return errors.New("busy")
		}))
		narrow.mesh.bytesPerSecond = megabit
		w.set(narrow)
		l.third.open()
		for l.backup.snapshots.Load() < 2 {
			l.primary.commit(ctx, make([]byte, 100<<10))
			time.Sleep(2 * time.Second)
		}
		assert.Positive(w.t, l.primary.snapshots.Load())
	})
}
