package lazy

import (
	"context"
	"sync"
	"time"
)

// Grace is how long a request may wait for its reply before it also watches its context.
const Grace = 50 * time.Millisecond

type timeout struct {
	parent   context.Context
	deadline time.Time

	mu       sync.Mutex
	started  context.Context
	cancel   context.CancelFunc
	canceled bool
}

// WithTimeout is [context.WithTimeout]. It starts the timer at the first call of Done or Value.
func WithTimeout(ctx context.Context, limit time.Duration) (context.Context, context.CancelFunc) {
	t := &timeout{parent: ctx, deadline: time.Now().Add(limit)}
	if earlier, has := ctx.Deadline(); has && earlier.Before(t.deadline) {
		t.deadline = earlier
	}
	return t, func() {
		t.mu.Lock()
		defer t.mu.Unlock()
		t.canceled = true
		if t.started != nil {
			t.cancel()
		}
	}
}

func (t *timeout) start() context.Context {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.started == nil {
		t.started, t.cancel = context.WithDeadline(t.parent, t.deadline)
		if t.canceled {
			t.cancel()
		}
	}
	return t.started
}

func (t *timeout) Deadline() (time.Time, bool) { return t.deadline, true }
func (t *timeout) Done() <-chan struct{}       { return t.start().Done() }
func (t *timeout) Value(key any) any           { return t.start().Value(key) }

func (t *timeout) Err() error {
	t.mu.Lock()
	idle := t.started == nil && !t.canceled
	t.mu.Unlock()
	if idle && t.parent.Err() == nil && time.Until(t.deadline) > 0 {
		return nil
	}
	return t.start().Err()
}
