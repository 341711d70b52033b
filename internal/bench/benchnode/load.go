package benchnode

import (
	"context"
	"time"

	"github.com/viewstamp/viewstamp/internal/bench/closedloop"
)

// Client submits one payload after the other.
type Client interface {
	// Submit returns when the payload is acknowledged.
	Submit(ctx context.Context, payload []byte) error
	Close()
}

// Result is what a load came to.
type Result struct {
	closedloop.Result
	cpu time.Duration // Of all three servers, for one payload.
}

// Load lets each client submit payloads of so many bytes, one after the other, first for a while
// that does not count.
func Load(ctx context.Context, clients []Client, bytes int, warm, counted time.Duration) Result {
	plan := closedloop.Plan{Callers: len(clients), Bytes: bytes, Warm: warm, Counted: counted}
	return Result{Result: closedloop.Run(ctx, plan, func(number int) closedloop.Caller {
		return clients[number].Submit
	})}
}
