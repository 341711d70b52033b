package engine

import (
	"context"
	"slices"
	"sync"

	"github.com/viewstamp/viewstamp/internal/runtime/groups"
)

// turns is a readers-writer lock whose waiters can give up when their contexts end. Holding it is
// called a turn. It serves the waiters in order of arrival, so neither reads nor commands starve.
// Unlike the usual semaphores, it blocks only in a [groups.Clock], so that a simulator can schedule
// its waiters.
type turns struct {
	// sharedMax, if it is set, returns the present bound on shared holders, at least 1.
	sharedMax func() int

	mu sync.Mutex
	// holders is the number of shared holders, or -1 for an exclusive one.
	holders int
	waiting []*turn
}

// turn is a waiter. granted is closed when it gets the lock.
type turn struct {
	shared  bool
	granted chan struct{}
}

// admit adds a holder if the present holders allow it.
func (t *turns) admit(shared bool) bool {
	switch {
	case shared && t.holders >= 0 && (t.sharedMax == nil || t.holders < t.sharedMax()):
		t.holders++
	case t.holders == 0:
		t.holders = -1
	default:
		return false
	}
	return true
}

// try takes an exclusive turn if that needs no wait.
func (t *turns) try() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return len(t.waiting) == 0 && t.admit(false)
}

func (t *turns) held() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.holders != 0
}

// take waits for a turn, and reports false if the context ends first.
func (t *turns) take(ctx context.Context, clock groups.Clock, shared bool) bool {
	t.mu.Lock()
	if len(t.waiting) == 0 && t.admit(shared) {
		t.mu.Unlock()
		return true
	}
	mine := &turn{shared, make(chan struct{})}
	t.waiting = append(t.waiting, mine)
	t.mu.Unlock()
	if clock.Wait(ctx, mine.granted, 0) {
		return true
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if i := slices.Index(t.waiting, mine); i >= 0 {
		t.waiting = slices.Delete(t.waiting, i, i+1)
	} else { // The turn came just as the context ended.
		t.holders = max(t.holders-1, 0)
	}
	t.grant()
	return false
}

func (t *turns) end() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.holders = max(t.holders-1, 0)
	t.grant()
}

// reconsider admits the waiters for which a higher result of sharedMax has made room.
func (t *turns) reconsider() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.grant()
}

// grant gives the lock to the oldest waiters, as far as the holders allow. The caller holds mu.
func (t *turns) grant() {
	for len(t.waiting) > 0 && t.admit(t.waiting[0].shared) {
		close(t.waiting[0].granted)
		t.waiting[0], t.waiting = nil, t.waiting[1:]
	}
}
