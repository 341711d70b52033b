package transport

import (
	"math/rand/v2"
	"time"
)

// Backoff is an exponential backoff with jitter. The upper bound of the pause doubles from First to
// Most, and each pause is random between half the bound and the bound. So processes that were
// disconnected together do not all retry at once.
type Backoff struct {
	First, Most time.Duration
	next        time.Duration
}

// Next returns the next pause.
func (b *Backoff) Next() time.Duration {
	pause := max(b.next, b.First)
	b.next = min(2*pause, b.Most)
	return pause/2 + rand.N(pause/2+1)
}

// Reset restarts the backoff at First.
func (b *Backoff) Reset() { b.next = 0 }
