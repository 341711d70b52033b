package sweep

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

// A replaced disk must wait for a sender whose Snapshot is slow, and leave one that is broken.

func TestAReplacedDiskLeavesASenderWhoseSnapshotFails(t *testing.T) {
	long(t)
	t.Parallel()
	errNoSpace := errors.New("no space for a copy of the database")
	for name, snapshot := range map[string]func(ctx context.Context, w io.Writer) error{
		"fails at once": func(context.Context, io.Writer) error { return errNoSpace },
		"fails late": func(ctx context.Context, _ io.Writer) error {
			sleep(ctx, 3*time.Second)
			return errNoSpace
		},
		"fails halfway": func(ctx context.Context, w io.Writer) error {
			for range 4 {
				_, _ = w.Write(make([]byte, 100))
				sleep(ctx, 500*time.Millisecond)
			}
			return errNoSpace
		},
	} {
		for _, loaded := range []bool{false, true} {
			t.Run(fmt.Sprint(name, "/loaded=", loaded), func(t *testing.T) {
				t.Parallel()
				const limit = 15 * time.Second
				simulateFor(t, limit+time.Minute, func(ctx context.Context, w *world) {
					l := w.loseThirdDisk()
					if loaded {
						defer l.primary.submitEach(ctx, 100*time.Millisecond)()
					}
					l.backup.onSnapshot.Store(new(func(to io.Writer) error { return snapshot(ctx, to) }))
					began := time.Now()
					l.third.open()
					l.third.awaitReady(ctx)
					assert.Less(w.t, time.Since(began), limit)
					assert.Positive(w.t, l.primary.snapshots.Load())
					assert.Positive(w.t, l.backup.snapshots.Load())
				})
			})
		}
	}
}

// Nothing tells a hung Snapshot from a slow one, and a second one could stop the commands.
func TestAHungSnapshotHoldsUpOnlyTheNewNode(t *testing.T) {
	t.Parallel()
	long(t)
	simulateFor(t, 5*time.Minute, func(ctx context.Context, w *world) {
		hanging, end := context.WithCancel(ctx)
		l := w.loseThirdDisk()
		l.backup.onSnapshot.Store(silentFor(hanging, 1, time.Hour))
		stop := l.primary.submitEach(ctx, time.Second)
		l.third.open()
		time.Sleep(2 * time.Minute)
		assert.Less(w.t, stop(), time.Second, "the slowest command")
		assert.False(w.t, l.third.Status().Ready)
		assert.Zero(w.t, l.primary.snapshots.Load())
		assert.Positive(w.t, l.backup.Metrics()["machine_stuck"])

		time.AfterFunc(time.Second, end)
		_ = l.backup.Close() // It reports the stuck machine.
		l.backup.onSnapshot.Store(nil)
		l.backup.open()
		l.third.awaitReady(ctx)
	})
}

func TestCommandsGoOnWhileTwoSnapshotsAreWanted(t *testing.T) {
	long(t)
	t.Parallel()
	const lasting = 30 * time.Second
	for name, cause := range map[string]func(context.Context, library){
		"a backup runs": func(ctx context.Context, l library) {
			go func() { assert.NoError(t, l.backup.BackupTo(ctx, io.Discard)) }()
			time.Sleep(time.Second)
		},
		"one snapshot fails": func(ctx context.Context, l library) {
			l.backup.onSnapshot.Store(new(func(to io.Writer) error {
				l.backup.onSnapshot.Store(l.primary.onSnapshot.Load())
				return cmp.Or((*silentFor(ctx, 20, time.Second))(to), errors.New("busy"))
			}))
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			simulateFor(t, 3*lasting, func(ctx context.Context, w *world) {
				l, slow := w.loseThirdDisk(), silentFor(ctx, 300, lasting/300)
				l.primary.onSnapshot.Store(slow)
				l.backup.onSnapshot.Store(slow)
				cause(ctx, l)
				stop := l.primary.submitEach(ctx, time.Second)
				l.third.open()
				l.third.awaitReady(ctx)
				assert.Less(w.t, stop(), 2*time.Second, "the slowest command")
			})
		})
	}
}

func TestASilentSnapshotDoesNotReachThePrimaryOfFiveNodes(t *testing.T) {
	long(t)
	t.Parallel()
	silences := seconds(1, 7, 19, 45, 90)
	if testing.Short() {
		silences = seconds(19)
	}
	for _, silence := range silences {
		t.Run(silence.String(), func(t *testing.T) {
			t.Parallel()
			simulateFor(t, 2*time.Minute, func(ctx context.Context, w *world) {
				lost, primary, others := w.loseFifthDisk(ctx)
				for _, m := range others {
					m.onSnapshot.Store(silentFor(ctx, 1, silence))
				}
				stop, began := primary.submitEach(ctx, time.Second), time.Now()
				lost.open()
				lost.awaitReady(ctx)
				assert.Less(w.t, time.Since(began), silence+5*time.Second)
				assert.Less(w.t, stop(), time.Second, "the slowest command")
				assert.Zero(w.t, primary.snapshots.Load())
			})
		})
	}
}

