package process

import (
	"context"
	"time"

	"github.com/viewstamp/viewstamp/internal/runtime/system"
	"github.com/viewstamp/viewstamp/internal/util/lazy"
)

// systemClock is the time of the machine.
type systemClock struct{}

// Now implements replica.Clock.
func (systemClock) Now() uint64 { return uint64(time.Now().Add(system.ClockOffset).UnixMicro()) }

// WithTimeout implements [groups.Clock].
func (systemClock) WithTimeout(
	ctx context.Context, limit time.Duration,
) (context.Context, context.CancelFunc) {
	return lazy.WithTimeout(ctx, limit)
}

// Wait implements [groups.Clock].
func (systemClock) Wait(ctx context.Context, signal <-chan struct{}, limit time.Duration) bool {
	if limit == 0 && ctx.Done() == nil { // A receive costs much less than a select.
		<-signal
		return true
	}
	// Most signals come soon, and ctx.Done is costly, so ignore the context for lazy.Grace.
	if signal != nil && limit > lazy.Grace {
		grace := time.NewTimer(lazy.Grace)
		defer grace.Stop()
		select {
		case <-signal:
			return true
		case <-grace.C:
			limit -= lazy.Grace
		}
	}
	var passed <-chan time.Time
	if limit > 0 {
		passed = time.After(limit)
	}
	select {
	case <-signal:
		return true
	case <-passed:
	case <-ctx.Done():
	}
	return false
}
