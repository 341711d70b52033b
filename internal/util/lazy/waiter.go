package lazy

import (
	"context"
	"sync"
	"time"
)

// Waiter waits for signals without starting the contexts of [WithTimeout]. It reuses its own timers
// instead. The zero value is ready, and any goroutine may use it.
type Waiter struct {
	// timers has timers that are stopped.
	timers sync.Pool
}

// Wait reports true when it receives from signal, and false if the context ends first.
//
// It does not notice a call of the cancel function of [WithTimeout], so only the waiting goroutine
// may have that function.
func (w *Waiter) Wait(ctx context.Context, signal <-chan struct{}) bool {
	select {
	case <-signal:
		return true
	default:
	}
	var expired <-chan time.Time
	watched := ctx
	if t, isLazy := ctx.(*timeout); isLazy {
		timer := w.startTimer(time.Until(t.deadline))
		defer w.timers.Put(timer)
		defer timer.Stop()
		watched, expired = t.parent, timer.C
	}
	select {
	case <-signal:
		return true
	case <-watched.Done():
	case <-expired:
	}
	<-ctx.Done() // From here on, Err reports the reason.
	return false
}

func (w *Waiter) startTimer(limit time.Duration) *time.Timer {
	if timer, reused := w.timers.Get().(*time.Timer); reused {
		timer.Reset(limit)
		return timer
	}
	return time.NewTimer(limit)
}