// The machines have no Freeze, so a snapshot at the primary would stop the commands.
func TestCommandsGoOnWhileABackupTakesASilentSnapshot(t *testing.T) {
	long(t)
	t.Parallel()
	lengths, pauses := seconds(1, 7, 19, 30), seconds(0.02, 4)
	if testing.Short() {
		lengths, pauses = seconds(19), seconds(4)
	}
	for _, silence := range lengths {
		for _, pause := range pauses {
			for _, silences := range []int{1, 3} {
				t.Run(fmt.Sprintf("%d times %v/pause=%v", silences, silence, pause), func(t *testing.T) {
					t.Parallel()
					simulate(t, func(w *world) { w.replaceDiskUnderLoad(silences, silence, pause) })
				})
			}
		}
	}
}

// silentFor returns a snapshot that writes one byte after each of some silences.
func silentFor(ctx context.Context, silences int, silence time.Duration) *func(io.Writer) error {
	return new(func(to io.Writer) (err error) {
		for range silences {
			sleep(ctx, silence)
			_, err = to.Write([]byte{0})
		}
		return err
	})
}

func (w *world) replaceDiskUnderLoad(silences int, silence, pause time.Duration) {
	ctx, cancel := context.WithTimeout(w.t.Context(), 5*time.Minute)
	defer cancel()
	l := w.loseThirdDisk()
	slow := silentFor(ctx, silences, silence)
	l.primary.onSnapshot.Store(slow)
	l.backup.onSnapshot.Store(slow)
	stop := l.primary.submitEach(ctx, pause)
	l.third.open()
	l.third.awaitReady(ctx)
	assert.Less(w.t, stop(), time.Second, "the slowest command")
	assert.Zero(w.t, l.primary.snapshots.Load())
	assert.EqualValues(w.t, 1, l.backup.snapshots.Load())
}

// submitEach submits a command after each pause, until stop returns the time of the slowest one.
func (m *member) submitEach(ctx context.Context, pause time.Duration) (stop func() time.Duration) {
	pausing, cancel := context.WithCancel(ctx)
	var submitting sync.WaitGroup
	var slowest time.Duration
	submitting.Go(func() {
		for sleep(pausing, pause) {
			began := time.Now()
			_, err := m.Submit(ctx, nil)
			assert.NoError(m.world.t, err)
			slowest = max(slowest, time.Since(began))
		}
	})
	return func() time.Duration {
		cancel()
		submitting.Wait()
		return slowest
	}
}

func TestAReplacedDiskWaitsForASlowSnapshot(t *testing.T) {
	long(t)
	t.Parallel()
	const lasting = 40 * time.Second
	for name, writes := range map[string]int{"that writes": 40, "that is silent": 1} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			simulateFor(t, 2*lasting, func(ctx context.Context, w *world) {
				l := w.loseThirdDisk()
				slow := silentFor(ctx, writes, lasting/time.Duration(writes))
				l.primary.onSnapshot.Store(slow)
				l.backup.onSnapshot.Store(slow)
				l.third.open()
				l.third.awaitReady(ctx)
				assert.EqualValues(w.t, 1, l.primary.snapshots.Load()+l.backup.snapshots.Load())
			})
		})
	}
}

// loseThirdDisk returns a cluster with a small state, whose third node is stopped and must fetch
// it.
func (w *world) loseThirdDisk() library {
	l := w.newLibrary()
	l.third.stop()
	l.primary.commit(w.t.Context(), nil)
	l.releaseLogs()
	l.third.replaceDisk()
	if l.backup.Status().Primary == l.backup.config.Self {
		l.primary, l.backup = l.backup, l.primary
	}
	l.primary.snapshots.Store(0)
	l.backup.snapshots.Store(0)
	return l
}

// loseFifthDisk does the same with five nodes. The others include the primary.
func (w *world) loseFifthDisk(ctx context.Context) (lost, primary *member, others []*member) {
	all := w.newMembers(5)
	lost, others = all[4], all[:4]
	lost.stop()
	others[0].commit(ctx, nil)
	restartTogether(others...)
	lost.replaceDisk()
	for _, m := range others {
		m.snapshots.Store(0)
	}
	return lost, all[others[0].Status().Primary], others
}
