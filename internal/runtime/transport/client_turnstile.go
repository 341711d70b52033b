package transport

import (
	"runtime"
	"sync/atomic"
)

// The Go scheduler runs goroutines in the order in which they have woken, and has no priorities.
// Suppose that 4,000 clients poll at once. The node's event loops then always queue behind
// thousands of goroutines, so its heartbeats are late and its primaries move. When there are that
// many, requests therefore wait at a turnstile: a semaphore that admits only a few goroutines in
// each round of the scheduler. The others are blocked, and use no CPU time.

// turnstileWidth is how many goroutines pass in one round of the scheduler.
const turnstileWidth = 32

// turnstile keeps the scheduler's queue short. A goroutine takes a place, yields once to all
// runnable goroutines, and frees the place. That wait is a round of the scheduler. It takes longer
// the more work is runnable, so the turnstile needs no rate limit. A request holds no place during
// its work, so its wait for a peer or a disk blocks no other request.
type turnstile struct {
	// requests counts the requests that have a goroutine.
	requests atomic.Int64
	// passing has a value for each goroutine that passes in this round.
	passing chan struct{}
}

func newTurnstile() *turnstile { return &turnstile{passing: make(chan struct{}, turnstileWidth)} }

func (t *turnstile) run(work func()) {
	t.requests.Add(1)
	defer t.requests.Add(-1)
	t.pass()
	work()
}

// pass returns when the goroutine may go on. It returns at once unless more than turnstileWidth
// requests are active.
func (t *turnstile) pass() {
	if t.requests.Load() > turnstileWidth {
		t.passing <- struct{}{}
		runtime.Gosched()
		<-t.passing
	}
}
