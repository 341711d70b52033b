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
	// PerSecond are acknowledged payloads; Failed were not.
	PerSecond float64
	Failed    int
	// P50 and P99 are latencies at the client.
	P50, P99 time.Duration

	cpu     time.Duration // Of all three servers, for one payload.
	submits int           // Those of the warm-up too.
}

// Load lets each client submit payloads of so many bytes, one after the other, first for a while
// that does not count.
func Load(ctx context.Context, clients []Client, bytes int, warm, counted time.Duration) Result {
	plan := closedloop.Plan{Callers: len(clients), Bytes: bytes, Warm: warm, Counted: counted}
	return resultOf(closedloop.Run(ctx, plan, func(number int) closedloop.Caller {
		return clients[number].Submit
	}))
}

func resultOf(r closedloop.Result) Result {
	return Result{PerSecond: r.PerSecond, Failed: r.Failed, P50: r.P50, P99: r.P99, submits: r.Submits}
}
