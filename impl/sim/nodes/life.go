package nodes

import (
	"context"
	"iter"
	"math"
	"slices"
	"time"

	"github.com/viewstamp/viewstamp/impl/broker"
)

// tickTime is how long a tick is to a process.
const tickTime = 10 * time.Millisecond

// never is a tick that no run reaches.
const never = math.MaxInt

// life is one boot of a process, and the clock of its broker. What a server does on goroutines are
// tasks here: coroutines, of which one runs at a time, until it waits.
type life struct {
	p    *process
	over bool
	// booted says that the groups which the catalogue had at the boot are hosted.
	booted  bool
	tasks   []*task
	running *task
	// schedule has the groups that need ticks.
	schedule broker.Schedule
	// offloaded are the steps of polls that read files.
	offloaded []func()
	// err is what a task has ended with: the process must end.
	err error
}

// task is a coroutine, and what it waits for.
type task struct {
	resume func() (struct{}, bool)
	stop   func()
	yield  func(struct{}) bool
	done   bool
	// draws counts how often it has taken chance.
	draws int

	ctx       context.Context
	signal    <-chan struct{}
	until     int
	signalled bool
}

// spawn runs a task until it waits.
func (l *life) spawn(run func(context.Context) error) {
	t := &task{}
	t.resume, t.stop = iter.Pull(func(yield func(struct{}) bool) {
		t.yield = yield
		if err := run(&deadline{life: l, at: never}); err != nil && l.err == nil {
			l.err = err
		}
		t.done = true
	})
	l.tasks = append(l.tasks, t)
	l.resume(t)
}

func (l *life) resume(t *task) {
	l.running = t
	t.resume()
	l.running = nil
}

// wake lets each task go on whose time has come, and reports whether any.
func (l *life) wake() (woken bool) {
	now, steps := l.p.s.schedule.Now, l.offloaded
	l.offloaded = nil
	for _, step := range steps {
		if !l.over {
			step()
			woken = true
		}
	}
	for _, t := range l.tasks {
		if !l.over && !t.done && t.due(now) {
			l.resume(t)
			woken = true
		}
	}
	if woken {
		l.tasks = slices.DeleteFunc(l.tasks, func(t *task) bool { return t.done })
	}
	return woken
}

// due says that the wait of a task is over; it takes the signal.
func (t *task) due(now int) bool {
	select {
	case <-t.signal:
		t.signalled = true
		return true
	default:
		t.signalled = false
		return now >= t.until || t.ctx.Err() != nil
	}
}

// end lets all tasks run to their ends, which have no effect any more. The one that has brought the
// end about gets there by itself.
func (l *life) end() {
	if l == nil || l.over {
		return
	}
	l.over = true
	for _, t := range l.tasks {
		if t != l.running {
			t.stop()
		}
	}
}

// Now implements replica.Clock.
func (l *life) Now() uint64 { return l.p.wallClock() }

// Read implements io.Reader, with the chance of the run.
func (l *life) Read(b []byte) (int, error) {
	if l.running != nil {
		l.running.draws++
	}
	for i := range b {
		b[i] = byte(l.p.s.chances.names.Uint32())
	}
	return len(b), nil
}

// Wait implements broker.Clock.
func (l *life) Wait(ctx context.Context, signal <-chan struct{}, limit time.Duration) bool {
	if l.over {
		return false
	}
	t, now := l.running, l.p.s.schedule.Now
	t.ctx, t.signal, t.until = ctx, signal, never
	if limit > 0 {
		t.until = now + int(limit/tickTime)
	}
	return (t.due(now) || t.yield(struct{}{})) && t.signalled
}

// WithTimeout implements broker.Clock. Nothing is held that would have to be let go.
func (l *life) WithTimeout(
	ctx context.Context, limit time.Duration,
) (context.Context, context.CancelFunc) {
	at := l.p.s.schedule.Now + int(limit/tickTime)
	if outer, ok := ctx.(*deadline); ok {
		at = min(at, outer.at)
	}
	return &deadline{life: l, at: at}, func() {}
}

// deadline is a context that ends at a tick, or with a life. A task is not told: it asks.
type deadline struct {
	life *life
	at   int
}

// Err implements context.Context.
func (d *deadline) Err() error {
	switch {
	case d.life.over:
		return context.Canceled
	case d.life.p.s.schedule.Now >= d.at:
		return context.DeadlineExceeded
	}
	return nil
}

// Deadline implements context.Context: it is not one of the machine's time.
func (*deadline) Deadline() (time.Time, bool) { return time.Time{}, false }

// Done implements context.Context.
func (*deadline) Done() <-chan struct{} { return nil }

// Value implements context.Context.
func (*deadline) Value(any) any { return nil }
