package nodes

import (
	"context"
	"time"

	"github.com/viewstamp/viewstamp/impl/broker"
	"github.com/viewstamp/viewstamp/internal/virtual"
)

// tickTime is how long a tick is to a process.
const tickTime = 10 * time.Millisecond

// never is a tick that no run reaches.
const never = virtual.Never

// life is one boot of a process, and the clock of its broker. What a server does on goroutines are
// tasks here: coroutines, of which one runs at a time, until it waits.
type life struct {
	p    *process
	over bool
	// booted says that the groups which the catalogue had at the boot are hosted.
	booted bool
	tasks  virtual.Tasks
	// schedule has the groups that need ticks.
	schedule broker.Schedule
	// offloaded are the steps of polls that read files.
	offloaded []func()
	// err is what a task has ended with: the process must end.
	err error
}

// spawn runs a task until it waits.
func (l *life) spawn(run func(context.Context) error) {
	l.tasks.Spawn(func() {
		if err := run(&deadline{life: l, at: never}); err != nil && l.err == nil {
			l.err = err
		}
	})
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
	return l.tasks.Wake(now) || woken
}

// end lets all tasks run to their ends, which have no effect any more.
func (l *life) end() {
	if l == nil || l.over {
		return
	}
	l.over = true
	l.tasks.End()
}

// Now implements replica.Clock.
func (l *life) Now() uint64 { return l.p.wallClock() }

// Read implements io.Reader, with the chance of the run.
func (l *life) Read(b []byte) (int, error) {
	if t := l.tasks.Running(); t != nil {
		t.Draws++
	}
	for i := range b {
		b[i] = byte(l.p.s.chances.names.Uint32())
	}
	return len(b), nil
}

// Wait implements broker.Clock.
func (l *life) Wait(ctx context.Context, signal <-chan struct{}, limit time.Duration) bool {
	now, until := l.p.s.schedule.Now, never
	if limit > 0 {
		until = now + int(limit/tickTime)
	}
	return l.tasks.Wait(ctx, signal, now, until)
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
