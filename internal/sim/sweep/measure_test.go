package sweep

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

const (
	// leastShare is the part of the bottleneck's rate that the work must reach.
	leastShare = 0.5
	// recoveryLimit is how soon the usual rate must be back.
	recoveryLimit = 10 * time.Second
	// causeTime is how long a cause lasts. The rate is that of the whole time, from its abrupt onset.
	causeTime = 2 * time.Minute
	// patience is the deadline of each call. It only ends a run that is stuck.
	patience = 10 * time.Minute
)

// point is one set of conditions.
type point struct {
	name string
	conditions
}

// row is a range of points, with the slowest last.
type row []point

func rowOf[T any](values []T, change func(*conditions, T) (name string)) (r row) {
	for _, value := range values {
		p := point{conditions: usual}
		p.name = change(&p.conditions, value)
		r = append(r, p)
	}
	return r
}

func seconds(values ...float64) (all []time.Duration) {
	for _, value := range values {
		all = append(all, time.Duration(value*float64(time.Second)))
	}
	return all
}

// each runs a test for every point. A short test tries only the slowest.
func (r row) each(t *testing.T, test func(*world, conditions)) {
	t.Helper()
	t.Parallel()
	if testing.Short() {
		r = r[len(r)-1:]
	}
	for _, p := range r {
		t.Run(p.name, func(t *testing.T) {
			t.Parallel()
			simulate(t, func(w *world) { test(w, p.conditions) })
		})
	}
}

func long(t *testing.T) {
	t.Helper()
	if testing.Short() {
		t.Skip("long; make sweep runs it")
	}
}

// load is some callers that each repeat a call.
type load struct {
	// relayed, if set, returns the usual rate of a backup, and whether the callers' node is one now.
	relayed func() (rate float64, isBackup bool)

	// done adds up the work of the calls that have succeeded.
	done atomic.Int64
	// failures counts the others, and lastError says why the last one has failed.
	failures  atomic.Int64
	lastError atomic.Pointer[error]
	// stop ends the calls, and waits for the callers.
	stop func()
}

// call does some work, and returns how much.
type call func(ctx context.Context, caller int) (work int, err error)

func startLoad(callers int, do call) *load {
	ctx, cancel := context.WithCancel(context.Background())
	var all sync.WaitGroup
	l := &load{stop: func() { cancel(); all.Wait() }}
	for caller := range callers {
		all.Go(func() {
			for ctx.Err() == nil {
				work, err := do(ctx, caller)
				l.done.Add(int64(work))
				if err != nil && ctx.Err() == nil {
					l.failures.Add(1)
					l.lastError.Store(&err)
					sleep(ctx, 100*time.Millisecond)
				}
			}
		})
	}
	return l
}

// rate returns the work in a second, over the coming time.
func (l *load) rate(over time.Duration) float64 {
	before := l.done.Load()
	time.Sleep(over)
	return float64(l.done.Load()-before) / over.Seconds()
}

// exactRate is rate for calls that may take long. It waits for the next call to end, because that
// one would otherwise count as lost.
func (l *load) exactRate(over time.Duration) float64 {
	began, before := time.Now(), l.done.Load()
	time.Sleep(over)
	for done := l.done.Load(); l.done.Load() == done && time.Since(began) < 2*over; {
		time.Sleep(over / 100)
	}
	return float64(l.done.Load()-before) / time.Since(began).Seconds()
}

// usualRate returns the rate without a cause, given the rate at the start.
func (l *load) usualRate(first float64) float64 {
	if l.relayed != nil {
		if rate, isBackup := l.relayed(); isBackup {
			return rate
		}
	}
	return first
}

// recovery returns how soon a second begins that has nine tenths of the usual rate.
func (l *load) recovery(rate float64) (took time.Duration) {
	for took < time.Minute && l.rate(time.Second) < 0.9*l.usualRate(rate) {
		took += time.Second
	}
	return took
}

func (l *load) describeFailures() string {
	if err := l.lastError.Load(); err != nil {
		return fmt.Sprintf("; %d calls have failed, the last with: %v", l.failures.Load(), *err)
	}
	return ""
}

// requireRate puts a load under a cause. allowed is the rate that the bottleneck allows.
func (w *world) requireRate(cause conditions, allowed float64, l *load) {
	defer l.stop()
	time.Sleep(time.Second)
	before := l.rate(2 * time.Second)
	require.Positive(w.t, before, l.describeFailures())
	// A mild cause is not the bottleneck, and a short time suffices for its many calls.
	lasting := min(causeTime, time.Duration(10*before/min(allowed, before)*float64(time.Second)))
	w.set(cause)
	share := l.exactRate(lasting) / min(allowed, before)
	w.set(usual)
	recovery := l.recovery(before)
	w.t.Logf("share %.2f, back after %v%s", share, recovery, l.describeFailures())
	assert.GreaterOrEqual(w.t, share, leastShare)
	assert.LessOrEqual(w.t, recovery, recoveryLimit)
}

// requireTime runs a task under a cause. needed is the time that the bottleneck needs for it.
func (w *world) requireTime(cause conditions, needed time.Duration, task func(context.Context)) {
	ctx, cancel := context.WithTimeout(w.t.Context(), patience)
	defer cancel()
	w.set(cause)
	began := time.Now()
	task(ctx)
	share := needed.Seconds() / time.Since(began).Seconds()
	w.t.Logf("share %.2f, %v", share, time.Since(began).Round(10*time.Millisecond))
	assert.GreaterOrEqual(w.t, share, leastShare)
}
