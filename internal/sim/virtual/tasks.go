package virtual

import (
	"context"
	"iter"
	"math"
	"slices"
)

// Never is a tick that no run reaches.
const Never = math.MaxInt

// Tasks stands in for the goroutines of a real process. Each task is a coroutine. One runs at a
// time, until it waits. The zero value has no tasks.
type Tasks struct {
	tasks   []*Task
	running *Task
	ended   bool
}

// Task is a coroutine, and what it waits for.
type Task struct {
	// Draws counts the task's random draws, for callers that keep this count.
	Draws int

	resume func() (struct{}, bool)
	stop   func()
	yield  func(struct{}) bool
	done   bool

	ctx       context.Context
	signal    <-chan struct{}
	until     int
	signalled bool
}

// Len returns the number of tasks that the last [Tasks.Wake] has left.
func (ts *Tasks) Len() int { return len(ts.tasks) }

// Running returns the task that runs, or nil.
func (ts *Tasks) Running() *Task { return ts.running }

// Spawn runs a new task until it waits.
func (ts *Tasks) Spawn(run func()) {
	t := &Task{}
	t.resume, t.stop = iter.Pull(func(yield func(struct{}) bool) {
		t.yield = yield
		run()
		t.done = true
	})
	ts.tasks = append(ts.tasks, t)
	ts.resume(t)
}

func (ts *Tasks) resume(t *Task) {
	parent := ts.running // A task may spawn another.
	ts.running = t
	t.resume()
	ts.running = parent
}

// Wake resumes each task whose wait is over at a tick, and reports whether there was one.
func (ts *Tasks) Wake(now int) (woken bool) {
	for _, t := range ts.tasks {
		if !ts.ended && !t.done && t.due(now) {
			ts.resume(t)
			woken = true
		}
	}
	if woken {
		ts.tasks = slices.DeleteFunc(ts.tasks, func(t *Task) bool { return t.done })
	}
	return woken
}

// due reports whether the wait of a task is over. It receives from the signal.
func (t *Task) due(now int) bool {
	select {
	case <-t.signal:
		t.signalled = true
		return true
	default:
		t.signalled = false
		return now >= t.until || t.ctx.Err() != nil
	}
}

// Wait suspends the running task. It reports true when it receives from signal, and false if the
// context ends, the tick until comes or the tasks end. It polls the context's Err.
func (ts *Tasks) Wait(ctx context.Context, signal <-chan struct{}, now, until int) bool {
	if ts.ended {
		return false
	}
	t := ts.running
	t.ctx, t.signal, t.until = ctx, signal, until
	return (t.due(now) || t.yield(struct{}{})) && t.signalled
}

// End lets all tasks run to their ends, without waiting. If a task calls End, that task goes on by
// itself.
func (ts *Tasks) End() {
	ts.ended = true
	for _, t := range ts.tasks {
		if t != ts.running {
			t.stop()
		}
	}
}
